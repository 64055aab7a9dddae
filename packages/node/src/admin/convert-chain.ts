/** N-397: copies a database of the previous format, which had its history in LevelDB, to the current format. */
import { cut, laneBatch } from "@touchmark/consensus";
import { binary, digestSchema, Height, integer, list, tuple, unpackList } from "@touchmark/core";
import { headOf, numberOfKey } from "@touchmark/state";
import { BlockHistory, blockLogRecords } from "../execution/block-history.ts";
import { archiveWrites, HEIGHT_BATCHES_MAX } from "../execution/lane-history.ts";
import { SegmentWriter } from "../execution/segment-writer.ts";
import {
  blockRecord,
  decodeRecord,
  firstStoredHeight,
  type RecordSource,
  readRecord,
  tableKey,
} from "../execution/tables.ts";
import { locationWrites } from "../execution/transaction-index.ts";
import { NodeError } from "../runtime/errors.ts";
import { BufferedStore } from "../storage/buffered-store.ts";
import { localDisk } from "../storage/disk.ts";
import { readUnconvertedEntries } from "../storage/level-convert.ts";
import { toStoreError } from "../storage/level-protocol.ts";
import type { LevelStore } from "../storage/level-store.ts";
import { type Database, toPlainBytes } from "../storage/open-level.ts";
import { WriteBuffer } from "../storage/write-buffer.ts";

const COUNT_MAX = 0xffff_ffff;
const RECEIPT_DIGESTS_BYTES_MAX = 8 * 1024 * 1024;
const chunkKey = tuple({ height: Height.schema, chunk: integer(0, COUNT_MAX) });
const byHeight = (number: number) => ({ number, key: Height.schema });

/** The tables of the previous format that no longer exist. */
export const OLD_TABLES = {
  blocks: byHeight(0x8001),
  bodies: { number: 0x8002, key: chunkKey },
  receipts: { number: 0x8003, key: chunkKey },
  outcomes: byHeight(0x8004),
  locations: { number: 0x8005 },
  archived: {
    ...byHeight(0x8007),
    name: "archived block",
    value: tuple({ cut, finality: Height.schema, batches: list(digestSchema, 0, HEIGHT_BATCHES_MAX) }),
  },
  batches: { number: 0x8008, key: digestSchema },
  timestamps: { number: 0x8009 },
  heads: byHeight(0x8020),
  receiptDigests: {
    ...byHeight(0x8021),
    name: "receipt digests",
    value: binary(0, RECEIPT_DIGESTS_BYTES_MAX),
  },
} as const;

const OLD_NUMBERS = new Set<number>(Object.values(OLD_TABLES).map((it) => it.number));

/** Receives a description of how far the conversion is. */
export type ProgressListener = (progress: string) => void;

/** Copies the state, and the tables that have not changed. */
export async function copyEntries(from: string, to: LevelStore, onProgress: ProgressListener): Promise<void> {
  let count = 0;
  for await (const page of readUnconvertedEntries(from)) {
    const kept = page.filter(({ key }) => !OLD_NUMBERS.has(numberOfKey(key)));
    if (kept.length > 0) to.write(kept);
    count += page.length;
    onProgress(`${count} entries read`);
  }
}

/** Appends the old database's blocks and lanes to the logs of `to`, whose entries must be copied already. */
export async function copyHistory(
  from: Database,
  to: LevelStore,
  onProgress: ProgressListener,
): Promise<void> {
  const options = { disk: localDisk, sync: true };
  const [blocks, lanes] = [
    await SegmentWriter.open("blocks", to, options),
    await SegmentWriter.open("lanes", to, options),
  ];
  const store = new BufferedStore(to, WriteBuffer.create(), [blocks, lanes]);
  const written = new BlockHistory(store);
  const old = sourceOf(from);
  const last = headOf(to)?.height ?? 0;
  try {
    for (let height = firstStoredHeight(to); ; height = Height.of(height + 1)) {
      if (height <= last) copyBlock(old, height, { store, log: blocks, written });
      // After a rollback, heights above the state are still archived.
      if (!copyLanes(old, height, store, lanes) && height >= last) break;
      onProgress(`height ${height} of ${last}`);
    }
    store.flush();
  } finally {
    for (const it of [written, blocks, lanes]) await it.close();
  }
}

function sourceOf(db: Database): RecordSource {
  const path = db.location;
  const get = (key: Uint8Array) => {
    try {
      const found = db.getSync(key);
      return found && toPlainBytes(found);
    } catch (error) {
      throw toStoreError(path, error);
    }
  };
  return { path, get };
}

function missing({ path }: RecordSource, name: string, height: Height): never {
  throw new NodeError("STORE_CORRUPT", { at: path, detail: `height ${height} lacks ${name}` });
}

function readChunks(old: RecordSource, table: "bodies" | "receipts", height: Height): readonly Uint8Array[] {
  const items: Uint8Array[] = [];
  for (let chunk = 0; ; chunk++) {
    const packed = old.get(tableKey(OLD_TABLES[table], { height, chunk }));
    if (packed === undefined) return items;
    items.push(...(unpackList(packed) ?? missing(old, `valid ${table}`, height)));
  }
}

interface BlockTarget {
  readonly store: BufferedStore;
  readonly log: SegmentWriter;
  readonly written: BlockHistory;
}

function copyBlock(old: RecordSource, height: Height, { store, log, written }: BlockTarget): void {
  const encoded = {
    outcome: old.get(tableKey(OLD_TABLES.outcomes, height)) ?? missing(old, "its outcome", height),
    block: old.get(tableKey(OLD_TABLES.blocks, height)) ?? missing(old, "its block", height),
    head: old.get(tableKey(OLD_TABLES.heads, height)),
    receiptDigests: readRecord(old, OLD_TABLES.receiptDigests, height),
    bodies: readChunks(old, "bodies", height),
    receipts: readChunks(old, "receipts", height),
  };
  store.write([log.append(height, blockLogRecords(encoded))]);
  const block = decodeRecord({ name: "block", value: blockRecord }, encoded.block, old.path);
  if (encoded.bodies.length !== block.transactions.length) missing(old, "some bodies", height);
  if (encoded.receipts.length !== written.outcome(height)?.receipts) missing(old, "some receipts", height);
  store.write(locationWrites(block, [...written.receipts(height)]));
}

/** Returns false if the height is not archived. */
function copyLanes(old: RecordSource, height: Height, store: BufferedStore, log: SegmentWriter): boolean {
  const archived = readRecord(old, OLD_TABLES.archived, height);
  if (archived === undefined) return false;
  const encoded = archived.batches.map(
    (digest) => old.get(tableKey(OLD_TABLES.batches, digest)) ?? missing(old, "a batch", height),
  );
  const batches = encoded.map((it) => decodeRecord({ name: "batch", value: laneBatch }, it, old.path));
  store.write(archiveWrites(store, log, { ...archived, batches }, encoded));
  return true;
}
