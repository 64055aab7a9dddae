/** A participant's holds, movements and earnings in a node's index. They are that node's word. */
import {
  Amount,
  boolean,
  Height,
  type Id,
  idSchema,
  idToText,
  integer,
  list,
  Nanos,
  optional,
  text,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import { choice, countSchema, currencyCode } from "@touchmark/state";
import type { Api, CallOptions, PageOptions } from "./http.ts";
import { idText } from "./inbox.ts";

export const HOLDS_LISTED_MAX = 200;
export const MOVEMENTS_PAGE_MAX = 100;
export const EARNINGS_ROWS_MAX = 10_000;

export const HOLD_PURPOSES = [
  "escrow",
  "arbiterReserve",
  "makerBond",
  "rfqBudget",
  "rfqDeposit",
  "bidBonus",
  "rewardBudget",
  "bidDeposit",
  "invoicePool",
  "jobRoyalties",
  "accessFee",
  "contestBond",
  "withheldRoyalties",
  "reportBond",
  "coreDeposit",
  "warrantorStake",
  "claimantStake",
  "contractEscrow",
  "contractBond",
  "recallFund",
  "payment",
  "redemption",
] as const;
export type HoldPurpose = (typeof HOLD_PURPOSES)[number];

export const holdsResponse = tuple({
  /** `record` is the id of the record that manages the hold, or of the hold itself. */
  items: list(
    tuple({ hold: idSchema("hold"), purpose: choice(HOLD_PURPOSES), record: idText() }),
    0,
    HOLDS_LISTED_MAX,
  ),
});

export const EARNING_SOURCES = ["royalty", "kitFee", "accessFee"] as const;
export type EarningSource = (typeof EARNING_SOURCES)[number];

const MOVEMENT_REASONS = [
  ...EARNING_SOURCES,
  "transfer",
  "hold",
  "mint",
  "burn",
  "redemption",
  "order",
  "invoice",
  "receivable",
  "advance",
  "inspection",
  "line",
  "arbiter",
  "bond",
  "compensation",
  "contract",
  "bidBonus",
  "reward",
  "recallRefund",
  "production",
  "remanufacture",
  "coreDeposit",
  "fund",
  "channelDeposit",
  "channelWithdrawal",
  "channelRefund",
  "channelPayout",
] as const;
export type MovementReason = (typeof MOVEMENT_REASONS)[number];

const movement = tuple({
  height: Height.schema,
  time: Nanos.schema,
  /** Absent if a deadline caused the movement. */
  txid: optional(txidSchema),
  reason: choice(MOVEMENT_REASONS),
  currency: currencyCode,
  /** The change of the available and held money together. It is negative for a payment. */
  amount: integer(-Amount.max, Amount.max),
  counterparty: optional(idSchema("acct")),
  /** The id of the order, version or other record that the payment is for. */
  record: optional(idText()),
});
export type Movement = ValueOf<typeof movement>;

export const movementsResponse = tuple({
  items: list(movement, 0, MOVEMENTS_PAGE_MAX),
  next: optional(text(1, 64)),
  /** False if the node lacks the earliest blocks. */
  isComplete: boolean,
});
export type MovementsPage = ValueOf<typeof movementsResponse>;

/** Keeps a day within the range of `Date`. */
const DAY_MAX = 1_000_000;

const dailyEarning = tuple({
  /** The number of days since 1970, in UTC. */
  day: integer(0, DAY_MAX),
  /** Absent for the access fee of a file that no longer belongs to a design. */
  version: optional(idSchema("vers")),
  source: choice(EARNING_SOURCES),
  currency: currencyCode,
  amount: Amount.schema,
  payments: countSchema,
});
export type DailyEarning = ValueOf<typeof dailyEarning>;

export const earningsResponse = tuple({
  items: list(dailyEarning, 0, EARNINGS_ROWS_MAX),
  /** False if the node lacks the earliest blocks, or if the limit left out the earliest days. */
  isComplete: boolean,
});
export type Earnings = ValueOf<typeof earningsResponse>;

function pathOf(account: Id<"acct">, name: string): string {
  return `/v1/balances/${idToText("acct", account)}/${name}`;
}

/** Use `readHolds` to verify the holds. */
export function listHolds(api: Api, account: Id<"acct">, { signal }: CallOptions = {}) {
  return api.json(holdsResponse, { path: pathOf(account, "holds"), signal });
}

/** Newest first. */
export function readMovements(
  api: Api,
  account: Id<"acct">,
  { signal, ...query }: PageOptions = {},
): Promise<MovementsPage> {
  return api.json(movementsResponse, { path: pathOf(account, "movements"), query, signal });
}

/** Newest day first. */
export function readEarnings(api: Api, account: Id<"acct">, { signal }: CallOptions = {}): Promise<Earnings> {
  return api.json(earningsResponse, { path: pathOf(account, "earnings"), signal });
}
