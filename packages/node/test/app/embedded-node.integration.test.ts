import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, decode, Epoch, isRejection, MILLISECOND, must, Nanos, toJson } from "@touchmark/core";
import { genesisSchema, SINGLETON_KEY, servers } from "@touchmark/engine";
import { keyFromSeed, LightClient, trustGenesis } from "@touchmark/light";
import { writeKeyFile } from "@touchmark/light/native";
import { expect, onTestFinished, test, vi } from "vitest";
import { claimPorts } from "../../../../test/support/ports.ts";
import { TouchmarkNode } from "../../src/app/node.ts";
import { createHome, EmbeddedNode, openHome, parsePeerFlag } from "../../src/index.ts";
import { ChainBuilder, digestOf, genesisOf, keyOf, validatorName } from "../execution/test-chain.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { ledger } from "../test-ledger.ts";

const now = () => Nanos.of(BigInt(Date.now()) * MILLISECOND);
const INDEXES = [0, 1, 2, 3];

const genesisBytes = genesisOf({ time: now() });
const genesis = decode(genesisSchema, genesisBytes);
const genesisJson = toJson(genesisSchema, must(isRejection(genesis) ? undefined : genesis, "a genesis"));
const builder = new ChainBuilder(genesisBytes);

async function createHomes(): Promise<readonly string[]> {
  const directory = temporaryDirectory();
  const genesisFile = join(directory, "genesis.json");
  writeFileSync(genesisFile, JSON.stringify(genesisJson));
  const firstPort = await claimPorts();
  const portOf = (index: number) => firstPort + 1 + index;
  const peerOf = (index: number) =>
    parsePeerFlag(`${bytesToHex(keyOf(validatorName(index)))}@/ip4/127.0.0.1/tcp/${portOf(index)}`);
  const create = async (index: number) => {
    const [home, validatorKeyFile] = [join(directory, `home-${index}`), join(directory, `key-${index}.json`)];
    await writeKeyFile(validatorKeyFile, keyFromSeed(digestOf(`key of ${validatorName(index)}`)), undefined);
    const settings = {
      "p2p.host": "127.0.0.1",
      "p2p.port": `${portOf(index)}`,
      "api.access": "public",
      "threads.verifiers": "1",
      "log.level": "error",
    };
    const peers = INDEXES.filter((it) => it !== index).map(peerOf);
    await createHome(ledger, { home, genesisFile, validatorKeyFile, passphrase: undefined, settings, peers });
    return home;
  };
  return await Promise.all(INDEXES.map(create));
}

async function start(home: string): Promise<EmbeddedNode> {
  const passphrase = () => Promise.reject(new Error("no key is encrypted"));
  const node = await EmbeddedNode.start(
    ledger,
    await openHome(ledger, home, { flags: {}, env: {}, passphrase }),
  );
  onTestFinished(() => node.stop());
  return node;
}

function setServer(url: string): Uint8Array {
  return builder.transaction("Reg", [{ kind: "participant.setServer", url }], now());
}

async function expectServer(light: LightClient, url: string): Promise<void> {
  await expect.poll(async () => (await light.read(servers, SINGLETON_KEY)).value).toMatchObject([{ url }]);
}

test("four validators run the test ledger, and a light client proves results before and after restarts", async () => {
  const starts = vi.spyOn(TouchmarkNode, "start");
  onTestFinished(() => starts.mockRestore());
  const homes = await createHomes();
  const nodes = await Promise.all(homes.map(start));
  const [first, last] = [must(nodes[0], "a node"), must(nodes[3], "a node")];
  const accepted = { kind: "transaction", refusal: undefined };
  expect(await first.submit(setServer("https://first.example"))).toMatchObject(accepted);
  await expect(first.submit(setServer("https://forged.example").fill(0, -8))).rejects.toThrow(
    "BAD_SIGNATURE",
  );

  const light = new LightClient(last, trustGenesis(genesisJson));
  await expectServer(light, "https://first.example");
  expect(await last.setChanges(Epoch.min)).toEqual({ items: [] });

  // A node restarts itself in this way after state sync. Calls wait for the new run.
  const runs = await Promise.all(starts.mock.results.map((it): Promise<TouchmarkNode> => it.value));
  must(
    runs.find((it) => it.home.paths.home === last.url),
    "the last node",
  ).lifecycle.restart();
  expect(await last.submit(setServer("https://second.example"))).toMatchObject(accepted);
  expect(starts).toHaveBeenCalledTimes(homes.length + 1);
  await expectServer(light, "https://second.example");

  await last.stop();
  await expect(light.readHead()).rejects.toMatchObject({ code: "NODE_UNREACHABLE" });

  // A new node on the same home catches up with the block that it has missed.
  expect(await first.submit(setServer("https://third.example"))).toMatchObject(accepted);
  await expectServer(
    new LightClient(await start(last.url), trustGenesis(genesisJson)),
    "https://third.example",
  );
});
