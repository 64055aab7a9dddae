import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ArchiveRequest, batchDigest, message } from "@touchmark/consensus";
import {
  addNanos,
  bytesToHex,
  Duration,
  decode,
  encode,
  equalBytes,
  Height,
  must,
  Seq,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { balances, currencies, participants, storeKey, supplies } from "@touchmark/engine";
import { expect, onTestFinished, test } from "vitest";
import { readChainGenesis } from "../../src/execution/chain-genesis.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import { ChainStore } from "../../src/execution/chain-store.ts";
import { segmentPath } from "../../src/execution/segment-reader.ts";
import { outcomeRecord } from "../../src/execution/tables.ts";
import { ledger } from "../test-ledger.ts";
import {
  archivedOf,
  batchOf,
  ChainBuilder,
  digestOf,
  type FullBlock,
  finalityOf,
  genesisOf,
  history,
  keyOf,
  START,
  txidOf,
  validatorName,
} from "./test-chain.ts";
import { Driver, temporaryDirectory } from "./threads.ts";

const GENESIS = genesisOf();
const blocks = [...history(GENESIS, 30, 80)];
const WINDOW = 4;

async function start(path = join(temporaryDirectory(), "chain")): Promise<Driver> {
  return await Driver.start({ path, genesis: GENESIS });
}

async function openReader(path: string): Promise<ChainReader> {
  const reader = await ChainReader.open(ledger, path);
  onTestFinished(() => reader.close());
  return reader;
}

function at(height: number): FullBlock {
  return must(blocks[height - 1], "a block");
}

test("N-43 a reader returns each block with its bodies and receipts, and its events from any cursor", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  const reports = await driver.run(blocks);
  const reader = await openReader(path);
  expect(reader.height).toBe(blocks.length);
  let [transactions, timers, refused] = [0, 0, 0];
  for (const { block, bodies } of blocks) {
    const { height } = block;
    const { cut: _cut, isCheckpoint: _isCheckpoint, ...stored } = block;
    expect(reader.block(height)).toEqual(stored);
    expect(reader.outcome(height)?.stateRoot).toEqual(reports[height - 1]?.stateRoot);
    const receipts = [...reader.receipts(height)];
    const matching = receipts.filter((it) => it.kind === "transaction");
    expect(matching.map((it) => it.txid)).toEqual(block.transactions.map((it) => it.txid));
    timers += receipts.length - matching.length;
    refused += matching.filter((it) => it.refusal !== undefined).length;
    for (const [index, { txid, time }] of block.transactions.entries()) {
      transactions++;
      const location = { height, index, time, body: bodies[index], receipt: matching[index] };
      expect(reader.transaction(txid)).toEqual({ ...location, timestamps: [] });
      expect(reader.body(txid)).toEqual(bodies[index]);
    }
    const events = [...reader.events(height)];
    expect(events.map((it) => it.event)).toEqual(receipts.flatMap((it) => it.events));
    const headers = receipts.flatMap((it) => it.events.map(() => ({ ...it, events: [] })));
    expect(events.map((it) => it.receipt)).toEqual(headers);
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
  expect(reader.transaction(txidOf("nobody's"))).toBe(undefined);
});

test("N-43 a snapshot read during execution sees the state of exactly one block", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  const reader = await openReader(path);
  const builder = new ChainBuilder(GENESIS);
  const people = ["Ada", "Ben", "Cy"].map((name) => builder.idOf(name));
  const seen = new Set<number>();
  const checkSnapshot = () =>
    reader.withSnapshot(({ head, view, entry }) => {
      seen.add(head.height);
      const money = people.map((account) => view.get(balances, { account, currency: "EUR" }));
      const sum = money.reduce((all, it) => all + (it?.free ?? 0) + (it?.held ?? 0), 0);
      expect(sum).toBe(view.get(supplies, "EUR")?.supply);
      expect(entry(storeKey(currencies, "EUR"))).not.toBe(undefined);
      const root = reader.outcome(head.height)?.stateRoot;
      if (head.height > 0) expect(root && equalBytes(root, head.root)).toBe(true);
    });
  const remaining = blocks.values();
  const executeNext = () => {
    const { value } = remaining.next();
    if (value !== undefined) driver.thread.execute(value.block, value.bodies);
  };
  const { onExecuted } = driver.thread;
  driver.thread.onExecuted = (report) => {
    onExecuted(report);
    checkSnapshot();
    executeNext();
  };
  for (let i = 0; i < WINDOW; i++) executeNext();
  while (driver.reports.length < blocks.length) {
    checkSnapshot();
    await new Promise((resolve) => setImmediate(resolve));
  }
  // The executor is never more than `WINDOW` blocks ahead of the last read.
  expect(seen.size).toBeGreaterThanOrEqual(Math.floor(blocks.length / (WINDOW + 1)));
  expect(reader.height).toBe(blocks.length);
});

test("N-43 state entries are listed by key prefix, starting after any key", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  await driver.run(blocks.slice(0, 3));
  const { reader } = driver.thread;
  const space = storeKey(currencies, "EUR").subarray(0, 2);
  const [only, ...others] = await reader.entries({ prefix: space, after: undefined, limit: 10 });
  expect(others).toEqual([]);
  expect(only).toEqual({
    key: storeKey(currencies, "EUR"),
    value: reader.withSnapshot(({ entry }) => entry(storeKey(currencies, "EUR"))),
  });
  const people = storeKey(participants, new ChainBuilder(GENESIS).idOf("Ada")).subarray(0, 2);
  const all = await reader.entries({ prefix: people, after: undefined, limit: 100 });
  expect(all.length).toBe(7);
  let after: Uint8Array | undefined;
  for (let first = 0; first < 8; first += 2) {
    const page = await reader.entries({ prefix: people, after, limit: 2 });
    expect(page).toEqual(all.slice(first, first + 2));
    after = page.at(-1)?.key;
  }
});

test("N-43 a height is proved final by its own certificate or by the next higher one", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  const reports = await driver.run(blocks.slice(0, 6));
  const reader = await openReader(path);
  expect(await reader.finality(Height.of(1))).toBe(undefined);
  const matching = [2, 5].map((height) =>
    finalityOf(at(height), must(reports[height - 1], "report").stateRoot),
  );
  for (const finality of matching) driver.thread.final(finality.height, finality);
  await driver.durable();
  const found = await Promise.all([1, 2, 3, 5, 6].map((height) => reader.finality(Height.of(height))));
  expect(found.map((it) => it?.height)).toEqual([2, 2, 5, 5, undefined]);
  expect(found[0]).toEqual(matching[0]);
  await driver.thread.close();
  const again = await start(path);
  expect(await again.thread.reader.finality(Height.of(3))).toEqual(matching[1]);
});

test("N-40 a database whose state root contradicts its certificate is rejected as corrupt", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  await driver.run(blocks.slice(0, 3));
  driver.thread.final(Height.of(3), finalityOf(at(3), digestOf("another root")));
  await driver.thread.close();
  const opening = ChainStore.open({ path, sync: false }, readChainGenesis(ledger, GENESIS));
  await expect(opening).rejects.toMatchObject({ name: "NodeError", code: "STORE_CORRUPT" });
});

test("N-44, N-394, Y-1 archived blocks are served by height and by digest, with every lane's timestamps", async () => {
  const path = join(temporaryDirectory(), "chain");
  const driver = await start(path);
  await driver.run(blocks.slice(0, 2));
  const { txid } = must(at(1).block.transactions[0], "a transaction");
  const timestampOf = (by: number) => addNanos(START, Duration.of(BigInt(by)));
  const seen = (by: number) => ({ txid, timestamp: timestampOf(by) });
  const alone = { txid: txidOf("in no block"), timestamp: timestampOf(9) };
  // A Byzantine lane sights the same transaction repeatedly.
  const batches = [
    batchOf(0, 1, [seen(40), alone]),
    batchOf(1, 1, [...Array.from({ length: 100 }, (_, i) => seen(20 + i)), seen(10)]),
    batchOf(0, 2, []),
  ];
  const late = batchOf(2, 7, [seen(30)]);
  const finalRoot = must(driver.reports[1], "a report").stateRoot;
  const [single, second] = [archivedOf(at(1), batches, finalRoot), archivedOf(at(2), [late], finalRoot)];
  const first = { ...single, cut: { ...single.cut, tips: [0, 1, 2].flatMap(() => single.cut.tips) } };
  // Height 1 has no certificate of its own.
  driver.thread.archive({ ...first, finality: second.finality });
  driver.thread.archive(second);
  const request = async (it: ArchiveRequest) =>
    (await driver.thread.readArchive(it)).map((bytes) => decode(message, bytes));
  const height = (of: number) => Height.of(of);
  const block = { kind: "block", cut: second.cut, finality: second.finality, batches: [late] };
  expect(await request({ kind: "getBlock", height: height(1) })).toEqual([block]);
  expect(await request({ kind: "getBlock", height: height(2) })).toEqual([block]);
  expect(await request({ kind: "getBlock", height: height(3) })).toEqual([]);
  const { digest } = at(1).block;
  const cut = { kind: "cut", epoch: second.finality.epoch, cut: first.cut };
  expect(await request({ kind: "getCut", height: height(1), digest })).toEqual([cut]);
  const chain = { chainId: driver.thread.chainId, hasher: nativeHasher };
  const nameOf = (batch: typeof late) => {
    return { lane: batch.lane, seq: batch.seq, digest: batchDigest(chain, batch) };
  };
  const wanted = [...batches, late, batchOf(3, 3, [])].map((it) => ({
    above: Seq.of(it.seq - 1),
    id: nameOf(it),
  }));
  expect(await request({ kind: "getBatches", batches: wanted })).toEqual(
    [...batches, late].map((batch) => ({ kind: "batch", batch })),
  );
  const { reader } = driver.thread;
  const lanes = [1, 2, 0].map((index) => bytesToHex(keyOf(validatorName(index))));
  const timestamps = reader.transaction(txid)?.timestamps ?? [];
  expect(timestamps.map((it) => bytesToHex(it.lane))).toEqual(lanes);
  expect(timestamps.map((it) => it.timestamp)).toEqual([10, 30, 40].map(timestampOf));
  expect(reader.timestamps(alone.txid).map((it) => it.timestamp)).toEqual([timestampOf(9)]);
  expect(reader.timestamps(txidOf("nobody's"))).toEqual([]);
});

test("N-390 a damaged record raises an error that names its file and height, and other records stay readable", async () => {
  const path = join(temporaryDirectory(), "chain");
  const first = await start(path);
  await first.run(blocks.slice(0, 8));
  const { block, bodies } = must(
    blocks.slice(1, 7).find((it) => it.bodies.length > 32),
    "a block with two chunks",
  );
  const outcome = encode(outcomeRecord, must(first.thread.reader.outcome(block.height), "an outcome"));
  await first.thread.close();
  const file = segmentPath(path, "blocks", 0);
  const content = readFileSync(file);
  for (const part of [must(bodies[0], "a body"), outcome]) {
    const offset = content.indexOf(part) + 5;
    content.writeUint8(content.readUint8(offset) ^ 1, offset);
  }
  writeFileSync(file, content);
  const driver = await start(path);
  const { reader } = driver.thread;
  const txidAt = (index: number) => must(block.transactions[index], "a transaction").txid;
  const damage = {
    code: "STORE_CORRUPT",
    at: file,
    detail: expect.stringContaining(`height ${block.height} `),
  };
  expect(() => reader.body(txidAt(0))).toThrow(expect.objectContaining(damage));
  expect(() => reader.transaction(txidAt(31))).toThrow(expect.objectContaining(damage));
  expect(() => reader.outcome(block.height)).toThrow(expect.objectContaining(damage));
  expect(reader.body(txidAt(32))).toEqual(bodies[32]);
  driver.thread.execute(block, bodies);
  expect(await driver.failed()).toMatchObject(damage);
});
