/**
 * N-44: the lane log, which has the cut and the batches of each final height. The first record of a height is
 * its header, and each further record is one batch.
 */

import {
  type ArchivedBlock,
  type BatchId,
  type Cut,
  cut as cutSchema,
  type FinalityCertificate,
  type LaneBatch,
  laneBatch,
  type ValidatorKey,
  validatorKey,
} from "@touchmark/consensus";
import {
  bytesToKey,
  encode,
  equalBytes,
  Height,
  list,
  type Nanos,
  Seq,
  type Txid,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { SINGLETON_KEY, type Write } from "@touchmark/engine";
import { type Disk, localDisk } from "../storage/disk.ts";
import { viewOfBytes } from "../storage/level-files/encoding.ts";
import { type Extent, SegmentReader, unlessPruned } from "./segment-reader.ts";
import type { SegmentWriter } from "./segment-writer.ts";
import {
  BATCH_GROUP_SIZE,
  decodeRecord,
  HEIGHT_BYTES,
  type RecordSource,
  readRecord,
  recordWrite,
  tableKey,
  tables,
} from "./tables.ts";

const HEIGHT_BATCHES_MAX = 100_000;
/** N-394: a transaction's timestamps are searched this many heights to either side, up to this many bytes. */
const SEARCH_HEIGHTS_MAX = 64;
const SEARCH_BYTES_MAX = 8 * 1024 * 1024;

/** Refers to the certificate by its height, and names the batches in the order of their records. */
export const laneHeader = tuple({
  cut: cutSchema,
  finality: Height.schema,
  batches: list(tuple({ lane: validatorKey, seq: Seq.schema }), 0, HEIGHT_BATCHES_MAX),
});
export type LaneHeader = ValueOf<typeof laneHeader>;

export function laneHeaderOf({ cut, finality, batches }: ArchivedBlock): LaneHeader {
  return { cut, finality: finality.height, batches };
}

export interface LaneTimestamp {
  readonly lane: ValidatorKey;
  readonly timestamp: Nanos;
}

export interface ArchivedHeight {
  readonly cut: Cut;
  /** Undefined if the certificate is missing. */
  readonly finality: FinalityCertificate | undefined;
  readonly batches: readonly LaneBatch[];
}

type BatchName = Pick<BatchId, "lane" | "seq">;

function groupOf({ lane, seq }: BatchName) {
  return { lane, group: Math.floor(seq / BATCH_GROUP_SIZE) };
}

function offsetInGroup({ seq }: BatchName): number {
  return (seq % BATCH_GROUP_SIZE) * HEIGHT_BYTES;
}

/** Records the height of each batch. A group is rewritten in the write buffer, and stored once per flush. */
function batchIndexWrites(source: RecordSource, { cut, batches }: LaneHeader): readonly Write[] {
  const groups: { readonly key: ReturnType<typeof groupOf>; readonly heights: Uint8Array }[] = [];
  for (const batch of batches) {
    const key = groupOf(batch);
    let found = groups.findLast((it) => it.key.group === key.group && equalBytes(it.key.lane, key.lane));
    if (found === undefined) {
      const heights = new Uint8Array(BATCH_GROUP_SIZE * HEIGHT_BYTES);
      heights.set(readRecord(source, tables.batchHeights, key) ?? []);
      found = { key, heights };
      groups.push(found);
    }
    viewOfBytes(found.heights).setFloat64(offsetInGroup(batch), cut.height);
  }
  return groups.map(({ key, heights }) => recordWrite(tables.batchHeights, key, heights));
}

/** Appends a height to the lane log. Returns the writes that index it. */
export function archiveWrites(
  source: RecordSource,
  log: SegmentWriter,
  header: LaneHeader,
  encodedBatches: readonly Uint8Array[],
): readonly Write[] {
  const { height } = header.cut;
  const isFirst = readRecord(source, tables.firstLanes, SINGLETON_KEY) === undefined;
  const records = [encode(laneHeader, header), ...encodedBatches].map((it) => [it]);
  return [
    ...(isFirst ? [recordWrite(tables.firstLanes, SINGLETON_KEY, height)] : []),
    ...batchIndexWrites(source, header),
    log.append(height, records),
  ];
}

export class LaneHistory {
  readonly segments: SegmentReader;
  private readonly source: RecordSource;

  constructor(source: RecordSource, disk: Disk = localDisk) {
    this.segments = new SegmentReader("lanes", source, disk);
    this.source = source;
  }

  /** The batches are read on each access, so that a request for the cut alone does not read them. */
  archived(height: Height): ArchivedHeight | undefined {
    const extent = this.segments.locate(height);
    if (extent === undefined) return undefined;
    const header = this.header(extent);
    const readBatches = () => header.batches.map((_, i) => this.decodeBatch(this.item(extent, 1 + i)));
    return {
      cut: header.cut,
      finality: readRecord(this.source, tables.finalities, header.finality),
      get batches() {
        return readBatches();
      },
    };
  }

  *encodedBatches(height: Height, from: number): Iterable<Uint8Array> {
    const extent = this.segments.locate(height);
    if (extent === undefined) return;
    for (let record = 1 + from; record < extent.records; record++) yield this.item(extent, record);
  }

  /** The batch that a final cut covers at this position of a lane. */
  batch(name: BatchName): LaneBatch | undefined {
    const heights = readRecord(this.source, tables.batchHeights, groupOf(name));
    const extent =
      heights && this.segments.locate(Height.of(viewOfBytes(heights).getFloat64(offsetInGroup(name))));
    if (extent === undefined) return undefined;
    const { batches } = this.header(extent);
    const index = batches.findIndex(({ lane, seq }) => seq === name.seq && equalBytes(lane, name.lane));
    return index < 0 ? undefined : this.decodeBatch(this.item(extent, 1 + index));
  }

  /**
   * N-394: each lane's timestamp for a transaction, ascending, from the batches at and around a height. If a
   * lane gave two, the earlier counts (O-1).
   */
  timestamps(txid: Txid, around: Height): readonly LaneTimestamp[] {
    const byLane = new Map<string, LaneTimestamp>();
    let lanes = Number.POSITIVE_INFINITY;
    let bytes = 0;
    for (const height of heightsAround(around)) {
      if (byLane.size >= lanes || bytes >= SEARCH_BYTES_MAX) break;
      const extent = this.segments.locate(height);
      if (extent === undefined) continue;
      bytes += extent.offsetOf(extent.records) - extent.offsetOf(0);
      unlessPruned(() => {
        if (lanes === Number.POSITIVE_INFINITY) lanes = this.header(extent).cut.tips.length;
        for (const found of this.timestampsIn(extent, txid)) {
          const known = byLane.get(bytesToKey(found.lane));
          if (known === undefined || found.timestamp < known.timestamp) {
            byLane.set(bytesToKey(found.lane), found);
          }
        }
      });
    }
    return [...byLane.values()].sort((a, b) => (a.timestamp < b.timestamp ? -1 : 1));
  }

  /** N-49: deletes the index entries of a height. A group of batches goes with its last batch. */
  pruneWrites(height: Height): readonly Write[] {
    const extent = this.segments.locate(height);
    if (extent === undefined) return [];
    const ended = this.header(extent).batches.filter(({ seq }) => (seq + 1) % BATCH_GROUP_SIZE === 0);
    const keys = ended.map((it) => tableKey(tables.batchHeights, groupOf(it)));
    const unordered = readRecord(this.source, tables.unorderedTxids, height);
    for (const txid of unordered ?? []) keys.push(tableKey(tables.unorderedBodies, txid));
    if (unordered !== undefined) keys.push(tableKey(tables.unorderedTxids, height));
    return [tableKey(tables.laneIndex, height), ...keys].map((key) => ({ key, value: undefined }));
  }

  close(): void {
    this.segments.close();
  }

  private *timestampsIn(extent: Extent, txid: Txid): Iterable<LaneTimestamp> {
    for (let record = 1; record < extent.records; record++) {
      const bytes = this.item(extent, record);
      // Searching the bytes is much cheaper than decoding them.
      if (Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).indexOf(txid) < 0) continue;
      const { lane, sightings } = this.decodeBatch(bytes);
      for (const it of sightings) if (equalBytes(it.txid, txid)) yield { lane, timestamp: it.timestamp };
    }
  }

  private header(extent: Extent): LaneHeader {
    return decodeRecord({ name: "lane header", value: laneHeader }, this.item(extent, 0), this.source.path);
  }

  private decodeBatch(bytes: Uint8Array): LaneBatch {
    return decodeRecord({ name: "batch", value: laneBatch }, bytes, this.source.path);
  }

  private item(extent: Extent, record: number): Uint8Array {
    const [bytes] = this.segments.read(extent, record);
    if (bytes === undefined) throw this.segments.failure(extent, record);
    return bytes;
  }
}

/** Nearest first. */
function* heightsAround(height: Height): Iterable<Height> {
  yield height;
  for (let distance = 1; distance <= SEARCH_HEIGHTS_MAX; distance++) {
    if (distance < height) yield Height.of(height - distance);
    yield Height.of(height + distance);
  }
}
