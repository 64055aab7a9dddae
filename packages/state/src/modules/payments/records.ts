/** Payment records: currencies, balances and holds. */
import {
  Amount,
  binary,
  boolean,
  digestSchema,
  idSchema,
  integer,
  Nanos,
  optional,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { keyspace } from "../../store/keyspace.ts";
import { acct } from "../identity/records.ts";
import { currencyCode } from "./currency-code.ts";

const currency = tuple({
  issuer: acct,
  decimals: integer(0, 9),
  supply: Amount.schema,
  /** The reserves in the latest attestation, which is valid until `attestedUntil`. */
  attested: Amount.schema,
  attestedUntil: Nanos.schema,
  attestor: acct,
  paused: boolean,
});
export type Currency = ValueOf<typeof currency>;
/** Keyed by currency code, such as `EUR`. */
export const currencies = keyspace("currencies", currencyCode, currency);

const balance = tuple({
  free: Amount.schema,
  /** The total remaining in this account's holds. */
  held: Amount.schema,
  /** The digest of the legal order that froze the account, if any. */
  frozen: optional(digestSchema),
});
export type Balance = ValueOf<typeof balance>;
/** Empty, unfrozen balances are not stored. */
export const balances = keyspace("balances", tuple({ account: acct, currency: currencyCode }), balance);

/** Determines who may move the money in a hold. */
export const holdOwner = variant({
  /** An entity of another module, such as an order. Only that module moves the money. */
  object: [1, { id: binary(20) }],
  /** Created by `pay.hold`. The releaser pays the payee. */
  parties: [2, { releaser: acct, payee: acct }],
  /** Created by `pay.redeem`. Waits for the issuer to pay out. */
  redemption: [3, { issuer: acct, payout: digestSchema }],
});
export type HoldOwner = ValueOf<typeof holdOwner>;

const hold = tuple({
  payer: acct,
  currency: currencyCode,
  left: Amount.schema,
  owner: holdOwner,
  until: optional(Nanos.schema),
});
export type Hold = ValueOf<typeof hold>;
/** Empty holds are deleted. */
export const holds = keyspace("holds", idSchema("hold"), hold);
