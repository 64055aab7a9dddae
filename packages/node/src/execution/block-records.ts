import type { LaneBatch } from "@touchmark/consensus";
import { bytesToKey, type Height, must, type Txid, toId } from "@touchmark/core";
import { type AppliedBlock, type Receipt, receiptSchema, registry, type Write } from "@touchmark/state";
import { linksOf } from "./links.ts";
import {
  type BlockRecord,
  chunkKeys,
  chunkWrites,
  decodeRecord,
  itemsIn,
  keyIn,
  type LaneTimestamp,
  type RecordSource,
  recordIn,
  tables,
  writeIn,
} from "./tables.ts";

/** N-40: what is found by a transaction, a unit or a lane's word is written with each block, and goes with it. */

export const receiptRecord = { name: "receipt", value: receiptSchema(registry) };

/** An executed block, with all that leads to what it has. */
export function blockWrites(
  block: BlockRecord,
  contents: readonly Uint8Array[],
  { receipts, encodedReceipts }: AppliedBlock,
): readonly Write[] {
  const { height } = block;
  return [
    writeIn(tables.blocks, height, block),
    ...chunkWrites(tables.contents, height, contents),
    ...chunkWrites(tables.receipts, height, encodedReceipts),
    ...placeWrites(block, receipts),
    ...threadWrites(height, receipts),
    ...linksOf(receipts.flatMap((it) => it.events)).map((it) => writeIn(tables.links, it, it.entity)),
  ];
}

function placeWrites({ height, transactions }: BlockRecord, receipts: readonly Receipt[]): readonly Write[] {
  let index = 0;
  return receipts.flatMap((receipt, at) => {
    if (receipt.kind !== "transaction") return [];
    const { txid, time } = must(transactions[index], "the transaction of a receipt");
    return [writeIn(tables.places, txid, { height, index: index++, receipt: at, time })];
  });
}

/** U-1: whatever has a field `unit` happened to that unit. */
function threadWrites(height: Height, receipts: readonly Receipt[]): readonly Write[] {
  let index = 0;
  return receipts.flatMap(({ events }, receipt) =>
    events.flatMap(({ unit }, at) => {
      const place = index++;
      if (!(unit instanceof Uint8Array)) return [];
      return [writeIn(tables.threads, { unit: toId("unit", unit), height, index: place }, { receipt, at })];
    }),
  );
}

/** What these batches say of when each lane saw a transaction: of a lane that names it twice, what is smaller (O-1). */
export function timestampWrites(height: Height, batches: readonly LaneBatch[]): readonly Write[] {
  const byTxid = new Map<string, { readonly txid: Txid; readonly byLane: Map<string, LaneTimestamp> }>();
  for (const { lane, sightings } of batches) {
    const laneText = bytesToKey(lane);
    for (const { txid, timestamp } of sightings) {
      const text = bytesToKey(txid);
      const known = byTxid.get(text) ?? { txid, byLane: new Map() };
      byTxid.set(text, known);
      const before = known.byLane.get(laneText);
      if (before === undefined || timestamp < before.timestamp)
        known.byLane.set(laneText, { lane, timestamp });
    }
  }
  return [...byTxid.values()].map(({ txid, byLane }) =>
    writeIn(tables.timestamps, { txid, height }, [...byLane.values()]),
  );
}

/** N-49: takes away what is kept of a height, but for what leads from one set of validators to the next (N-86). */
export function removalOf(source: RecordSource, height: Height): readonly Write[] {
  const epoch = recordIn(source, tables.outcomes, height)?.epoch;
  const endsSet = epoch !== undefined && recordIn(source, tables.setChanges, epoch)?.height === height;
  const agreed = [...(endsSet ? [] : [keyIn(tables.finalities, height)]), ...archivedKeys(source, height)];
  return [...executedRemoval(source, height), ...agreed.map((key) => ({ key, value: undefined }))];
}

/** N-111: takes away what execution has made of a height; what was agreed on stays. */
export function executedRemoval(source: RecordSource, height: Height): readonly Write[] {
  const block = recordIn(source, tables.blocks, height);
  const outcome = recordIn(source, tables.outcomes, height);
  if (block === undefined || outcome === undefined) return [];
  const receipts = [...itemsIn(source, tables.receipts, height, outcome.receipts)].map((bytes) =>
    decodeRecord(receiptRecord, bytes, source.path),
  );
  return [
    keyIn(tables.blocks, height),
    keyIn(tables.outcomes, height),
    ...chunkKeys(tables.contents, height, block.transactions.length),
    ...chunkKeys(tables.receipts, height, receipts.length),
    ...[...placeWrites(block, receipts), ...threadWrites(height, receipts)].map(({ key }) => key),
  ].map((key) => ({ key, value: undefined }));
}

/** Each batch is covered by one cut, so it goes with that one's height. */
function archivedKeys(source: RecordSource, height: Height): readonly Uint8Array[] {
  const digests = recordIn(source, tables.archived, height)?.batches;
  if (digests === undefined) return [];
  const batches = digests.flatMap((digest) => recordIn(source, tables.batches, digest) ?? []);
  return [
    keyIn(tables.archived, height),
    ...digests.map((digest) => keyIn(tables.batches, digest)),
    ...timestampWrites(height, batches).map(({ key }) => key),
  ];
}
