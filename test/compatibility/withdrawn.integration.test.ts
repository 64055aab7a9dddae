/** The archive holds the files that the withdrawn version 1.0.0 wrote. */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { channelsDirectory, saveChannel } from "@touchmark/client/native";
import { toJson } from "@touchmark/core";
import { genesisSchema } from "@touchmark/state";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EXIT, type RunResult, TestUser } from "../../packages/cli/test/support/test-io.ts";
import { run } from "../../packages/operator/test/program/run.ts";
import { genesisBodyOf, genesisOf } from "../../packages/state/test/support/genesis.ts";
import { createIdentity, unpack } from "./releases.ts";

const SETUP_EXIT = 3;
const user = new TestUser();
const at = (name: string) => join(user.directory, name);
/** `@NAME` is a path in the user's directory. */
const wordsOf = (line: string) => line.split(" ").map((it) => (it.startsWith("@") ? at(it.slice(1)) : it));

beforeAll(async () => {
  await user.start();
  const path = unpack(join(import.meta.dirname, "withdrawn-1.0.tar.br"), user.directory);
  execFileSync("age", ["-r", createIdentity(at("identity")), "-o", at("backup.age"), path("backup")]);
  mkdirSync(at(".touchmark/devnet"), { recursive: true });
  for (const copy of ["old.json", ".touchmark/devnet/genesis.json"])
    copyFileSync(join(path("home"), "config/genesis.json"), at(copy));
  const devnet = { chainId: "devnet", portBase: 7_700, validators: 1, keys: [] };
  writeFileSync(at(".touchmark/devnet/devnet.json"), JSON.stringify(devnet));
  writeFileSync(at("current.json"), JSON.stringify(toJson(genesisSchema, genesisOf(genesisBodyOf()))));
  const saved = { nodes: ["http://127.0.0.1:1"], genesis: JSON.parse(readFileSync(at("old.json"), "utf8")) };
  saveChannel(join(channelsDirectory(at("client")), "supply"), saved.nodes, saved.genesis);
  writeFileSync(at("client/networks.json"), JSON.stringify({ inUse: "old", networks: { old: saved } }));
  const init = "init --home @current --genesis @current.json --insecure-plain-keys --api-access public";
  expect(await run(...wordsOf(init))).toMatchObject({ code: EXIT.ok });
});

afterAll(() => user.stop());

function digestsOfFiles() {
  return readdirSync(user.directory, { recursive: true, withFileTypes: true }).map((it) => {
    const path = join(it.parentPath, it.name);
    return [path, it.isFile() && hash("sha256", readFileSync(path))];
  });
}

async function expectRefusal(code: number, command: () => Promise<RunResult>): Promise<void> {
  const before = digestsOfFiles();
  const err = expect.stringMatching(/from the withdrawn version 1\.0\.0.*a new (?:chain|devnet)/s);
  expect(await command()).toMatchObject({ code, err });
  expect(digestsOfFiles()).toEqual(before);
}

test.each([
  "start --home @node-0",
  "repair --home @node-0",
  "signer key --home @node-0",
  "secret rotate --home @node-0",
  "config set api.access public --home @node-0",
  "init --home @new --genesis @old.json --insecure-plain-keys",
  "snapshot import --home @current --snapshot @snapshot",
  `restore --home @new --backup @backup.age --identity @identity --insecure-plain-keys --sha256 ${"0".repeat(64)}`,
])("L-20 touchmark-node refuses the withdrawn format and changes no file: %s", async (line) => {
  await expectRefusal(SETUP_EXIT, () => run(...wordsOf(line)));
});

test.each([
  "devnet --demo",
  "channel show supply --home @client --trust @current.json",
  "node genesis show @old.json",
  "chain proof verify @proof.json --trust @old.json",
  "chain proof verify @proof.json --home @node-0",
])("L-20 touchmark refuses the withdrawn format and changes no file: %s", async (line) => {
  await expectRefusal(EXIT.usage, () => user.run(...wordsOf(line)));
});

test("a saved network of the withdrawn format is listed, and --trust overrides it", async () => {
  const list = await user.run(...wordsOf("config network list --home @client"));
  expect(list.out).toMatch(/old +unsupported format/);
  const verify = "chain proof verify @proof.json --home @client --network old --trust @current.json";
  expect(await user.run(...wordsOf(verify))).toMatchObject({ code: EXIT.unproven });
});
