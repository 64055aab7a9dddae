import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeKeyFile } from "@touchmark/client/native";
import { secretKeyFromSeed } from "@touchmark/core";
import { nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { isSignerAvailable, RemoteSigner } from "@touchmark/node/signer/remote-signer";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryWal } from "../../../node/test/consensus/fakes.ts";
import { until } from "../../../node/test/p2p/nodes.ts";
import { signingPayloads } from "../../../node/test/signer/payloads.ts";
import { recordOf } from "../../../node/test/storage/wal/records.ts";

const MAIN = join(import.meta.dirname, "../../../../scripts/touchmark-node.ts");
const KEY = secretKeyFromSeed("ed25519", new Uint8Array(32).fill(7));
const payloads = signingPayloads();
let home = "";
let child: ChildProcess | undefined;
let output = "";

function startSigner(...flags: readonly string[]): Promise<void> {
  return startProcess(process.execPath, MAIN, "signer", "--home", home, ...flags);
}

async function startProcess(program: string, ...args: readonly string[]): Promise<void> {
  output = "";
  const started = spawn(program, args, { stdio: "pipe" });
  for (const stream of [started.stdout, started.stderr]) {
    stream.setEncoding("utf8").on("data", (payload: string) => {
      output += payload;
    });
  }
  child = started;
  await until(() => output.includes('"signing"') || started.exitCode !== null);
}

async function stopSigner(signal: NodeJS.Signals): Promise<number | null> {
  const running = child;
  if (running === undefined || running.exitCode !== null || running.signalCode !== null)
    return running?.exitCode ?? null;
  const code = new Promise<number | null>((resolve) => running.once("exit", resolve));
  running.kill(signal);
  return await code;
}

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), "touchmark-"));
  await writeKeyFile(join(home, "validator_key.json"), KEY, undefined);
});
afterEach(async () => {
  await stopSigner("SIGKILL");
  rmSync(home, { recursive: true, force: true });
});

const socket = () => ({ at: join(home, "signer.sock") });
const sign = (signer: RemoteSigner, payload: Uint8Array) => signer.sign(signer.hasher.sha256(payload));

test("N-102 a remote signer produces valid signatures and rejects a conflicting vote", async () => {
  await startSigner("--new");
  expect(statSync(socket().at).mode & 0o777).toBe(0o600);
  const signer = await RemoteSigner.open(socket());
  expect(signer.publicKey).toEqual(nativeSigner(KEY).publicKey);
  const payload = payloads.vote("prepare", 0, 1, 1);
  const signature = sign(signer, payload);
  const message = signer.hasher.sha256(payload);
  expect(
    nativeVerifier.verify({ algorithm: "ed25519", publicKey: signer.publicKey, message, signature }),
  ).toBe(true);
  expect(() => sign(signer, payloads.vote("prepare", 0, 1, 2))).toThrow(/DOUBLE_SIGN prepare 1 1 0/);
  // A second node is not served.
  expect(await RemoteSigner.connect(socket())).toBe("BUSY");
  await signer.close();
  expect(await stopSigner("SIGTERM")).toBe(0);
});

test("N-102 --socket makes the socket accessible to the signer's group", async () => {
  const path = join(home, "elsewhere.sock");
  await startSigner("--new", "--socket", path);
  expect(statSync(path).mode & 0o777).toBe(0o660);
  expect(await isSignerAvailable({ at: path })).toBe(true);
});

test("N-102 messages are released in order, only after the signer has persisted them", async () => {
  await startSigner("--new");
  const first = await RemoteSigner.open(socket());
  const log = first.guard(new MemoryWal());
  const released: number[] = [];
  for (let seq = 1; seq <= 20; seq++) {
    sign(first, payloads.batch(seq, 1n));
    log.append(recordOf(seq));
    log.whenDurable(() => released.push(seq));
    if (seq % 5 === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  await until(() => released.length === 20);
  expect(released).toEqual(Array.from({ length: 20 }, (_, i) => i + 1));
  // This signature is never persisted because it is not in the WAL. Then both processes die.
  sign(first, payloads.batch(21, 1n));
  await new Promise<void>((resolve) => log.whenDurable(resolve));
  await first.close();
  await stopSigner("SIGKILL");
  await startSigner();
  const second = await RemoteSigner.open(socket());
  expect(() => sign(second, payloads.batch(20, 2n))).toThrow(/DOUBLE_SIGN/);
  expect(sign(second, payloads.batch(21, 2n))).toHaveLength(64);
  await second.close();
});

test("N-102 signing fails quickly when the signer is hung or dead, and a node can reconnect to a hung signer", async () => {
  await startSigner("--new");
  const signer = await RemoteSigner.open(socket());
  child?.kill("SIGSTOP");
  expect(() => sign(signer, payloads.batch(1, 1n))).toThrow(/The signer is unavailable/);
  expect(() => sign(signer, payloads.batch(1, 1n))).toThrow(/The signer is unavailable/);
  child?.kill("SIGCONT");
  // The first connection is still open, as in a node that is waiting for its signer.
  await expect.poll(() => isSignerAvailable(socket()), { timeout: 60_000 }).toBe(true);
  await signer.close();
  const next = await RemoteSigner.open(socket());
  await stopSigner("SIGKILL");
  expect(() => sign(next, payloads.batch(1, 1n))).toThrow(/The signer is unavailable/);
  await next.close();
  expect(await RemoteSigner.connect(socket())).toBe("ECONNREFUSED");
});

test("N-102 a signer does not start without its signing state or next to another signer", async () => {
  await startSigner();
  expect(child?.exitCode).toBe(3);
  expect(output).toContain("SIGNING_STATE_MISSING");
  await startSigner("--new");
  const serving = child;
  // Another socket must not give a second signer access to the same signing state.
  await startSigner("--socket", join(home, "other.sock"));
  expect(child?.exitCode).toBe(3);
  expect(output).toContain("SIGNER_RUNNING");
  child = serving;
});

test("N-558 a signer on a full disk acknowledges nothing, and serves its node again when space returns", async () => {
  const disk = join(home, "disk");
  const mount =
    'mkdir "$0" && mount -t tmpfs -o size=8m tmpfs "$0" && cp -p "$0"/../*.json "$0" && exec "$@"';
  const command = [process.execPath, MAIN, "signer", "--home", disk, "--new", "--socket", socket().at];
  await startProcess("unshare", "-Urm", "sh", "-c", mount, disk, ...command);
  const filler = `/proc/${child?.pid}/root${disk}/filler`;
  expect(() => writeFileSync(filler, new Uint8Array(9_000_000))).toThrow("ENOSPC");
  const sent: string[] = [];
  const vote = async (name: string): Promise<RemoteSigner> => {
    const signer = await RemoteSigner.open(socket());
    const wal = signer.guard(new MemoryWal());
    sign(signer, payloads.vote("prepare", 0, 1, 1));
    wal.append(recordOf(1));
    wal.whenDurable(() => sent.push(name));
    return signer;
  };
  const first = await vote("on a full disk");
  await until(() => output.includes("paused until disk space"));
  await first.close();
  output = "";
  rmSync(filler);
  await until(() => output.includes('"signing"'));
  const second = await vote("afterwards");
  await until(() => sent.length > 0);
  expect(sent).toEqual(["afterwards"]);
  expect(() => sign(second, payloads.vote("prepare", 0, 1, 2))).toThrow(/DOUBLE_SIGN/);
  await second.close();
  expect(await stopSigner("SIGTERM")).toBe(0);
});

test("N-102 a signer that is killed between signing and persisting releases nothing until it has the slot", async () => {
  await startSigner("--new");
  const first = await RemoteSigner.open(socket());
  const lost = new Promise((resolve) => {
    first.onDisconnect = resolve;
  });
  const wal = first.guard(new MemoryWal());
  sign(first, payloads.batch(1, 1n));
  await stopSigner("SIGKILL");
  let isReleased = false;
  wal.append(recordOf(1));
  wal.whenDurable(() => {
    isReleased = true;
  });
  expect(await lost).toMatchObject({ code: "SIGNER_UNAVAILABLE" });
  await startSigner();
  await first.close();
  expect(isReleased).toBe(false);
  // The restarted node signs the message in its WAL again before it sends it.
  const second = await RemoteSigner.open(socket());
  sign(second, payloads.batch(1, 1n));
  await new Promise<void>((resolve) => second.guard(new MemoryWal()).whenDurable(resolve));
  await second.close();
  await stopSigner("SIGKILL");
  await startSigner();
  const third = await RemoteSigner.open(socket());
  expect(() => sign(third, payloads.batch(1, 2n))).toThrow(/DOUBLE_SIGN/);
  await third.close();
});
