import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { PackedChunk } from "@touchmark/consensus";
import { Prng } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import type { NodeError } from "../../../src/runtime/errors.ts";
import { SigningGuard } from "../../../src/signer/signing-guard.ts";
import type { Wal } from "../../../src/storage/wal/wal.ts";
import { temporaryDirectory } from "../../execution/threads.ts";
import { SimulatedDisk } from "../simulated-disk.ts";
import { filesOf, openWal, readWal, WAL_PATH } from "./open-wal.ts";
import { CHAIN, checkpointOf, checkpointWith, fullChunkOf, numberOf, recordOf } from "./records.ts";
import { durable } from "./wal-suite.ts";
import { bodyOf, lastEntryOf, writeEntry } from "./workload.ts";

/** An open WAL, and the disk writes that it makes from now on. */
async function watchedWal() {
  const disk = new SimulatedDisk();
  const wal = await openWal(disk, { segmentBytes: 64 * 1024 });
  const writes: string[] = [];
  disk.onBoundary = (operation) => void (operation.startsWith("write") && writes.push(operation));
  return { disk, wal, writes };
}

test("N-31 a WAL of another chain and a directory with other files are rejected", async () => {
  const { disk } = await watchedWal();
  const opening = openWal(disk, { chain: { ...CHAIN, chainId: "another" } });
  await expect(opening).rejects.toMatchObject({ code: "WAL_CHAIN_MISMATCH", at: WAL_PATH });
  disk.createDirectory("/other");
  disk.open("/other/000003.log", "write");
  await expect(openWal(disk, { path: "/other" })).rejects.toMatchObject({ code: "STORE_FORMAT_UNKNOWN" });
});

test("N-30, N-381 records appended in one event loop iteration, or during a write, share one write", async () => {
  const { wal, writes } = await watchedWal();
  for (let number = 0; number < 100; number++) wal.append(recordOf(number));
  wal.storeBody(bodyOf(1));
  const first = durable(wal);
  await nextTurn();
  // The first write is in progress. These records form the second, and no third is needed.
  for (let number = 0; number < 100; number++) wal.append(recordOf(number));
  await Promise.all([first, durable(wal)]);
  await durable(wal);
  expect(writes.length).toBe(2);
});

test("N-30 data that no callback waits for is written with the next commit or after a delay", async () => {
  const { wal, writes } = await watchedWal();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  wal.append(recordOf(1));
  await nextTurn();
  wal.append(recordOf(2));
  await durable(wal);
  expect(writes.length).toBe(1);
  wal.append(recordOf(3));
  vi.runAllTimers();
  await expect.poll(() => writes.length).toBe(2);
  await wal.close();
  expect(writes.length).toBe(2);
});

test("N-30 afterNextWrite starts no write, and keeps its place among the callbacks", async () => {
  const { wal, writes } = await watchedWal();
  const calls: string[] = [];
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  wal.storeBody(bodyOf(1));
  wal.afterNextWrite(() => calls.push(`acknowledged after ${writes.length}`));
  for (let turn = 0; turn < 5; turn++) await nextTurn();
  expect([writes, calls]).toEqual([[], []]);
  wal.whenDurable(() => calls.push("sent"));
  await durable(wal);
  expect(calls).toEqual(["acknowledged after 1", "sent"]);
  wal.storeBody(bodyOf(2));
  const acknowledged = new Promise<void>((resolve) => wal.afterNextWrite(resolve));
  vi.runAllTimers();
  await acknowledged;
  expect(writes.length).toBe(2);
});

test("N-30 a callback for data that is already being written does not wait for the next write", async () => {
  const { wal, writes } = await watchedWal();
  const writesAt: number[] = [];
  wal.append(recordOf(1));
  const first = durable(wal);
  await nextTurn();
  wal.whenDurable(() => writesAt.push(writes.length));
  wal.append(recordOf(2));
  wal.whenDurable(() => writesAt.push(writes.length));
  await Promise.all([first, durable(wal)]);
  expect(writesAt).toEqual([1, 2]);
});

test("N-380 a commit that is larger than a segment is recovered, and bodies are copied at once", async () => {
  const { disk, wal } = await watchedWal();
  const large = Uint8Array.from({ length: 300_000 }, (_, i) => i % 251);
  const reused = bodyOf(1);
  for (const bytes of [reused, large]) wal.storeBody(bytes);
  reused.fill(9);
  await durable(wal);
  wal.storeBody(bodyOf(2));
  await wal.close();
  const bodies = [...readWal(disk).bodies.values()];
  expect(Buffer.concat(bodies).equals(Buffer.concat([bodyOf(1), large, bodyOf(2)]))).toBe(true);
});

test("N-384 truncation deletes old segments and chunk files, so the WAL does not grow", async () => {
  const disk = new SimulatedDisk();
  const wal = await openWal(disk);
  for (let number = 1; number <= 200; number++) {
    writeEntry(wal, number);
    await durable(wal);
  }
  await wal.close();
  expect(filesOf(disk, "segment").length).toBeLessThanOrEqual(3);
  expect(filesOf(disk, "chunks").length).toBe(2);
  const recovered = readWal(disk);
  expect([lastEntryOf(recovered), recovered.bodies.size]).toEqual([200, 3]);
});

test("N-385 a chunk is stored once and deleted with the last checkpoint that refers to it", async () => {
  const { disk, wal } = await watchedWal();
  // Each checkpoint has two chunks and shares one with the next. The repeated one has no new chunk.
  const positions = [1, 2, 3, 4, 4].map((number) => wal.append(checkpointOf(number)));
  await wal.close();
  expect(filesOf(disk, "chunks").length).toBe(4);
  const again = await openWal(disk);
  again.truncateBefore(positions[3] ?? 0);
  await nextTurn();
  // The head is being written, and this checkpoint refers to a file that the new head makes obsolete.
  again.append(checkpointOf(1));
  await durable(again);
  // This one refers to a chunk that has been deleted.
  again.append(checkpointOf(2));
  await again.close();
  expect(filesOf(disk, "chunks").map((it) => Number(it.replace(/\D/g, "")))).toEqual([1, 3, 4, 5]);
  expect(readWal(disk).records.map(numberOf)).toEqual([4, 4, 1, 2]);
});

test("N-385 a checkpoint with few new chunks takes one write, and survives the truncation of earlier ones", async () => {
  const disk = new SimulatedDisk();
  // The limit fits one of a checkpoint's two chunks, so files and inline chunks alternate.
  const wal = await openWal(disk, { segmentBytes: 64 * 1024, inlineChunkBytesMax: 60 });
  for (const number of [1, 2, 3, 4]) {
    const operations: string[] = [];
    disk.onBoundary = (operation) => void operations.push(operation);
    const position = wal.append(checkpointOf(number));
    await durable(wal);
    expect(operations.filter((it) => it.startsWith("write")).length).toBe(number % 2 === 0 ? 1 : 2);
    wal.truncateBefore(position);
    await durable(wal);
    expect(readWal(disk.afterPowerLoss(new Prng(number))).records).toEqual([checkpointOf(number)]);
  }
  await wal.close();
});

function storeEarly(wal: Wal, chunks: readonly PackedChunk[]): void {
  wal.storeChunks(chunks.map((it) => ({ digest: it.digest(CHAIN), bytes: () => it.bytes })).reverse());
}

test("N-385 chunks are stored early once they fill a file, and deleted if no checkpoint refers to them", async () => {
  const { disk, wal } = await watchedWal();
  const chunks = [1, 2, 3, 4, 5, 6].map(fullChunkOf);
  for (let count = 1; count <= chunks.length; count++) storeEarly(wal, chunks.slice(0, count));
  wal.append(recordOf(1));
  await durable(wal);
  expect(filesOf(disk, "chunks").length).toBeLessThan(3);
  wal.truncateBefore(wal.append(checkpointWith(2, chunks.slice(2))));
  await wal.close();
  expect(filesOf(disk, "chunks").map((it) => Number(it.replace(/\D/g, "")))).toEqual([2, 3]);
  expect(readWal(disk).records.map(numberOf)).toEqual([2]);
});

test("N-385 a checkpoint is never durable before its chunks, however far their early write has got", async () => {
  const chunks = [1, 2, 3, 4].map(fullChunkOf);
  const prng = new Prng(1);
  for (const turns of [0, 1, 4]) {
    const { disk, wal } = await watchedWal();
    const crashes: SimulatedDisk[] = [];
    disk.onBoundary = () => void crashes.push(disk.afterPowerLoss(prng));
    storeEarly(wal, chunks);
    for (let i = 0; i < turns; i++) await nextTurn();
    wal.append(checkpointWith(1, chunks));
    await wal.close();
    const counts = crashes.map((it) => readWal(it).records.length);
    expect([counts[0], counts.at(-1), filesOf(disk, "chunks").length]).toEqual([0, 1, 1]);
  }
});

test("N-30 closing writes all data and runs all callbacks", async () => {
  const { disk, wal } = await watchedWal();
  let called = 0;
  wal.append(recordOf(1));
  wal.whenDurable(() => {
    called++;
    wal.append(recordOf(2));
    wal.whenDurable(() => called++);
  });
  await wal.close();
  expect(called).toBe(2);
  expect(() => wal.append(recordOf(3))).toThrow("the WAL is closed");
  const again = await openWal(disk);
  expect(again.takeRecovered().records.map(numberOf)).toEqual([1, 2]);
  expect(() => again.takeRecovered()).toThrow("taken only once");
});

test("N-32 after a disk failure, the WAL reports it once, runs no callbacks and stores nothing", async () => {
  const [disk, failures, acknowledge]: [SimulatedDisk, NodeError[], () => void] = [
    new SimulatedDisk(),
    [],
    vi.fn(),
  ];
  const wal = await openWal(disk, { onFailure: (error) => failures.push(error) });
  wal.append(recordOf(1));
  await durable(wal);
  disk.failure = "ENOSPC";
  wal.append(recordOf(2));
  wal.whenDurable(acknowledge);
  await expect.poll(() => failures.length, { interval: 1 }).toBeGreaterThan(0);
  disk.failure = undefined;
  const position = wal.append(recordOf(3));
  expect(wal.append(recordOf(4))).toBeGreaterThan(position);
  wal.truncateBefore(position);
  wal.whenDurable(acknowledge);
  await wal.close();
  expect(failures).toMatchObject([{ code: "STORE_IO", at: WAL_PATH, detail: "ENOSPC" }]);
  expect(acknowledge).not.toHaveBeenCalled();
  expect(readWal(disk).records).toEqual([recordOf(1)]);
});

test("N-553 a has-signed marker that cannot be written fails the WAL, and no message is sent", async () => {
  const [onFailure, send] = [vi.fn(), vi.fn()];
  const wal = await openWal(new SimulatedDisk(), { onFailure });
  const path = join(temporaryDirectory(), "missing", "signed.json");
  const guard = new SigningGuard(wal, { path, records: [], isValidator: true });
  guard.append(recordOf(1));
  guard.whenDurable(send);
  await wal.close();
  expect(onFailure.mock.calls).toMatchObject([[{ code: "STORE_IO", at: path, cause: { code: "ENOENT" } }]]);
  expect(send).not.toHaveBeenCalled();
});
