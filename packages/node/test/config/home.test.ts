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
import { buildGenesis } from "@touchmark/client";
import { writeKeyFile } from "@touchmark/client/native";
import { type DurableRecord, isValidatorKey } from "@touchmark/consensus";
import { bytesToHex, Epoch, Height, must, Nanos, Seq, secretKeyFromSeed, ZERO_DIGEST } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { claimPorts } from "../../../../test/support/ports.ts";
import { homeOf, homePaths, makeHome, openHome } from "../../src/config/home.ts";
import { SigningGuard } from "../../src/config/signing-guard.ts";
import { MemoryLog } from "../consensus/fakes.ts";
import { run, runUntil } from "./run.ts";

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
  run("init", "--home", at("home"), "--genesis", at("genesis.json"), ...args);

describe("a home", () => {
  test("N-11 is made with its genesis, keys for their owner alone, peers and what the flags say", async () => {
    const made = await init("--insecure-plain-keys", "--port-base", "7710", "--peer", PEER);
    expect(made).toMatchObject({ code: 0, err: "" });
    const told = JSON.parse(made.out) as { home: string; chainId: string; key: string };
    expect(told.home).toBe(at("home"));
    expect(told.chainId).toMatch(/^one-node-[0-9a-f]{16}$/);
    const paths = homePaths(at("home"));
    for (const key of [paths.nodeKey, paths.validatorKey]) expect(statSync(key).mode & 0o777).toBe(0o600);
    const passphrase = () => Promise.reject(new Error("asked"));
    const opened = await openHome(at("home"), { flags: {}, env: {}, passphrase });
    expect([opened.config["api.port"], opened.config.peers.length, opened.genesis.chainId]).toEqual([
      7_712,
      1,
      told.chainId,
    ]);
    expect(bytesToHex(nativeSigner(must(opened.validatorKey, "a key")).publicKey)).toBe(told.key);
    expect(readFileSync(paths.config, "utf8")).toContain("# [api]".slice(2));
  });

  test("N-11 takes a key that is there, sealed or not, as it is", async () => {
    await writeKeyFile(at("key.json"), keyOf(2), "secret");
    const made = await init("--validator-key", at("key.json"));
    expect(JSON.parse(made.out)).toMatchObject({ key: bytesToHex(signerOf(2).publicKey) });
    const asked = { flags: {}, env: {}, passphrase: () => Promise.resolve("wrong") };
    await expect(openHome(at("home"), asked)).rejects.toMatchObject({ code: "KEY_PASSPHRASE" });
    const opened = await openHome(at("home"), { ...asked, passphrase: () => Promise.resolve("secret") });
    expect(opened.validatorKey?.bytes).toEqual(keyOf(2).bytes);
  });

  test("N-11 one that is there is left alone, and one that can't be made whole isn't begun", async () => {
    mkdirSync(at("home"));
    writeFileSync(join(at("home"), "letters"), "dear");
    expect(await init("--insecure-plain-keys")).toMatchObject({ code: 3 });
    expect(readdirSync(at("home"))).toEqual(["letters"]);
    rmSync(at("home"), { recursive: true });
    const genesis = JSON.parse(readFileSync(at("genesis.json"), "utf8")) as { body: { name: string } };
    genesis.body.name = "another";
    writeFileSync(at("genesis.json"), JSON.stringify(genesis));
    const refused = await init("--insecure-plain-keys");
    expect(refused.code).toBe(3);
    expect(refused.err).toContain("GENESIS_PROOF");
    expect(await init("--insecure-plain-keys", "--validator-key", at("none.json"))).toMatchObject({
      code: 3,
    });
    expect(existsSync(at("home"))).toBe(false);
    expect(readdirSync(directory)).toEqual(["genesis.json"]);
  });

  test("N-11 a folder that holds nothing but people's own keys becomes a home", async () => {
    mkdirSync(join(at("home"), "keys"), { recursive: true });
    writeFileSync(join(at("home"), "keys", "mine.json"), "mine");
    expect(await init("--insecure-plain-keys")).toMatchObject({ code: 0 });
    expect(readdirSync(at("home")).sort((a, b) => (a < b ? -1 : 1))).toEqual(["config", "data", "keys"]);
    expect(readFileSync(join(at("home"), "keys", "mine.json"), "utf8")).toBe("mine");
    expect(await init("--insecure-plain-keys")).toMatchObject({ code: 3 });
  });

  test("N-11 a flag goes before the variable, and that before the user's own folder", () => {
    expect(homeOf("/a", { TOUCHMARK_HOME: "/b" })).toBe("/a");
    expect(homeOf(undefined, { TOUCHMARK_HOME: "/b" })).toBe("/b");
    expect(homeOf(undefined, {})).toMatch(/\.touchmark$/);
  });

  test("N-11 a draft is never taken for a home", async () => {
    const plan = {
      genesisFile: at("genesis.json"),
      validatorKeyFile: undefined,
      passphrase: undefined,
      peers: [],
    };
    const settings = { "api.port": "7701" };
    await expect(makeHome({ ...plan, home: at("home"), settings })).rejects.toMatchObject({
      code: "CONFIG_INVALID",
    });
    expect(readdirSync(directory)).toEqual(["genesis.json"]);
  });
});

describe("the program", () => {
  test.each([
    [["fly"], "fly is none of init, start, recover, signer, audit order"],
    [[], "say init, start, recover, signer, audit order"],
    [["init", "now"], "what is now for?"],
    [["init", "--gensis", "a"], "Is --genesis meant?"],
    [["init", "--home"], "--home needs a value"],
    [["start", "--help=yes"], "--help takes no value"],
    [["init"], "init needs --genesis FILE"],
    [["init", "--genesis", "a"], "say which"],
  ])("N-13 %j ends with 2 and says what to do", async (args, message) => {
    const { code, err } = await run(...args);
    expect(code).toBe(2);
    expect(err).toContain(message);
  });

  test("N-13 a home that isn't there, a setting that is wrong, a passphrase that is missing: each with its code", async () => {
    expect(await run("start", "--home", at("none"))).toMatchObject({ code: 3 });
    await writeKeyFile(at("key.json"), keyOf(2), "secret");
    await init("--validator-key", at("key.json"));
    const wrong = await run("start", "--home", at("home"), "--api-port", "eighty");
    expect(wrong.err).toContain("--api-port: it is a whole number");
    expect(wrong.code).toBe(3);
    expect(await run("start", "--home", at("home"))).toMatchObject({ code: 2 });
    writeFileSync(at("passphrase"), "guess\n");
    const guessed = await run("start", "--home", at("home"), "--passphrase-file", at("passphrase"));
    expect([guessed.code, guessed.err]).toEqual([3, expect.stringContaining("KEY_PASSPHRASE")]);
    expect((await run("--help")).out).toContain("--storage-archive");
  });

  test("N-13 who is told to stop while it starts stops", async () => {
    await init("--insecure-plain-keys", "--port-base", `${await claimPorts()}`);
    const ended = await runUntil((stop) => stop(), "start", "--home", at("home"));
    expect(ended).toMatchObject({ code: 0, err: "", out: expect.stringContaining("stopped") });
  });
});

describe("N-66 recover", () => {
  const recover = (...flags: readonly string[]) => run("recover", "--home", at("home"), ...flags);

  beforeEach(async () => {
    await writeKeyFile(at("key.json"), keyOf(2), undefined);
    await run(
      "init",
      "--home",
      at("home"),
      "--genesis",
      at("genesis.json"),
      "--validator-key",
      at("key.json"),
    );
  });

  test("N-66 a home whose log is lost gets a key that has signed nothing, and keeps the old one aside", async () => {
    const paths = homePaths(at("home"));
    mkdirSync(paths.wal);
    writeFileSync(paths.signed, "{}");
    const { code, out } = await recover("--insecure-plain-keys");
    expect(code).toBe(0);
    const { key, before, home } = JSON.parse(out);
    expect([home, before]).toEqual([at("home"), bytesToHex(signerOf(2).publicKey)]);
    expect([existsSync(paths.wal), existsSync(paths.signed)]).toEqual([false, false]);
    expect(JSON.parse(readFileSync(paths.validatorKey, "utf8")).publicKey).toBe(key);
    const kept = readFileSync(
      join(at("home"), "config", `validator_key.${before.slice(0, 16)}.json`),
      "utf8",
    );
    expect(kept).toBe(readFileSync(at("key.json"), "utf8"));
    // Again, as after a crash: yet another key.
    expect(JSON.parse((await recover("--insecure-plain-keys")).out)).toMatchObject({ before: key });
  });

  test("N-66 it asks how the new key is kept, and leaves alone what runs or isn't there", async () => {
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

describe("the guard over what was signed", () => {
  const cut = { height: Height.of(1), parent: ZERO_DIGEST, horizon: Nanos.of(1n), tips: [] };
  const record = { kind: "cut", epoch: Epoch.of(0), cut } as const;
  const [lane, other] = [2, 3].map((seed) => must([signerOf(seed).publicKey].find(isValidatorKey), "a key"));
  const signed = () => at("signed.json");
  const guardOf = (log: MemoryLog, records: readonly DurableRecord[] = [], hasSeat = true) =>
    new SigningGuard(log, { path: signed(), records, hasSeat });

  test("N-12, S-3 it says that this validator signs before anything leaves, and once the log has it", async () => {
    const log = new MemoryLog();
    const guard = guardOf(log);
    const seen: boolean[] = [];
    guard.append(record);
    guard.whenDurable(() => seen.push(existsSync(signed())));
    expect(existsSync(signed())).toBe(false);
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(seen).toEqual([true]);
    expect(statSync(signed()).mode & 0o777).toBe(0o600);
  });

  test("N-12, S-3 a validator that has signed doesn't start with an empty log, whoever took the other one away", async () => {
    guardOf(new MemoryLog()).append(record);
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(() => guardOf(new MemoryLog())).toThrow("must not sign again");
    expect(() => guardOf(new MemoryLog(), [record])).not.toThrow();
  });

  test("N-12 who has no seat signs nothing, and may lose its log", async () => {
    guardOf(new MemoryLog(), [], false).append(record);
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(existsSync(signed())).toBe(false);
    expect(() => guardOf(new MemoryLog(), [], false)).not.toThrow();
  });

  test("N-64 the guard knows how far each lane has come, by what the log has and by what is added", () => {
    const [own, foreign] = [must(lane, "a lane"), must(other, "a lane")];
    const fields = { epoch: Epoch.of(0), lane: own, prev: ZERO_DIGEST, head: Nanos.of(1n), sightings: [] };
    const batchOf = (seq: number): DurableRecord => ({
      kind: "batch",
      batch: { ...fields, seq: Seq.of(seq), signature: new Uint8Array(64) },
    });
    const guard = guardOf(new MemoryLog(), [batchOf(7), batchOf(6)], false);
    expect(guard.numberOf(own)).toBe(7);
    guard.append(batchOf(8));
    expect(guard.numberOf(own)).toBe(8);
    expect(guard.numberOf(foreign)).toBe(0);
  });

  test("N-12 a start that was cut off before its first record is durable is a first start again", () => {
    const log = new MemoryLog();
    guardOf(log).append(record);
    log.crash();
    expect(() => guardOf(new MemoryLog())).not.toThrow();
    cpSync(at("genesis.json"), signed());
    expect(() => guardOf(new MemoryLog())).toThrow("must not sign again");
  });
});

test("N-102 a home whose key is with a signer has none, and says whom it is for", async () => {
  const socket = at("nobody.sock");
  expect(await init("--signer-socket", socket)).toMatchObject({ code: 5 });
  expect(existsSync(at("home"))).toBe(false);
  const both = await init("--signer-socket", socket, "--validator-key", at("key.json"));
  expect(both).toMatchObject({ code: 2 });
});
