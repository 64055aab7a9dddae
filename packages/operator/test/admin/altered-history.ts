/** Replaces stored history with other content that has valid checksums, as a dishonest operator could. */

import { type LaneBatch, laneBatch } from "@touchmark/consensus";
import { encode, type Height, must } from "@touchmark/core";
import { BlockHistory, blockLogRecords, type EncodedBlock } from "@touchmark/node/execution/block-history";
import { LaneHistory } from "@touchmark/node/execution/lane-history";
import type { SegmentRecord } from "@touchmark/node/execution/segment-reader";
import { SegmentWriter } from "@touchmark/node/execution/segment-writer";
import {
  type BlockRecord,
  blockRecord,
  type LogName,
  type OutcomeRecord,
  outcomeRecord,
} from "@touchmark/node/execution/tables";
import { localDisk } from "@touchmark/node/storage/disk";
import type { LevelStore } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { ledgerHead } from "@touchmark/state";

interface StoredBlock
  extends Pick<EncodedBlock, "bodies" | "receipts" | "events" | "head" | "receiptDigests"> {
  readonly block: BlockRecord;
  readonly outcome: OutcomeRecord;
}

export function storedBlockAt(store: LevelStore, height: Height): StoredBlock {
  const blocks = new BlockHistory(nodeLedger, store);
  const stored = {
    block: must(blocks.block(height), "a block"),
    outcome: must(blocks.outcome(height), "an outcome"),
    head: encode(ledgerHead.value, must(blocks.ledgerHead(height), "a ledger head")),
    receiptDigests: blocks.receiptDigests(height),
    bodies: [...blocks.bodies(height)],
    receipts: [...blocks.encodedReceipts(height)],
    events: [...blocks.encodedEvents(height)],
  };
  blocks.close();
  return stored;
}

async function replace(store: LevelStore, log: LogName, height: Height, records: readonly SegmentRecord[]) {
  const writer = await SegmentWriter.open(log, store, { disk: localDisk, sync: false });
  store.write([writer.append(height, records), ...writer.prepareFlush().writes]);
  await writer.close();
}

export function alterBlock(
  store: LevelStore,
  height: Height,
  change: (stored: StoredBlock) => Partial<StoredBlock>,
): Promise<void> {
  const stored = storedBlockAt(store, height);
  const { block, outcome, ...items } = { ...stored, ...change(stored) };
  const encoded = { block: encode(blockRecord, block), outcome: encode(outcomeRecord, outcome) };
  const records = blockLogRecords({ ...encoded, ...items });
  return replace(store, "blocks", height, records);
}

export function alterBatches(
  store: LevelStore,
  height: Height,
  change: (batches: readonly LaneBatch[]) => readonly LaneBatch[],
): Promise<void> {
  const lanes = new LaneHistory(store);
  const header = lanes.segments.read(must(lanes.segments.locate(height), "an archived height"), 0);
  const batches = change(must(lanes.archived(height), "an archived height").batches);
  lanes.close();
  return replace(store, "lanes", height, [header, ...batches.map((it) => [encode(laneBatch, it)])]);
}
