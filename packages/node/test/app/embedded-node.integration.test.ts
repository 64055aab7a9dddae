import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildGenesis } from "@touchmark/client";
import { addNanos, bytesToHex, Duration, Epoch, MILLISECOND, must, Nanos, SECOND } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { type ChainOp, envelopeSchema, SINGLETON_KEY, servers, signTransaction } from "@touchmark/engine";
import { keyFromSeed, LightClient, signerOf, trustGenesis } from "@touchmark/light";
import { writeKeyFile } from "@touchmark/light/native";
import { expect, onTestFinished, test } from "vitest";
import { claimPorts } from "../../../../test/support/ports.ts";
import { createHome, EmbeddedNode, openHome, parsePeerFlag } from "../../src/index.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { ledger } from "./chain-ledger.ts";

const keyOf = (seed: number) => keyFromSeed(new Uint8Array(32).fill(seed));
const now = () => Nanos.of(BigInt(Date.now()) * MILLISECOND);
const SEEDS = [1, 2, 3, 4];
const operatorOf = (seed: number) => signerOf(keyOf(10 + seed));
const [registrar, fund] = [operatorOf(1), operatorOf(5)];

const genesis = buildGenesis({
  name: "embedded",
  time: now(),
  participants: [
    ...SEEDS.map((it) => ({ signer: operatorOf(it), name: `Operator ${it}`, roles: ["registrar"] as const })),
    { signer: fund, name: "Fund", roles: [] },
  ],
  validators: SEEDS.map((it) => ({ signer: signerOf(keyOf(it)), participant: operatorOf(it) })),
  currencies: [],
  fund,
  domains: [],
});

async function startValidators(): Promise<readonly EmbeddedNode[]> {
  const directory = temporaryDirectory();
  const genesisFile = join(directory, "genesis.json");
  writeFileSync(genesisFile, JSON.stringify(genesis.json));
  const firstPort = await claimPorts();
  const peerOf = (seed: number) =>
    parsePeerFlag(`${bytesToHex(signerOf(keyOf(seed)).publicKey)}@/ip4/127.0.0.1/tcp/${firstPort + seed}`);
  const start = async (seed: number) => {
    const [home, validatorKeyFile] = [join(directory, `home-${seed}`), join(directory, `key-${seed}.json`)];
    await writeKeyFile(validatorKeyFile, keyOf(seed), undefined);
    const settings = {
      "p2p.host": "127.0.0.1",
      "p2p.port": `${firstPort + seed}`,
      "api.access": "public",
      "threads.verifiers": "1",
      "log.level": "error",
    };
    const peers = SEEDS.filter((it) => it !== seed).map(peerOf);
    await createHome(ledger, { home, genesisFile, validatorKeyFile, passphrase: undefined, settings, peers });
    const passphrase = () => Promise.reject(new Error("no key is encrypted"));
    const node = await EmbeddedNode.start(
      ledger,
      await openHome(ledger, home, { flags: {}, env: {}, passphrase }),
    );
    onTestFinished(() => node.stop());
    return node;
  };
  return await Promise.all(SEEDS.map(start));
}

function sign(op: ChainOp): Uint8Array {
  const at = now();
  const validUntil = addNanos(at, Duration.of(50n * SECOND));
  const unsigned = { chainId: genesis.chainId, for: undefined, at, validUntil, ops: [op] };
  return signTransaction(envelopeSchema(ledger.registry), nativeHasher, registrar, unsigned);
}

test("four validators run a ledger without manufacturing, and a light client proves the result of a transaction", async () => {
  const nodes = await startValidators();
  const [first, last] = [must(nodes[0], "a node"), must(nodes[3], "a node")];
  const op = { kind: "participant.setServer", url: "https://registrar.example" } as const;
  expect(await first.submit(sign(op))).toMatchObject({ kind: "transaction", refusal: undefined });
  await expect(first.submit(sign(op).fill(0, -8))).rejects.toThrow("BAD_SIGNATURE");

  const light = new LightClient(last, trustGenesis(genesis.json));
  await expect
    .poll(async () => (await light.read(servers, SINGLETON_KEY)).value)
    .toMatchObject([{ url: op.url }]);
  expect(await last.setChanges(Epoch.min)).toEqual({ items: [] });

  await last.stop();
  await expect(light.readHead()).rejects.toMatchObject({ code: "NODE_UNREACHABLE" });
});
