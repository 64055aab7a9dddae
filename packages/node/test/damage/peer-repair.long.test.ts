import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { blockHash } from "@touchmark/consensus";
import { bytesToHex, decode, encode, isRejection, packList, unpackList } from "@touchmark/core";
import { expect, test } from "vitest";
import { homePaths } from "../../src/config/home.ts";
import { historyRequest } from "../../src/execution/history-protocol.ts";
import { segmentPath } from "../../src/execution/segment-reader.ts";
import { blockRecord } from "../../src/execution/tables.ts";
import { flipBit } from "../storage/bit-flips.ts";
import {
  BLOCK,
  BODIES,
  chain,
  damageRecords,
  expectRestored,
  freshHome,
  repair,
  verify,
} from "./damaged-homes.ts";
import { honest, type PeerBehaviour } from "./open-node.ts";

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
  const fetched = { block: 0, bodies: 0, lanes: 1, certificate: chain.height };
  expect(await repair(home, withoutBatches, honest)).toMatchObject({ fetched, lostLanes: 0 });
  expect((await verify(home)).difference).toBeUndefined();
});
