import { readdirSync } from "node:fs";
import { join } from "node:path";
import { addNanos, type Digest, Duration, HOUR, must } from "@touchmark/core";
import { homePaths } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { SegmentReader } from "@touchmark/node/execution/segment-reader";
import { LOCATIONS_TABLE, tables } from "@touchmark/node/execution/tables";
import { setProgressListener } from "@touchmark/node/runtime/progress";
import { localDisk } from "@touchmark/node/storage/disk";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { balances, catalog, participants } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { type FullBlock, finalityOf, genesisOf, history } from "../../../services/test/test-chain.ts";
import { recordProgress } from "../program/progress.ts";
import { run } from "../program/run.ts";
import { alter, homeWith } from "./signed-home.ts";

/** These tests open many databases, which is slow on a loaded host. */
const TIMEOUT_MS = 300_000;
const GENESIS = genesisOf();
const blocks = [...history(GENESIS, 30, 20)];

async function entriesIn(path: string): Promise<ReadonlyMap<string, string>> {
  const store = await LevelStore.open({ path });
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
  const found = new Map<string, string>();
  const { finalities, links, history: past, earliestState, setChanges } = tables;
  const tableNumbers = [finalities, links, past, earliestState, setChanges].map((it) => it.number);
  for (const number of [...catalog.keyspaceNumbers, ...tableNumbers, LOCATIONS_TABLE])
    for (const { key, value } of store.entries(number)) found.set(hex(key), hex(value));
  // A block that is executed again has the same records, at another offset.
  const segments = new SegmentReader("blocks", store, localDisk);
  for (const { block } of blocks) {
    const extent = segments.locate(block.height);
    if (extent !== undefined)
      found.set(`block ${block.height}`, segments.readAll(extent).flat().map(hex).join());
  }
  segments.close();
  await store.close();
  return found;
}

async function executeBlocks(path: string, all: readonly FullBlock[]): Promise<Digest> {
  const executor = await BlockExecutor.open(nodeLedger, {
    path,
    genesis: GENESIS,
    sync: false,
    keepsHistory: true,
  });
  const { store } = executor;
  for (const { block, bodies } of all) executor.execute(block, bodies);
  const { root } = store.state.head;
  store.storeFinality(finalityOf(must(all.at(-1), "a block"), root));
  store.flush();
  await store.close();
  return root;
}

test("N-115 after a rollback the database equals its earlier contents, and re-execution gives the same root", {
  timeout: TIMEOUT_MS,
}, async () => {
  const [path, early] = [join(temporaryDirectory(), "chain"), join(temporaryDirectory(), "chain")];
  const root = await executeBlocks(path, blocks);
  await executeBlocks(early, blocks.slice(0, 12));
  const home = await homeWith(GENESIS, path);
  const { chain } = homePaths(home);
  // N-731: a failure after some batches have been written changes nothing.
  setProgressListener((line) => expect(line).not.toContain("past values"), 0);
  const failed = await run("rollback", "--home", home, "--to", "12");
  const lines = recordProgress();
  expect([failed.code, await entriesIn(chain)]).toEqual([1, await entriesIn(path)]);
  expect(readdirSync(homePaths(home).data)).not.toContain("chain.rollback");
  const write = vi.spyOn(LevelStore.prototype, "write");
  onTestFinished(() => write.mockRestore());
  const { code, out } = await run("rollback", "--home", home, "--to", "12");
  const deletions = write.mock.calls.map(([batch]) => batch.filter((it) => it.value === undefined).length);
  expect(Math.max(...deletions)).toBe(256);
  expect(lines).toContain("Executing blocks: 6 of 12 (50%)");
  expect([code, JSON.parse(out)]).toEqual([0, { from: 30, to: 12, executed: { from: 1, to: 12 } }]);
  const [rolledBack, earlier, latest] = [
    await entriesIn(chain),
    await entriesIn(early),
    await entriesIn(path),
  ];
  // Links are rewritten by the same events and certificates stay valid, so a rollback keeps both.
  const isCompared = ([key]: readonly [string, string]) => !/^80(?:06|10)/.test(key);
  expect(new Map([...rolledBack].filter(isCompared))).toEqual(new Map([...earlier].filter(isCompared)));
  expect([...rolledBack.keys()].some((key) => key.startsWith("8006"))).toBe(true);
  expect(await executeBlocks(chain, blocks.slice(12))).toEqual(root);
  expect(await entriesIn(chain)).toEqual(latest);
});

test("a rollback to the current height repairs corrupt state entries", async () => {
  const path = join(temporaryDirectory(), "chain");
  await executeBlocks(path, blocks);
  const home = await homeWith(GENESIS, path);
  await alter(home, (entries) => {
    const [entry] = entries.entries(balances.number);
    entries.write([{ key: must(entry, "a balance").key, value: undefined }]);
  });
  const start = { path: homePaths(home).chain, genesis: GENESIS, sync: false };
  expect(await run("verify", "--home", home)).not.toMatchObject({ code: 0 });
  expect(await run("rollback", "--home", home, "--to", "30")).toMatchObject({ code: 0 });
  const { store } = await BlockExecutor.open(nodeLedger, start);
  expect(store.height).toBe(30);
  const { commitment, store: repaired } = store.state;
  commitment.entriesOf([...commitment.tree.leaves()], repaired);
  await store.close();
});

/** A home whose last blocks have no certificate. Returns it with the root of its last block. */
async function homeFinalAt(all: readonly FullBlock[], finalHeight: number) {
  const path = join(temporaryDirectory(), "chain");
  await executeBlocks(path, all.slice(0, finalHeight));

  const executor = await BlockExecutor.open(nodeLedger, {
    path,
    genesis: GENESIS,
    sync: false,
    keepsHistory: true,
  });
  for (const { block, bodies } of all.slice(finalHeight)) executor.execute(block, bodies);
  const { root } = executor.store.state.head;
  await executor.store.close();

  return { home: await homeWith(GENESIS, path), root };
}

test("N-731 without --to, the blocks that are not final are undone, also if recent transactions expired in them", async () => {
  const last = must(blocks[26], "a block");
  const anHourLater = addNanos(last.block.horizon, Duration.of(HOUR));
  const late = { ...last.block, horizon: anHourLater, timersUntil: anHourLater, transactions: [] };
  const all = [...blocks.slice(0, 26), { ...last, block: late, bodies: [] }];
  const { home, root } = await homeFinalAt(all, 24);

  const { out, err } = await run("rollback", "--home", home);

  expect(out, err).toBe(`${JSON.stringify({ from: 27, to: 24 })}\n`);
  expect(await executeBlocks(homePaths(home).chain, all.slice(24))).toEqual(root);
});

test("N-731 without --to, a rollback of more blocks than the node can undo executes the chain instead", async () => {
  const { home } = await homeFinalAt(blocks, 12);

  const { out } = await run("rollback", "--home", home);

  expect(JSON.parse(out)).toEqual({ from: 30, to: 12, executed: { from: 1, to: 12 } });
});

test("N-731 a rollback changes nothing if the restored state does not match the certificate", async () => {
  const { home } = await homeFinalAt(blocks, 28);
  await alter(home, (store) => {
    const [entry] = store.entries(participants.number);
    store.write([{ key: must(entry, "a participant").key, value: undefined }]);
  });
  const before = await entriesIn(homePaths(home).chain);

  const { err } = await run("rollback", "--home", home);

  expect(err).toContain("STORE_CORRUPT");
  expect(await entriesIn(homePaths(home).chain)).toEqual(before);
});
