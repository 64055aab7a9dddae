import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { channelsDirectory } from "@touchmark/client/native";
import { parseParties } from "@touchmark/standards";
import { VALIDATORS_MAX } from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { claimPorts } from "../../../test/support/ports.ts";
import { Actors } from "../src/actors.ts";
import { DevnetChannel } from "../src/channel.ts";
import { operatorOf, partiesPath, writePartiesFile } from "../src/companies.ts";
import { openDevnet } from "../src/open-devnet.ts";

const HOST = { env: {}, nodeBinary: "absent", interrupted: new AbortController().signal };

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

test.each(["genesis.json", "config/genesis.json"])(
  "no devnet is created beside another chain's %s",
  async (name) => {
    const directory = newDirectory();
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), "{}");
    await expect(
      openDevnet(HOST, { directory, validators: 1, portBase: undefined, access: undefined }),
    ).rejects.toThrow("belongs to another chain");
    expect(readdirSync(directory)).toHaveLength(1);
  },
);

test("a channel that is stopped while it starts launches no node", async () => {
  const portBase = await claimPorts();
  const create = (directory: string) =>
    openDevnet(HOST, { directory, portBase, validators: 1, access: undefined }, () => undefined);
  const main = await create(newDirectory());
  const supply = await create(join(channelsDirectory(main.directory), "supply"));
  const channel = new DevnetChannel(HOST, new Actors(main, HOST.interrupted));
  await Promise.all([expect(channel.start()).rejects.toThrow("aborted"), channel.stop()]);
  expect(existsSync(join(supply.directory, "logs/node-0.log"))).toBe(false);
});

test("a demo's genesis has the companies' names and countries, and only the parties file has their addresses", async () => {
  const directory = newDirectory();
  const plan = { directory, validators: 1, portBase: undefined, access: undefined, isDemo: true };
  const { accounts } = await openDevnet(HOST, plan, () => undefined);
  writePartiesFile(directory, accounts);

  const moe = { name: "Moe Hartley Additive Ltd", country: "GB" };
  const genesis = readFileSync(join(directory, "genesis.json"), "utf8");
  expect(JSON.parse(genesis).body.participants).toContainEqual(expect.objectContaining(moe));
  expect(genesis).not.toContain("Crucible Yard");

  const { byKey } = parseParties("parties.yaml", readFileSync(partiesPath(directory), "utf8"));
  expect(byKey.get(accounts["moe"] ?? "")).toMatchObject({ ...moe, street: "15 Crucible Yard" });
  expect(byKey.has("moe")).toBe(false);
});

test("each validator of the largest demo network has an operator with a name of its own", () => {
  const operators = Array.from({ length: VALIDATORS_MAX }, (_, index) => operatorOf(index, true));
  expect(new Set(operators.map((it) => it.profile.name)).size).toBe(VALIDATORS_MAX);
});
