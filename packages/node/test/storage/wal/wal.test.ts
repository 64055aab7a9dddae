import { rmSync } from "node:fs";
import { join } from "node:path";
import { toDigest } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { afterEach, expect, test, vi } from "vitest";
import type { NodeError, NodeErrorCode } from "../../../src/runtime/errors.ts";
import { LevelStore } from "../../../src/storage/level-store.ts";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { addChecksum, chunkKey, commitKey, HEAD_KEY } from "../../../src/storage/wal/wal-format.ts";
import { openWal, temporaryDirectory } from "./directories.ts";
import { CHAIN, checkpointOf, numberOf, recordOf, txidOf } from "./records.ts";
import { durable } from "./wal-suite.ts";
import { bodyOf } from "./workload.ts";

const [COMMIT, CHUNK] = [2, 3];

afterEach(() => {
  vi.restoreAllMocks();
});

type Raw = ClassicLevel<Uint8Array, Uint8Array>;

/** Opens the underlying LevelDB directly. */
async function withRaw<T>(path: string, use: (db: Raw) => Promise<T>): Promise<T> {
  const db: Raw = new ClassicLevel(path, { keyEncoding: "view", valueEncoding: "view" });
  await db.open();
  try {
    return await use(db);
  } finally {
    await db.close();
  }
}

function countOf(path: string, kind: number): Promise<number> {
  return withRaw(path, async (db) => {
    const keys = await db.keys({ gte: Uint8Array.of(kind), lt: Uint8Array.of(kind + 1) }).all();
    return keys.length;
  });
}

async function openErrorOf(path: string, chain = CHAIN): Promise<NodeError> {
  const opening = Wal.open({ path, chain, onFailure: () => undefined });
  return await opening.then(
    async (wal) => {
      await wal.close();
      throw new Error("expected opening the WAL to fail");
    },
    (error: NodeError) => error,
  );
}

async function expectOpenError(path: string, code: NodeErrorCode, at: string): Promise<void> {
  const error = await openErrorOf(path);
  expect(error).toMatchObject({ name: "NodeError", code });
  expect(error.message).toContain(at);
}

/** A closed WAL with four commits: three records and a body, a body alone, a checkpoint, and a record. */
async function smallWal(): Promise<string> {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  for (const number of [1, 2, 3]) wal.append(recordOf(number));
  wal.storeBody(txidOf(1), bodyOf(1, 99));
  await durable(wal);
  wal.storeBody(txidOf(2), bodyOf(2, 99));
  await durable(wal);
  wal.append(checkpointOf(4, 2));
  await durable(wal);
  wal.append(recordOf(5));
  await wal.close();
  return wal.path;
}

test("N-31 a WAL of another chain and the directory of another store are rejected", async () => {
  const path = await smallWal();
  const error = await openErrorOf(path, { ...CHAIN, chainId: "another" });
  expect(error).toMatchObject({ code: "WAL_CHAIN_MISMATCH", at: path });
  expect(error.message).toContain(CHAIN.chainId);
  const other = join(temporaryDirectory(), "chain");
  await (await LevelStore.open({ path: other })).close();
  await expectOpenError(other, "STORE_FORMAT_UNKNOWN", other);
});

test("N-30 a WAL cannot be opened twice", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  await expectOpenError(wal.path, "STORE_LOCKED", wal.path);
});

test("N-31 a missing commit is reported with its position, even if it held only bodies", async () => {
  for (const [number, position] of [
    [0, 0],
    [1, 3],
    [2, 3],
  ] as const) {
    const path = await smallWal();
    await withRaw(path, (db) => db.del(commitKey(number)));
    await expectOpenError(path, "WAL_CORRUPT", `position ${position}`);
  }
});

test("N-31 a missing last commit is treated as the end of the WAL", async () => {
  const path = await smallWal();
  await withRaw(path, (db) => db.del(commitKey(3)));
  const wal = await openWal(path);
  expect(wal.takeRecovered().records.map(numberOf)).toEqual([1, 2, 3, 4]);
});

test("N-31 a corrupted value of any kind is reported with its location", async () => {
  const path = await smallWal();
  await (await openWal(path)).close();
  const entries = await withRaw(path, (db) => db.iterator({ gt: Uint8Array.of(0) }).all());
  expect(entries.length).toBe(1 + 4 + 2 + 2);
  const names = new Set<string>();
  for (const [key, value] of entries) {
    const damaged = Uint8Array.from(value);
    damaged.set([(damaged.at(-1) ?? 0) ^ 1], damaged.length - 1);
    for (const other of [damaged, value.subarray(0, 3), value.subarray(0, -1)]) {
      await withRaw(path, (db) => db.put(key, other));
      const error = await openErrorOf(path);
      expect(error.code).toBe("WAL_CORRUPT");
      names.add(error.at.slice(path.length).replace(/ [0-9a-f]{64}$/, ""));
    }
    await withRaw(path, (db) => db.put(key, value));
    if (key[0] !== CHUNK) continue;
    await withRaw(path, (db) => db.del(key));
    expect((await openErrorOf(path)).message).toContain("WAL_CHUNK_MISSING");
    await withRaw(path, (db) => db.put(key, value));
  }
  expect([...names].toSorted()).toEqual([
    ", body",
    ", chunk",
    ", head",
    ", position 0",
    ", position 3",
    ", position 6",
  ]);
  await withRaw(path, (db) => db.del(HEAD_KEY));
  await expectOpenError(path, "WAL_CORRUPT", "head");
});

test("N-31 a commit stored under the wrong number is rejected although its checksum is valid", async () => {
  const path = await smallWal();
  await withRaw(path, async (db) => {
    const first = await db.get(commitKey(0));
    const key = commitKey(3);
    await db.put(key, addChecksum(key, (first ?? new Uint8Array()).subarray(4)));
  });
  await expectOpenError(path, "WAL_CORRUPT", "position 6");
});

test("N-30 a chunk is stored once and deleted with the last checkpoint that refers to it", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  // Each checkpoint has two chunks and shares one with the next.
  const positions = [1, 2, 3, 4].map((number) => wal.append(checkpointOf(number)));
  await wal.close();
  expect(await countOf(wal.path, CHUNK)).toBe(5);
  const again = await openWal(wal.path);
  again.takeRecovered();
  again.truncateBefore(positions[2] ?? 0);
  // The head moves first, and later writes delete the obsolete keys.
  for (let turn = 0; turn < 3; turn++) await durable(again);
  // Refers to chunks that were already deleted.
  again.append(checkpointOf(1));
  await again.close();
  expect(await countOf(wal.path, CHUNK)).toBe(3 + 2);
  const last = await openWal(wal.path);
  expect(last.takeRecovered().records.map(numberOf)).toEqual([3, 4, 1]);
});

test("N-30 a chunk that is referenced again before its deletion is kept", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  for (let number = 1; number <= 50; number++) wal.append(checkpointOf(number));
  const position = wal.append(recordOf(51));
  await durable(wal);
  wal.truncateBefore(position);
  await new Promise((resolve) => setImmediate(resolve));
  // The head is being written. More chunks are obsolete than the next write deletes.
  wal.append(checkpointOf(50));
  await durable(wal);
  for (let turn = 0; turn < 3; turn++) await durable(wal);
  await wal.close();
  expect(await countOf(wal.path, CHUNK)).toBe(2);
  expect((await openWal(wal.path)).takeRecovered().records.map(numberOf)).toEqual([51, 50]);
});

test("N-30 obsolete keys left by a crash are deleted in the background after the next start", async () => {
  const path = await smallWal();
  const wal = await openWal(path);
  wal.takeRecovered();
  const position = wal.append(checkpointOf(6));
  await durable(wal);
  wal.truncateBefore(position);
  // After closing, the head is durable and the obsolete keys still exist.
  await wal.close();
  await withRaw(path, (db) => db.put(chunkKey(toDigest(new Uint8Array(32))), Uint8Array.of(1)));
  expect(await countOf(path, COMMIT)).toBe(5);
  const again = await openWal(path);
  expect(again.takeRecovered().records.map(numberOf)).toEqual([6]);
  for (let turn = 0; turn < 3; turn++) await durable(again);
  await again.close();
  expect(await countOf(path, COMMIT)).toBe(1);
  expect(await countOf(path, CHUNK)).toBe(2);
});

/** Records each LevelDB write and whether it is synced. */
function spyOnWrites(): { readonly puts: number; readonly deletes: number; readonly sync: boolean }[] {
  const writes: { puts: number; deletes: number; sync: boolean }[] = [];
  const createBatch = ClassicLevel.prototype.batch;
  vi.spyOn(ClassicLevel.prototype, "batch").mockImplementation(function (this: Raw) {
    const batch = createBatch.call(this);
    const [put, del, write] = [batch.put.bind(batch), batch.del.bind(batch), batch.write.bind(batch)];
    const seen = { puts: 0, deletes: 0, sync: false };
    batch.put = (key: Uint8Array, value: Uint8Array) => {
      seen.puts++;
      return put(key, value);
    };
    batch.del = (key: Uint8Array) => {
      seen.deletes++;
      return del(key);
    };
    batch.write = ((options: { sync?: boolean }) => {
      writes.push({ ...seen, sync: options.sync === true });
      return write(options);
    }) as typeof batch.write;
    return batch;
  });
  return writes;
}

test("N-30 records appended in one event loop iteration, or during a write, share one write", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  const writes = spyOnWrites();
  for (let number = 0; number < 100; number++) wal.append(recordOf(number));
  wal.storeBody(txidOf(1), bodyOf(1, 99));
  const first = durable(wal);
  await new Promise((resolve) => setImmediate(resolve));
  expect(writes).toEqual([{ puts: 2, deletes: 0, sync: true }]);
  // The first write is in progress. These records form the second, and no third is needed.
  for (let number = 0; number < 100; number++) wal.append(recordOf(number));
  await Promise.all([first, durable(wal)]);
  await durable(wal);
  expect(writes.slice(1)).toEqual([{ puts: 1, deletes: 0, sync: true }]);
  await wal.close();
  expect(await countOf(wal.path, COMMIT)).toBe(2);
});

test("N-30 data that no callback waits for is written with the next commit or after a delay", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  const writes = spyOnWrites();
  wal.append(recordOf(1));
  await new Promise((resolve) => setImmediate(resolve));
  expect(writes).toEqual([]);
  wal.append(recordOf(2));
  await durable(wal);
  expect(writes.length).toBe(1);
  wal.append(recordOf(3));
  await vi.waitUntil(() => writes.length === 2);
  await wal.close();
  expect(writes.length).toBe(2);
});

test("N-30 a callback for data that is already being written does not wait for the next write", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  const writes = spyOnWrites();
  const writesAt: number[] = [];
  wal.append(recordOf(1));
  const first = durable(wal);
  await new Promise((resolve) => setImmediate(resolve));
  wal.whenDurable(() => writesAt.push(writes.length));
  wal.append(recordOf(2));
  wal.whenDurable(() => writesAt.push(writes.length));
  await Promise.all([first, durable(wal)]);
  expect(writesAt).toEqual([1, 2]);
  // A body that is deleted before it is written is never stored.
  wal.storeBody(txidOf(1), bodyOf(1, 99));
  wal.deleteBodies([txidOf(1)]);
  await durable(wal);
  expect(writes.length).toBe(3);
  expect(writes[2]).toMatchObject({ puts: 1, deletes: 0 });
});

test("N-30 truncation moves the head first, and then deletes a limited number of keys per write", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  for (let number = 1; number <= 300; number++) {
    wal.append(recordOf(number));
    await durable(wal);
  }
  const position = wal.append(recordOf(301));
  await durable(wal);
  const writes = spyOnWrites();
  wal.truncateBefore(position);
  await durable(wal);
  wal.append(recordOf(302));
  await durable(wal);
  for (let turn = 0; turn < 3; turn++) await durable(wal);
  expect(writes).toEqual([
    { puts: 1, deletes: 0, sync: true },
    // This write stores data, so it deletes fewer keys.
    { puts: 1, deletes: 32, sync: true },
    { puts: 0, deletes: 256, sync: false },
    { puts: 0, deletes: 12, sync: false },
  ]);
});

test("N-30 a body is recovered as it was last stored, unless it was deleted", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  const [txid, bytes, other] = [txidOf(1), bodyOf(1, 99), bodyOf(2, 99)];
  wal.storeBody(txid, bytes);
  await durable(wal);
  wal.deleteBodies([txid, txidOf(9)]);
  wal.storeBody(txid, other);
  wal.storeBody(txidOf(2), other);
  wal.deleteBodies([txidOf(2)]);
  await wal.close();
  const again = await openWal(wal.path);
  expect([...again.takeRecovered().bodies.values()]).toEqual([other]);
  again.deleteBodies([txid]);
  await again.close();
  expect((await openWal(wal.path)).takeRecovered().bodies.size).toBe(0);
});

test("N-30 closing writes all data and runs all callbacks", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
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
  const again = await openWal(wal.path);
  expect(again.takeRecovered().records.map(numberOf)).toEqual([1, 2]);
  expect(() => again.takeRecovered()).toThrow("taken only once");
});

test("N-32 after a disk failure, the WAL reports it once, runs no callbacks and stores nothing", async () => {
  const failures: NodeError[] = [];
  const wal = await openWal(join(temporaryDirectory(), "wal"), (error) => failures.push(error));
  wal.append(recordOf(1));
  await durable(wal);
  // The open file still accepts writes, but LevelDB cannot create the next one.
  rmSync(wal.path, { recursive: true });
  const large = new Uint8Array(1_000_000);
  let acknowledged = 0;
  for (let number = 0; failures.length === 0 && number < 100; number++) {
    wal.storeBody(txidOf(number), large);
    wal.whenDurable(() => acknowledged++);
    // One commit per body: LevelDB creates the next file only when a new write starts.
    await vi.waitUntil(() => acknowledged > number || failures.length > 0, { interval: 2, timeout: 60_000 });
  }
  expect(failures).toMatchObject([{ name: "NodeError", code: "STORE_IO", at: wal.path }]);
  const acknowledgedAtFailure = acknowledged;
  const position = wal.append(recordOf(2));
  expect(wal.append(recordOf(3))).toBeGreaterThan(position);
  wal.storeBody(txidOf(1), large);
  wal.deleteBodies([txidOf(1)]);
  wal.truncateBefore(position);
  wal.whenDurable(() => acknowledged++);
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(acknowledged).toBe(acknowledgedAtFailure);
  await wal.close();
  expect(failures.length).toBe(1);
});
