/**
 * N-70: what the API answers, as schemas: they make the JSON, and the description of it. Names are those of the state
 * and of the protocol.
 */
import { finalityCertificate, setChange, VALIDATORS_MAX } from "@touchmark/consensus";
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
  proposals,
  registry,
  reputations,
  stateProof,
  validators,
} from "@touchmark/state";
import { laneTimestamp } from "../execution/tables.ts";
import { API_LIMITS, PAGE_MAX } from "./limits.ts";

const COUNT = integer(0, Number.MAX_SAFE_INTEGER);
const publicKey = binary(32);
const code = text(1, 64);
const CURSOR_MAX = 1_024;

/** The state of a transaction. What is `ok`, `failed` or `expired` stays so. */
const TRANSACTION_STATUSES = ["received", "ok", "failed", "expired"] as const;

/** Why, in words: the code's title. */
const failure = tuple({ code, title: text(0, 256) });

export const submitted = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  /** Of the block that it is in, once that is final. */
  height: optional(Height.schema),
  failure: optional(failure),
});
export type Submitted = ValueOf<typeof submitted>;

/** One of a batch: `refused` bytes are in no lane, `busy` ones may be sent again. */
const submittedOne = tuple({
  status: choice([...TRANSACTION_STATUSES, "refused", "busy"]),
  txid: optional(txidSchema),
  height: optional(Height.schema),
  failure: optional(failure),
});
export type SubmittedOne = ValueOf<typeof submittedOne>;
export const submittedBatch = tuple({ transactions: list(submittedOne, 1, API_LIMITS.batchTransactions) });

const eventCursor = text(3, 40);

export const EVENTS_SHOWN_MAX = 1_000;

export const feedEvent = tuple({
  cursor: eventCursor,
  height: Height.schema,
  /** Of the transaction, or when the timer was due. */
  time: Nanos.schema,
  txid: optional(txidSchema),
  timer: optional(digestSchema),
  event: registry.eventSchema,
});

export const envelope = envelopeSchema(registry);

const refusal = tuple({
  code,
  title: text(0, 256),
  /** The operation that was refused; none where the transaction was. */
  opIndex: optional(integer(0, OPS_MAX - 1)),
  facts: list(tuple({ name: text(1, 32), value: text(0, 512) }), 0, 8),
});

export const transactionAnswer = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  height: optional(Height.schema),
  /** Among the transactions of its block. */
  index: optional(COUNT),
  /** The consensus time. */
  time: optional(Nanos.schema),
  /** O-1: when each lane saw it, ascending. */
  timestamps: list(laneTimestamp, 0, 2 * VALIDATORS_MAX),
  failure: optional(refusal),
  /** The first thousand; the feed has them all. */
  events: list(registry.eventSchema, 0, EVENTS_SHOWN_MAX),
  /** What was signed, decoded. */
  transaction: optional(envelope),
});
export type TransactionAnswer = ValueOf<typeof transactionAnswer>;

export const statusAnswer = tuple({
  chainId: text(1, 64),
  genesis: digestSchema,
  version: text(1, 64),
  key: publicKey,
  isValidator: boolean,
  epoch: Epoch.schema,
  /** The newest height whose state is certified, and the consensus time up to which it orders. */
  finalHeight: Height.schema,
  horizon: optional(Nanos.schema),
  /** N-49: blocks up to this consensus time aren't here; none where all are. */
  since: optional(Nanos.schema),
  /** N-115: from this height on records can be read as they were; none where only the newest are here. */
  history: optional(Height.schema),
  /** The newest height that is executed here. */
  executedHeight: Height.schema,
  validators: integer(0, VALIDATORS_MAX),
  peers: COUNT,
  halted: optional(text(0, 1_024)),
});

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
const blockSummary = tuple(blockFields);
export type BlockSummary = ValueOf<typeof blockSummary>;
export const blockList = pageOf(blockSummary);

export const blockAnswer = tuple({
  ...blockFields,
  /** From `from` on. */
  transactions: list(tuple({ txid: txidSchema, time: Nanos.schema, expired: boolean }), 0, PAGE_MAX),
  next: optional(COUNT),
  /** The certificate that vouches for it: its own, or that of a later height. */
  finality: optional(finalityCertificate),
});

/** What a list gives, and where it goes on. */
export function pageOf<T>(item: Schema<T>) {
  return tuple({ items: list(item, 0, PAGE_MAX), next: optional(text(1, CURSOR_MAX)) });
}

export function recordOf<K, V>({ key, value }: Keyspace<K, V>) {
  return tuple({ id: key, record: value });
}

export const participantAnswer = recordOf(participants);
export const reputationAnswer = tuple({
  id: participants.key,
  maker: reputations.value,
  buyer: reputations.value,
});
export const participantList = pageOf(participantAnswer);
export const proposalAnswer = recordOf(proposals);
export const proposalList = pageOf(proposalAnswer);
export const currencyAnswer = recordOf(currencies);
export const currencyList = pageOf(currencyAnswer);

/** The events of a unit, as the feed has them. */
export const threadAnswer = tuple({
  unit: idSchema("unit"),
  items: list(feedEvent, 0, PAGE_MAX),
  next: optional(text(1, CURSOR_MAX)),
});

const balanceItem = tuple({ currency: currencies.key, balance: balances.value });
export const balanceList = tuple({
  account: idSchema("acct"),
  items: list(balanceItem, 0, PAGE_MAX),
  next: optional(text(1, CURSOR_MAX)),
});

const MEMBERS_MAX = 64;
export const validatorList = tuple({
  epoch: Epoch.schema,
  /** Of the set, and those on their way in or out. */
  items: list(tuple({ key: publicKey, isInSet: boolean, record: validators.value }), 0, MEMBERS_MAX),
});

const PEERS_MAX = 1_024;
const BANS_MAX = 4_096;
export const peerList = tuple({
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
  bans: list(tuple({ who: text(1, 64), why: text(1, 16), until: Nanos.schema }), 0, BANS_MAX),
});

const NANOS_OFF_MAX = Number.MAX_SAFE_INTEGER;
/** N-23: offsets in nanoseconds; negative where a clock is behind this node's. */
export const clockList = tuple({
  uncertainty: optional(COUNT),
  items: list(
    tuple({ key: publicKey, offset: integer(-NANOS_OFF_MAX, NANOS_OFF_MAX), measuredAt: Nanos.schema }),
    0,
    VALIDATORS_MAX,
  ),
});

export const SET_CHANGES_PAGE = 64;
/** N-86: what leads a light client from one set to the next. */
export const setChangeList = tuple({ items: list(setChange, 0, SET_CHANGES_PAGE) });

const PROOF_KEY_MAX = 1_024;
const PROOF_VALUE_MAX = 1024 * 1024;
const proofKey = binary(3, PROOF_KEY_MAX);
export const proofAnswer = tuple({
  height: Height.schema,
  stateRoot: digestSchema,
  key: proofKey,
  /** None: the proof is of its absence. */
  value: optional(binary(0, PROOF_VALUE_MAX)),
  proof: stateProof,
  finality: finalityCertificate,
});

export const submitBody = tuple({ transaction: binary(1, 64 * 1024) });
export const batchBody = tuple({
  transactions: list(binary(1, 64 * 1024), 1, API_LIMITS.batchTransactions),
});
