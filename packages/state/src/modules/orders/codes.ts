/** What the functions of this machine refuse with, for whoever calls them. */
import type { RefusalCode } from "../../engine/codes.ts";
import { RESERVE_QUOTA_CODES } from "../licences/quota.ts";
import { DEBIT_CODES } from "../payments/money.ts";

/** `priceOf`. */
export const PRICE_CODES: readonly RefusalCode[] = ["CURRENCY_DIFFERS", "KIT_DIFFERS"];

/** `checkPlacement`. */
export const PLACEMENT_CODES: readonly RefusalCode[] = [
  "PRICE_TOO_LOW",
  "BOND_TOO_LOW",
  "PENALTY_TOO_HIGH",
  "TERMS_INCOMPLETE",
];

/** Free money that is held: nothing is held where it is nothing. */
export const HOLDING_CODES: readonly RefusalCode[] = DEBIT_CODES.filter((it) => it !== "AMOUNT_ZERO");

/** `openOrder`; with a budget and a deposit that suffice, the licence's only. */
export const OPENING_CODES: readonly RefusalCode[] = [...HOLDING_CODES, ...RESERVE_QUOTA_CODES];

/** `offer.take`: the offer was good when it was made, and what members vote on may have changed. */
export const TAKING_CODES: readonly RefusalCode[] = [
  "TERMS_CHANGED",
  "QUANTITY_EXCEEDED",
  "CURRENCY_DIFFERS",
  "PRICE_TOO_LOW",
  "PENALTY_TOO_HIGH",
  ...OPENING_CODES,
];

/** `amend`: the parties, the bond and the licence stay. */
export const AMENDMENT_CODES: readonly RefusalCode[] = [
  "ALREADY_PAID",
  "QUANTITY_EXCEEDED",
  "PRICE_TOO_LOW",
  "PENALTY_TOO_HIGH",
  "TERMS_INCOMPLETE",
  "LICENCE_USED_UP",
  ...HOLDING_CODES,
];

/** `jobOpened`. */
export const JOB_OPENED_CODES: readonly RefusalCode[] = ["QUANTITY_EXCEEDED"];
