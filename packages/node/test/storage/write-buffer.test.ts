import { join } from "node:path";
import { compareBytes, must, Prng } from "@touchmark/core";
import { MemoryStore, type Write } from "@touchmark/engine";
import { expect, onTestFinished, test } from "vitest";
import { BufferedStore, type ReferencedFiles } from "../../src/storage/buffered-store.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { LiveDatabase } from "../../src/storage/live-database.ts";
import { WriteBuffer } from "../../src/storage/write-buffer.ts";
import { temporaryDirectory } from "../execution/threads.ts";

const keyOf = (number: number) => Uint8Array.of(0, 1, number);
const put = (number: number, ...value: number[]): Write => ({
  key: keyOf(number),
  value: Uint8Array.from(value),
});

async function openBoth(files: readonly ReferencedFiles[] = []) {
  const path = join(temporaryDirectory(), "chain");
  const database = await LevelStore.open({ path, sync: false, cacheEntries: true });
  WriteBuffer.share(path);
  const store = new BufferedStore(database, WriteBuffer.sharedFor(path) ?? WriteBuffer.create(), files);
  const reader = await LiveDatabase.open(path);
  onTestFinished(async () => {
    WriteBuffer.unshare(path);
    await reader.close();
    await database.close();
  });
  return { database, store, reader };
}

test("N-391 reads and scans agree with a plain map, whether or not the writes and deletions are flushed", async () => {
  const { store, reader } = await openBoth();
  const model = new MemoryStore();
  const prng = new Prng(3);
  for (let round = 0; round < 120; round++) {
    const batch = Array.from({ length: prng.between(1, 6) }, () => {
      return { key: keyOf(prng.below(24)), value: prng.chance(0.4) ? undefined : prng.bytes(prng.below(9)) };
    });
    for (const it of [store, model]) it.write(batch);
    if (prng.chance(0.15)) store.flush();
    else if (prng.chance(0.3)) store.startFlush();
    const key = keyOf(prng.below(24));
    expect([reader.get(key), store.get(key)]).toEqual([model.get(key), model.get(key)]);
    const range = { first: keyOf(prng.below(12)), last: keyOf(prng.between(8, 24)) };
    const options = { limit: prng.between(1, 8), reverse: prng.chance(0.5) };
    const inRange = [...model.entries(1)].filter(
      (it) => compareBytes(it.key, range.first) >= 0 && compareBytes(it.key, range.last) <= 0,
    );
    const expected = (options.reverse ? inRange.reverse() : inRange).slice(0, options.limit);
    expect(await reader.scan(range, options)).toEqual(expected);
  }
});

test("N-391 a snapshot ignores later writes and flushes, and starts again if its memory is reused", async () => {
  const { store, reader } = await openBoth();
  for (const [flushes, expectedRuns] of [
    [2, 1],
    [5, 2],
  ] as const) {
    store.write([put(1, 0), put(2, 0)]);
    let runs = 0;
    const [first, second] = reader.withSnapshot((get) => {
      const before = get(keyOf(1));
      for (let i = 1; runs === 0 && i <= flushes; i++) {
        store.write([put(2, i), put(1, i)]);
        store.flush();
      }
      runs++;
      return [before, get(keyOf(2))];
    });
    expect([second, runs]).toEqual([first, expectedRuns]);
  }
});

test("N-392 a batch that is larger than the buffer goes to the database, after the earlier writes", async () => {
  const { database, store, reader } = await openBoth();
  store.write([put(1, 1), put(2, 1)]);
  expect(database.get(keyOf(1))).toBeUndefined();
  store.write([put(2, 2), { key: keyOf(3), value: new Uint8Array(9 * 1024 * 1024) }]);
  for (const it of [database, reader]) expect([it.get(keyOf(1))?.[0], it.get(keyOf(2))?.[0]]).toEqual([1, 2]);
});

test("N-391 a new generation keeps the writes that followed the start of the flush, and older views stay intact", () => {
  const buffer = WriteBuffer.create();
  buffer.append([put(1, 1), put(2, 1), put(3, 1)]);
  const flushed = buffer.view();
  buffer.append([put(2, 2), { key: keyOf(3), value: undefined }, put(2, 3)]);
  buffer.startGeneration(flushed);
  expect([...buffer.latestWrites(buffer.view())]).toEqual([{ key: keyOf(3), value: undefined }, put(2, 3)]);
  expect([buffer.view(), flushed].map((it) => buffer.find(it, keyOf(2))?.value?.[0])).toEqual([3, 1]);
});

test("N-392 a flush stores the values that its keys had when it started, although later writes replace them", async () => {
  const { database, store } = await openBoth();
  store.write([put(1, 1), put(2, 1), put(1, 2)]);
  const buffer = must(WriteBuffer.sharedFor(database.path), "the shared buffer");
  const all = { memory: buffer.memory, view: buffer.view() };
  store.write([put(1, 3), { key: keyOf(2), value: undefined }, put(3, 3)]);

  database.startWrite([], [], { all, ofState: [] });
  database.finishWrite();

  expect([...database.entries(1)]).toEqual([put(1, 2), put(2, 1)]);
});

test("N-400 flushed values of any size and keyspace pass their checksums, and a file's writes come last", async () => {
  const { database, store } = await openBoth([
    { prepareFlush: () => ({ paths: [], writes: [put(1, 9)] }), completeFlush: () => undefined },
  ]);
  const prng = new Prng(4);
  const blockRecords = [5, 0, 300, 1, 70_000, 2].map((length, i) => {
    return { key: Uint8Array.of(0x80, 1, i), value: prng.bytes(length) };
  });

  store.write([...blockRecords, put(1, 1)]);
  store.flush();

  expect([...database.entries(0x8001)]).toEqual(blockRecords);
  expect([...database.entries(1)]).toEqual([put(1, 9)]);
});

test("N-392 a flush updates and deletes the cached entries, up to the last keyspace of the state", async () => {
  const { store } = await openBoth();
  const lastKey = Uint8Array.of(0x7f, 0xff, 0xff);
  const readAfterFlush = (batch: readonly Write[]) => {
    store.write(batch);
    store.flush();
    return [keyOf(1), keyOf(2), lastKey].map((key) => store.get(key)?.[0]);
  };

  const added = [put(1, 1), put(2, 1), { key: lastKey, value: Uint8Array.of(1) }];
  expect(readAfterFlush(added)).toEqual([1, 1, 1]);

  const changed = [put(1, 2), { key: keyOf(2), value: undefined }, { key: lastKey, value: Uint8Array.of(2) }];
  expect(readAfterFlush(changed)).toEqual([2, undefined, 2]);
});

test("N-392 the database gets no batch if a referenced file cannot be synced", async () => {
  const paths = [join(temporaryDirectory(), "missing")];
  const { database, store, reader } = await openBoth([
    { prepareFlush: () => ({ paths, writes: [put(2, 1)] }), completeFlush: () => expect.unreachable() },
  ]);
  store.write([put(1, 1)]);
  store.startFlush();
  const failure = expect.objectContaining({ code: "STORE_IO" });
  // Another request receives the failure first.
  expect(() => database.pin()).toThrow(failure);
  expect(() => store.flush()).toThrow(failure);
  expect([reader.get(keyOf(1))?.[0], reader.get(keyOf(2))]).toEqual([1, undefined]);
});
