/** The tables of the chain database, apart from the ledger state, and the records of a block. */
import {
  epochSettings,
  finalityCertificate,
  keyChanges,
  LANES_MAX,
  VALIDATORS_MAX,
  validatorKey,
} from "@touchmark/consensus";
import {
  binary,
  boolean,
  decode,
  digestSchema,
  Epoch,
  encode,
  Height,
  integer,
  isRejection,
  list,
  Nanos,
  optional,
  type Schema,
  trailing,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import {
  chainSpace,
  choice,
  ENTRY_KEY_BYTES_MAX,
  ENTRY_VALUE_BYTES_MAX,
  SINGLETON_KEY,
  storeKey,
  TRANSACTION_BYTES_MAX,
  type Write,
} from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";

/** N-40: a kind of record that the chain database stores next to the state entries. */
export interface Table<K, V> {
  readonly name: string;
  readonly number: number;
  readonly key: Schema<K>;
  readonly value: Schema<V>;
}

export interface RecordSource {
  readonly path: string;
  get(key: Uint8Array): Uint8Array | undefined;
}

const COUNT_MAX = 0xffff_ffff;
const BLOCK_TRANSACTIONS_MAX = 100_000;
/** N-702: the most bodies that are stored under one height. This is eight full lanes (S-6). */
export const UNORDERED_BODIES_MAX = 262_144;
/** Large enough for the validator set, the joiners and those waiting to join. */
const keyList = list(validatorKey, 0, 2 * LANES_MAX + VALIDATORS_MAX);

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
  keyChanges: trailing(keyChanges),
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
  nextSettings: epochSettings,
  joiners: keyList,
  suspends: boolean,
  suspended: keyList,
});
export type OutcomeRecord = ValueOf<typeof outcomeRecord>;

/** N-390: the history logs. Each is a directory of segment files inside the database's directory. */
export const LOG_NAMES = ["blocks", "lanes"] as const;
export type LogName = (typeof LOG_NAMES)[number];

const logIndexEntry = binary(0, 16 * 1024 * 1024);
/** The number of consecutive batches of a lane that share one index entry. */
export const BATCH_GROUP_SIZE = 32;
/** N-453: this many entries of the largest size still fit in one encoding (W-1). */
export const UNDO_CHUNK_ENTRIES = 1_024;
/** L-13: far more blocks than a chain can make in the few minutes for which their lists are kept. */
const EXPIRED_LISTS_MAX = 1_048_576;
export const HEIGHT_BYTES = 8;
/** The number of the table in `transaction-index.ts`. */
export const LOCATIONS_TABLE = 0x8036;

/** N-174: who may read the event that a link comes from. */
export const LINK_AUDIENCES = ["public", "members", "private"] as const;
export type LinkAudience = (typeof LINK_AUDIENCES)[number];

/**
 * N-40: table numbers are higher than all keyspace numbers, so these records are in neither the Merkle tree
 * nor snapshots. Keys are encoded canonically, which preserves numeric order. Never reuse a number.
 */
export const tables = {
  /** N-390: where the records of each height are in the block log, and in the lane log. */
  blockIndex: { name: "block index", number: 0x8030, key: Height.schema, value: logIndexEntry },
  laneIndex: { name: "lane index", number: 0x8031, key: Height.schema, value: logIndexEntry },
  /** N-392: the durable part of a log: its segments, and the size and highest height of the newest one. */
  logBounds: {
    name: "log bounds",
    number: 0x8032,
    key: choice(LOG_NAMES),
    value: tuple({
      oldest: integer(0, COUNT_MAX),
      newest: integer(0, COUNT_MAX),
      end: integer(0, COUNT_MAX),
      highest: Height.schema,
    }),
  },
  /** The highest height in each segment but the newest. */
  closedSegments: {
    name: "closed segment",
    number: 0x8033,
    key: tuple({ log: choice(LOG_NAMES), segment: integer(0, COUNT_MAX) }),
    value: Height.schema,
  },
  /** N-44: the height that covers each batch of a group, or zero. */
  batchHeights: {
    name: "batch heights",
    number: 0x8034,
    key: tuple({ lane: validatorKey, group: integer(0, Number.MAX_SAFE_INTEGER) }),
    value: binary(BATCH_GROUP_SIZE * HEIGHT_BYTES),
  },
  /** N-393: the lowest height in the lane log. Absent until a height is archived. */
  firstLanes: { name: "first lanes", number: 0x8035, key: chainSpace.key, value: Height.schema },
  /** N-702: the bodies that a cut covers but no block contains, and their txids by the height that prunes them. */
  unorderedBodies: {
    name: "unordered body",
    number: 0x8070,
    key: txidSchema,
    value: binary(1, TRANSACTION_BYTES_MAX),
  },
  unorderedTxids: {
    name: "unordered txids",
    number: 0x8071,
    key: Height.schema,
    value: list(txidSchema, 0, UNORDERED_BODIES_MAX),
  },
  finalities: { name: "finality", number: 0x8006, key: Height.schema, value: finalityCertificate },
  /** N-48: the entities linked to an id, by kind. `linkKey` builds the key, and the value is empty. */
  links: { name: "link", number: 0x8010, key: binary(1, ENTRY_KEY_BYTES_MAX) },
  /** E-1: for each epoch that ended with a validator set change, its last height and the new set. */
  setChanges: {
    name: "validator set change",
    number: 0x800b,
    key: Epoch.schema,
    value: tuple({ height: Height.schema, validators: keyList }),
  },
  /** N-47: the outcome of a height that was imported by state sync. Its block and receipts are not stored. */
  adopted: { name: "adopted outcome", number: 0x800a, key: Height.schema, value: outcomeRecord },
  /** N-710: after an import, the lowest epoch from which every validator set change is stored. */
  setChangesFrom: { name: "first set change", number: 0x8050, key: chainSpace.key, value: Epoch.schema },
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
  /** N-453, N-731: the values that each recent block replaced. Undefined if the entry did not exist. */
  undo: {
    name: "undo record",
    number: 0x8080,
    key: tuple({ height: Height.schema, chunk: integer(0, COUNT_MAX) }),
    value: list(
      tuple({ key: binary(1, ENTRY_KEY_BYTES_MAX), value: optional(binary(0, ENTRY_VALUE_BYTES_MAX)) }),
      1,
      UNDO_CHUNK_ENTRIES,
    ),
  },
  /** N-731: the heights whose lists of recent transactions expired in each recent block, and are still stored. */
  expiredLists: {
    name: "expired lists",
    number: 0x8081,
    key: Height.schema,
    value: list(Height.schema, 1, EXPIRED_LISTS_MAX),
  },
} as const;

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
