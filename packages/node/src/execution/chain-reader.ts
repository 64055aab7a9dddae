import { resolve } from "node:path";
import type { Cut, FinalityCertificate, LaneBatch, SetChange } from "@touchmark/consensus";
import {
  AssertionFailed,
  bytesToKey,
  type Digest,
  Epoch,
  equalBytes,
  Height,
  ID_BYTES,
  type Id,
  must,
  type Nanos,
  type Txid,
} from "@touchmark/core";
import {
  headOf,
  type Named,
  ONLY_KEY,
  type Reader,
  type Receipt,
  type StateHead,
  type StateView,
  type StoredEntry,
  viewOf,
} from "@touchmark/state";
import { ClassicLevel } from "classic-level";
import { isBlocksGone, NodeError } from "../runtime/errors.ts";
import { nodeErrorOf } from "../storage/level-calls.ts";
import type { Database } from "../storage/open-level.ts";
import { receiptRecord } from "./block-records.ts";
import type { Link } from "./links.ts";
import {
  type BlockRecord,
  decodeRecord,
  firstIn,
  itemIn,
  itemsIn,
  keyFrom,
  keyIn,
  type LaneTimestamp,
  type OutcomeRecord,
  type RecordSource,
  recordIn,
  tables,
} from "./tables.ts";

/** A transaction that is in a block. */
export interface FoundTransaction {
  readonly height: Height;
  /** Among the block's transactions. */
  readonly index: number;
  readonly time: Nanos;
  readonly content: Uint8Array;
  readonly receipt: Receipt;
  /** When each lane saw it, ascending, as far as this node archives. */
  readonly timestamps: readonly LaneTimestamp[];
}

/** An event with its cursor: height and index. */
export interface PlacedEvent {
  readonly height: Height;
  readonly index: number;
  readonly event: Named;
  /** What brought it about. */
  readonly receipt: Receipt;
}

/** What an archive has of a height; what of it is lost is left out. */
export interface ArchivedHeight {
  readonly cut: Cut;
  readonly finality: FinalityCertificate | undefined;
  /** Each under the digest by which it was kept. */
  readonly batches: readonly { readonly digest: Digest; readonly batch: LaneBatch | undefined }[];
}

/** The state at one moment, whatever is executed meanwhile. */
export interface FixedState {
  readonly head: StateHead;
  readonly view: StateView;
  leaf(key: Uint8Array): Uint8Array | undefined;
}

interface Behind {
  readonly after: Uint8Array | undefined;
  readonly limit: number;
}

type Snapshot = ReturnType<Database["snapshot"]>;

interface LeafRange {
  readonly prefix: Uint8Array;
  readonly after: Uint8Array | undefined;
  readonly limit: number;
}

const INDEX_MAX = 0xffff_ffff;
/** Heights that name one transaction's stamps. */
const TIMESTAMP_RECORDS_MAX = 64;

/** N-43: the chain database for a thread that only reads. What a block wrote is there as a whole or not at all. */
export class ChainReader {
  /** The newest leaves. What several of them say may be of two heights: see `look`. */
  readonly view: StateView;
  private readonly db: Database;
  private readonly source: RecordSource;

  private constructor(db: Database, path: string) {
    this.db = db;
    this.source = { path, get: (key) => this.read(key) };
    this.view = viewOf(readerOf((key) => this.read(key)));
  }

  /** Another thread of this process has opened it for writing. */
  static async open(directory: string): Promise<ChainReader> {
    const path = resolve(directory);
    const options = { keyEncoding: "view", valueEncoding: "view", createIfMissing: false } as const;
    const db: Database = new ClassicLevel(path, { ...options, multithreading: true });
    try {
      await db.open();
      return new ChainReader(db, path);
    } catch (error) {
      await db.close();
      throw nodeErrorOf(path, error);
    }
  }

  get height(): Height {
    return headIn((key) => this.read(key), this.source.path).height;
  }

  /** N-49: the first height whose block is here, or will be. */
  get first(): Height {
    return firstIn(this.source);
  }

  /** N-115: the first height whose state can still be read; none where no older ones are kept. */
  get earliestState(): Height | undefined {
    return recordIn(this.source, tables.earliestState, ONLY_KEY);
  }

  leaf(key: Uint8Array): Uint8Array | undefined {
    return this.read(key);
  }

  /** N-115: what a leaf was behind this height, of which there must be the state. */
  async earlierLeaf(leaf: Uint8Array, height: Height): Promise<Uint8Array | undefined> {
    // Before the changes: one that comes meanwhile is among them.
    const now = this.read(leaf);
    const keyAt = (at: number) => keyIn(tables.earlier, { leaf, height: Height.of(at) });
    const [found] = await this.list({ gte: keyAt(height + 1), lte: keyAt(Height.most), limit: 1 });
    return found === undefined ? now : decodeRecord(tables.earlier, found, this.source.path);
  }

  /** Looks at leaves of one state. */
  look<T>(use: (state: FixedState) => T): T {
    const snapshot = this.db.snapshot();
    try {
      const leaf = (key: Uint8Array) => this.read(key, snapshot);
      return use({ head: headIn(leaf, this.source.path), view: viewOf(readerOf(leaf)), leaf });
    } finally {
      void snapshot.close();
    }
  }

  block(height: Height): BlockRecord | undefined {
    return recordIn(this.source, tables.blocks, height);
  }

  outcome(height: Height): OutcomeRecord | undefined {
    return recordIn(this.source, tables.outcomes, height);
  }

  /** What a block's transactions and timers came to, in their order; a few at a time are read as they are asked for. */
  *receipts(height: Height): Iterable<Receipt> {
    const count = this.outcome(height)?.receipts ?? 0;
    for (const bytes of itemsIn(this.source, tables.receipts, height, count)) yield this.receiptOf(bytes);
  }

  /** A block's events in their order, from this index on. */
  *events(height: Height, from = 0): Iterable<PlacedEvent> {
    let index = 0;
    for (const receipt of this.receipts(height)) {
      for (const event of receipt.events) {
        if (index >= from) yield { height, index, event, receipt };
        index++;
      }
    }
  }

  /** The events of a unit in their order, behind this place; at most so many. */
  async thread(
    unit: Id<"unit">,
    after: Pick<PlacedEvent, "height" | "index"> | undefined,
    limit: number,
  ): Promise<readonly PlacedEvent[]> {
    const { threads } = tables;
    const { path } = this.source;
    const least = keyIn(threads, { unit, height: Height.least, index: 0 });
    const lte = keyIn(threads, { unit, height: Height.most, index: INDEX_MAX });
    const from = after === undefined ? { gte: least } : { gt: keyIn(threads, { unit, ...after }) };
    const found = await this.listing(() => this.db.iterator({ ...from, lte, limit }).all());
    return found.flatMap(([key, value]) => {
      const { height, index } = keyFrom(threads, plain(key), path);
      const { receipt: place, at } = decodeRecord(threads, plain(value), path);
      const receipt = unlessGone(() => this.receiptOf(itemIn(this.source, tables.receipts, height, place)));
      if (receipt === undefined) return [];
      return [{ height, index, event: must(receipt.events[at], "an event of a unit"), receipt }];
    });
  }

  async transaction(txid: Txid): Promise<FoundTransaction | undefined> {
    const place = recordIn(this.source, tables.places, txid);
    if (place === undefined) return undefined;
    const { height, index, time } = place;
    const found = unlessGone(() => ({
      content: itemIn(this.source, tables.contents, height, index),
      receipt: this.receiptOf(itemIn(this.source, tables.receipts, height, place.receipt)),
    }));
    return found && { height, index, time, ...found, timestamps: await this.timestamps(txid) };
  }

  /** What a transaction came to, and no more: its stamps take many times as long. */
  receipt(txid: Txid): Pick<FoundTransaction, "height" | "receipt"> | undefined {
    const place = recordIn(this.source, tables.places, txid);
    if (place === undefined) return undefined;
    const bytes = unlessGone(() => itemIn(this.source, tables.receipts, place.height, place.receipt));
    return bytes && { height: place.height, receipt: this.receiptOf(bytes) };
  }

  /** The bytes of a transaction that is in a block. */
  content(txid: Txid): Uint8Array | undefined {
    const place = recordIn(this.source, tables.places, txid);
    return place && unlessGone(() => itemIn(this.source, tables.contents, place.height, place.index));
  }

  /** When each lane saw a transaction, ascending, as far as this node archives: also of one that is in no block. */
  async timestamps(txid: Txid): Promise<readonly LaneTimestamp[]> {
    const keyAt = (height: Height) => keyIn(tables.timestamps, { txid, height });
    const range = { gte: keyAt(Height.least), lte: keyAt(Height.most), limit: TIMESTAMP_RECORDS_MAX };
    const found = await this.list(range);
    const byLane = new Map<string, LaneTimestamp>();
    for (const it of found.flatMap((bytes) => decodeRecord(tables.timestamps, bytes, this.source.path))) {
      const before = byLane.get(bytesToKey(it.lane));
      if (before === undefined || it.timestamp < before.timestamp) byLane.set(bytesToKey(it.lane), it);
    }
    return [...byLane.values()].sort((a, b) => (a.timestamp < b.timestamp ? -1 : 1));
  }

  /** The certificate that vouches for this height: its own, or the next one above that there is. */
  async finality(height: Height): Promise<FinalityCertificate | undefined> {
    const keyAt = (at: Height) => keyIn(tables.finalities, at);
    const [found] = await this.list({ gte: keyAt(height), lte: keyAt(Height.most), limit: 1 });
    return found && decodeRecord(tables.finalities, found, this.source.path);
  }

  /**
   * N-86: changes of the set at the ends of this epoch and later ones, ascending; none at all where this node began
   * later, and can't tell.
   */
  async setChanges(from: Epoch, limit: number): Promise<readonly SetChange[] | undefined> {
    const adoptedAt = (height: Height) => keyIn(tables.adopted, height);
    const [adopted] = await this.list({
      gte: adoptedAt(Height.least),
      lte: adoptedAt(Height.most),
      limit: 1,
    });
    const begins = adopted && decodeRecord(tables.adopted, adopted, this.source.path).epoch;
    if (begins !== undefined && from < begins) return undefined;
    const keyAt = (epoch: Epoch) => keyIn(tables.setChanges, epoch);
    const found = await this.list({ gte: keyAt(from), lte: keyAt(Epoch.most), limit });
    return found.flatMap((bytes) => {
      const { height, validators } = decodeRecord(tables.setChanges, bytes, this.source.path);
      const finality = recordIn(this.source, tables.finalities, height);
      // What isn't written yet comes with the next question.
      return finality === undefined ? [] : [{ finality, validators }];
    });
  }

  /** N-48: the ids of things of a kind that have to do with this id, ascending, behind this one; at most so many. */
  async linked(
    { of, kind }: Pick<Link, "of" | "kind">,
    { after, limit }: Behind,
  ): Promise<readonly Uint8Array[]> {
    const keyAt = (entity: Uint8Array) => keyIn(tables.links, { of, kind, entity });
    const first = after ?? new Uint8Array(ID_BYTES);
    const last = new Uint8Array(ID_BYTES).fill(0xff);
    const found = await this.list({ gte: keyAt(first), lte: keyAt(last), limit: limit + 1 });
    return found
      .map((bytes) => decodeRecord(tables.links, bytes, this.source.path))
      .filter((id) => after === undefined || !equalBytes(id, after))
      .slice(0, limit);
  }

  archived(height: Height): ArchivedHeight | undefined {
    const record = recordIn(this.source, tables.archived, height);
    if (record === undefined) return undefined;
    const finality = recordIn(this.source, tables.finalities, record.finality);
    const batches = record.batches.map((digest) => {
      return { digest, batch: recordIn(this.source, tables.batches, digest) };
    });
    return { cut: record.cut, finality, batches };
  }

  /** None where this node doesn't archive. */
  async newestArchived(): Promise<Height | undefined> {
    const keyAt = (height: Height) => keyIn(tables.archived, height);
    const range = { gte: keyAt(Height.least), lte: keyAt(Height.most), limit: 1, reverse: true };
    const [found] = await this.list(range);
    return found && decodeRecord(tables.archived, found, this.source.path).cut.height;
  }

  /** Leaves whose keys in the store begin so, ascending, behind this one; at most so many. */
  async leaves({ prefix, after, limit }: LeafRange): Promise<readonly StoredEntry[]> {
    const range = after === undefined ? { gte: prefix, limit } : { gt: after, limit };
    const found = await this.listing(() => this.db.iterator(range).all());
    return found
      .map(([key, value]) => ({ key: plain(key), value: plain(value) }))
      .filter(({ key }) => equalBytes(key.subarray(0, prefix.length), prefix));
  }

  close(): Promise<void> {
    return this.db.close();
  }

  private receiptOf(bytes: Uint8Array): Receipt {
    return decodeRecord(receiptRecord, bytes, this.source.path);
  }

  private async list(range: { gte: Uint8Array; lte: Uint8Array; limit: number; reverse?: boolean }) {
    return (await this.listing(() => this.db.values(range).all())).map(plain);
  }

  private async listing<T>(read: () => Promise<T>): Promise<T> {
    try {
      return await read();
    } catch (error) {
      throw nodeErrorOf(this.source.path, error);
    }
  }

  private read(key: Uint8Array, snapshot?: Snapshot): Uint8Array | undefined {
    try {
      const found = snapshot === undefined ? this.db.getSync(key) : this.db.getSync(key, { snapshot });
      return found && plain(found);
    } catch (error) {
      throw nodeErrorOf(this.source.path, error);
    }
  }
}

/** N-49: what is deleted while it is read is as if it hadn't been there. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isBlocksGone(error)) return undefined;
    throw error;
  }
}

/** The library gives a Buffer, whose `slice` shares memory where that of a Uint8Array copies. */
function plain({ buffer, byteOffset, byteLength }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

/** What reads single records only. */
function readerOf(get: Reader["get"]): Reader {
  return {
    get,
    entries: () => {
      throw new AssertionFailed("a chain reader doesn't list leaves");
    },
  };
}

function headIn(get: Reader["get"], path: string): StateHead {
  const head = headOf(readerOf(get));
  if (head === undefined) throw new NodeError("STORE_EMPTY", { at: path });
  return head;
}
