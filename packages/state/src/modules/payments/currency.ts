/**
 * Currencies and redemption. An issuer mints money up to the reserves confirmed by an independent attestor.
 * Licensing and pausing a currency take a proposal.
 */

import { Amount, digestSchema, type Id, idSchema, Nanos } from "@touchmark/core";
import { fromNow, requireActing, requireWithin } from "../../engine/checks.ts";
import { type Context, event, operation, timer } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { postponeUntil } from "../../engine/timers/outages.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { type Currency, currencies, currencyIssuer, holds, newCurrency } from "../../records/payments.ts";
import { either, named } from "../../store/visibility.ts";
import {
  addDependent,
  closeObject,
  openObject,
  requireIndependent,
  requireRole,
} from "../identity/guards.ts";
import {
  addAmounts,
  burnHold,
  credit,
  DEBIT_CODES,
  debit,
  moneyFields,
  releaseHold,
  subtractCovered,
  takeHold,
} from "./money.ts";

const attested = event(
  "currency.attested",
  500,
  { ...moneyFields, until: Nanos.schema, digest: digestSchema },
  "public",
);
const minted = event(
  "currency.minted",
  501,
  { ...moneyFields, to: acct },
  either(named("to"), currencyIssuer),
);
const burned = event("currency.burned", 502, moneyFields, currencyIssuer);
const honoured = event(
  "currency.honoured",
  503,
  { ...moneyFields, hold: idSchema("hold"), holder: acct },
  either(named("holder"), currencyIssuer),
);
export const currencyLicensed = event(
  "currency.licensed",
  505,
  { currency: currencyCode, issuer: acct, attestor: acct },
  "public",
);
export const currencyPaused = event("currency.paused", 506, { currency: currencyCode }, "public");
export const currencyResumed = event("currency.resumed", 507, { currency: currencyCode }, "public");

export function requireIssuer(ctx: Context, code: string): Currency {
  const currency = ctx.require(currencies, code);
  requireActing(ctx, currency.issuer);
  requireRole(ctx, ctx.acting, "issuer");
  return currency;
}

export const attest = operation({
  name: "currency.attest",
  number: 500,
  fields: { currency: currencyCode, amount: Amount.schema, until: Nanos.schema, digest: digestSchema },
  who: "The currency's attestor",
  description:
    "Attest the reserves behind a currency, which sets the limit for minting. You must be independent of the issuer. The attestation expires at `until`, which must be within the `attestationMax` parameter from now.",
  events: [attested],
  by: ["key"],
  run(ctx, { currency: code, amount, until, digest }) {
    const currency = ctx.require(currencies, code);
    requireActing(ctx, currency.attestor);
    requireRole(ctx, ctx.acting, "attestor");
    requireIndependent(ctx, currency.issuer, ctx.acting);
    check(until > ctx.now, "DEADLINE_PASSED");
    requireWithin(ctx, until, "attestationMax");
    // The attested reserves may be less than the money in circulation. That shortfall stops minting.
    ctx.put(currencies, code, { ...currency, attested: amount, attestedUntil: until });
    ctx.emit(attested, { currency: code, amount, until, digest });
  },
});

export const mint = operation({
  name: "currency.mint",
  number: 501,
  fields: { currency: currencyCode, to: acct, amount: Amount.schema },
  who: "The currency's issuer",
  description:
    "Mint money into an account. The currency must not be paused, and the new supply must be covered by an unexpired attestation of reserves.",
  codes: ["AMOUNT_ZERO", "CURRENCY_PAUSED", "ATTESTATION_EXPIRED", "RESERVES_EXCEEDED", "BRIDGED_CURRENCY"],
  events: [minted],
  by: ["key"],
  run(ctx, { currency: code, to, amount }) {
    check(ctx.require(currencies, code).bridged !== true, "BRIDGED_CURRENCY");
    const currency = requireIssuer(ctx, code);
    check(amount > 0, "AMOUNT_ZERO");
    check(!currency.paused, "CURRENCY_PAUSED");
    check(ctx.now <= currency.attestedUntil, "ATTESTATION_EXPIRED");
    const supply = addAmounts(currency.supply, amount);
    if (supply > currency.attested) refuse("RESERVES_EXCEEDED", { supply, attested: currency.attested });
    ctx.put(currencies, code, { ...currency, supply });
    credit(ctx, to, code, amount);
    ctx.emit(minted, { currency: code, to, amount });
  },
});

export const burn = operation({
  name: "currency.burn",
  number: 502,
  fields: { currency: currencyCode, amount: Amount.schema },
  who: "The currency's issuer",
  description: "Destroy money that is in your own account and not on hold, reducing the supply.",
  codes: DEBIT_CODES,
  events: [burned],
  by: ["key"],
  run(ctx, { currency: code, amount }) {
    requireIssuer(ctx, code);
    debit(ctx, ctx.acting, code, amount);
    lowerSupply(ctx, code, amount);
    ctx.emit(burned, { currency: code, amount });
  },
});

export const honour = operation({
  name: "currency.honour",
  number: 503,
  fields: { hold: idSchema("hold") },
  who: "The currency's issuer",
  description:
    "Confirm that a redemption was paid off-chain before its deadline. The held money is destroyed, reducing the supply.",
  codes: ["HOLD_OWNED"],
  events: [honoured],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { hold: id }) {
    const { payer, currency, owner, until } = ctx.require(holds, id);
    if (owner.kind !== "redemption" || until === undefined) return refuse("HOLD_OWNED");
    requireActing(ctx, owner.issuer);
    check(ctx.now <= until, "DEADLINE_PASSED");
    const amount = burnHold(ctx, id);
    lowerSupply(ctx, currency, amount);
    closeObject(ctx, payer);
    ctx.cancelTimer(redemptionExpires, until, { hold: id });
    ctx.emit(honoured, { currency, amount, hold: id, holder: payer });
  },
});

function lowerSupply(ctx: Context, code: string, amount: Amount): void {
  const currency = ctx.require(currencies, code);
  ctx.put(currencies, code, { ...currency, supply: subtractCovered(currency.supply, amount, "the supply") });
}

interface CurrencyLicence {
  readonly code: string;
  readonly issuer: Id<"acct">;
  readonly attestor: Id<"acct">;
  readonly decimals: number;
}

/** Executes `currency.license`: creates a currency with no supply or reserves. */
export function licenseCurrency(ctx: Context, { code, issuer, attestor, decimals }: CurrencyLicence): void {
  check(ctx.get(currencies, code) === undefined, "DUPLICATE");
  requireRole(ctx, issuer, "issuer");
  requireRole(ctx, attestor, "attestor");
  requireIndependent(ctx, issuer, attestor);
  for (const id of [issuer, attestor]) addDependent(ctx, id);
  ctx.put(currencies, code, newCurrency(issuer, attestor, decimals));
  ctx.emit(currencyLicensed, { currency: code, issuer, attestor });
}

/** Executes `currency.pause`: stops minting and debits of free money. */
export function pauseCurrency(ctx: Context, code: string): void {
  const currency = ctx.require(currencies, code);
  check(!currency.paused, "WRONG_STATUS", { reason: "the currency is already paused" });
  ctx.put(currencies, code, { ...currency, paused: true });
  ctx.emit(currencyPaused, { currency: code });
}

export function resumeCurrency(ctx: Context, code: string): void {
  const currency = ctx.require(currencies, code);
  check(currency.paused, "WRONG_STATUS", { reason: "the currency is not paused" });
  ctx.put(currencies, code, { ...currency, paused: false });
  ctx.emit(currencyResumed, { currency: code });
}

// A redemption is a hold that waits for the issuer to pay the holder off-chain.

const issuerDefaulted = event(
  "currency.issuerDefaulted",
  504,
  { ...moneyFields, hold: idSchema("hold"), holder: acct },
  either(named("holder"), currencyIssuer),
);
const redemptionRequested = event(
  "pay.redeeming",
  524,
  { ...moneyFields, hold: idSchema("hold"), holder: acct, until: Nanos.schema },
  either(named("holder"), currencyIssuer),
);

export const redemptionExpires = timer({
  name: "pay.redemptionExpires",
  number: 501,
  fields: { hold: idSchema("hold") },
  description:
    "Return the money of a redemption that was not honoured in time, and record the issuer's default.",
  events: [issuerDefaulted],
  run: (ctx, { hold }) => returnRedemption(ctx, hold),
  refund: (ctx, { hold }) => returnRedemption(ctx, hold),
  postpone: (ctx, { hold }, by) => postponeUntil(ctx, holds, hold, by),
});

function returnRedemption(ctx: Context, hold: Id<"hold">): void {
  const { payer, currency } = ctx.require(holds, hold);
  const amount = releaseHold(ctx, hold);
  closeObject(ctx, payer);
  ctx.emit(issuerDefaulted, { currency, amount, hold, holder: payer });
}

export const redeem = operation({
  name: "pay.redeem",
  number: 524,
  fields: { currency: currencyCode, amount: Amount.schema, payout: digestSchema },
  who: "The account holder",
  description:
    "Ask the issuer to pay out money off-chain. The money is put on hold, and returned to you if the issuer does not confirm the payout in time (the `redemptionTerm` parameter).",
  codes: [...DEBIT_CODES, "BRIDGED_CURRENCY"],
  events: [redemptionRequested],
  alwaysAllowed: true,
  run(ctx, { currency, amount, payout }) {
    const { issuer, bridged } = ctx.require(currencies, currency);
    check(bridged !== true, "BRIDGED_CURRENCY");
    const until = fromNow(ctx, "redemptionTerm");
    const holder = ctx.acting;
    openObject(ctx, holder);
    const owner = { kind: "redemption", issuer, payout } as const;
    const hold = takeHold(ctx, { payer: holder, currency, amount, owner, until });
    ctx.setTimer(redemptionExpires, until, { hold });
    ctx.emit(redemptionRequested, { currency, amount, hold, holder, until });
  },
});
