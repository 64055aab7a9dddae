/**
 * N-390: the records of a height in the block log. A "body" is a transaction's signed bytes, and an "outcome"
 * is the result of executing a block. Bodies, receipts and events are stored in chunks, so that reading one of
 * them loads one chunk and decodes nothing else.
 */

import { encode, type Height, type Schema, type ValueOf } from "@touchmark/core";
import {
  type Ledger,
  type LedgerHead,
  ledgerHead,
  type Named,
  type Receipt,
  type ReceiptHeader,
  receiptSchema,
  type StoredSchemas,
  storedSchemas,
} from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import { type Disk, localDisk } from "../storage/disk.ts";
import { countDecoded } from "./read-budget.ts";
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

/** The records of a height. From `BODIES` on, chunks of bodies, receipts and events take turns. */
const OUTCOME = 0;
const HEAD = 1;
const BLOCK = 2;
const RECEIPT_DIGESTS = 3;
const BODIES = 4;
const RECEIPTS = 5;
const EVENTS = 6;
const CHUNKED = [BODIES, RECEIPTS, EVENTS];
/** An empty record has no frame. At most this many precede a record that is not empty. */
export const EMPTY_RECORDS_MAX = CHUNKED.length - 1;
const CHUNK_ITEMS = 32;
export const CHUNK_EVENTS = 128;

type RecordType<V> = Pick<Table<never, V>, "name" | "value">;

const OUTCOME_TYPE = { name: "outcome", value: outcomeRecord };
const HEAD_TYPE = { name: "ledger head", value: ledgerHead.value };
const BLOCK_TYPE = { name: "block", value: blockRecord };
type StoredReceipt = ValueOf<StoredSchemas["receipt"]>;

/** An event with its cursor, which consists of height and index. */
export interface IndexedEvent {
  readonly height: Height;
  readonly index: number;
  readonly event: Named;
  /** Of the transaction or timer that emitted it. */
  readonly receipt: ReceiptHeader;
}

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
  readonly events: readonly Uint8Array[];
}

export function blockLogRecords(encoded: EncodedBlock): readonly SegmentRecord[] {
  const { outcome, head, block, receiptDigests, bodies, receipts, events } = encoded;
  const records = [outcome, head, block, receiptDigests].map((it) => (it === undefined ? [] : [it]));
  for (let chunk = 0; ; chunk++) {
    const chunks = [bodies, receipts, events].map((items, at) => {
      const size = chunkSize(BODIES + at);
      return items.slice(chunk * size, (chunk + 1) * size);
    });
    if (chunks.every((it) => it.length === 0)) return records;
    records.push(...chunks);
  }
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
  const bodies = records.filter((_, i) => i >= BODIES && (i - BODIES) % CHUNKED.length === 0).flat();
  return bodies.length === block.transactions.length ? { block, bodies } : undefined;
}

/** Reads the block log. A height that is not stored gives undefined, or no items. */
export class BlockHistory {
  readonly segments: SegmentReader;
  private readonly path: string;
  private readonly receiptSchema: Schema<Receipt>;
  private readonly receiptType: RecordType<StoredReceipt>;
  private readonly eventType: RecordType<ValueOf<StoredSchemas["event"]>>;

  constructor(ledger: Ledger, source: RecordSource, disk: Disk = localDisk) {
    const { receipt, event } = storedSchemas(ledger);
    this.receiptSchema = receiptSchema(ledger);
    this.receiptType = { name: "receipt", value: receipt };
    this.eventType = { name: "event", value: event };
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

  receiptHeader(height: Height, index: number): ReceiptHeader | undefined {
    const bytes = this.item(height, chunkOf(RECEIPTS, index), index % CHUNK_ITEMS);
    return this.decode(this.receiptType, bytes)?.receipt;
  }

  bodies(height: Height, from = 0): Iterable<Uint8Array> {
    return this.items(this.segments.locate(height), BODIES, from);
  }

  encodedReceipts(height: Height, from = 0): Iterable<Uint8Array> {
    return this.items(this.segments.locate(height), RECEIPTS, from);
  }

  encodedEvents(height: Height): Iterable<Uint8Array> {
    return this.items(this.segments.locate(height), EVENTS, 0);
  }

  *receiptHeaders(height: Height): Iterable<ReceiptHeader> {
    for (const it of this.decoded(this.receiptType, this.encodedReceipts(height))) yield it.receipt;
  }

  /** The receipts of a block's transactions and timers in order, read lazily from index `from`. */
  *receipts(height: Height, from = 0): Iterable<Receipt> {
    const extent = this.segments.locate(height);
    let source: Iterator<{ readonly event: Named }> | undefined;
    for (const stored of this.decoded(this.receiptType, this.items(extent, RECEIPTS, from))) {
      source ??= this.decoded(this.eventType, this.items(extent, EVENTS, stored.firstEvent));
      const events: Named[] = [];
      while (events.length < stored.eventCount) events.push(this.next(source).event);
      yield { ...stored.receipt, events };
    }
  }

  /** N-407: the outcome, the ledger head and each receipt with its events, read lazily from index `from`. */
  *encodedResults(height: Height, from: number): Iterable<Uint8Array> {
    const leading = [OUTCOME, HEAD];
    for (const record of leading.slice(from)) {
      const item = this.item(height, record, 0);
      if (item === undefined) return;
      yield item;
    }
    for (const receipt of this.receipts(height, Math.max(0, from - leading.length))) {
      yield encode(this.receiptSchema, receipt);
    }
  }

  /** A block's events with indexes from `from` up to but excluding `end`, read lazily. */
  *events(height: Height, from = 0, end = Number.POSITIVE_INFINITY): Iterable<IndexedEvent> {
    const extent = this.segments.locate(height);
    let source: Iterator<StoredReceipt> | undefined;
    let stored: StoredReceipt | undefined;
    let index = from;
    for (const { receipt, event } of this.decoded(this.eventType, this.items(extent, EVENTS, from))) {
      source ??= this.decoded(this.receiptType, this.items(extent, RECEIPTS, receipt));
      while (stored === undefined || index >= stored.firstEvent + stored.eventCount) {
        stored = this.next(source);
      }
      yield { height, index, event, receipt: stored.receipt };
      if (++index >= end) return;
    }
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
    const size = chunkSize(kind);
    for (let at = from - (from % size); chunkOf(kind, at) < extent.records; at += size) {
      yield* this.segments.read(extent, chunkOf(kind, at)).slice(Math.max(0, from - at));
    }
  }

  private *decoded<V>(type: RecordType<V>, items: Iterable<Uint8Array>): Generator<V> {
    for (const bytes of items) {
      countDecoded(bytes.length);
      yield decodeRecord(type, bytes, this.path);
    }
  }

  private decode<V>(type: RecordType<V>, bytes: Uint8Array | undefined): V | undefined {
    return bytes && this.next(this.decoded(type, [bytes]));
  }

  private next<V>(source: Iterator<V>): V {
    const result = source.next();
    if (result.done !== true) return result.value;
    throw new NodeError("STORE_CORRUPT", { at: this.path, detail: "a receipt or an event is missing" });
  }
}

function chunkSize(kind: number): number {
  return kind === EVENTS ? CHUNK_EVENTS : CHUNK_ITEMS;
}

/** The record that holds a body, a receipt or an event. */
function chunkOf(kind: number, index: number): number {
  return kind + CHUNKED.length * Math.floor(index / chunkSize(kind));
}
