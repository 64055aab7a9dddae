import { join } from "node:path";
import { bytesToHex, decode, Height, isRejection, must, Prng, type Schema, SECOND } from "@touchmark/core";
import { headerDigest, isInRange, ledgerHead, rangeOfHead, SINGLETON_KEY, storeKey } from "@touchmark/state";
import { expect, test } from "vitest";
import { BlockProver } from "../../src/api/block-prover.ts";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import { tables } from "../../src/execution/tables.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { killRepeatedly } from "./crash.ts";
import { archivedOf, batchOf, finalityOf, genesisOf, history, START } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const GENESIS = genesisOf();
const HEIGHTS = 60;
const blocks = [...history(GENESIS, HEIGHTS, 40)];

interface Run {
  /** No restart needs the heights below this one. */
  readonly pruneBelow: number;
  readonly retention?: { readonly heights: number; readonly time: bigint };
}

/** Executes and archives every block, and then prunes as much as allowed. */
async function run(path: string, { pruneBelow, retention = { heights: 5, time: 10n * SECOND } }: Run) {
  const executor = await BlockExecutor.open({ path, genesis: GENESIS, sync: false, retention });
  const { store } = executor;
  const pruner = must(executor.pruner, "a pruner");
  for (const [i, full] of blocks.entries()) {
    const { stateRoot } = executor.execute(full.block, full.bodies).outcome;
    const sightings = full.block.transactions.map(({ txid }) => ({ txid, timestamp: START }));
    store.archive(archivedOf(full, [batchOf(0, i + 1, sightings)], stateRoot));
    store.flush();
  }
  pruner.allowPruning(Height.of(pruneBelow));
  while (pruner.hasWork) pruner.step();
  store.flush();
  await pruner.reclaimSpace();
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
    const decoded = decode(schema, key.subarray(2));
    return must(isRejection(decoded) ? undefined : heightOf(decoded, value), name);
  };
  return { name, number, heightOfRecord };
}

const TABLES = [
  ...[
    tables.blocks,
    tables.outcomes,
    tables.finalities,
    tables.archived,
    tables.heads,
    tables.receiptDigests,
  ].map((it) => heightsIn(it, (key) => key)),
  ...[tables.bodies, tables.receipts].map((it) => heightsIn(it, ({ height }) => height)),
  heightsIn(tables.locations, (txid) => heightOfTxid.get(bytesToHex(txid))),
  heightsIn(tables.timestamps, ({ height }) => height),
  heightsIn(tables.threads, ({ height }) => height),
  heightsIn(tables.batches, (_, value) => {
    const batch = decode(tables.batches.value, value);
    return isRejection(batch) ? undefined : batch.seq;
  }),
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
  const reader = await ChainReader.open(pruned);
  const gone = must(
    blocks.slice(0, 39).find(({ block }) => block.transactions.length > 0),
    "a block",
  ).block;
  const txid = must(gone.transactions[0], "a transaction").txid;
  expect([reader.first, reader.block(gone.height), reader.body(txid)]).toEqual([40, undefined, undefined]);
  expect(await reader.transaction(txid)).toBeUndefined();
  expect([...reader.receipts(Height.of(40))].length).toBe(reader.outcome(Height.of(40))?.receipts);
  await reader.close();
  const all = await recordsIn(unpruned);
  expect(await recordsIn(pruned)).toEqual(new Map([...all].filter(([, height]) => height >= 40)));
  expect(new Set([...all.keys()].map((it) => it.split(":")[0])).size).toBeGreaterThan(8);
});

test("N-49 pruning keeps recent blocks, blocks that peers may request, and blocks that a restart needs", async () => {
  const cases = [
    // The strictest of the three limits applies.
    { pruneBelow: HEIGHTS, retention: { heights: 12, time: 0n }, first: HEIGHTS - 12 },
    { pruneBelow: HEIGHTS, retention: { heights: 5, time: 20n * SECOND }, first: HEIGHTS - 20 },
    { pruneBelow: 7, retention: { heights: 5, time: 0n }, first: 7 },
    { pruneBelow: HEIGHTS, retention: { heights: HEIGHTS + 9, time: 0n }, first: 1 },
  ];
  for (const { first, ...options } of cases) {
    const { store } = await run(join(temporaryDirectory(), "chain"), options);
    expect(store.first).toBe(first);
    await store.close();
  }
});

test("N-49 pruning leaves the state unchanged, and a restart continues from it", async () => {
  const path = join(temporaryDirectory(), "chain");
  const { store } = await run(path, { pruneBelow: 50 });
  const { head } = store.state;
  await store.close();
  const again = await BlockExecutor.open({ path, genesis: GENESIS, sync: false });
  expect(again.store.state.head).toEqual(head);
  const last = must(blocks.at(-1), "a block");
  expect(again.execute(last.block, last.bodies).outcome.stateRoot).toEqual(head.root);
  await again.store.close();
});

test("N-49 an executor that is killed while pruning reaches the same state as an uninterrupted one", async () => {
  await killRepeatedly(join(temporaryDirectory(), "chain"), new Prng(13), 2, { retained: 20 });
});

test("N-151 a pruned node proves every block that it has, and reports the others as pruned", async () => {
  const path = join(temporaryDirectory(), "chain");
  const executor = await run(path, { pruneBelow: 38 });
  const chain = await ChainReader.open(path);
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
