/** Currencies, balances, and the holds, movements and earnings that explain a balance. */

import {
  Amount,
  boolean,
  Height,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  tuple,
  txidSchema,
  type ValueOf,
} from "@touchmark/core";
import { balances, choice, countSchema, currencies, currencyCode } from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import {
  AS_OF_PROBLEMS,
  AS_OF_QUERY,
  afterText,
  INDEX_PROBLEMS,
  idText,
  limitParameter,
  nextCursor,
  PAGE_MAX,
  PAGE_QUERY,
  pageOf,
  pageResponse,
  recordOf,
} from "../declaration/pages.ts";
import { idParameter, requiredText } from "../declaration/parameters.ts";
import { PERIOD_QUERY } from "../declaration/period.ts";
import { HOLD_PURPOSES, MOVEMENT_REASONS } from "../domains.ts";

export const listCurrencies = get("/v1/currencies", {
  visibility: visibilityOf(currencies),
  description: "Lists currencies.",
  query: PAGE_QUERY,
  response: pageResponse(pageOf(recordOf(currencies))),
});

const CURRENCY = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;

export const getCurrency = get("/v1/currencies/{code}", {
  visibility: visibilityOf(currencies),
  description: "Returns a currency.",
  parameters: { code: requiredText("A currency code, such as EUR.", CURRENCY) },
  query: AS_OF_QUERY,
  response: jsonResponse("The currency.", recordOf(currencies)),
  problems: ["RECORD_NOT_FOUND", ...AS_OF_PROBLEMS],
});

export const balancesResponse = tuple({
  account: idSchema("acct"),
  items: list(tuple({ currency: currencies.key, balance: balances.value }), 0, PAGE_MAX),
  next: nextCursor,
});
export type BalancesResponse = ValueOf<typeof balancesResponse>;

export const listBalances = get("/v1/balances/{id}", {
  visibility: visibilityOf(balances),
  description:
    "Lists the balances of a participant by currency. The list is empty for an unknown participant. A page can be short or empty and still have a `next` cursor.",
  parameters: { id: idParameter("acct") },
  query: { ...PAGE_QUERY, ...AS_OF_QUERY },
  response: pageResponse(balancesResponse),
  problems: AS_OF_PROBLEMS,
});

export const HOLDS_LISTED_MAX = 200;
export const MOVEMENTS_PAGE_MAX = 100;
export const EARNINGS_ROWS_MAX = 10_000;

const holdsResponse = tuple({
  /** `record` is the id of the record that manages the hold, or of the hold itself. */
  items: list(
    tuple({ hold: idSchema("hold"), purpose: choice(HOLD_PURPOSES), record: idText() }),
    0,
    HOLDS_LISTED_MAX,
  ),
  /** The holds in which the participant is the payee, the releaser or the issuer, newest first. */
  asParty: list(idSchema("hold"), 0, HOLDS_LISTED_MAX),
});

export const listHolds = get("/v1/balances/{id}/holds", {
  visibility: visibilityOf(balances),
  description:
    "Lists up to 200 holds of a participant's money, each with its purpose and the record that manages it. Also lists up to 200 holds that name the participant as payee, releaser or issuer.",
  parameters: { id: idParameter("acct") },
  response: jsonResponse("The holds.", holdsResponse),
  problems: INDEX_PROBLEMS,
});

export const EARNING_SOURCES = ["royalty", "kitFee", "accessFee", "sale"] as const;
export type EarningSource = (typeof EARNING_SOURCES)[number];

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

const movementsResponse = tuple({
  items: list(movement, 0, MOVEMENTS_PAGE_MAX),
  next: optional(text(1, 64)),
  /** False if the node lacks the earliest blocks. */
  isComplete: boolean,
});
export type MovementsPage = ValueOf<typeof movementsResponse>;

/** A height, and the number of its movements that earlier pages have returned. */
const MOVEMENT_CURSOR = /^\d{1,15}\.\d{1,9}\.\d{1,9}$/;

export const listMovements = get("/v1/balances/{id}/movements", {
  visibility: visibilityOf(balances),
  description:
    "Lists the payments that a participant has made and received, newest first. Money on hold counts as paid when it reaches its payee. More pages may follow a short one.",
  parameters: { id: idParameter("acct") },
  query: {
    ...PERIOD_QUERY,
    after: afterText(MOVEMENT_CURSOR),
    limit: limitParameter(MOVEMENTS_PAGE_MAX, 20),
  },
  response: pageResponse(movementsResponse),
  problems: INDEX_PROBLEMS,
});

/** Keeps a day within the range of `Date`. */
const DAY_MAX = 1_000_000;

const dailyEarning = tuple({
  /** The number of days since 1970, in UTC. */
  day: integer(0, DAY_MAX),
  /** Absent for raw material, and for the access fee of a file that no longer belongs to a design. */
  version: optional(idSchema("vers")),
  source: choice(EARNING_SOURCES),
  currency: currencyCode,
  /** Negative if credit notes exceed the sales. */
  amount: integer(-Amount.max, Amount.max),
  payments: countSchema,
});
export type DailyEarning = ValueOf<typeof dailyEarning>;

const earningsResponse = tuple({
  items: list(dailyEarning, 0, EARNINGS_ROWS_MAX),
  /** False if the node lacks the earliest blocks, or if the limit left out the earliest days. */
  isComplete: boolean,
});
export type Earnings = ValueOf<typeof earningsResponse>;

export const getEarnings = get("/v1/balances/{id}/earnings", {
  visibility: visibilityOf(balances),
  description:
    "Sums the royalties, kit fees and access fees that a participant has received, and its share of sales that were paid or invoiced on the ledger, less credit notes, by day (UTC), design version and currency.",
  parameters: { id: idParameter("acct") },
  response: jsonResponse("The sums, newest day first.", earningsResponse),
  problems: INDEX_PROBLEMS,
  // The node adds up all of the account's payments.
});
