import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeKeyFile } from "@touchmark/client/native";
import { secretKeyFromSeed } from "@touchmark/core";
import { nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { afterEach, beforeEach, expect, test } from "vitest";
import { RemoteSigner, signerAnswers } from "../../src/signer/remote-signer.ts";
import { MemoryLog } from "../consensus/fakes.ts";
import { until } from "../p2p/nodes.ts";
import { recordOf } from "../storage/wal/records.ts";
import { textsOf } from "./texts.ts";

const MAIN = join(import.meta.dirname, "../../src/main.ts");
const KEY = secretKeyFromSeed("ed25519", new Uint8Array(32).fill(7));
const texts = textsOf();
let home = "";
let child: ChildProcess | undefined;
let said = "";

async function startSigner(...flags: readonly string[]): Promise<void> {
  said = "";
  const started = spawn(process.execPath, [MAIN, "signer", "--home", home, ...flags], { stdio: "pipe" });
  for (const stream of [started.stdout, started.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      said += text;
    });
  }
  child = started;
  await until(() => said.includes('"signing"') || started.exitCode !== null);
}

async function endSigner(signal: NodeJS.Signals): Promise<number | null> {
  const ended = child;
  if (ended === undefined || ended.exitCode !== null || ended.signalCode !== null)
    return ended?.exitCode ?? null;
  const code = new Promise<number | null>((resolve) => ended.once("exit", resolve));
  ended.kill(signal);
  return await code;
}

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), "touchmark-"));
  await writeKeyFile(join(home, "validator_key.json"), KEY, undefined);
});
afterEach(async () => {
  await endSigner("SIGKILL");
  rmSync(home, { recursive: true, force: true });
});

const socket = () => join(home, "signer.sock");
const signs = (signer: RemoteSigner, text: Uint8Array) => signer.sign(signer.hasher.sha256(text));

test("N-102 a key in another process signs as it would here, and never twice for one place", async () => {
  await startSigner("--new");
  expect(statSync(socket()).mode & 0o777).toBe(0o600);
  const signer = await RemoteSigner.open(socket());
  expect(signer.publicKey).toEqual(nativeSigner(KEY).publicKey);
  const text = texts.vote("prepare", 0, 1, 1);
  const signature = signs(signer, text);
  const message = signer.hasher.sha256(text);
  expect(
    nativeVerifier.verify({ algorithm: "ed25519", publicKey: signer.publicKey, message, signature }),
  ).toBe(true);
  expect(() => signs(signer, texts.vote("prepare", 0, 1, 2))).toThrow(/SIGNED_OTHERWISE prepare 1 1 0/);
  // A second node with this validator's home gets nothing.
  expect(await RemoteSigner.connect(socket())).toBe(undefined);
  await signer.close();
  expect(await endSigner("SIGTERM")).toBe(0);
});

test("N-102 a node of another user asks by a socket of the group's", async () => {
  const path = join(home, "elsewhere.sock");
  await startSigner("--new", "--socket", path);
  expect(statSync(path).mode & 0o777).toBe(0o660);
  expect(await signerAnswers(path)).toBe(true);
});

test("N-102 nothing leaves before the signer has bound it, in the order in which it was asked for", async () => {
  await startSigner("--new");
  const first = await RemoteSigner.open(socket());
  const log = first.guard(new MemoryLog());
  const left: number[] = [];
  for (let seq = 1; seq <= 20; seq++) {
    signs(first, texts.batch(seq, 1n));
    log.append(recordOf(seq));
    log.whenDurable(() => left.push(seq));
    if (seq % 5 === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  await until(() => left.length === 20);
  expect(left).toEqual(Array.from({ length: 20 }, (_, i) => i + 1));
  // Given, and never bound, for the log didn't have it: the node is killed, and so is the signer.
  signs(first, texts.batch(21, 1n));
  await new Promise<void>((resolve) => log.whenDurable(resolve));
  await first.close();
  await endSigner("SIGKILL");
  await startSigner();
  const second = await RemoteSigner.open(socket());
  expect(() => signs(second, texts.batch(20, 2n))).toThrow(/SIGNED_OTHERWISE/);
  expect(signs(second, texts.batch(21, 2n))).toHaveLength(64);
  await second.close();
});

test("N-102 a signer that is gone or stands still is told as that, within moments", async () => {
  await startSigner("--new");
  const signer = await RemoteSigner.open(socket());
  child?.kill("SIGSTOP");
  expect(() => signs(signer, texts.batch(1, 1n))).toThrow(/the signer doesn't answer/);
  expect(() => signs(signer, texts.batch(1, 1n))).toThrow(/the signer doesn't answer/);
  await signer.close();
  child?.kill("SIGCONT");
  const next = await RemoteSigner.open(socket());
  await endSigner("SIGKILL");
  expect(() => signs(next, texts.batch(1, 1n))).toThrow(/the signer doesn't answer/);
  await next.close();
  expect(await RemoteSigner.connect(socket())).toBe(undefined);
});

test("N-102 a signer that stood still is found again by the node that gave it up", async () => {
  await startSigner("--new");
  const signer = await RemoteSigner.open(socket());
  child?.kill("SIGSTOP");
  expect(() => signs(signer, texts.batch(1, 1n))).toThrow(/the signer doesn't answer/);
  child?.kill("SIGCONT");
  // The node itself isn't closed: it waits for this.
  let isBack = false;
  for (let tries = 0; tries < 50 && !isBack; tries++) isBack = await signerAnswers(socket());
  expect(isBack).toBe(true);
  await signer.close();
});

test("N-102 a signer without its book, and a second one, don't start", async () => {
  await startSigner();
  expect(child?.exitCode).toBe(3);
  expect(said).toContain("SIGNER_BOOK_LOST");
  await startSigner("--new");
  const serving = child;
  await startSigner();
  expect(child?.exitCode).toBe(3);
  expect(said).toContain("SIGNER_RUNNING");
  child = serving;
});
