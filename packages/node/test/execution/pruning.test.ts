import { join } from "node:path";
import { bytesToHex, decode, Height, isRejection, must, Prng, type Schema, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { ChainReader } from "../../src/execution/chain-reader.ts";
import { tables } from "../../src/execution/tables.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { killOverAndOver } from "./crash.ts";
import { temporaryDirectory } from "./threads.ts";
import { archivedOf, batchOf, genesisOf, history, START } from "./world.ts";

const GENESIS = genesisOf();
const HEIGHTS = 60;
const blocks = [...history(GENESIS, HEIGHTS, 40)];

interface Run {
  /** No start needs what is below this height. */
  readonly settled: number;
  readonly retention?: { readonly heights: number; readonly time: bigint };
}

/** Executes and archives each block, and then deletes as far as it may. */
async function run(path: string, { settled, retention = { heights: 5, time: 10n * SECOND } }: Run) {
  const executor = await BlockExecutor.open({ path, genesis: GENESIS, sync: false, retention });
  const { store } = executor;
  const pruner = must(executor.pruner, "a pruner");
  for (const [i, full] of blocks.entries()) {
    const { stateRoot } = executor.execute(full.block, full.contents).outcome;
    const sightings = full.block.transactions.map(({ txid }) => ({ txid, timestamp: START }));
    store.archive(archivedOf(full, [batchOf(0, i + 1, sightings)], stateRoot));
    store.flush();
  }
  pruner.settled(Height.of(settled));
  while (pruner.hasWork) pruner.step();
  store.flush();
  await pruner.giveBack();
  return executor;
}

const heightOfTxid = new Map(
  blocks.flatMap(({ block }) => block.transactions.map((it) => [bytesToHex(it.txid), block.height])),
);

/** A table with the height that a record of it is of. */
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
  ...[tables.blocks, tables.outcomes, tables.finalities, tables.archived].map((it) =>
    heightsIn(it, (key) => key),
  ),
  ...[tables.contents, tables.receipts].map((it) => heightsIn(it, ({ height }) => height)),
  heightsIn(tables.places, (txid) => heightOfTxid.get(bytesToHex(txid))),
  heightsIn(tables.timestamps, ({ height }) => height),
  heightsIn(tables.threads, ({ height }) => height),
  heightsIn(tables.batches, (_, value) => {
    const batch = decode(tables.batches.value, value);
    return isRejection(batch) ? undefined : batch.seq;
  }),
];

/** Every record that is of a height. */
async function recordsIn(path: string): Promise<ReadonlyMap<string, number>> {
  const store = await LevelStore.open({ path });
  const found = new Map<string, number>();
  for (const { name, number, heightOfRecord } of TABLES)
    for (const { key, value } of store.entries(number))
      found.set(`${name}: ${bytesToHex(key)}`, heightOfRecord(key, value));
  await store.close();
  return found;
}

test("N-49 heights that are deleted leave nothing behind, and what stays is whole", async () => {
  const [kept, pruned] = [join(temporaryDirectory(), "chain"), join(temporaryDirectory(), "chain")];
  await (await run(kept, { settled: 0 })).store.close();
  const { store } = await run(pruned, { settled: 40 });
  expect(store.first).toBe(40);
  await store.close();
  const reader = await ChainReader.open(pruned);
  const gone = must(
    blocks.slice(0, 39).find(({ block }) => block.transactions.length > 0),
    "a block",
  ).block;
  const txid = must(gone.transactions[0], "a transaction").txid;
  expect([reader.first, reader.block(gone.height), reader.content(txid)]).toEqual([40, undefined, undefined]);
  expect(await reader.transaction(txid)).toBeUndefined();
  expect([...reader.receipts(Height.of(40))].length).toBe(reader.outcome(Height.of(40))?.receipts);
  await reader.close();
  const all = await recordsIn(kept);
  expect(await recordsIn(pruned)).toEqual(new Map([...all].filter(([, height]) => height >= 40)));
  expect(new Set([...all.keys()].map((it) => it.split(":")[0])).size).toBeGreaterThan(8);
});

test("N-49 what is young, what others may ask for, and what a start needs stays", async () => {
  const cases = [
    // The last heights, or what is at most so old, or what the log needs: whichever is most.
    { settled: HEIGHTS, retention: { heights: 12, time: 0n }, first: HEIGHTS - 12 },
    { settled: HEIGHTS, retention: { heights: 5, time: 20n * SECOND }, first: HEIGHTS - 20 },
    { settled: 7, retention: { heights: 5, time: 0n }, first: 7 },
    { settled: HEIGHTS, retention: { heights: HEIGHTS + 9, time: 0n }, first: 1 },
  ];
  for (const { first, ...ask } of cases) {
    const { store } = await run(join(temporaryDirectory(), "chain"), ask);
    expect(store.first).toBe(first);
    await store.close();
  }
});

test("N-49 the leaves are as they were, and a start goes on behind them", async () => {
  const path = join(temporaryDirectory(), "chain");
  const { store } = await run(path, { settled: 50 });
  const { head } = store.state;
  await store.close();
  const again = await BlockExecutor.open({ path, genesis: GENESIS, sync: false });
  expect(again.store.state.head).toEqual(head);
  const last = must(blocks.at(-1), "a block");
  expect(again.execute(last.block, last.contents).outcome.stateRoot).toEqual(head.root);
  await again.store.close();
});

test("N-49 an executor that is killed while it deletes ends where one ends that never was", async () => {
  await killOverAndOver(join(temporaryDirectory(), "chain"), new Prng(13), 2, { keeps: 20 });
});
