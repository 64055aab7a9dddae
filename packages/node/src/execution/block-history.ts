/**
 * N-390: the records of a height in the block log. A "body" is a transaction's signed bytes, and an "outcome"
 * is the result of executing a block. Bodies and receipts are stored in chunks, so that reading one of them
 * does not load the whole block.
 */
import type { Height } from "@touchmark/core";
import { type LedgerHead, ledgerHead, type Receipt, receiptSchema, registry } from "@touchmark/state";
import { type Disk, localDisk } from "../storage/disk.ts";
import { type Extent, SegmentReader, type SegmentRecord, unlessPruned } from "./segment-reader.ts";
import {
  type BlockRecord,
  blockRecord,
  decodeRecord,
  type OutcomeRecord,
  outcomeRecord,
  type RecordSource,
  type Table,
} from "./tables.ts";

/** The records of a height. From `BODIES` on, chunks of bodies and of receipts alternate. */
const [OUTCOME, HEAD, BLOCK, RECEIPT_DIGESTS, BODIES, RECEIPTS] = [0, 1, 2, 3, 4, 5];
const CHUNK_ITEMS = 32;

type RecordType<V> = Pick<Table<never, V>, "name" | "value">;

const OUTCOME_TYPE = { name: "outcome", value: outcomeRecord };
const HEAD_TYPE = { name: "ledger head", value: ledgerHead.value };
const BLOCK_TYPE = { name: "block", value: blockRecord };
const RECEIPT_TYPE = { name: "receipt", value: receiptSchema(registry) };

/** Everything that the block log stores for a height, encoded. */
export interface EncodedBlock {
  readonly outcome: Uint8Array;
  /** N-151: the ledger head after the block. Blocks from before proofs were introduced have none. */
  readonly head: Uint8Array | undefined;
  readonly block: Uint8Array;
  /** N-151: the concatenated digests of the receipts, so that a proof need not recompute them. */
  readonly receiptDigests: Uint8Array | undefined;
  readonly bodies: readonly Uint8Array[];
  readonly receipts: readonly Uint8Array[];
}

export function blockLogRecords(encoded: EncodedBlock): readonly SegmentRecord[] {
  const { outcome, head, block, receiptDigests, bodies, receipts } = encoded;
  const records = [outcome, head, block, receiptDigests].map((it) => (it === undefined ? [] : [it]));
  for (let at = 0; at < Math.max(bodies.length, receipts.length); at += CHUNK_ITEMS)
    records.push(bodies.slice(at, at + CHUNK_ITEMS), receipts.slice(at, at + CHUNK_ITEMS));
  return records;
}

export interface DeliveredBlock {
  readonly block: BlockRecord;
  readonly bodies: readonly Uint8Array[];
}

/** The input from which a height's records were made. Undefined if a part of it is missing. */
export function deliveredBlockIn(
  records: readonly SegmentRecord[],
  path: string,
): DeliveredBlock | undefined {
  const [encoded] = records[BLOCK] ?? [];
  if (encoded === undefined) return undefined;
  const block = decodeRecord(BLOCK_TYPE, encoded, path);
  const bodies = records.filter((_, i) => i >= BODIES && (i - BODIES) % 2 === 0).flat();
  return bodies.length === block.transactions.length ? { block, bodies } : undefined;
}

/** Reads the block log. A height that is not stored gives undefined, or no items. */
export class BlockHistory {
  readonly segments: SegmentReader;
  private readonly path: string;

  constructor(source: RecordSource, disk: Disk = localDisk) {
    this.segments = new SegmentReader("blocks", source, disk);
    this.path = source.path;
  }

  outcome(height: Height): OutcomeRecord | undefined {
    return this.decode(OUTCOME_TYPE, this.item(height, OUTCOME, 0));
  }

  ledgerHead(height: Height): LedgerHead | undefined {
    return this.decode(HEAD_TYPE, this.item(height, HEAD, 0));
  }

  block(height: Height): BlockRecord | undefined {
    return this.decode(BLOCK_TYPE, this.item(height, BLOCK, 0));
  }

  receiptDigests(height: Height): Uint8Array | undefined {
    return this.item(height, RECEIPT_DIGESTS, 0);
  }

  body(height: Height, index: number): Uint8Array | undefined {
    return this.item(height, chunkOf(BODIES, index), index % CHUNK_ITEMS);
  }

  receipt(height: Height, index: number): Receipt | undefined {
    return this.decode(RECEIPT_TYPE, this.item(height, chunkOf(RECEIPTS, index), index % CHUNK_ITEMS));
  }

  bodies(height: Height, from = 0): Iterable<Uint8Array> {
    return this.items(this.segments.locate(height), BODIES, from);
  }

  encodedReceipts(height: Height, from = 0): Iterable<Uint8Array> {
    return this.items(this.segments.locate(height), RECEIPTS, from);
  }

  /** The receipts of a block's transactions and timers in order, read lazily from index `from`. */
  *receipts(height: Height, from = 0): Iterable<Receipt> {
    for (const bytes of this.encodedReceipts(height, from))
      yield decodeRecord(RECEIPT_TYPE, bytes, this.path);
  }

  close(): void {
    this.segments.close();
  }

  private item(height: Height, record: number, index: number): Uint8Array | undefined {
    const extent = this.segments.locate(height);
    return extent && unlessPruned(() => this.segments.read(extent, record)[index]);
  }

  /** Throws `BLOCKS_PRUNED` if the height is pruned midway, since the list would be incomplete. */
  private *items(extent: Extent | undefined, kind: number, from: number): Iterable<Uint8Array> {
    if (extent === undefined) return;
    for (let at = from - (from % CHUNK_ITEMS); chunkOf(kind, at) < extent.records; at += CHUNK_ITEMS)
      yield* this.segments.read(extent, chunkOf(kind, at)).slice(Math.max(0, from - at));
  }

  private decode<V>(type: RecordType<V>, bytes: Uint8Array | undefined): V | undefined {
    return bytes && decodeRecord(type, bytes, this.path);
  }
}

/** The record that holds a body or a receipt. */
function chunkOf(kind: number, index: number): number {
  return kind + 2 * Math.floor(index / CHUNK_ITEMS);
}
