import { join } from "node:path";
import type { WalRecord } from "@touchmark/consensus";
import { Height, must } from "@touchmark/core";
import { reconcileWithWal } from "@touchmark/node/execution/restart";
import { expect, test } from "vitest";
import { Driver, temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { checkpointOf } from "../../../node/test/storage/wal/records.ts";
import { nodeLedger } from "../../src/ledger/node-ledger.ts";
import { archivedOf, digestOf, finalityOf, genesisOf, history } from "../test-chain.ts";
import { call, payment, startNode, txidOf } from "./node.ts";

const GENESIS = genesisOf();
const blocks = [...history(GENESIS, 9)];
const at = (height: number) => must(blocks[height - 1], "a block");

test("N-396 a restart restores lost certificates, finds the height to replay to, and repeats lost archiving", async () => {
  const driver = await Driver.start({
    ledger: nodeLedger,
    path: join(temporaryDirectory(), "chain"),
    genesis: GENESIS,
  });
  const { thread } = driver;
  const reports = await driver.run(blocks.slice(0, 5));
  const certificateOf = (height: number) =>
    finalityOf(at(height), reports[height - 1]?.stateRoot ?? digestOf("root"));
  const finality = (height: number): WalRecord => ({ kind: "finality", finality: certificateOf(height) });
  const cut = (height: number): WalRecord => ({
    kind: "cut",
    epoch: at(height).block.epoch,
    cut: archivedOf(at(height), []).cut,
  });
  const checkpoint = (height: number): WalRecord => {
    const record = checkpointOf(height);
    return record.kind === "checkpoint"
      ? { ...record, checkpoint: { ...record.checkpoint, finality: certificateOf(height), retained: [] } }
      : record;
  };
  for (const height of [1, 2, 3]) thread.archive(archivedOf(at(height), [], certificateOf(height).stateRoot));
  const diverged: WalRecord = { kind: "finality", finality: finalityOf(at(5), digestOf("another root")) };
  // Heights 6 and 7 may have been reported as final. Height 9 was not, because its cut never arrived.
  const later = [diverged, cut(6), cut(7), finality(7), cut(8), finality(9)];
  const executor = {
    height: Height.of(5),
    reader: thread.reader,
    final: thread.final.bind(thread),
    restoreSetChanges: thread.restoreSetChanges.bind(thread),
    flush: () => thread.flush(),
  };
  const restart = await reconcileWithWal(executor, [checkpoint(1), checkpoint(3), checkpoint(4), ...later]);
  expect(restart.replayHeight).toBe(7);
  expect(restart.records).toEqual([checkpoint(1), checkpoint(3), finality(4), ...later]);
  expect(await thread.reader.finality(Height.of(4))).toEqual(certificateOf(4));
  expect(await thread.reader.finality(Height.of(5))).toBeUndefined();
  // The first record is where the WAL was truncated, so there is no earlier point.
  expect(await reconcileWithWal(executor, [checkpoint(4)])).toEqual({
    records: [checkpoint(4)],
    replayHeight: 0,
  });
});

test("N-396 until the replay is complete, the API serves its status and calls no transaction unknown", async () => {
  const node = await startNode({ replayHeight: Height.of(2), limits: { linkMs: 50 } });
  const bytes = payment(node.loop);
  const path = `/v1/transactions/${Buffer.from(txidOf(bytes)).toString("hex")}`;
  expect((await call(node.url, "/v1/status")).status).toBe(200);
  for (const it of [path, "/v1/blocks"])
    expect(await call(node.url, it)).toMatchObject({ status: 503, body: { code: "NODE_BUSY" } });
  await node.loop.commit([bytes]);
  expect(await call(node.url, path)).toMatchObject({ status: 200, body: { status: "ok", height: 2 } });
});
