import { join } from "node:path";
import { type ArchiveAsk, batchDigest, message } from "@touchmark/consensus";
import { addNanos, bytesToHex, decode, equalBytes, Height, must, Nanos } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { balances, currencies, participants, storeKey } from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import { ChainStore } from "../../src/execution/chain-store.ts";
import { keyIn, tables } from "../../src/execution/tables.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { Driver, temporaryDirectory } from "./threads.ts";
import {
  archivedOf,
  batchOf,
  digestOf,
  type FullBlock,
  finalityOf,
  genesisOf,
  history,
  keyOf,
  Maker,
  START,
  txidOf,
  validatorName,
} from "./world.ts";

const GENESIS = genesisOf();
const blocks = [...history(GENESIS, 30, 80)];
const WINDOW = 4;

async function start(path = join(temporaryDirectory(), "chain")): Promise<Driver> {
  return await Driver.start({ path, genesis: GENESIS });
}

async function openReader(path: string): Promise<ChainReader> {
  const reader = await ChainReader.open(path);
  onTestFinished(() => reader.close());
  return reader;
}

function at(height: number): FullBlock {
  return must(blocks[height - 1], "a block");
}

test("N-43 a reader finds each block, its transactions with contents and receipts, and its events by their cursors", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  const reports = await driver.run(blocks);
  const reader = await openReader(path);
  expect(reader.height).toBe(blocks.length);
  let [transactions, timers, refused] = [0, 0, 0];
  for (const { block, contents } of blocks) {
    const { height } = block;
    const { cut: _, ...kept } = block;
    expect(reader.block(height)).toEqual(kept);
    expect(reader.outcome(height)?.stateRoot).toEqual(reports[height - 1]?.stateRoot);
    const receipts = [...reader.receipts(height)];
    const own = receipts.filter((it) => it.kind === "transaction");
    expect(own.map((it) => it.txid)).toEqual(block.transactions.map((it) => it.txid));
    timers += receipts.length - own.length;
    refused += own.filter((it) => it.refusal !== undefined).length;
    for (const [index, { txid, time }] of block.transactions.entries()) {
      transactions++;
      const place = { height, index, time, content: contents[index], receipt: own[index] };
      expect(await reader.transaction(txid)).toEqual({ ...place, timestamps: [] });
      expect(reader.content(txid)).toEqual(contents[index]);
    }
    const events = [...reader.events(height)];
    expect(events.map((it) => it.event)).toEqual(receipts.flatMap((it) => it.events));
    expect(events.length).toBe(reader.outcome(height)?.events);
    for (let from = 0; from <= events.length; from += 7)
      expect([...reader.events(height, from)]).toEqual(events.slice(from));
  }
  expect(transactions).toBeGreaterThan(800);
  expect(timers).toBeGreaterThan(50);
  expect(refused).toBeGreaterThan(50);
  const beyond = Height.of(blocks.length + 1);
  expect(reader.block(beyond)).toBe(undefined);
  expect([...reader.receipts(beyond), ...reader.events(beyond)]).toEqual([]);
  expect(await reader.transaction(txidOf("nobody's"))).toBe(undefined);
});

test("N-43 what is read while blocks are written is of one block", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  const reader = await openReader(path);
  const maker = new Maker(GENESIS);
  const people = ["Ada", "Ben", "Cy"].map((name) => maker.idOf(name));
  const seen = new Set<number>();
  const lookAround = () =>
    reader.look(({ head, view, leaf }) => {
      seen.add(head.height);
      const money = people.map((account) => view.get(balances, { account, currency: "EUR" }));
      const sum = money.reduce((all, it) => all + (it?.free ?? 0) + (it?.held ?? 0), 0);
      expect(sum).toBe(view.get(currencies, "EUR")?.supply);
      expect(leaf(storeKey(currencies, "EUR"))).not.toBe(undefined);
      const root = reader.outcome(head.height)?.stateRoot;
      if (head.height > 0) expect(root && equalBytes(root, head.root)).toBe(true);
    });
  const left = blocks.values();
  const executeNext = () => {
    const { value } = left.next();
    if (value !== undefined) driver.thread.execute(value.block, value.contents);
  };
  const { onExecuted } = driver.thread;
  driver.thread.onExecuted = (report) => {
    onExecuted(report);
    lookAround();
    executeNext();
  };
  for (let i = 0; i < WINDOW; i++) executeNext();
  while (driver.reports.length < blocks.length) {
    lookAround();
    await new Promise((resolve) => setImmediate(resolve));
  }
  // The executor is never further ahead of the last look than this.
  expect(seen.size).toBeGreaterThanOrEqual(Math.floor(blocks.length / (WINDOW + 1)));
  expect(reader.height).toBe(blocks.length);
});

test("N-43 leaves are listed by what their keys begin with, from any of them on", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  await driver.run(blocks.slice(0, 3));
  const { reader } = driver.thread;
  const space = storeKey(currencies, "EUR").subarray(0, 2);
  const [only, ...others] = await reader.leaves({ prefix: space, after: undefined, limit: 10 });
  expect(others).toEqual([]);
  expect(only).toEqual({ key: storeKey(currencies, "EUR"), value: reader.leaf(storeKey(currencies, "EUR")) });
  const people = storeKey(participants, new Maker(GENESIS).idOf("Ada")).subarray(0, 2);
  const all = await reader.leaves({ prefix: people, after: undefined, limit: 100 });
  expect(all.length).toBe(7);
  let after: Uint8Array | undefined;
  for (let first = 0; first < 8; first += 2) {
    const page = await reader.leaves({ prefix: people, after, limit: 2 });
    expect(page).toEqual(all.slice(first, first + 2));
    after = page.at(-1)?.key;
  }
});

test("N-43 a height is vouched for by its own certificate, or by the next one above", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  const reports = await driver.run(blocks.slice(0, 6));
  const reader = await openReader(path);
  expect(await reader.finality(Height.of(1))).toBe(undefined);
  const own = [2, 5].map((height) => finalityOf(at(height), must(reports[height - 1], "report").stateRoot));
  for (const finality of own) driver.thread.final(finality.height, finality);
  await driver.durable();
  const found = await Promise.all([1, 2, 3, 5, 6].map((height) => reader.finality(Height.of(height))));
  expect(found.map((it) => it?.height)).toEqual([2, 2, 5, 5, undefined]);
  expect(found[0]).toEqual(own[0]);
  await driver.thread.close();
  const again = await start(path);
  expect(await again.thread.reader.finality(Height.of(3))).toEqual(own[1]);
});

test("N-40 a folder whose state isn't the one that is final is refused as damaged", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  await driver.run(blocks.slice(0, 3));
  driver.thread.final(Height.of(3), finalityOf(at(3), digestOf("another root")));
  await driver.thread.close();
  const opening = ChainStore.open({ path, sync: false }, readChainGenesis(GENESIS));
  await expect(opening).rejects.toMatchObject({ name: "NodeError", code: "STORE_CORRUPT" });
});

test("N-44, Y-1 what is archived is served by height and by digest, and tells every lane's stamps", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  await driver.run(blocks.slice(0, 2));
  const { txid } = must(at(1).block.transactions[0], "a transaction");
  const timestampOf = (by: number) => addNanos(START, Nanos.of(BigInt(by)));
  const seen = (by: number) => ({ txid, timestamp: timestampOf(by) });
  const alone = { txid: txidOf("in no block"), timestamp: timestampOf(9) };
  // A hostile lane names a transaction over and over.
  const batches = [
    batchOf(0, 1, [seen(40), alone]),
    batchOf(1, 1, [...Array.from({ length: 100 }, (_, i) => seen(20 + i)), seen(10)]),
    batchOf(0, 2, []),
  ];
  const late = batchOf(2, 7, [seen(30)]);
  const finalRoot = must(driver.reports[1], "a report").stateRoot;
  const [first, second] = [archivedOf(at(1), batches, finalRoot), archivedOf(at(2), [late], finalRoot)];
  // Height 1 has no certificate of its own.
  driver.thread.archive({ ...first, finality: second.finality });
  driver.thread.archive(second);
  const ask = async (it: ArchiveAsk) =>
    (await driver.thread.answer(it)).map((bytes) => decode(message, bytes));
  const height = (of: number) => Height.of(of);
  const block = { kind: "block", cut: second.cut, finality: second.finality, batches: [late] };
  expect(await ask({ kind: "askBlock", height: height(1) })).toEqual([block]);
  expect(await ask({ kind: "askBlock", height: height(2) })).toEqual([block]);
  expect(await ask({ kind: "askBlock", height: height(3) })).toEqual([]);
  const { digest } = at(1).block;
  const cut = { kind: "cut", epoch: second.finality.epoch, cut: first.cut };
  expect(await ask({ kind: "askCut", height: height(1), digest })).toEqual([cut]);
  const chain = { chainId: driver.thread.chainId, hasher: nativeHasher };
  const nameOf = (batch: typeof late) => {
    return { lane: batch.lane, seq: batch.seq, digest: batchDigest(chain, batch) };
  };
  const wanted = [...batches, late, batchOf(3, 3, [])].map((it) => ({ above: it.seq, name: nameOf(it) }));
  expect(await ask({ kind: "askBatches", batches: wanted })).toEqual(
    [...batches, late].map((batch) => ({ kind: "batch", batch })),
  );
  const { reader } = driver.thread;
  const lanes = [1, 2, 0].map((seat) => bytesToHex(keyOf(validatorName(seat))));
  const timestamps = (await reader.transaction(txid))?.timestamps ?? [];
  expect(timestamps.map((it) => bytesToHex(it.lane))).toEqual(lanes);
  expect(timestamps.map((it) => it.timestamp)).toEqual([10, 30, 40].map(timestampOf));
  expect((await reader.timestamps(alone.txid)).map((it) => it.timestamp)).toEqual([timestampOf(9)]);
  expect(await reader.timestamps(txidOf("nobody's"))).toEqual([]);
});

test("N-43 a record that is gone or damaged is named, and never passed over", async () => {
  const path = join(temporaryDirectory(), "chain");
  const first = await start(path);
  await first.run(blocks.slice(0, 4));
  await first.thread.close();
  const store = await LevelStore.open({ path, sync: false });
  const height = Height.of(2);
  const key = keyIn(tables.receipts, { height, chunk: 0 });
  const held = must(store.get(key), "receipts");
  store.write([
    { key, value: held.subarray(0, held.length - 1) },
    { key: keyIn(tables.contents, { height, chunk: 0 }), value: undefined },
    { key: keyIn(tables.outcomes, Height.of(3)), value: Uint8Array.of(1) },
  ]);
  await store.close();
  const driver = await start(path);
  const { reader } = driver.thread;
  const { txid } = must(at(2).block.transactions[0], "a transaction");
  const damage = expect.objectContaining({ name: "NodeError", code: "STORE_CORRUPT" });
  expect(() => [...reader.receipts(height)]).toThrow(damage);
  expect(() => [...reader.events(height)]).toThrow(damage);
  expect(() => reader.content(txid)).toThrow(damage);
  expect(() => reader.outcome(Height.of(3))).toThrow(damage);
  await expect(reader.transaction(txid)).rejects.toThrow(damage);
  driver.thread.execute(at(3).block, at(3).contents);
  expect(await driver.failed()).toMatchObject({
    code: "STORE_CORRUPT",
    what: expect.stringContaining("outcome"),
  });
});
