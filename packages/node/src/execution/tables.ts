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
  chainSpace,
  choice,
  KEYSPACE_NUMBERS,
  LEAF_KEY_BYTES_MAX,
  LEAF_VALUE_BYTES_MAX,
  ONLY_KEY,
  storeKey,
  type Write,
} from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";
import { LINKED_KINDS } from "./links.ts";

/** N-40: one kind of record that the chain database has beside the leaves. */
interface Table<K, V> {
  readonly name: string;
  readonly number: number;
  readonly key: Schema<K>;
  readonly value: Schema<V>;
}

/** Items of a block by so many in a record: one of them is found without reading all of them. */
type ChunkTable = Omit<Table<ValueOf<typeof chunkKey>, never>, "value">;

/** From where records are read. */
export interface RecordSource {
  readonly path: string;
  get(key: Uint8Array): Uint8Array | undefined;
}

const CHUNK_ITEMS = 32;
const COUNT_MAX = 0xffff_ffff;
const BLOCK_TRANSACTIONS_MAX = 100_000;
const BLOCK_BATCHES_MAX = 100_000;
/** The set, whoever joins it, and whoever waits to. */
const keyList = list(validatorKey, 0, 2 * LANES_MAX + VALIDATORS_MAX);
const chunkKey = tuple({ height: Height.schema, chunk: integer(0, COUNT_MAX) });

/** The order of a height, as it was delivered. */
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

/** What a height came to: what consensus is answered, whenever it asks. */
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

/** Where a transaction stands in its block, and among the block's receipts. */
const placeRecord = tuple({
  height: Height.schema,
  index: integer(0, COUNT_MAX),
  receipt: integer(0, COUNT_MAX),
  time: Nanos.schema,
});

/** Where an event stands: its receipt's place in the block, and its own in the receipt. */
const eventPlace = tuple({ receipt: integer(0, COUNT_MAX), at: integer(0, COUNT_MAX) });

/** Y-1: an archived height; its batches stand by their digests, its certificate at the certificate's own height. */
const archivedRecord = tuple({
  cut,
  finality: Height.schema,
  batches: list(digestSchema, 0, BLOCK_BATCHES_MAX),
});

export const laneTimestamp = tuple({ lane: validatorKey, timestamp: Nanos.schema });
export type LaneTimestamp = ValueOf<typeof laneTimestamp>;

/**
 * N-40: the numbers are above those of every keyspace, so nothing here is in the tree, and no snapshot takes it. None
 * is ever used for anything else. Keys are encoded canonically, and numbers in that form stand in their order.
 */
export const tables = {
  blocks: { name: "block", number: 0x8001, key: Height.schema, value: blockRecord },
  contents: { name: "contents", number: 0x8002, key: chunkKey },
  receipts: { name: "receipts", number: 0x8003, key: chunkKey },
  outcomes: { name: "outcome", number: 0x8004, key: Height.schema, value: outcomeRecord },
  places: { name: "transaction", number: 0x8005, key: txidSchema, value: placeRecord },
  finalities: { name: "finality", number: 0x8006, key: Height.schema, value: finalityCertificate },
  archived: { name: "archived block", number: 0x8007, key: Height.schema, value: archivedRecord },
  batches: { name: "batch", number: 0x8008, key: digestSchema, value: laneBatch },
  /** What an archived height says of a transaction; a later one may say more. */
  timestamps: {
    name: "timestamps",
    number: 0x8009,
    key: tuple({ txid: txidSchema, height: Height.schema }),
    value: list(laneTimestamp, 1, LANES_MAX),
  },
  /** N-48: what has to do with this id, by kind. */
  links: {
    name: "link",
    number: 0x8010,
    key: tuple({ of: binary(ID_BYTES), kind: choice(LINKED_KINDS), entity: binary(ID_BYTES) }),
    value: binary(ID_BYTES),
  },
  /** E-1: the last height of an epoch behind which another set votes, and that set. */
  setChanges: {
    name: "change of the set",
    number: 0x800b,
    key: Epoch.schema,
    value: tuple({ height: Height.schema, validators: keyList }),
  },
  /** N-47: what consensus is told of the height of a fetched state; its block and receipts aren't here. */
  adopted: { name: "adopted outcome", number: 0x800a, key: Height.schema, value: outcomeRecord },
  /** N-78: the events of a unit, by height and by their place among the events of that. */
  threads: {
    name: "event of a unit",
    number: 0x800c,
    key: tuple({ unit: idSchema("unit"), height: Height.schema, index: integer(0, COUNT_MAX) }),
    value: eventPlace,
  },
  /** N-49: where the blocks that are here begin; none where they begin with the chain. */
  first: { name: "first block", number: 0x800d, key: chainSpace.key, value: Height.schema },
  /** N-115: what a leaf was before this height changed it; nothing where it wasn't there. */
  earlier: {
    name: "earlier leaf",
    number: 0x800e,
    key: tuple({ leaf: binary(1, LEAF_KEY_BYTES_MAX), height: Height.schema }),
    value: optional(binary(0, LEAF_VALUE_BYTES_MAX)),
  },
  /** N-115: the first height whose state can still be read. */
  earliestState: { name: "earliest state", number: 0x800f, key: chainSpace.key, value: Height.schema },
} as const;

assert(
  Object.values(KEYSPACE_NUMBERS).every((number) => number < tables.blocks.number),
  "no leaf is ever taken for a record",
);

export function keyIn<K>(table: Pick<Table<K, never>, "number" | "key">, key: K): Uint8Array {
  return storeKey(table, key);
}

const NUMBER_BYTES = 2;

/** What `keyIn` made this key of. */
export function keyFrom<K>(table: Pick<Table<K, never>, "name" | "key">, key: Uint8Array, path: string): K {
  return decodeRecord({ name: `key of ${table.name}`, value: table.key }, key.subarray(NUMBER_BYTES), path);
}

/** A record that is there and doesn't decode is a damaged disk: it is named, and nothing is read past it. */
export function decodeRecord<V>(
  { name, value: schema }: Pick<Table<never, V>, "name" | "value">,
  bytes: Uint8Array,
  path: string,
): V {
  const value = decode(schema, bytes);
  if (isRejection(value)) throw new NodeError("STORE_CORRUPT", { at: path, what: `${name}: ${value}` });
  return value;
}

export function recordIn<K, V>(source: RecordSource, table: Table<K, V>, key: K): V | undefined {
  const bytes = source.get(keyIn(table, key));
  return bytes === undefined ? undefined : decodeRecord(table, bytes, source.path);
}

export function writeIn<K, V>(table: Table<K, V>, key: K, value: V): Write {
  return { key: keyIn(table, key), value: encode(table.value, value) };
}

/** The first height whose block is here, or will be. */
export function firstIn(source: RecordSource): Height {
  return recordIn(source, tables.first, ONLY_KEY) ?? Height.of(1);
}

/** Of the records that hold so many items of a height. */
export function chunkKeys(table: ChunkTable, height: Height, items: number): readonly Uint8Array[] {
  return Array.from({ length: Math.ceil(items / CHUNK_ITEMS) }, (_, chunk) =>
    keyIn(table, { height, chunk }),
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

function chunkIn(source: RecordSource, table: ChunkTable, height: Height, chunk: number, least: number) {
  const packed = source.get(keyIn(table, { height, chunk }));
  const items = packed && unpackList(packed);
  if (items !== undefined && items.length >= least) return items;
  // N-49: whoever reads while blocks are deleted may come too late.
  const code = items === undefined && height < firstIn(source) ? "BLOCKS_GONE" : "STORE_CORRUPT";
  throw new NodeError(code, { at: source.path, what: `${table.name} of height ${height}` });
}

/** One of the items, which is there. */
export function itemIn(source: RecordSource, table: ChunkTable, height: Height, index: number): Uint8Array {
  const at = index % CHUNK_ITEMS;
  return must(chunkIn(source, table, height, Math.floor(index / CHUNK_ITEMS), at + 1)[at], "an item");
}

/** All of the items, of which there are so many; a record is read when it is come to. */
export function* itemsIn(
  source: RecordSource,
  table: ChunkTable,
  height: Height,
  count: number,
): Iterable<Uint8Array> {
  for (let at = 0; at < count; at += CHUNK_ITEMS)
    yield* chunkIn(source, table, height, at / CHUNK_ITEMS, Math.min(CHUNK_ITEMS, count - at));
}
