/** Lists of recent transactions, and a node's activity. Both are one node's word. */
import {
  Duration,
  Height,
  idSchema,
  list,
  Nanos,
  optional,
  text,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import { choice, countSchema, OPS_MAX } from "@touchmark/state";
import { pageOf, TRANSACTION_STATUSES } from "./api-schemas.ts";
import type { Api, CallOptions, PageOptions } from "./http.ts";

export const TRANSACTIONS_PAGE_MAX = 100;
export const ACTIVITY_PERIODS = ["5m", "1h", "24h"] as const;
export type ActivityPeriod = (typeof ACTIVITY_PERIODS)[number];
const ACTIVITY_INTERVALS_MAX = 100;

const transactionSummary = tuple({
  txid: txidSchema,
  height: Height.schema,
  time: Nanos.schema,
  status: choice(TRANSACTION_STATUSES),
  /** The participant that the transaction acted for, or that holds its key now. Absent if withheld. */
  participant: optional(idSchema("acct")),
  /** The name of each operation. Empty if withheld. */
  operations: list(text(1, 64), 0, OPS_MAX),
});
export type TransactionSummary = ValueOf<typeof transactionSummary>;
export const transactionsResponse = pageOf(transactionSummary);
export type TransactionsResponse = ValueOf<typeof transactionsResponse>;

const activityInterval = tuple({
  start: Nanos.schema,
  blocks: countSchema,
  transactions: countSchema,
  /** From the consensus timestamp until the node saw the block final. Absent without transactions. */
  latency: optional(tuple({ mean: Duration.schema, max: Duration.schema })),
});
export type ActivityInterval = ValueOf<typeof activityInterval>;

export const activityResponse = tuple({
  /** The length of each interval. */
  step: Duration.schema,
  /** Oldest first. The last interval is still in progress, and none is from before the node started. */
  items: list(activityInterval, 0, ACTIVITY_INTERVALS_MAX),
});
export type ActivityResponse = ValueOf<typeof activityResponse>;

/** Final transactions, newest first. More pages may follow a short one. */
export function listTransactions(
  api: Api,
  { signal, ...query }: PageOptions & { readonly height?: Height } = {},
): Promise<TransactionsResponse> {
  return api.json(transactionsResponse, { path: "/v1/transactions", query, signal });
}

export function readActivity(
  api: Api,
  period: ActivityPeriod,
  { signal }: CallOptions = {},
): Promise<ActivityResponse> {
  return api.json(activityResponse, { path: "/v1/activity", query: { period }, signal });
}
