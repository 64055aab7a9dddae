import { rmSync } from "node:fs";
import { join } from "node:path";
import { toDigest } from "@touchmark/core";
import { ClassicLevel } from "classic-level";
import { afterEach, expect, test, vi } from "vitest";
import type { NodeError, NodeErrorCode } from "../../../src/runtime/errors.ts";
import { LevelStore } from "../../../src/storage/level-store.ts";
import { Wal } from "../../../src/storage/wal/wal.ts";
import { chunkKey, commitKey, HEAD_KEY, seal } from "../../../src/storage/wal/wal-format.ts";
import { contentOf } from "./diary.ts";
import { openWal, temporaryDirectory } from "./folders.ts";
import { durable } from "./log-suite.ts";
import { CHAIN, checkpointOf, numberOf, recordOf, txidOf } from "./records.ts";

const [COMMIT, CHUNK] = [2, 3];

afterEach(() => {
  vi.restoreAllMocks();
});

type Raw = ClassicLevel<Uint8Array, Uint8Array>;

/** What LevelDB has, without the log over it. */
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

async function refusalOf(path: string, chain = CHAIN): Promise<NodeError> {
  const opening = Wal.open({ path, chain, onFailure: () => undefined });
  return await opening.then(
    async (wal) => {
      await wal.close();
      throw new Error("it opened");
    },
    (error: NodeError) => error,
  );
}

async function expectRefusal(path: string, code: NodeErrorCode, at: string): Promise<void> {
  const error = await refusalOf(path);
  expect(error).toMatchObject({ name: "NodeError", code });
  expect(error.message).toContain(at);
}

/** Four commits: three records and a content, a content alone, a checkpoint, a record. Closed. */
async function smallLog(): Promise<string> {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  for (const number of [1, 2, 3]) wal.append(recordOf(number));
  wal.keepContent(txidOf(1), contentOf(1, 99));
  await durable(wal);
  wal.keepContent(txidOf(2), contentOf(2, 99));
  await durable(wal);
  wal.append(checkpointOf(4, 2));
  await durable(wal);
  wal.append(recordOf(5));
  await wal.close();
  return wal.path;
}

test("N-31 a log of another chain is refused, and so is a folder of another store", async () => {
  const path = await smallLog();
  const error = await refusalOf(path, { ...CHAIN, chainId: "another" });
  expect(error).toMatchObject({ code: "LOG_OTHER_CHAIN", at: path });
  expect(error.message).toContain(CHAIN.chainId);
  const other = join(temporaryDirectory(), "chain");
  await (await LevelStore.open({ path: other })).close();
  await expectRefusal(other, "STORE_FOREIGN", other);
});

test("N-30 a log has one owner", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  await expectRefusal(wal.path, "STORE_LOCKED", wal.path);
});

test("N-31 a commit that is missing is named by its place, one with contents alone too", async () => {
  for (const [number, place] of [
    [0, 0],
    [1, 3],
    [2, 3],
  ] as const) {
    const path = await smallLog();
    await withRaw(path, (db) => db.del(commitKey(number)));
    await expectRefusal(path, "LOG_DAMAGED", `place ${place}`);
  }
});

test("N-31 where the end is missing, the log ends there: nobody was told of more", async () => {
  const path = await smallLog();
  await withRaw(path, (db) => db.del(commitKey(3)));
  const wal = await openWal(path);
  expect(wal.takeRecovered().records.map(numberOf)).toEqual([1, 2, 3, 4]);
});

test("N-31 whatever isn't as it was written is named, wherever it stands", async () => {
  const path = await smallLog();
  await (await openWal(path)).close();
  const entries = await withRaw(path, (db) => db.iterator({ gt: Uint8Array.of(0) }).all());
  expect(entries.length).toBe(1 + 4 + 2 + 2);
  const names = new Set<string>();
  for (const [key, value] of entries) {
    const damaged = Uint8Array.from(value);
    damaged.set([(damaged.at(-1) ?? 0) ^ 1], damaged.length - 1);
    for (const other of [damaged, value.subarray(0, 3), value.subarray(0, -1)]) {
      await withRaw(path, (db) => db.put(key, other));
      const error = await refusalOf(path);
      expect(error.code).toBe("LOG_DAMAGED");
      names.add(error.at.slice(path.length).replace(/ [0-9a-f]{64}$/, ""));
    }
    await withRaw(path, (db) => db.put(key, value));
    if (key[0] !== CHUNK) continue;
    await withRaw(path, (db) => db.del(key));
    expect((await refusalOf(path)).message).toContain("LOG_PIECE_MISSING");
    await withRaw(path, (db) => db.put(key, value));
  }
  expect([...names].toSorted()).toEqual([
    ", content",
    ", its head",
    ", piece",
    ", place 0",
    ", place 3",
    ", place 6",
  ]);
  await withRaw(path, (db) => db.del(HEAD_KEY));
  await expectRefusal(path, "LOG_DAMAGED", "its head");
});

test("N-31 a commit in another one's stead is refused, though its bytes are as they were written", async () => {
  const path = await smallLog();
  await withRaw(path, async (db) => {
    const first = await db.get(commitKey(0));
    const key = commitKey(3);
    await db.put(key, seal(key, (first ?? new Uint8Array()).subarray(4)));
  });
  await expectRefusal(path, "LOG_DAMAGED", "place 6");
});

test("N-30 a piece is stored once, and goes with the last checkpoint that names it", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  // Each remembers two pieces, one of them in common with the next.
  const places = [1, 2, 3, 4].map((number) => wal.append(checkpointOf(number)));
  await wal.close();
  expect(await countOf(wal.path, CHUNK)).toBe(5);
  const again = await openWal(wal.path);
  again.takeRecovered();
  again.truncateBefore(places[2] ?? 0);
  // The head first, then what it makes needless.
  for (let turn = 0; turn < 3; turn++) await durable(again);
  // Named once more, after it was deleted.
  again.append(checkpointOf(1));
  await again.close();
  expect(await countOf(wal.path, CHUNK)).toBe(3 + 2);
  const last = await openWal(wal.path);
  expect(last.takeRecovered().records.map(numberOf)).toEqual([3, 4, 1]);
});

test("N-30 a piece that is named again stays, though it was to be deleted", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  for (let number = 1; number <= 50; number++) wal.append(checkpointOf(number));
  const place = wal.append(recordOf(51));
  await durable(wal);
  wal.truncateBefore(place);
  await new Promise((resolve) => setImmediate(resolve));
  // The head is on its way. More pieces are needless by now than the next write deletes.
  wal.append(checkpointOf(50));
  await durable(wal);
  for (let turn = 0; turn < 3; turn++) await durable(wal);
  await wal.close();
  expect(await countOf(wal.path, CHUNK)).toBe(2);
  expect((await openWal(wal.path)).takeRecovered().records.map(numberOf)).toEqual([51, 50]);
});

test("N-30 what a crash left of what was needless goes after the next start, in the background", async () => {
  const path = await smallLog();
  const wal = await openWal(path);
  wal.takeRecovered();
  const place = wal.append(checkpointOf(6));
  await durable(wal);
  wal.truncateBefore(place);
  // The head is durable when it is closed, and what it makes needless is still there.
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

/** What LevelDB is asked to write, and whether it has to be on the disk before it answers. */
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

test("N-30 all that is appended in one turn, and while a write is under way, is one write", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  const writes = spyOnWrites();
  for (let number = 0; number < 100; number++) wal.append(recordOf(number));
  wal.keepContent(txidOf(1), contentOf(1, 99));
  const first = durable(wal);
  await new Promise((resolve) => setImmediate(resolve));
  expect(writes).toEqual([{ puts: 2, deletes: 0, sync: true }]);
  // The first is on its way: these are the second, and the third has nothing to do.
  for (let number = 0; number < 100; number++) wal.append(recordOf(number));
  await Promise.all([first, durable(wal)]);
  await durable(wal);
  expect(writes.slice(1)).toEqual([{ puts: 1, deletes: 0, sync: true }]);
  await wal.close();
  expect(await countOf(wal.path, COMMIT)).toBe(2);
});

test("N-30 what nobody waits for goes with what somebody does wait for, or soon by itself", async () => {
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

test("N-30 who waits for what is under way already doesn't wait for more", async () => {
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
  // What is dropped before it was ever written is nothing to write.
  wal.keepContent(txidOf(1), contentOf(1, 99));
  wal.dropContents([txidOf(1)]);
  await durable(wal);
  expect(writes.length).toBe(3);
  expect(writes[2]).toMatchObject({ puts: 1, deletes: 0 });
});

test("N-30 a log is cut by its head first, and then a few needless things are deleted with each write", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  for (let number = 1; number <= 300; number++) {
    wal.append(recordOf(number));
    await durable(wal);
  }
  const place = wal.append(recordOf(301));
  await durable(wal);
  const writes = spyOnWrites();
  wal.truncateBefore(place);
  await durable(wal);
  wal.append(recordOf(302));
  await durable(wal);
  for (let turn = 0; turn < 3; turn++) await durable(wal);
  expect(writes).toEqual([
    { puts: 1, deletes: 0, sync: true },
    // Somebody waits for this one.
    { puts: 1, deletes: 32, sync: true },
    { puts: 0, deletes: 256, sync: false },
    { puts: 0, deletes: 12, sync: false },
  ]);
});

test("N-30 content is there from when it is kept until it is dropped, whatever is durable by then", async () => {
  const wal = await openWal(join(temporaryDirectory(), "wal"));
  const [txid, bytes, other] = [txidOf(1), contentOf(1, 99), contentOf(2, 99)];
  expect(wal.contentOf(txid)).toBeUndefined();
  wal.keepContent(txid, bytes);
  expect(wal.contentOf(txid)).toEqual(bytes);
  const written = durable(wal);
  await new Promise((resolve) => setImmediate(resolve));
  expect(wal.contentOf(txid)).toEqual(bytes);
  await written;
  expect(wal.contentOf(txid)).toEqual(bytes);
  wal.dropContents([txid, txidOf(9)]);
  expect(wal.contentOf(txid)).toBeUndefined();
  wal.keepContent(txid, other);
  wal.keepContent(txidOf(2), other);
  expect(wal.contentOf(txid)).toEqual(other);
  wal.dropContents([txidOf(2)]);
  await wal.close();
  const again = await openWal(wal.path);
  expect([...again.takeRecovered().contents.values()]).toEqual([other]);
  again.dropContents([txid]);
  await again.close();
  expect((await openWal(wal.path)).takeRecovered().contents.size).toBe(0);
});

test("N-30 a log that is closed has written all, and has called everybody back", async () => {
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
  expect(() => wal.append(recordOf(3))).toThrow("while it is open");
  const again = await openWal(wal.path);
  expect(again.takeRecovered().records.map(numberOf)).toEqual([1, 2]);
  expect(() => again.takeRecovered()).toThrow("taken once");
});

test("N-32 a log whose disk fails says so once, calls nobody back any more, and takes nothing", async () => {
  const failures: NodeError[] = [];
  const wal = await openWal(join(temporaryDirectory(), "wal"), (error) => failures.push(error));
  wal.append(recordOf(1));
  await durable(wal);
  // The file that is open goes on taking writes; the next one can't be made.
  rmSync(wal.path, { recursive: true });
  const large = new Uint8Array(1_000_000);
  let said = 0;
  for (let number = 0; failures.length === 0 && number < 100; number++) {
    wal.keepContent(txidOf(number), large);
    wal.whenDurable(() => said++);
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
  await vi.waitUntil(() => failures.length > 0);
  expect(failures).toMatchObject([{ name: "NodeError", code: "STORE_IO", at: wal.path }]);
  const saidAtFailure = said;
  const place = wal.append(recordOf(2));
  expect(wal.append(recordOf(3))).toBeGreaterThan(place);
  wal.keepContent(txidOf(1), large);
  wal.dropContents([txidOf(1)]);
  wal.truncateBefore(place);
  wal.whenDurable(() => said++);
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(said).toBe(saidAtFailure);
  await wal.close();
  expect(failures.length).toBe(1);
});
