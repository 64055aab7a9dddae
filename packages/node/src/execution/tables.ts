/**
 * The tables in which the chain database stores blocks and their indexes, apart from the ledger state. A
 * "body" is a transaction's signed bytes, and an "outcome" is the result of executing a block.
 */
import {
  cut,
  finalityCertificate,
  LANES_MAX,
  laneBatch,
  VALIDATORS_MAX,
  validatorKey,
} from "@touchmark/consensus";
import {
  assert,
  binary,
  boolean,
  DIGEST_BYTES,
  decode,
  digestSchema,
  Epoch,
  encode,
  Height,
  ID_BYTES,
  idSchema,
  integer,
  isRejection,
  list,
  must,
  Nanos,
  optional,
  packList,
  type Schema,
  tuple,
  txidSchema,
  unpackList,
  type ValueOf,
} from "@touchmark/core";
import {
  BLOCK_TIMERS_MAX,
  chainSpace,
  choice,
  ENTRY_KEY_BYTES_MAX,
  ENTRY_VALUE_BYTES_MAX,
  KEYSPACE_NUMBERS,
  ledgerHead,
  SINGLETON_KEY,
  storeKey,
  type Write,
} from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";

/** N-40: a kind of record that the chain database stores next to the state entries. */
export interface Table<K, V> {
  readonly name: string;
  readonly number: number;
  readonly key: Schema<K>;
  readonly value: Schema<V>;
}

/** Stores a block's bodies or receipts in groups, so that reading one does not load them all. */
type ChunkTable = Omit<Table<ValueOf<typeof chunkKey>, never>, "value">;

export interface RecordSource {
  readonly path: string;
  get(key: Uint8Array): Uint8Array | undefined;
}

const CHUNK_ITEMS = 32;
const COUNT_MAX = 0xffff_ffff;
const BLOCK_TRANSACTIONS_MAX = 100_000;
/** Each transaction and each timer of a block has one receipt. */
const RECEIPT_DIGESTS_BYTES_MAX = (BLOCK_TRANSACTIONS_MAX + BLOCK_TIMERS_MAX) * DIGEST_BYTES;
const BLOCK_BATCHES_MAX = 100_000;
/** Large enough for the validator set, the joiners and those waiting to join. */
const keyList = list(validatorKey, 0, 2 * LANES_MAX + VALIDATORS_MAX);
const chunkKey = tuple({ height: Height.schema, chunk: integer(0, COUNT_MAX) });

/** A block as consensus delivered it. */
export const blockRecord = tuple({
  height: Height.schema,
  epoch: Epoch.schema,
  digest: digestSchema,
  parentBlockHash: digestSchema,
  blockHash: digestSchema,
  horizon: Nanos.schema,
  timersUntil: Nanos.schema,
  transactions: list(
    tuple({ txid: txidSchema, time: Nanos.schema, expired: boolean }),
    0,
    BLOCK_TRANSACTIONS_MAX,
  ),
});
export type BlockRecord = ValueOf<typeof blockRecord>;

/** The result of executing a height, as reported to consensus. */
export const outcomeRecord = tuple({
  height: Height.schema,
  epoch: Epoch.schema,
  blockHash: digestSchema,
  stateRoot: digestSchema,
  receiptsRoot: digestSchema,
  receipts: integer(0, COUNT_MAX),
  events: integer(0, Number.MAX_SAFE_INTEGER),
  nextTimerDue: optional(Nanos.schema),
  validators: keyList,
  nextValidators: optional(keyList),
  joiners: keyList,
  suspends: boolean,
  suspended: keyList,
});
export type OutcomeRecord = ValueOf<typeof outcomeRecord>;

/** A transaction's index in its block, and the index of its receipt. */
const locationRecord = tuple({
  height: Height.schema,
  index: integer(0, COUNT_MAX),
  receipt: integer(0, COUNT_MAX),
  time: Nanos.schema,
});

/** The index of an event's receipt in the block, and of the event in that receipt. */
const eventLocation = tuple({ receipt: integer(0, COUNT_MAX), at: integer(0, COUNT_MAX) });

/** Y-1: an archived height. Refers to its batches by digest, and to its certificate by height. */
const archivedRecord = tuple({
  cut,
  finality: Height.schema,
  batches: list(digestSchema, 0, BLOCK_BATCHES_MAX),
});

const laneTimestamp = tuple({ lane: validatorKey, timestamp: Nanos.schema });
export type LaneTimestamp = ValueOf<typeof laneTimestamp>;

/** N-174: who may read the event that a link comes from. */
export const LINK_AUDIENCES = ["public", "members", "private"] as const;
export type LinkAudience = (typeof LINK_AUDIENCES)[number];

/**
 * N-40: table numbers are higher than all keyspace numbers, so these records are in neither the Merkle tree
 * nor snapshots. Never reuse a number. Keys are encoded canonically, which preserves numeric order.
 */
export const tables = {
  blocks: { name: "block", number: 0x8001, key: Height.schema, value: blockRecord },
  bodies: { name: "transaction bodies", number: 0x8002, key: chunkKey },
  receipts: { name: "receipts", number: 0x8003, key: chunkKey },
  outcomes: { name: "outcome", number: 0x8004, key: Height.schema, value: outcomeRecord },
  locations: { name: "transaction", number: 0x8005, key: txidSchema, value: locationRecord },
  finalities: { name: "finality", number: 0x8006, key: Height.schema, value: finalityCertificate },
  archived: { name: "archived block", number: 0x8007, key: Height.schema, value: archivedRecord },
  batches: { name: "batch", number: 0x8008, key: digestSchema, value: laneBatch },
  /** The lanes' timestamps for a transaction, from the batches of one height. Later heights may add more. */
  timestamps: {
    name: "timestamps",
    number: 0x8009,
    key: tuple({ txid: txidSchema, height: Height.schema }),
    value: list(laneTimestamp, 1, LANES_MAX),
  },
  /** N-48: the entities linked to an id, by kind. */
  links: {
    name: "link",
    number: 0x8010,
    key: tuple({
      of: binary(ID_BYTES),
      kind: integer(1, 65_535),
      audience: choice(LINK_AUDIENCES),
      entity: binary(ID_BYTES),
    }),
    value: binary(ID_BYTES),
  },
  /** E-1: for each epoch that ended with a validator set change, its last height and the new set. */
  setChanges: {
    name: "validator set change",
    number: 0x800b,
    key: Epoch.schema,
    value: tuple({ height: Height.schema, validators: keyList }),
  },
  /** N-47: the outcome of a height that was imported by state sync. Its block and receipts are not stored. */
  adopted: { name: "adopted outcome", number: 0x800a, key: Height.schema, value: outcomeRecord },
  /** N-78: the events of a unit, by height and by event index within the block. */
  threads: {
    name: "unit event",
    number: 0x800c,
    key: tuple({ unit: idSchema("unit"), height: Height.schema, index: integer(0, COUNT_MAX) }),
    value: eventLocation,
  },
  /** N-151: the ledger head as it was after each height. */
  heads: { name: "ledger head", number: 0x8020, key: Height.schema, value: ledgerHead.value },
  /** N-151: the concatenated digests of each block's receipts, so that a proof need not recompute them. */
  receiptDigests: {
    name: "receipt digests",
    number: 0x8021,
    key: Height.schema,
    value: binary(0, RECEIPT_DIGESTS_BYTES_MAX),
  },
  /** N-49: the lowest stored height. Absent if blocks are stored from height 1. */
  first: { name: "first block", number: 0x800d, key: chainSpace.key, value: Height.schema },
  /** N-115: the value that a state entry had before this height changed it. Undefined if it did not exist. */
  history: {
    name: "entry history",
    number: 0x800e,
    key: tuple({ key: binary(1, ENTRY_KEY_BYTES_MAX), height: Height.schema }),
    value: optional(binary(0, ENTRY_VALUE_BYTES_MAX)),
  },
  /** N-115: the lowest height whose state can be read. */
  earliestState: { name: "earliest state", number: 0x800f, key: chainSpace.key, value: Height.schema },
} as const;

assert(
  KEYSPACE_NUMBERS.every((number) => number < tables.blocks.number),
  "keyspace numbers must be lower than table numbers",
);

export function tableKey<K>(table: Pick<Table<K, never>, "number" | "key">, key: K): Uint8Array {
  return storeKey(table, key);
}

const NUMBER_BYTES = 2;

/** The inverse of `tableKey`. */
export function decodeTableKey<K>(
  table: Pick<Table<K, never>, "name" | "key">,
  key: Uint8Array,
  path: string,
): K {
  return decodeRecord({ name: `key of ${table.name}`, value: table.key }, key.subarray(NUMBER_BYTES), path);
}

/** A stored record that does not decode means that the database is corrupt. */
export function decodeRecord<V>(
  { name, value: schema }: Pick<Table<never, V>, "name" | "value">,
  bytes: Uint8Array,
  path: string,
): V {
  const value = decode(schema, bytes);
  if (isRejection(value)) throw new NodeError("STORE_CORRUPT", { at: path, detail: `${name}: ${value}` });
  return value;
}

export function readRecord<K, V>(source: RecordSource, table: Table<K, V>, key: K): V | undefined {
  const bytes = source.get(tableKey(table, key));
  return bytes === undefined ? undefined : decodeRecord(table, bytes, source.path);
}

export function recordWrite<K, V>(table: Table<K, V>, key: K, value: V): Write {
  return { key: tableKey(table, key), value: encode(table.value, value) };
}

/** The lowest stored height. If no block is stored yet, the height of the next block. */
export function firstStoredHeight(source: RecordSource): Height {
  return readRecord(source, tables.first, SINGLETON_KEY) ?? Height.of(1);
}

/** The keys of the records that hold `items` items of a height. */
export function chunkKeys(table: ChunkTable, height: Height, items: number): readonly Uint8Array[] {
  return Array.from({ length: Math.ceil(items / CHUNK_ITEMS) }, (_, chunk) =>
    tableKey(table, { height, chunk }),
  );
}

export function chunkWrites(
  table: ChunkTable,
  height: Height,
  items: readonly Uint8Array[],
): readonly Write[] {
  return chunkKeys(table, height, items.length).map((key, chunk) => {
    return { key, value: packList(items.slice(chunk * CHUNK_ITEMS, (chunk + 1) * CHUNK_ITEMS)) };
  });
}

function readChunk(source: RecordSource, table: ChunkTable, height: Height, chunk: number, minItems: number) {
  const packed = source.get(tableKey(table, { height, chunk }));
  const items = packed && unpackList(packed);
  if (items !== undefined && items.length >= minItems) return items;
  // N-49: the height may have been pruned during the read.
  const code = items === undefined && height < firstStoredHeight(source) ? "BLOCKS_PRUNED" : "STORE_CORRUPT";
  throw new NodeError(code, { at: source.path, detail: `${table.name} of height ${height}` });
}

/** Reads one item, which must exist. */
export function readItem(source: RecordSource, table: ChunkTable, height: Height, index: number): Uint8Array {
  const at = index % CHUNK_ITEMS;
  return must(
    readChunk(source, table, height, Math.floor(index / CHUNK_ITEMS), at + 1)[at],
    "an item of a block",
  );
}

/** Reads the items from index `from` up to `count` lazily. */
export function* readItems(
  source: RecordSource,
  table: ChunkTable,
  height: Height,
  count: number,
  from = 0,
): Iterable<Uint8Array> {
  for (let at = from - (from % CHUNK_ITEMS); at < count; at += CHUNK_ITEMS) {
    const items = readChunk(source, table, height, at / CHUNK_ITEMS, Math.min(CHUNK_ITEMS, count - at));
    yield* items.slice(Math.max(0, from - at));
  }
}
