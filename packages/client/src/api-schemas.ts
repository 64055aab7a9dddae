/**
 * N-70, N-81: Request and response schemas of the HTTP API. The node uses them to encode JSON and to generate its
 * OpenAPI document. The client uses them to validate every response.
 */
import { finalityCertificate, VALIDATORS_MAX, validatorKey } from "@touchmark/consensus";
import {
  Amount,
  binary,
  boolean,
  Duration,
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
  trailing,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import {
  ACTIVATIONS_MAX,
  balances,
  choice,
  currencies,
  currencyCode,
  envelopeSchema,
  type Keyspace,
  OPS_MAX,
  participants,
  proposals,
  registry,
  reputations,
  VERSION_MAX,
  validators,
} from "@touchmark/state";
import { nextCursor, PAGE_MAX } from "./light-schemas.ts";

export const BATCH_MAX = 1_000;
export const TRANSACTION_EVENTS_MAX = 1_000;
const MEMBERS_MAX = 64;
const PEERS_MAX = 1_024;
const BANS_MAX = 4_096;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const publicKey = binary(32);
const transactionBytes = binary(1, 64 * 1_024);
const failureFields = { code: text(1, 64), title: text(0, 256) } as const;

export interface Page<T> {
  readonly items: readonly T[];
  /** Pass this as `after` to fetch the next page. Absent on the last page. */
  readonly next: string | undefined;
}

export function pageOf<T>(item: Schema<T>) {
  return tuple({ items: list(item, 0, PAGE_MAX), next: nextCursor });
}

export function recordOf<K, V>({ key, value }: Keyspace<K, V>) {
  return tuple({ id: key, record: value });
}

/** A transaction starts as `received`. The other statuses never change. */
export const TRANSACTION_STATUSES = ["received", "ok", "failed", "expired"] as const;
export type TransactionStatus = (typeof TRANSACTION_STATUSES)[number];

export const submitRequest = tuple({ transaction: transactionBytes });
export const submitResponse = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  /** Height of the including block, once that block is final. */
  height: optional(Height.schema),
  failure: optional(tuple(failureFields)),
});
export type SubmitResponse = ValueOf<typeof submitResponse>;

/**
 * Here `rejected` means that the node did not admit the transaction to its mempool. `busy` means retry later.
 */
const batchItem = tuple({
  status: choice([...TRANSACTION_STATUSES, "rejected", "busy"]),
  txid: optional(txidSchema),
  height: optional(Height.schema),
  failure: optional(tuple(failureFields)),
  /** N-155: Set for `rejected` and `busy`. If true, the transaction may execute anyway or may have executed. */
  mayExecute: optional(boolean),
});
export type BatchItem = ValueOf<typeof batchItem>;
export const batchRequest = tuple({ transactions: list(transactionBytes, 1, BATCH_MAX) });
export const batchResponse = tuple({ transactions: list(batchItem, 1, BATCH_MAX) });
export type BatchResponse = ValueOf<typeof batchResponse>;

/** L-15: The reason the ledger refused a transaction. */
const refusal = tuple({
  ...failureFields,
  /** Index of the refused operation. Absent if the transaction was refused as a whole. */
  opIndex: optional(integer(0, OPS_MAX - 1)),
  details: list(tuple({ name: text(1, 32), value: text(0, 512) }), 0, 8),
});

/** N-475: present and true if the object has an operation or event of a custom module. */
const hasCustomKinds = trailing(boolean);

export const signedEnvelope = envelopeSchema(registry);

export const transactionResponse = tuple({
  txid: txidSchema,
  status: choice(TRANSACTION_STATUSES),
  height: optional(Height.schema),
  /** Position in the block. */
  index: optional(count),
  /** Consensus timestamp. */
  time: optional(Nanos.schema),
  /** O-1: When each validator received the transaction, in ascending order. */
  timestamps: list(tuple({ lane: validatorKey, timestamp: Nanos.schema }), 0, 2 * VALIDATORS_MAX),
  failure: optional(refusal),
  /** Truncated to the first 1,000 events. The event feed has all of them. */
  events: list(registry.eventSchema, 0, TRANSACTION_EVENTS_MAX),
  transaction: optional(signedEnvelope),
  hasCustomKinds,
});
export type TransactionResponse = ValueOf<typeof transactionResponse>;

const ledgerVersion = integer(1, VERSION_MAX);
/** `supported` is absent if the node has no answer from that validator. */
const validatorVersion = tuple({ key: publicKey, supported: optional(ledgerVersion) });
export type ValidatorVersion = ValueOf<typeof validatorVersion>;

/** N-373. */
export const versionsResponse = tuple({
  /** The ledger version of the latest executed block. */
  active: ledgerVersion,
  scheduled: list(tuple({ version: ledgerVersion, from: Height.schema }), 0, ACTIVATIONS_MAX),
  /** The newest version that this node can execute. */
  supported: ledgerVersion,
  validators: list(validatorVersion, 0, VALIDATORS_MAX),
});
export type LedgerVersions = ValueOf<typeof versionsResponse>;

export const statusResponse = tuple({
  chainId: text(1, 64),
  genesis: digestSchema,
  version: text(1, 64),
  key: publicKey,
  isValidator: boolean,
  epoch: Epoch.schema,
  /** The latest height that has a finality certificate. */
  finalHeight: Height.schema,
  /** The horizon of the block at `finalHeight`: the time up to which transactions are ordered. */
  horizon: optional(Nanos.schema),
  /** N-49: The node lacks the blocks up to this consensus time. Absent if it has every block. */
  prunedUntil: optional(Nanos.schema),
  /** N-115: Lowest height available to historical queries. Absent if the node keeps only the latest state. */
  earliestStateHeight: optional(Height.schema),
  executedHeight: Height.schema,
  validators: integer(0, VALIDATORS_MAX),
  peers: count,
  /** L-39: Present and true on a test chain, whose waiting periods may be as short as one second. */
  fastPeriods: optional(boolean),
  /** The reason the node halted, if it has. */
  halted: optional(text(0, 1_024)),
  /** S-7: why the node's clock cannot be used, and what to do. */
  clockFault: optional(text(0, 2_048)),
});
export type StatusResponse = ValueOf<typeof statusResponse>;

const blockFields = {
  height: Height.schema,
  epoch: Epoch.schema,
  blockHash: digestSchema,
  parentBlockHash: digestSchema,
  horizon: Nanos.schema,
  stateRoot: digestSchema,
  receiptsRoot: digestSchema,
  transactionCount: count,
  eventCount: count,
  isFinal: boolean,
} as const;
const blockSummary = tuple(blockFields);
export type BlockSummary = ValueOf<typeof blockSummary>;
export const blocksResponse = pageOf(blockSummary);
export type BlocksResponse = ValueOf<typeof blocksResponse>;

export const blockResponse = tuple({
  ...blockFields,
  /** One page of transactions. Pass `next` as `from` to fetch the following page. */
  transactions: list(tuple({ txid: txidSchema, time: Nanos.schema, expired: boolean }), 0, PAGE_MAX),
  next: optional(count),
  /** The finality certificate of this height, or of a later one, which makes this block final too. */
  finality: optional(finalityCertificate),
});
export type BlockResponse = ValueOf<typeof blockResponse>;

export const participantResponse = recordOf(participants);
export type ParticipantResponse = ValueOf<typeof participantResponse>;
export const participantsResponse = pageOf(participantResponse);
export type ParticipantsResponse = ValueOf<typeof participantsResponse>;
export const proposalResponse = recordOf(proposals);
export const currencyResponse = recordOf(currencies);

/** N-177: the type of a feed message whose cursor covers events that the caller may not read. */
export const WITHHELD_EVENTS = "withheld";

/** N-178: `unitPrice` is absent unless open bidding is in progress and there is a bid. */
export const bestPriceResponse = tuple({
  rfq: idSchema("rfq"),
  currency: currencyCode,
  unitPrice: optional(Amount.schema),
});
export type BestPriceResponse = ValueOf<typeof bestPriceResponse>;

export const balancesResponse = tuple({
  account: idSchema("acct"),
  items: list(tuple({ currency: currencies.key, balance: balances.value }), 0, PAGE_MAX),
  next: nextCursor,
});
export type BalancesResponse = ValueOf<typeof balancesResponse>;

export const reputationResponse = tuple({
  id: participants.key,
  maker: reputations.value,
  buyer: reputations.value,
});
export type ReputationResponse = ValueOf<typeof reputationResponse>;

export const validatorsResponse = tuple({
  epoch: Epoch.schema,
  /** The current set, plus validators that are joining or leaving it. */
  items: list(tuple({ key: publicKey, isInSet: boolean, record: validators.value }), 0, MEMBERS_MAX),
});
export type ValidatorsResponse = ValueOf<typeof validatorsResponse>;

const peer = tuple({
  key: publicKey,
  address: text(0, 512),
  direction: choice(["inbound", "outbound"]),
  since: Nanos.schema,
  bytesIn: count,
  bytesOut: count,
  framesIn: count,
  framesOut: count,
  queuedBytes: count,
  framesDropped: count,
  /** Penalty points for misbehaviour. */
  score: integer(0, 100),
});
export const peersResponse = tuple({
  items: list(peer, 0, PEERS_MAX),
  /** N-56: `target` is a peer key or an IP address. */
  bans: list(tuple({ target: text(1, 64), reason: text(1, 32), until: Nanos.schema }), 0, BANS_MAX),
});
export type PeersResponse = ValueOf<typeof peersResponse>;

/** N-23: Offsets are in nanoseconds, and negative when a validator's clock is behind this node's. */
const clockOffset = integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
const validatorClock = tuple({
  key: publicKey,
  offset: clockOffset,
  measuredAt: Nanos.schema,
  /** The round trip of the ping that measured the offset. */
  roundTrip: Duration.schema,
  /** How far the validator's final height was below this node's when its latest ping arrived. */
  blocksBehind: optional(count),
});
export const clocksResponse = tuple({
  uncertainty: optional(Duration.schema),
  /** This node's time. It gives the age of each measurement. */
  time: Nanos.schema,
  items: list(validatorClock, 0, VALIDATORS_MAX),
});
export type ClocksResponse = ValueOf<typeof clocksResponse>;

const feedOriginFields = {
  /** Resuming from this cursor continues with the next event. */
  cursor: text(3, 40),
  height: Height.schema,
  /** Consensus timestamp of the transaction, or due time of the timer. */
  time: Nanos.schema,
  txid: optional(txidSchema),
  timer: optional(digestSchema),
} as const;

/** N-84: One event of the event feed. */
export const feedEvent = tuple({ ...feedOriginFields, event: registry.eventSchema, hasCustomKinds });
/** N-475: What remains of a feed event if the client lacks its module. */
export const skippedFeedEvent = tuple({ ...feedOriginFields, hasCustomKinds });
export type FeedEvent = ValueOf<typeof feedEvent>;
