import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { copyFileSync, cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Api } from "@touchmark/client";
import { channelsDirectory, saveChannel } from "@touchmark/client/native";
import { toJson, u32ToBytes, utf8ToBytes } from "@touchmark/core";
import { CHAIN_FORMAT, genesisSchema } from "@touchmark/state";
import { afterAll, beforeAll, describe, expect, inject, onTestFinished, test, vi } from "vitest";
import { EXIT, type RunResult, TestUser } from "../../packages/cli/test/support/test-io.ts";
import { run } from "../../packages/operator/test/program/run.ts";
import { genesisBodyOf, genesisOf } from "../../packages/state/test/support/genesis.ts";
import { scratchDirectory } from "../support/devnet.ts";
import { TOUCHMARK } from "../support/devnet-process.ts";
import { claimPorts } from "../support/ports.ts";
import { generateFiles, type NodeFiles, recipientOf } from "./generate-files.ts";

const WAIT = { timeout: 240_000, interval: 200 };
const SETUP_EXIT = 3;
const OTHER_FORMAT = CHAIN_FORMAT - 1;

let files: NodeFiles;

beforeAll(async () => {
  files = await generateFiles(TOUCHMARK, scratchDirectory());
});

test("a node's home, backup and proof can be read, and its chain continues", async () => {
  const home = ["--home", files.home];
  const genesis = join(files.home, "config/genesis.json");
  const user = new TestUser(inject("runDirectory"));
  const interrupt = new AbortController();
  const env = { TOUCHMARK_PASSPHRASE: "insecure test passphrase", TOUCHMARK_NODE: undefined };
  const touchmark = async (...args: readonly string[]): Promise<string> => {
    const options = { env, hasRealNodes: true, interrupted: interrupt.signal };
    const { code, out, err } = await user.runIn(options, ...args);
    expect(code, `${args.join(" ")}\n${out}${err}`).toBe(0);
    return `${out}${err}`;
  };

  expect(await touchmark("chain", "proof", "verify", files.proof, "--trust", genesis)).toContain(
    "entry exists",
  );

  const restored = ["--home", join(scratchDirectory(), "restored")];
  const backup = ["--backup", files.backup, "--sha256", hash("sha256", readFileSync(files.backup))];
  await touchmark("node", "restore", ...restored, ...backup, "--identity", files.identity);
  expect(await touchmark("node", "verify", ...restored)).toContain("match their certificates");

  const verified = await touchmark("node", "verify", ...home, "--signatures");
  const height = Number(/heights 1 to (\d+) match/.exec(verified)?.[1]);
  expect(height).toBeGreaterThan(1);

  const portBase = await claimPorts();
  const running = touchmark("node", "start", ...home, "--port-base", `${portBase}`);
  onTestFinished(() => interrupt.abort("SIGINT"));
  const url = `http://127.0.0.1:${portBase + 2}`;
  // Without a transaction, the next block could take a minute.
  const payment = [..."pay transfer ben 1.00 --as cy --yes".split(" "), "--home", files.clientHome];
  await Promise.race([running, vi.waitFor(() => touchmark(...payment, "--node", url), WAIT)]);
  expect((await new Api({ url }).status()).finalHeight).toBeGreaterThan(height);
  interrupt.abort("SIGINT");
  await running;
});

describe("files of another format", () => {
  const user = new TestUser();
  const at = (name: string) => join(user.directory, name);
  const writeJson = (name: string, json: unknown) => writeFileSync(at(name), JSON.stringify(json));
  /** `@NAME` is a path in the user's directory. */
  const wordsOf = (line: string) => line.split(" ").map((it) => (it.startsWith("@") ? at(it.slice(1)) : it));

  /** A backup and a snapshot state their format in their first entry, so they need no other. */
  function writeBackupAndSnapshot(): void {
    writeJson("backup.json", { touchmarkBackup: OTHER_FORMAT });
    const input = execFileSync("tar", ["--create", "--format=ustar", "backup.json"], { cwd: user.directory });
    execFileSync("age", ["-r", recipientOf(files.identity), "-o", at("backup.age")], { input });
    const name = utf8ToBytes(`touchmark node snapshot ${OTHER_FORMAT}`);
    writeFileSync(at("snapshot"), Buffer.concat([u32ToBytes(name.length), name]));
  }

  beforeAll(async () => {
    await user.start();
    cpSync(files.home, at("node-0"), { recursive: true });
    copyFileSync(files.identity, at("identity"));
    copyFileSync(files.proof, at("proof.json"));
    writeBackupAndSnapshot();

    // This version cannot decode the body, so each command must check the format first.
    const genesis = { format: OTHER_FORMAT, body: {} };
    mkdirSync(at(".touchmark/devnet"), { recursive: true });
    for (const name of ["old.json", "node-0/config/genesis.json", ".touchmark/devnet/genesis.json"])
      writeJson(name, genesis);
    writeJson(".touchmark/devnet/devnet.json", {
      chainId: "devnet",
      portBase: 7_700,
      validators: 1,
      keys: [],
    });
    const nodes = ["http://127.0.0.1:1"];
    saveChannel(join(channelsDirectory(at("client")), "supply"), nodes, genesis);
    writeJson("client/networks.json", { inUse: "old", networks: { old: { nodes, genesis } } });

    writeJson("current.json", toJson(genesisSchema, genesisOf(genesisBodyOf())));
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
    const err = expect.stringMatching(/format \d+, from an earlier version.*a new (?:chain|devnet)/s);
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
  ])("L-20 touchmark-node refuses them and changes no file: %s", async (line) => {
    await expectRefusal(SETUP_EXIT, () => run(...wordsOf(line)));
  });

  test.each([
    "devnet --demo",
    "channel show supply --home @client --trust @current.json",
    "node genesis show @old.json",
    "chain proof verify @proof.json --trust @old.json",
    "chain proof verify @proof.json --home @node-0",
  ])("L-20 touchmark refuses them and changes no file: %s", async (line) => {
    await expectRefusal(EXIT.usage, () => user.run(...wordsOf(line)));
  });

  test("their saved network is listed, and --trust overrides it", async () => {
    const list = await user.run(...wordsOf("config network list --home @client"));
    expect(list.out).toMatch(/old +unsupported format/);
    const verify = "chain proof verify @proof.json --home @client --network old --trust @current.json";
    expect(await user.run(...wordsOf(verify))).toMatchObject({ code: EXIT.unproven });
  });
});
