/**
 * N-81: what the API answers, as schemas; nothing else is taken. Each stands for itself, since a client must not
 * believe a node because it was built with it; test/compliance holds them against the node's own.
 */
import { finalityCertificate, setChange, VALIDATORS_MAX, validatorKey } from "@touchmark/consensus";
import {
  binary,
  boolean,
  digestSchema,
  Epoch,
  Height,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  type Schema,
  text,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import {
  balances,
  choice,
  currencies,
  envelopeSchema,
  type Keyspace,
  OPS_MAX,
  participants,
  registry,
  reputations,
  stateProof,
  validators,
} from "@touchmark/state";

/** Transactions in one call. */
export const BATCH_MAX = 1_000;
/** Items in one answer that is a list. */
const PAGE_MAX = 1_000;
const CURSOR_MAX = 1_024;
const EVENTS_SHOWN_MAX = 1_000;
const MEMBERS_MAX = 64;
const PEERS_MAX = 1_024;
const BANS_MAX = 4_096;
const SET_CHANGES_PAGE = 64;
const PROOF_KEY_MAX = 1_024;
const PROOF_VALUE_MAX = 1_024 * 1_024;

const COUNT = integer(0, Number.MAX_SAFE_INTEGER);
const publicKey = binary(32);
const code = text(1, 64);
const cursor = text(3, 40);

/** From `received` a transaction comes to one of the others, and stays there. */
export const TRANSACTION_STATUSES = ["received", "ok", "failed", "expired"] as const;
export type TransactionStatus = (typeof TRANSACTION_STATUSES)[number];

const failure = tuple({ code, title: text(0, 256) });

export const submitAnswer = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  height: optional(Height.schema),
  failure: optional(failure),
});
export type SubmitAnswer = ValueOf<typeof submitAnswer>;

const batchItem = tuple({
  status: choice([...TRANSACTION_STATUSES, "refused", "busy"]),
  txid: optional(txidSchema),
  height: optional(Height.schema),
  failure: optional(failure),
});
export const batchAnswer = tuple({ transactions: list(batchItem, 1, BATCH_MAX) });
export type BatchAnswer = ValueOf<typeof batchAnswer>;

/** L-15: why the ledger refused. */
const refusal = tuple({
  code,
  title: text(0, 256),
  opIndex: optional(integer(0, OPS_MAX - 1)),
  facts: list(tuple({ name: text(1, 32), value: text(0, 512) }), 0, 8),
});

export const transactionAnswer = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  height: optional(Height.schema),
  index: optional(COUNT),
  time: optional(Nanos.schema),
  /** When each validator's lane saw it, by its own clock; ascending. */
  timestamps: list(tuple({ lane: validatorKey, timestamp: Nanos.schema }), 0, 2 * VALIDATORS_MAX),
  failure: optional(refusal),
  events: list(registry.eventSchema, 0, EVENTS_SHOWN_MAX),
  transaction: optional(envelopeSchema(registry)),
});
export type TransactionAnswer = ValueOf<typeof transactionAnswer>;

export const statusAnswer = tuple({
  chainId: text(1, 64),
  genesis: digestSchema,
  version: text(1, 64),
  key: publicKey,
  isValidator: boolean,
  epoch: Epoch.schema,
  finalHeight: Height.schema,
  horizon: optional(Nanos.schema),
  since: optional(Nanos.schema),
  history: optional(Height.schema),
  executedHeight: Height.schema,
  validators: integer(0, VALIDATORS_MAX),
  peers: COUNT,
  halted: optional(text(0, 1_024)),
});
/** N-86: certificates at which the set changed, and the sets that they name. */
export const setChangesAnswer = tuple({ items: list(setChange, 0, SET_CHANGES_PAGE) });
export type SetChangesAnswer = ValueOf<typeof setChangesAnswer>;

export type StatusAnswer = ValueOf<typeof statusAnswer>;

const blockFields = {
  height: Height.schema,
  epoch: Epoch.schema,
  blockHash: digestSchema,
  parentBlockHash: digestSchema,
  horizon: Nanos.schema,
  stateRoot: digestSchema,
  receiptsRoot: digestSchema,
  transactionCount: COUNT,
  eventCount: COUNT,
  isFinal: boolean,
} as const;
export const blockAnswer = tuple({
  ...blockFields,
  transactions: list(tuple({ txid: txidSchema, time: Nanos.schema, expired: boolean }), 0, PAGE_MAX),
  next: optional(COUNT),
  finality: optional(finalityCertificate),
});
export type BlockAnswer = ValueOf<typeof blockAnswer>;

export function pageOf<T>(item: Schema<T>) {
  return tuple({ items: list(item, 0, PAGE_MAX), next: optional(text(1, CURSOR_MAX)) });
}

export interface Page<T> {
  readonly items: readonly T[];
  /** `after` of the next page; none on the last. */
  readonly next: string | undefined;
}

export function recordOf<K, V>({ key, value }: Keyspace<K, V>) {
  return tuple({ id: key, record: value });
}

export const blocksAnswer = pageOf(tuple(blockFields));
export type BlocksAnswer = ValueOf<typeof blocksAnswer>;

export const participantAnswer = recordOf(participants);
export type ParticipantAnswer = ValueOf<typeof participantAnswer>;
export const participantsAnswer = pageOf(participantAnswer);
export type ParticipantsAnswer = ValueOf<typeof participantsAnswer>;

export const balancesAnswer = tuple({
  account: idSchema("acct"),
  items: list(tuple({ currency: currencies.key, balance: balances.value }), 0, PAGE_MAX),
  next: optional(text(1, CURSOR_MAX)),
});
export type BalancesAnswer = ValueOf<typeof balancesAnswer>;

export const reputationAnswer = tuple({
  id: participants.key,
  maker: reputations.value,
  buyer: reputations.value,
});
export type ReputationAnswer = ValueOf<typeof reputationAnswer>;

export const validatorsAnswer = tuple({
  epoch: Epoch.schema,
  items: list(tuple({ key: publicKey, isInSet: boolean, record: validators.value }), 0, MEMBERS_MAX),
});
export type ValidatorsAnswer = ValueOf<typeof validatorsAnswer>;

export const peersAnswer = tuple({
  items: list(
    tuple({
      key: publicKey,
      address: text(0, 512),
      direction: choice(["inbound", "outbound"]),
      since: Nanos.schema,
      bytesIn: COUNT,
      bytesOut: COUNT,
      framesIn: COUNT,
      framesOut: COUNT,
      queuedBytes: COUNT,
      framesDropped: COUNT,
      score: integer(0, 100),
    }),
    0,
    PEERS_MAX,
  ),
  /** N-56: keys and hosts that aren't heard until then. */
  bans: list(tuple({ who: text(1, 64), why: text(1, 16), until: Nanos.schema }), 0, BANS_MAX),
});
export type PeersAnswer = ValueOf<typeof peersAnswer>;

/** N-23: in nanoseconds; negative where a clock is behind the node's. */
export const clocksAnswer = tuple({
  uncertainty: optional(COUNT),
  items: list(
    tuple({
      key: publicKey,
      offset: integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
      measuredAt: Nanos.schema,
    }),
    0,
    VALIDATORS_MAX,
  ),
});
export type ClocksAnswer = ValueOf<typeof clocksAnswer>;

/** A leaf's proof against the state's root of a height, and the certificate that vouches for the height. */
export const proofAnswer = tuple({
  height: Height.schema,
  stateRoot: digestSchema,
  key: binary(3, PROOF_KEY_MAX),
  value: optional(binary(0, PROOF_VALUE_MAX)),
  proof: stateProof,
  finality: finalityCertificate,
});
export type ProofAnswer = ValueOf<typeof proofAnswer>;

/** N-84: one event of the feed; `cursor` stands behind it. */
export const eventAnswer = tuple({
  cursor,
  height: Height.schema,
  time: Nanos.schema,
  txid: optional(txidSchema),
  timer: optional(digestSchema),
  event: registry.eventSchema,
});
export type EventAnswer = ValueOf<typeof eventAnswer>;

/** A page of what happened to a unit: `threadFault` judges all of them together. */
export const threadAnswer = tuple({
  unit: idSchema("unit"),
  items: list(eventAnswer, 0, PAGE_MAX),
  next: optional(text(1, CURSOR_MAX)),
});
export type ThreadAnswer = ValueOf<typeof threadAnswer>;
