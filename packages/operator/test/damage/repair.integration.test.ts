import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { blockHash } from "@touchmark/consensus";
import {
  byteAt,
  bytesToHex,
  decode,
  encode,
  Height,
  isRejection,
  must,
  packList,
  unpackList,
} from "@touchmark/core";
import { logDamage } from "@touchmark/node/app/damage-log";
import { homePaths } from "@touchmark/node/config/home";
import { linkKey, linksOf } from "@touchmark/node/execution/block-records";
import { ChainReader } from "@touchmark/node/execution/chain-reader";
import { historyRequest } from "@touchmark/node/execution/history-protocol";
import { segmentPath } from "@touchmark/node/execution/segment-reader";
import { blockRecord, LINK_AUDIENCES } from "@touchmark/node/execution/tables";
import { locationKey } from "@touchmark/node/execution/transaction-index";
import { attachLevel } from "@touchmark/node/storage/level-handle";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { treeDirectory } from "@touchmark/node/storage/page-files";
import { Log } from "@touchmark/node/telemetry/log";
import { NodeMetrics } from "@touchmark/node/telemetry/node-metrics";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { readSavedTree } from "@touchmark/state";
import { expect, onTestFinished, test, vi } from "vitest";
import { flipBit } from "../../../node/test/storage/bit-flips.ts";
import { call, hexTxid, post, problem, txidOf } from "../../../services/test/api/node.ts";
import { stageBackup } from "../../src/admin/backup.ts";
import { openStoppedChain } from "../../src/admin/databases.ts";
import { recordProgress } from "../program/progress.ts";
import {
  BLOCK,
  BODIES,
  chain,
  damageRecords,
  expectRestored,
  freshHome,
  payment,
  RECEIPTS,
  repair,
  verify,
} from "./damaged-homes.ts";
import { honest, openNode, type PeerBehaviour } from "./open-node.ts";

const CORRUPT = { code: "STORE_CORRUPT" };

test("N-404, N-407 a flipped bit in a receipt is refused, reported, and repaired without peers", async () => {
  const home = freshHome();
  await damageRecords(home, RECEIPTS);
  const [lines, metrics]: [string[], NodeMetrics] = [[], new NodeMetrics()];
  const log = new Log({
    level: "info",
    format: "json",
    write: (line) => void lines.push(line),
    now: Date.now,
  });
  const reports = logDamage(homePaths(home).data, log, metrics);
  onTestFinished(() => reports.close());
  const node = await openNode(home);
  expect(await problem(call(node.url, `/v1/transactions/${hexTxid(payment.bytes)}`))).toBe(
    "503 DATA_DAMAGED",
  );
  expect((await call(node.url, "/v1/blocks/1")).status).toBe(200);
  await expect(repair(home)).rejects.toMatchObject({ code: "STORE_LOCKED" });
  await node.close();
  await vi.waitFor(() => expect(lines.join()).toContain("touchmark-node repair"), { timeout: 30_000 });
  expect(await metrics.toText()).toContain("touchmark_damaged_reads_total 1");
  await expect(verify(home)).rejects.toMatchObject(CORRUPT);
  expect(await repair(home)).toMatchObject({ height: chain.height, fetched: { block: 0, bodies: 0 } });
  await expectRestored(home);
});

test("N-406 verify reports a flipped bit in the WAL", async () => {
  const home = freshHome();
  const { wal } = homePaths(home);
  const [segment] = readdirSync(wal).filter((it) => /^\d+\.segment$/.test(it));
  flipBit(join(wal, must(segment, "a segment")), 8 * 20);
  await expect(verify(home)).rejects.toMatchObject({ code: "WAL_CORRUPT" });
});

test("N-406 verify reports a damaged page of the state tree, and the next start replaces it", async () => {
  const home = freshHome();
  const store = await LevelStore.open({ path: homePaths(home).chain });
  const rootOffset = must(readSavedTree(store), "a tree").tree.pages.root % 2 ** 26;
  await store.close();
  const tree = treeDirectory(store.path);
  const newest = join(tree, must(readdirSync(tree).sort().at(-1), "a page file"));
  // A child's page is written just before the root's.
  flipBit(newest, 8 * (rootOffset - 1));
  await expect(verify(home)).rejects.toMatchObject({ code: "TREE_DAMAGED" });
  flipBit(newest, 8 * rootOffset);
  await expect(verify(home)).rejects.toThrow("the root page");
  await (await openNode(home)).close();
  expect((await verify(home)).difference).toBeUndefined();
});

test("N-406 verify reports a flipped bit in a key of the transaction index", async () => {
  const home = freshHome();
  const db = await attachLevel(homePaths(home).chain);
  const key = locationKey(txidOf(payment.bytes));
  const flipped = key.with(-1, byteAt(key, key.length - 1) ^ 1);
  // This is what a compaction makes of a flipped bit in the key: a table whose own checksums are valid.
  await db.put(flipped, must(db.getSync(key), "an index entry"));
  await db.del(key);
  await db.close();
  await expect(verify(home)).rejects.toMatchObject(CORRUPT);
});

test("N-405, N-406 a final transaction that the index has lost is never expired, and verify reports it", async () => {
  const home = freshHome();
  // A flipped bit in the entry's type leaves no trace at all.
  const db = await attachLevel(homePaths(home).chain);
  await db.del(locationKey(txidOf(payment.bytes)));
  await db.close();
  const node = await openNode(home);
  expect(await problem(post(node.url, "/v1/transactions", payment.bytes))).toBe("503 DATA_DAMAGED");
  await node.close();
  const detail = expect.stringMatching(/transaction index is missing/);
  expect((await verify(home)).difference).toEqual({ height: payment.height, detail });
  await repair(home);
  expect((await verify(home)).difference).toBeUndefined();
});

test("N-406 verify reports a lost link, but not one that was written under another visibility", async () => {
  const home = freshHome();
  const verifyWithLink = async (isKept: boolean) => {
    const { source, blocks, close } = await openStoppedChain(home);
    const receipts = Array.from({ length: chain.height }, (_, i) => [...blocks.receipts(Height.of(i + 1))]);
    const link = must(linksOf(nodeLedger, receipts.flat())[0], "a link");
    source.write(
      LINK_AUDIENCES.map((audience) => ({
        key: linkKey({ ...link, audience }),
        value: isKept && audience !== link.audience ? new Uint8Array() : undefined,
      })),
    );
    await close();
    return (await verify(home)).difference?.detail;
  };
  expect(await verifyWithLink(true)).toBeUndefined();
  expect(await verifyWithLink(false)).toMatch(/link index is missing.*repair/);
  await repair(home);
  expect((await verify(home)).difference).toBeUndefined();
});

test("a backup has the whole history, and fails if a record of it is damaged", async () => {
  const home = freshHome();
  const [first, second] = [join(home, "first"), join(home, "second")];
  const lines = recordProgress();
  expect(await stageBackup(home, first)).toMatchObject({ height: chain.height });
  expect(lines.join()).toMatch(/Copying.*Checking blocks/);
  expect(readdirSync(homePaths(first).chain).join()).not.toContain("tree");
  cpSync(join(home, "config"), join(first, "config"), { recursive: true });
  expect(await verify(first)).toMatchObject({ to: chain.height, difference: undefined });
  await damageRecords(home, RECEIPTS);
  await expect(stageBackup(home, second)).rejects.toMatchObject(CORRUPT);
  expect(existsSync(second)).toBe(false);
});

/** Drops the block's last transaction, and gives the result a matching hash. */
const forger: PeerBehaviour = (body, correct) => {
  const request = decode(historyRequest, body);
  const items = (correct && unpackList(correct)) ?? [];
  if (isRejection(request) || items[0] === undefined) return correct;
  if (request.part === "bodies") return packList(items.slice(0, -1));
  const block = request.part === "block" ? decode(blockRecord, items[0]) : undefined;
  if (block === undefined || isRejection(block)) return correct;
  const transactions = block.transactions.slice(0, -1);
  const hash = blockHash(
    chain.builder.start.chain,
    block.epoch,
    block.digest,
    block.parentBlockHash,
    transactions,
  );
  return packList([encode(blockRecord, { ...block, transactions, blockHash: hash })]);
};

test("N-407 a forged block from a peer changes nothing, and an honest peer's block is used instead", async () => {
  const home = freshHome();
  await damageRecords(home, BLOCK, BODIES);
  const current = () => readFileSync(join(homePaths(home).chain, "CURRENT"), "utf8");
  const before = current();
  await expect(repair(home, forger)).rejects.toMatchObject({ code: "REPAIR_INCOMPLETE" });
  expect([current(), readdirSync(homePaths(home).data).sort()]).toEqual([before, ["chain", "wal"]]);
  const rejectedPeers = chain.builder.start.genesis.validators.slice(0, 1).map(bytesToHex);
  expect(await repair(home, forger, honest)).toMatchObject({
    fetched: { block: 1, bodies: 1 },
    rejectedPeers,
  });
  await expectRestored(home);
});

test("N-407 with every LevelDB file and the lanes of a height lost, repair rebuilds a chain that verifies", async () => {
  const home = freshHome();
  const path = homePaths(home).chain;
  for (const it of readdirSync(path, { withFileTypes: true })) if (it.isFile()) rmSync(join(path, it.name));
  flipBit(segmentPath(path, "lanes", 0), 8 * 5_000);
  const withoutBatches: PeerBehaviour = (_, correct) =>
    packList((unpackList(correct ?? new Uint8Array()) ?? []).slice(0, 1));
  // The next certificate then covers the lanes of three heights.
  const withGap: PeerBehaviour = (body, correct) => {
    const request = decode(historyRequest, body);
    return !isRejection(request) && request.part === "certificate" && request.height <= 2
      ? undefined
      : correct;
  };
  const fetched = { block: 0, bodies: 0, lanes: 1, certificate: chain.height - 2 };
  const lines = recordProgress();
  const peers: PeerBehaviour[] = [(body, correct) => withGap(body, withoutBatches(body, correct)), withGap];
  expect(await repair(home, ...peers)).toMatchObject({ fetched, lostLanes: 0 });
  expect(lines.join()).toMatch(/Salvaging.*Scanning.*Executing/);
  const reader = await ChainReader.open(nodeLedger, path);
  const covering = [1, 2, 3, 4].map((it) => reader.archived(Height.of(it))?.finality?.height);
  await reader.close();
  expect(covering).toEqual([3, 3, 3, 4]);
  expect((await verify(home)).difference).toBeUndefined();
});
