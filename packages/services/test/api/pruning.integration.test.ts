import { join } from "node:path";
import { laneBatch } from "@touchmark/consensus";
import {
  binary,
  bytesToHex,
  decode,
  encode,
  Height,
  isRejection,
  must,
  type Schema,
  SECOND,
  txidSchema,
} from "@touchmark/core";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { laneHeaderOf } from "@touchmark/node/execution/lane-history";
import { listSegments } from "@touchmark/node/execution/segment-reader";
import { LOCATIONS_TABLE, tables } from "@touchmark/node/execution/tables";
import { localDisk } from "@touchmark/node/storage/disk";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { headerDigest, isInRange, ledgerHead, rangeOfHead, SINGLETON_KEY, storeKey } from "@touchmark/state";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { BlockProver } from "../../src/api/block-prover.ts";
import { nodeLedger } from "../../src/ledger/node-ledger.ts";
import { archivedOf, batchOf, finalityOf, genesisOf, history, START } from "../test-chain.ts";

const GENESIS = genesisOf();
const HEIGHTS = 60;
const blocks = [...history(GENESIS, HEIGHTS, 40)];

interface Run {
  /** No restart needs the heights below this one. */
  readonly pruneBelow: number;
  readonly retention?: { readonly heights: number; readonly time: bigint };
  readonly laneHeights?: number;
}

/** Executes and archives every block, and then prunes as much as allowed. */
async function run(
  path: string,
  { pruneBelow, retention = { heights: 5, time: 10n * SECOND }, ...lanes }: Run,
) {
  const executor = await BlockExecutor.open(nodeLedger, {
    path,
    genesis: GENESIS,
    sync: false,
    segmentBytes: 4_096,
    retention,
    ...lanes,
  });
  const { store, pruner } = executor;
  for (const [i, full] of blocks.entries()) {
    const { stateRoot } = executor.execute(full.block, full.bodies).outcome;
    const sightings = full.block.transactions.map(({ txid }) => ({ txid, timestamp: START }));
    const archived = archivedOf(full, [batchOf(0, i + 1, sightings)], stateRoot);
    store.storeFinality(archived.finality);
    store.archive(
      laneHeaderOf(archived),
      archived.batches.map((it) => encode(laneBatch, it)),
    );
    store.flush();
  }
  pruner.allowPruning(Height.of(pruneBelow));
  while (pruner.hasWork) pruner.step();
  store.flush();
  return executor;
}

const heightOfTxid = new Map(
  blocks.flatMap(({ block }) => block.transactions.map((it) => [bytesToHex(it.txid), block.height])),
);

/** Pairs a table with a function that returns the height of a record. */
function heightsIn<K>(
  { name, number, key: schema }: { readonly name: string; readonly number: number; readonly key: Schema<K> },
  heightOf: (key: K, value: Uint8Array) => number | undefined,
) {
  const heightOfRecord = (key: Uint8Array, value: Uint8Array): number => {
    const decoded = decode(
      schema,
      number === LOCATIONS_TABLE ? encode(binary(32), key.subarray(2)) : key.subarray(2),
    );
    return must(isRejection(decoded) ? undefined : heightOf(decoded, value), name);
  };
  return { name, number, heightOfRecord };
}

const TABLES = [
  ...[tables.blockIndex, tables.laneIndex, tables.finalities].map((it) => heightsIn(it, (key) => key)),
  heightsIn({ name: "transaction", number: LOCATIONS_TABLE, key: txidSchema }, (txid) =>
    heightOfTxid.get(bytesToHex(txid)),
  ),
  // Each batch has the number of its height.
  heightsIn(tables.batchHeights, ({ group }) => 32 * group + 31),
];

/** All per-height records, with their heights. */
async function recordsIn(path: string): Promise<ReadonlyMap<string, number>> {
  const store = await LevelStore.open({ path });
  const found = new Map<string, number>();
  for (const { name, number, heightOfRecord } of TABLES)
    for (const { key, value } of store.entries(number))
      found.set(`${name}: ${bytesToHex(key)}`, heightOfRecord(key, value));
  await store.close();
  return found;
}

test("N-49 pruned heights leave no records behind, and the remaining heights are complete", async () => {
  const [unpruned, pruned] = [join(temporaryDirectory(), "chain"), join(temporaryDirectory(), "chain")];
  await (await run(unpruned, { pruneBelow: 0 })).store.close();
  const { store } = await run(pruned, { pruneBelow: 40 });
  expect(store.first).toBe(40);
  await store.close();
  const reader = await ChainReader.open(nodeLedger, pruned);
  const gone = must(
    blocks.slice(0, 39).find(({ block }) => block.transactions.length > 0),
    "a block",
  ).block;
  const txid = must(gone.transactions[0], "a transaction").txid;
  expect([reader.first, reader.block(gone.height), reader.body(txid)]).toEqual([40, undefined, undefined]);
  expect(reader.transaction(txid)).toBeUndefined();
  expect([...reader.receipts(Height.of(40))].length).toBe(reader.outcome(Height.of(40))?.receipts);
  await reader.close();
  const all = await recordsIn(unpruned);
  expect(await recordsIn(pruned)).toEqual(new Map([...all].filter(([, height]) => height >= 40)));
  expect(new Set([...all.keys()].map((it) => it.split(":")[0])).size).toBe(5);
  for (const log of ["blocks", "lanes"] as const) {
    const [before, after] = [listSegments(localDisk, unpruned, log), listSegments(localDisk, pruned, log)];
    expect(after.length).toBeLessThan(before.length / 2);
    expect(after).toEqual(before.slice(-after.length));
  }
});

test("N-393 a node that is not an archive keeps every block, but only the lanes of the latest heights", async () => {
  const retention = { heights: HEIGHTS, time: 0n };
  const { store } = await run(join(temporaryDirectory(), "chain"), {
    pruneBelow: 55,
    retention,
    laneHeights: 10,
  });
  const heights = blocks.map((it) => it.block.height);
  expect(heights.filter((it) => store.blocks.block(it) !== undefined)).toEqual(heights);
  expect(heights.filter((it) => store.block(it)?.batches.length === 1)).toEqual(heights.slice(49));
  await store.close();
});

test("N-49 pruning keeps recent blocks and blocks that peers may request", async () => {
  const cases = [
    // The strictest limit applies. The first test shows the limit of a restart.
    { pruneBelow: HEIGHTS, retention: { heights: 12, time: 0n }, first: HEIGHTS - 12 },
    { pruneBelow: HEIGHTS, retention: { heights: 5, time: 20n * SECOND }, first: HEIGHTS - 20 },
    { pruneBelow: HEIGHTS, retention: { heights: HEIGHTS + 9, time: 0n }, first: 1 },
  ];
  for (const { first, ...options } of cases) {
    const { store } = await run(join(temporaryDirectory(), "chain"), options);
    expect(store.first).toBe(first);
    await store.close();
  }
});

test("N-151 a pruned node proves every block that it has, and reports the others as pruned", async () => {
  const path = join(temporaryDirectory(), "chain");
  const executor = await run(path, { pruneBelow: 38 });
  const chain = await ChainReader.open(nodeLedger, path);
  const salts = executor.start.chain;
  const key = storeKey(ledgerHead, SINGLETON_KEY);
  const proof = executor.prove(key);
  const finality = finalityOf(must(blocks.at(-1), "a block"), proof.stateRoot);
  const prover = new BlockProver({ chain, salts }, { key, ...proof, finality });
  const range = rangeOfHead(salts, must(chain.view.get(ledgerHead, SINGLETON_KEY), "the ledger head"));
  expect(chain.first).toBe(38);
  for (const { block } of blocks) {
    const txid = block.transactions.at(-1)?.txid;
    if (txid === undefined || block.height < chain.first) continue;
    const { header, anchor } = prover.receipt(txid);
    const claim = { index: block.height - 1, leaf: headerDigest(salts, header), path: anchor.path };
    expect(isInRange(salts.hasher, range, claim), `height ${block.height}`).toBe(true);
  }
  const timeOf = (height: number) => must(blocks[height - 1], "a block").block.timersUntil;
  expect(prover.heightBefore(timeOf(39))).toBe(38);
  for (const prove of [() => prover.heightBefore(timeOf(38)), () => prover.txids(37)])
    expect(prove).toThrow(expect.objectContaining({ code: "BLOCK_PRUNED" }));
  await chain.close();
  await executor.store.close();
});
