import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildGenesis, genesisDomains } from "@touchmark/client";
import { addEncryptionKey, readEncryptionKeys, writeKeyFile } from "@touchmark/client/native";
import { isValidatorKey, type WalRecord } from "@touchmark/consensus";
import {
  bytesToHex,
  Epoch,
  Height,
  hexToBytes,
  must,
  Nanos,
  Seq,
  secretKeyFromSeed,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { createHome, homePaths, openHome, resolveHome } from "@touchmark/node/config/home";
import { SigningGuard } from "@touchmark/node/signer/signing-guard";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { claimPorts } from "../../../../test/support/ports.ts";
import { MemoryWal } from "../../../node/test/consensus/fakes.ts";
import { run, runWith } from "./run.ts";

const keyOf = (seed: number) => secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed));
const signerOf = (seed: number) => nativeSigner(keyOf(seed));
const PEER = `${bytesToHex(signerOf(9).publicKey)}@/ip4/127.0.0.1/tcp/7711`;
let directory = "";
const at = (name: string) => join(directory, name);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  const [registrar, validator, fund] = [signerOf(1), signerOf(2), signerOf(3)];
  const genesis = buildGenesis({
    name: "one-node",
    domains: genesisDomains("all"),
    time: Nanos.of(1_790_000_000_000_000_000n),
    participants: [
      { signer: registrar, name: "Registrar", roles: ["registrar"] },
      { signer: fund, name: "Fund", roles: [] },
    ],
    validators: [{ signer: validator, participant: registrar }],
    currencies: [],
    fund,
  });
  writeFileSync(at("genesis.json"), JSON.stringify(genesis.json));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

const init = (...args: readonly string[]) =>
  run("init", "--home", at("home"), "--genesis", at("genesis.json"), "--api-access", "public", ...args);

function passphraseFlag(passphrase: string): readonly string[] {
  writeFileSync(at("passphrase"), `${passphrase}\n`);
  return ["--passphrase-file", at("passphrase")];
}

describe("home directory", () => {
  test("init writes the genesis, private key files, peers and settings", async () => {
    const result = await init("--insecure-plain-keys", "--port-base", "7710", "--peer", PEER);
    expect(result).toMatchObject({ code: 0, err: "" });
    const created = JSON.parse(result.out) as { home: string; chainId: string; key: string };
    expect(created.home).toBe(at("home"));
    expect(created.chainId).toMatch(/^one-node-[0-9a-f]{16}$/);
    const paths = homePaths(at("home"));
    for (const key of [paths.nodeKey, paths.validatorKey]) expect(statSync(key).mode & 0o777).toBe(0o600);
    const passphrase = () => Promise.reject(new Error("asked"));
    const opened = await openHome(nodeLedger, at("home"), { flags: {}, env: {}, passphrase });
    expect([opened.config["api.port"], opened.config.peers.length, opened.genesis.chainId]).toEqual([
      7_712,
      1,
      created.chainId,
    ]);
    expect(opened.validatorKey).toMatchObject({ publicKey: hexToBytes(created.key) });
    expect(readFileSync(paths.config, "utf8")).toContain("[api]");
  });

  test("N-172 init defaults to members mode, which a chain without a ledger secret cannot use", async () => {
    const result = await run(
      "init",
      "--home",
      at("home"),
      "--genesis",
      at("genesis.json"),
      "--insecure-plain-keys",
    );
    expect(result).toMatchObject({ code: 3, err: expect.stringContaining("Pass --api-access public") });
  });

  test("N-590 init copies an encrypted key, and encrypts its encryption keys with the same passphrase", async () => {
    await writeKeyFile(at("key.json"), keyOf(2), "insecure test passphrase");
    const custodianKey = await addEncryptionKey(at("key.encryption.txt"));
    expect((await init("--validator-key", at("key.json"))).err).toMatch(/^KEY_FILE_ENCRYPTED/);
    expect((await init("--validator-key", at("key.json"), ...passphraseFlag("typo"))).err).toMatch(
      /^KEY_PASSPHRASE/,
    );
    const result = await init(
      "--validator-key",
      at("key.json"),
      ...passphraseFlag("insecure test passphrase"),
    );
    expect(readFileSync(homePaths(at("home")).encryptionKeys, "utf8")).not.toContain("AGE-SECRET-KEY");
    expect(JSON.parse(result.out)).toMatchObject({ key: bytesToHex(signerOf(2).publicKey) });
    const options = { flags: {}, env: {}, passphrase: () => Promise.resolve("wrong") };
    await expect(openHome(nodeLedger, at("home"), options)).rejects.toMatchObject({ code: "KEY_PASSPHRASE" });
    const opened = await openHome(nodeLedger, at("home"), {
      ...options,
      passphrase: () => Promise.resolve("insecure test passphrase"),
    });
    expect(opened.validatorKey).toMatchObject({ publicKey: nativeSigner(keyOf(2)).publicKey });
    expect(opened.encryptionKeys).toEqual([custodianKey]);
  });

  test("init leaves an existing directory untouched and leaves nothing behind on failure", async () => {
    mkdirSync(at("home"));
    writeFileSync(join(at("home"), "letters"), "dear");
    expect(await init("--insecure-plain-keys")).toMatchObject({ code: 3 });
    expect(readdirSync(at("home"))).toEqual(["letters"]);
    rmSync(at("home"), { recursive: true });
    const genesis = JSON.parse(readFileSync(at("genesis.json"), "utf8")) as { body: { name: string } };
    genesis.body.name = "another";
    writeFileSync(at("genesis.json"), JSON.stringify(genesis));
    const failed = await init("--insecure-plain-keys");
    expect(failed.code).toBe(3);
    expect(failed.err).toContain("GENESIS_PROOF");
    expect(await init("--insecure-plain-keys", "--validator-key", at("none.json"))).toMatchObject({
      code: 3,
    });
    expect(existsSync(at("home"))).toBe(false);
    expect(readdirSync(directory)).toEqual(["genesis.json"]);
  });

  test("init accepts a directory that only contains user keys", async () => {
    mkdirSync(join(at("home"), "keys"), { recursive: true });
    writeFileSync(join(at("home"), "keys", "mine.json"), "mine");
    expect(await init("--insecure-plain-keys")).toMatchObject({ code: 0 });
    expect(readdirSync(at("home")).sort((a, b) => (a < b ? -1 : 1))).toEqual(["config", "data", "keys"]);
    expect(readFileSync(join(at("home"), "keys", "mine.json"), "utf8")).toBe("mine");
    expect(await init("--insecure-plain-keys")).toMatchObject({ code: 3 });
  });

  test("--home overrides TOUCHMARK_HOME, which overrides ~/.touchmark", () => {
    expect(resolveHome("/a", { TOUCHMARK_HOME: "/b" })).toBe("/a");
    expect(resolveHome(undefined, { TOUCHMARK_HOME: "/b" })).toBe("/b");
    expect(resolveHome(undefined, {})).toMatch(/\.touchmark$/);
  });

  test("an invalid configuration leaves no temporary directory behind", async () => {
    const options = {
      genesisFile: at("genesis.json"),
      validatorKeyFile: undefined,
      passphrase: undefined,
      peers: [],
    };
    const settings = { "api.port": "7701" };
    await expect(createHome(nodeLedger, { ...options, home: at("home"), settings })).rejects.toMatchObject({
      code: "CONFIG_INVALID",
    });
    expect(readdirSync(directory)).toEqual(["genesis.json"]);
  });
});

describe("touchmark-node", () => {
  test.each([
    [["fly"], "unknown command 'fly'"],
    [[], "Usage: touchmark-node"],
    [["start", "now"], "too many arguments"],
    [["init", "--genesis", "a", "--gensis", "a"], "Did you mean --genesis?"],
    [["init", "--home"], "option '--home <dir>' argument missing"],
    [["start", "--help=yes"], "unknown option '--help=yes'"],
    [["init"], "required option '--genesis <file>' not specified"],
    [["init", "--genesis", "a"], "a new key needs a passphrase"],
  ])("%j exits with 2 and explains the usage error", async (args, message) => {
    const { code, err } = await run(...args);
    expect(code).toBe(2);
    expect(err).toContain(message);
  });

  test("a missing home, an invalid setting and a missing or wrong passphrase each have their exit code", async () => {
    expect(await run("start", "--home", at("none"))).toMatchObject({ code: 3 });
    await writeKeyFile(at("key.json"), keyOf(2), "insecure test passphrase");
    await init("--validator-key", at("key.json"), ...passphraseFlag("insecure test passphrase"));
    const invalid = await run("start", "--home", at("home"), "--api-port", "eighty");
    expect(invalid.err).toContain("--api-port: expected an integer");
    expect(invalid.code).toBe(3);
    expect(await run("start", "--home", at("home"))).toMatchObject({ code: 2 });
    writeFileSync(at("passphrase"), "guess\n");
    const guessed = await run("start", "--home", at("home"), "--passphrase-file", at("passphrase"));
    expect([guessed.code, guessed.err]).toEqual([3, expect.stringContaining("KEY_PASSPHRASE")]);
    expect((await run("start", "--help")).out).toContain("--storage-archive");
  });

  test("a node on macOS needs --unsafe-storage, and a signal during startup stops it", async () => {
    await init("--insecure-plain-keys", "--port-base", `${await claimPorts()}`);
    const start = (...flags: readonly string[]) =>
      runWith(
        { hasUnsafeStorage: true, onSignal: (stop) => stop() },
        "start",
        "--home",
        at("home"),
        ...flags,
      );
    expect(await start()).toMatchObject({ code: 2, err: expect.stringContaining("Run the node on Linux") });
    const ended = await start("--unsafe-storage");
    expect(ended).toMatchObject({ code: 0, err: "", out: expect.stringContaining("stopped") });
  });
});

describe("N-66 recover", () => {
  const recover = (...flags: readonly string[]) => run("recover", "key", "--home", at("home"), ...flags);

  beforeEach(async () => {
    await writeKeyFile(at("key.json"), keyOf(2), undefined);
    await init("--validator-key", at("key.json"));
  });

  test("N-590 recover encrypts plain encryption keys, and refuses a passphrase that does not open them", async () => {
    const paths = homePaths(at("home"));
    const keys = await readEncryptionKeys(paths.encryptionKeys);
    const { key } = JSON.parse((await recover(...passphraseFlag("insecure test passphrase"))).out);
    expect((await recover(...passphraseFlag("second"))).err).toMatch(/^KEY_PASSPHRASE/);
    expect(JSON.parse(readFileSync(paths.validatorKey, "utf8")).publicKey).toBe(key);
    expect(
      await readEncryptionKeys(paths.encryptionKeys, () => Promise.resolve("insecure test passphrase")),
    ).toEqual(keys);
  });

  test("N-66 recover installs a new key and keeps the old key file", async () => {
    const paths = homePaths(at("home"));
    mkdirSync(paths.wal);
    writeFileSync(paths.signed, "{}");
    const { code, out } = await recover("--insecure-plain-keys");
    expect(code).toBe(0);
    const { key, previousKey, home } = JSON.parse(out);
    expect([home, previousKey]).toEqual([at("home"), bytesToHex(signerOf(2).publicKey)]);
    expect(paths.wal).not.toSatisfy(existsSync);
    expect(paths.signed).not.toSatisfy(existsSync);
    expect(JSON.parse(readFileSync(paths.validatorKey, "utf8")).publicKey).toBe(key);
    const oldKeyFile = readFileSync(
      join(at("home"), "config", `validator_key.${previousKey.slice(0, 16)}.json`),
      "utf8",
    );
    expect(oldKeyFile).toBe(readFileSync(at("key.json"), "utf8"));
    // Running it again, as after a crash, creates another key.
    expect(JSON.parse((await recover("--insecure-plain-keys")).out)).toMatchObject({ previousKey: key });
  });

  test("N-66 recover needs a passphrase choice, and fails for a running node or a missing home", async () => {
    const paths = homePaths(at("home"));
    expect((await recover()).code).toBe(2);
    const running = new ClassicLevel(paths.chain);
    await running.open();
    expect(await recover("--insecure-plain-keys")).toMatchObject({
      err: expect.stringContaining("STORE_LOCKED"),
    });
    await running.close();
    expect(readFileSync(paths.validatorKey, "utf8")).toBe(readFileSync(at("key.json"), "utf8"));
    rmSync(at("home"), { recursive: true });
    expect(await recover("--insecure-plain-keys")).toMatchObject({ code: 3 });
  });
});

describe("signing guard", () => {
  const cut = { height: Height.of(1), parent: ZERO_DIGEST, horizon: Nanos.of(1n), tips: [] };
  const record = { kind: "cut", epoch: Epoch.of(0), cut } as const;
  const [lane, other] = [2, 3].map((seed) => must([signerOf(seed).publicKey].find(isValidatorKey), "a key"));
  const signed = () => at("signed.json");
  const guardOf = (log: MemoryWal, records: readonly WalRecord[] = [], isValidator = true) =>
    new SigningGuard(log, { path: signed(), records, isValidator });

  test("N-12, S-3 the marker is written after the first record is durable and before anything is sent", async () => {
    const log = new MemoryWal();
    const guard = guardOf(log);
    const seen: boolean[] = [];
    guard.append(record);
    guard.whenDurable(() => seen.push(existsSync(signed())));
    expect(existsSync(signed())).toBe(false);
    await new Promise<void>((resolve) => guard.whenDurable(resolve));
    expect(seen).toEqual([true]);
    expect(statSync(signed()).mode & 0o777).toBe(0o600);
  });

  test("N-12, S-3 a validator that has signed cannot start with an empty WAL", async () => {
    const guard = guardOf(new MemoryWal());
    guard.append(record);
    await new Promise<void>((resolve) => guard.whenDurable(resolve));
    expect(() => guardOf(new MemoryWal())).toThrow("must not sign again");
    expect(() => guardOf(new MemoryWal(), [record])).not.toThrow();
  });

  test("N-12 a follower writes no marker and can start with an empty WAL", async () => {
    const guard = guardOf(new MemoryWal(), [], false);
    guard.append(record);
    await new Promise<void>((resolve) => guard.whenDurable(resolve));
    expect(existsSync(signed())).toBe(false);
    expect(() => guardOf(new MemoryWal(), [], false)).not.toThrow();
  });

  test("N-64 the guard tracks the latest batch of each lane from recovered and appended records", () => {
    const [own, foreign] = [must(lane, "a lane"), must(other, "a lane")];
    const fields = { epoch: Epoch.of(0), lane: own, prev: ZERO_DIGEST, head: Nanos.of(1n), sightings: [] };
    const batchOf = (seq: number): WalRecord => ({
      kind: "batch",
      batch: { ...fields, seq: Seq.of(seq), signature: new Uint8Array(64) },
    });
    const guard = guardOf(new MemoryWal(), [batchOf(7), batchOf(6)], false);
    expect(guard.latestSeqOf(own)).toBe(7);
    guard.append(batchOf(8));
    expect(guard.latestSeqOf(own)).toBe(8);
    expect(guard.latestSeqOf(foreign)).toBe(0);
  });

  test("N-12 a crash before the first record is durable still allows a first start", () => {
    const log = new MemoryWal();
    const guard = guardOf(log);
    guard.append(record);
    log.crash();
    expect(() => guardOf(new MemoryWal())).not.toThrow();
    cpSync(at("genesis.json"), signed());
    expect(() => guardOf(new MemoryWal())).toThrow("must not sign again");
  });
});

test("N-102 init fails if the signer is unreachable or a key file is also given", async () => {
  const socket = at("nobody.sock");
  // N-590: The encryption keys stay in the home, so they need a passphrase.
  expect(await init("--signer-socket", socket)).toMatchObject({ code: 2 });
  expect(await init("--signer-socket", socket, "--insecure-plain-keys")).toMatchObject({ code: 5 });
  expect(existsSync(at("home"))).toBe(false);
  const both = await init("--signer-socket", socket, "--validator-key", at("key.json"));
  expect(both).toMatchObject({ code: 2 });
});
