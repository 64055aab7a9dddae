import { existsSync, readdirSync, rmSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { encode, Height, must } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { BlockList } from "../../src/files/block-list.ts";
import { CHUNK_BYTES, ContentMismatch, nameOf, SMALL_FILE_BYTES, wholeOf } from "../../src/files/content.ts";
import { DirectoryStore } from "../../src/files/directory-store.ts";
import { executeFileAdmin } from "../../src/files/file-admin.ts";
import { FILES_PER_QUERY, fileRequest } from "../../src/files/file-protocol.ts";
import { DiskFull, PARTIAL_LIFETIME_MS } from "../../src/files/partial-files.ts";
import { Throttle } from "../../src/files/throttle.ts";
import { FileNetworkFake } from "./fake-network.ts";
import { contentOf, randomFile } from "./fixtures.ts";

const LARGE = SMALL_FILE_BYTES + 1;

test("F-3 N-184 an upload reaches every validator, and a follower serves it without storing it", async () => {
  const network = new FileNetworkFake();
  const [a, b, c, d] = network.validators();
  const follower = network.add();
  const bytes = randomFile(LARGE);
  const file = await network.publish(a, bytes);
  expect([a, b, c, d].map((it) => it.holds(file))).toEqual([true, true, true, true]);
  // The count omits a peer that responds much later than the others.
  await expect.poll(() => follower.service.copies(file)).toEqual({ copies: 4, required: 2 });
  expect(contentOf(await follower.download(file))).toEqual(contentOf(bytes));
  const range = { start: 5, end: CHUNK_BYTES + 9 };
  expect(contentOf(await follower.download(file, range))).toEqual(contentOf(bytes.slice(5, range.end)));
  await network.settle();
  expect(follower.holds(file)).toBe(false);
});

test("F-12 only a validator that has caught up reports a file, and only if no peer has it", async () => {
  const network = new FileNetworkFake();
  const [a, b, c] = network.validators();
  const absent = network.register(randomFile(10));
  b.isUp = false;
  await network.publish(a, randomFile(10));
  [b.isUp, c.isCaughtUp] = [true, false];
  for (const node of [b, c, network.add({ replicate: "always" })]) await node.sweep();
  expect(network.reported).toEqual([nameOf(absent)]);
});

test("N-187 a follower keeps an upload until f + 1 validators hold it, and never counts as a copy", async () => {
  const network = new FileNetworkFake();
  const [a, b, c, d] = network.validators();
  const follower = network.add();
  for (const node of [b, c, d]) node.isUp = false;
  const file = await network.publish(follower, randomFile(10));
  expect(await a.service.copies(file)).toEqual({ copies: 1, required: 2 });
  await follower.sweep();
  expect(follower.holds(file)).toBe(true);
  b.isUp = true;
  await follower.sweep();
  await follower.sweep();
  expect(b.holds(file)).toBe(true);
  expect(follower.holds(file)).toBe(false);
});

test("N-186 a sweep repairs a lost copy, and a scrub a corrupt or truncated one", async () => {
  const network = new FileNetworkFake();
  const [a, b] = network.validators();
  const publish = (size: number) => network.publish(a, randomFile(size));
  const [lost, flipped, short] = [await publish(10), await publish(20), await publish(30)];
  rmSync(b.pathOf(lost));
  writeFileSync(b.pathOf(flipped), new Uint8Array(20));
  truncateSync(b.pathOf(short), 5);
  await b.sweep();
  expect([lost, flipped].filter((it) => b.holds(it))).toEqual([lost]);
  await b.service.maintenance.scrub();
  await network.settle();
  expect([flipped, short].filter((it) => b.holds(it))).toEqual([flipped, short]);
  expect(await b.metrics.toText()).toContain('touchmark_file_corrupt_total{source="store"} 2');
});

test("N-534 a file is overdue only if a peer had it in two sweeps, and never if it was not uploaded", async () => {
  const network = new FileNetworkFake();
  const [a] = network.validators();
  const health = () => executeFileAdmin(a.service, { kind: "fileHealth" });
  expect(await health()).toMatchObject({ overdue: undefined });
  const file = await network.publish(a, randomFile(10));
  network.register(randomFile(20));
  for (const [isLost, overdue] of [
    [true, 0],
    [true, 1],
    [false, 0],
  ] as const) {
    if (isLost) rmSync(a.pathOf(file));
    await a.sweep();
    expect(await health()).toMatchObject({ overdue });
  }
});

test("N-186 a read never completes a corrupt copy, and starts its repair", async () => {
  const network = new FileNetworkFake();
  const [a] = network.validators();
  const bytes = randomFile(10);
  const [small, large] = [await network.publish(a, bytes), await network.publish(a, randomFile(LARGE))];
  for (const file of [small, large]) writeFileSync(a.pathOf(file), new Uint8Array(file.size));
  expect(await a.download(small, { start: 2, end: 4 })).toEqual(bytes.slice(2, 4));
  let served = 0;
  const read = async () => {
    for await (const chunk of must(await a.service.downloads.open(large, wholeOf(large)), "a copy"))
      served += chunk.length;
  };
  await expect(read()).rejects.toThrow(ContentMismatch);
  expect(served).toBeLessThan(LARGE);
  await network.settle();
  expect(a.holds(small)).toBe(true);
  expect(a.holds(large)).toBe(true);
});

test("N-184 wrong bytes from a peer are never stored, and do not spoil the fetch from an honest peer", async () => {
  const network = new FileNetworkFake();
  const [a, b, c, liar] = network.validators();
  for (const node of [b, c, liar]) node.isUp = false;
  const file = await network.publish(a, randomFile(CHUNK_BYTES + 1));
  [a.isUp, b.isUp, liar.isUp] = [false, true, true];
  liar.respond = (it) => (it.kind === "has" ? Uint8Array.of(1) : new Uint8Array(it.length));
  await b.sweep();
  expect(existsSync(b.pathOf(file))).toBe(false);
  expect(await b.service.readByDigest(file.digest, file.size)).toBeUndefined();
  await network.settle();
  // The liar sends one wrong chunk and stops, so the next fetch resumes from wrong bytes.
  liar.respond = (it) => (it.kind === "has" ? Uint8Array.of(1) : new Uint8Array(CHUNK_BYTES));
  await b.sweep();
  expect(b.partials()).toHaveLength(1);
  [a.isUp, liar.isUp] = [true, false];
  await b.sweep();
  expect([b.holds(file), b.partials()]).toEqual([true, []]);
});

test("N-184 an interrupted fetch resumes from its partial file", async () => {
  const network = new FileNetworkFake();
  const [a, b, c, d] = network.validators();
  for (const node of [b, c, d]) node.isUp = false;
  const bytes = randomFile(2 * CHUNK_BYTES + 1);
  const file = await network.publish(a, bytes);
  const offsets: number[] = [];
  a.respond = (request) => {
    if (request.kind === "has") return Uint8Array.of(1);
    const isCutShort = offsets.push(request.offset) === 2;
    return bytes.slice(request.offset, request.offset + (isCutShort ? 1 : request.length));
  };
  b.isUp = true;
  await b.sweep();
  await b.sweep();
  expect([b.holds(file), offsets.map((it) => it / CHUNK_BYTES)]).toEqual([true, [0, 1, 2, 1, 2]]);
});

test("N-184 a peer cannot make a node store an unregistered file, or read beyond a file", async () => {
  const network = new FileNetworkFake();
  const [a, liar] = network.validators();
  const stored = await network.publish(a, randomFile(10));
  const bytes = randomFile(10);
  const file = contentOf(bytes);
  liar.respond = (it) => (it.kind === "has" ? Uint8Array.of(1) : bytes);
  await a.service.servePeer(
    encode(fileRequest, { kind: "has", files: [file], isOffer: true, height: Height.min }),
  );
  await network.settle();
  expect(a.holds(file)).toBe(false);
  const read = (size: number, length: number) =>
    a.service.servePeer(encode(fileRequest, { kind: "read", file: { ...stored, size }, offset: 0, length }));
  expect([await read(10, 11), await read(5, 5), await a.service.servePeer(bytes)]).toEqual(
    Array(3).fill(undefined),
  );
  expect(a.holds(stored)).toBe(true);
});

test("N-187 a removed file is deleted, but not by a node that is behind or while it is registered again", async () => {
  const network = new FileNetworkFake();
  const [a, b] = network.validators();
  const bytes = randomFile(10);
  const file = await network.publish(a, bytes);
  network.remove(file);
  a.isCaughtUp = false;
  await a.sweep();
  expect(a.holds(file)).toBe(true);
  a.isCaughtUp = true;
  await a.sweep();
  expect(a.holds(file)).toBe(false);
  // The new record appears just after the sweep's lookup, and the node reports the file as stored.
  let copies: Promise<unknown> | undefined;
  vi.spyOn(network.ledger, "isRegistered").mockImplementationOnce(() => {
    copies = b.service.copies(network.register(bytes));
    return false;
  });
  const remove = vi.spyOn(DirectoryStore.prototype, "remove");
  onTestFinished(() => remove.mockRestore());
  await b.sweep();
  await must(copies, "a report");
  expect([b.holds(file), remove.mock.calls]).toEqual([true, []]);
});

test("N-186 a sweep holds one batch of the store's list at a time", async () => {
  const [a] = new FileNetworkFake().validators();
  let [held, heldMax] = [0, 0];
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(DirectoryStore.prototype, "remove").mockImplementation(async () => void held--);
  vi.spyOn(DirectoryStore.prototype, "list").mockImplementationOnce(async function* () {
    for (let i = 0; i < 5 * FILES_PER_QUERY; i++) {
      heldMax = Math.max(heldMax, ++held);
      yield* [contentOf(randomFile(10))];
    }
  });
  await a.sweep();
  expect([held, heldMax]).toEqual([0, FILES_PER_QUERY]);
});

test("N-186 a sweep logs its progress only if it is slow", async () => {
  const network = new FileNetworkFake();
  const [a] = network.validators();
  network.register(randomFile(10));
  onTestFinished(() => void vi.restoreAllMocks());
  const log = vi.spyOn(a.service.telemetry, "log");
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockReturnValue(now);
  await a.sweep();
  expect(log).not.toHaveBeenCalled();
  clock.mockImplementation(() => 10_000 * now++);
  vi.spyOn(DirectoryStore.prototype, "list").mockImplementationOnce(async function* () {
    yield* [contentOf(randomFile(10)), contentOf(randomFile(10))];
  });
  await a.sweep();
  for (const step of ["checked 2 stored files", "checked 1 files on the ledger"])
    expect(log).toHaveBeenCalledWith("info", "sweeping the file store", { step });
});

test("N-182 partial uploads end with their record or after a day, and never use the reserved disk space", async () => {
  const network = new FileNetworkFake();
  const [a] = network.validators();
  const start = async () => {
    const file = network.register(randomFile(10));
    await a.service.uploads.receive(file, 0, new Uint8Array(4));
    return file;
  };
  await start();
  const old = new Date(Date.now() - PARTIAL_LIFETIME_MS - 1_000);
  utimesSync(join(a.settings.directory, "partial", must(a.partials()[0], "a partial file")), old, old);
  network.remove(await start());
  const live = await start();
  await a.sweep();
  expect(a.partials()).toHaveLength(1);
  expect(await a.service.uploads.receive(live, 0, new Uint8Array(0))).toMatchObject({ received: 4 });
  const full = network.add({ freeBytesMin: Number.MAX_SAFE_INTEGER });
  await expect(full.service.uploads.receive(live, 0, new Uint8Array(4))).rejects.toThrow(DiskFull);
  expect(readdirSync(join(full.settings.directory, "partial"))).toEqual([]);
});

test("N-188 a blocked file is deleted and neither fetched nor served, until it is unblocked", async () => {
  const network = new FileNetworkFake();
  const [a, b] = network.validators();
  const file = await network.publish(a, randomFile(10));
  const { digest } = file;
  await executeFileAdmin(b.service, { kind: "fileBlock", digest });
  expect(
    await b.service.servePeer(encode(fileRequest, { kind: "read", file, offset: 0, length: 10 })),
  ).toBeUndefined();
  // The count omits a peer that responds much later than the others.
  await expect.poll(() => a.service.copies(file)).toMatchObject({ copies: 3 });
  await b.sweep();
  expect([b.holds(file), await b.service.readByDigest(digest, 10)]).toEqual([false, undefined]);
  expect(new BlockList(b.settings.blockList).has(digest)).toBe(true);
  await executeFileAdmin(b.service, { kind: "fileUnblock", digest });
  await b.sweep();
  expect(await executeFileAdmin(b.service, { kind: "fileStatus" })).toMatchObject({ files: 1, blocked: [] });
  expect(await executeFileAdmin(b.service, { kind: "fileUnblock", digest })).toMatchObject({ ok: false });
});

test("N-189 a node whose store fails reports it, and serves files from its peers", async () => {
  const network = new FileNetworkFake();
  const [a, b] = network.validators();
  const bytes = randomFile(10);
  const file = await network.publish(a, bytes);
  rmSync(join(b.settings.directory, "store"), { recursive: true });
  writeFileSync(join(b.settings.directory, "store"), "not a directory");
  expect(await b.download(file)).toEqual(bytes);
  expect(await executeFileAdmin(b.service, { kind: "fileStatus" })).toMatchObject({ ok: false });
  expect(b.warnings).toEqual([expect.stringContaining("the file store failed")]);
});

test("N-185 the throttle allows a short burst, and then the configured rate", () => {
  const throttle = new Throttle(1_000_000);
  expect([50_000, 100_000, 100_000].map((bytes) => throttle.reserve(bytes, 0))).toEqual([0, 100, 200]);
  expect(throttle.reserve(150_000, 10_000)).toBe(100);
});

test("N-184 attack: a peer that reads a file while it is uploaded cannot make the node delete it", async () => {
  const network = new FileNetworkFake();
  const [a, ...others] = network.validators();
  for (const node of others) node.isUp = false;
  const bytes = randomFile(10);
  const file = network.register(bytes);
  const upload = () => a.service.uploads.receive(file, 0, bytes);
  // The upload completes after the read has found no file.
  const read = vi.spyOn(DirectoryStore.prototype, "read").mockImplementationOnce(async function* () {
    await upload();
    yield* [];
  });
  onTestFinished(() => read.mockRestore());
  await a.service.servePeer(encode(fileRequest, { kind: "read", file, offset: 0, length: file.size }));
  if (read.mock.calls.length === 0) await upload();
  expect([a.holds(file), a.warnings]).toEqual([true, []]);
});
