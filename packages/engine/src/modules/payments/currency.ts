/**
 * Currencies. An issuer mints money up to the reserves confirmed by an independent attestor.
 * Licensing and pausing a currency take a proposal.
 */

import { Amount, type Digest, digestSchema, equalBytes, type Id, Nanos, trailing } from "@touchmark/core";
import { requireActing, requireWithin } from "../../execution/checks.ts";
import { type Context, event, operation } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import {
  bankCredit,
  bankCredits,
  type Currency,
  createCurrency,
  creditApprovals,
  creditedToday,
  currencies,
  currencyIssuer,
  dailyCredits,
  newCurrency,
  payerAccounts,
} from "../../records/payments.ts";
import { either, named } from "../../store/visibility.ts";
import { recordPayingCustomer } from "../identity/customer-limits.ts";
import { recordPayer } from "../identity/customer-recovery.ts";
import {
  addDependent,
  isImpartial,
  requireCandidate,
  requireImpartial,
  requireRole,
} from "../identity/guards.ts";
import { changeSupply, credit, DEBIT_CODES, debit, moneyFields } from "./money.ts";

const attestation = {
  ...moneyFields,
  until: Nanos.schema,
  digest: digestSchema,
  dailyLimit: trailing(Amount.schema),
};
const approval = { ...moneyFields, to: acct, credit: digestSchema };

const attested = event("currency.attested", 500, attestation, "public");
const approved = event("currency.approved", 2702, approval, currencyIssuer);
const minimumSet = event("currency.minimumSet", 2703, moneyFields, "public");
const minted = event(
  "currency.minted",
  501,
  { ...moneyFields, to: acct },
  either(named("to"), currencyIssuer),
);
const burned = event("currency.burned", 502, moneyFields, currencyIssuer);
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

function requireAttestor(ctx: Context, code: string): Currency {
  const currency = ctx.require(currencies, code);
  requireActing(ctx, currency.attestor);
  requireRole(ctx, ctx.acting, "attestor");
  // I-4: one registrar must not be able to stop all minting with an affiliation.
  check(isImpartial(ctx, ctx.acting, currency.issuer, ctx.now), "NOT_INDEPENDENT", {
    reason: "the attestor is linked to the issuer",
  });
  return currency;
}

export const attest = operation({
  name: "currency.attest",
  number: 500,
  fields: attestation,
  who: "The currency's attestor",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Attest the reserves behind a currency, which sets the limit for minting. You must be independent of the issuer. The attestation expires at `until`, which must be within the `attestationMax` parameter from now. `dailyLimit` changes how much bank credits can mint in a day without your approval.",
  events: [attested],
  by: ["key"],
  run(ctx, { currency: code, amount, until, digest, dailyLimit }) {
    const currency = requireAttestor(ctx, code);
    check(until > ctx.now, "DEADLINE_PASSED");
    requireWithin(ctx, until, "attestationMax");
    // The attested reserves may be less than the money in circulation. That shortfall stops minting.
    const limits = { attested: amount, attestedUntil: until, dailyLimit: dailyLimit ?? currency.dailyLimit };
    ctx.put(currencies, code, { ...currency, ...limits });
    ctx.emit(attested, { currency: code, amount, until, digest, dailyLimit });
  },
});

export const approveCredit = operation({
  name: "currency.approve",
  number: 2702,
  fields: approval,
  who: "The currency's attestor",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Let the issuer mint one bank credit beyond the daily limit, for exactly this recipient and amount. It replaces an earlier approval of that credit.",
  events: [approved],
  by: ["key"],
  run(ctx, { currency, amount, to, credit: id }) {
    requireAttestor(ctx, currency);
    ctx.put(creditApprovals, { currency, id }, { to, amount });
    ctx.emit(approved, { currency, amount, to, credit: id });
  },
});

/** BK-1, BK-10: the ledger remembers each credit and the day's total, whatever the issuer's server has lost. */
function recordCredit(ctx: Context, currency: string, id: Digest, to: Id<"acct">, amount: Amount): void {
  const key = { currency, id };
  check(ctx.get(bankCredits, key) === undefined, "CREDIT_MINTED");
  ctx.put(bankCredits, key, { to, amount });
  const allowed = ctx.get(creditApprovals, key);
  if (allowed !== undefined) ctx.remove(creditApprovals, key);
  if (allowed?.amount === amount && equalBytes(allowed.to, to)) return;
  const total = creditedToday(ctx.get(dailyCredits, { currency }), ctx.now) + amount;
  check(total <= ctx.require(currencies, currency).dailyLimit, "CREDIT_NOT_APPROVED");
  ctx.put(dailyCredits, { currency }, { at: ctx.now, amount: Amount.of(total) });
}

export const mint = operation({
  name: "currency.mint",
  number: 501,
  fields: { currency: currencyCode, to: acct, amount: Amount.schema, credit: trailing(bankCredit) },
  who: "The currency's issuer",
  rights: { staff: [], session: "bank", essential: false },
  description:
    "Mint money into an account. The currency must not be paused, and the new supply must be covered by an unexpired attestation of reserves. If `credit` names the bank credit that pays for the money, that credit can be minted only once, and above the daily limit only with the attestor's approval. A session must name a credit.",
  codes: [
    "AMOUNT_ZERO",
    "CURRENCY_PAUSED",
    "ATTESTATION_EXPIRED",
    "RESERVES_EXCEEDED",
    "BRIDGED_CURRENCY",
    "CREDIT_MINTED",
    "CREDIT_NOT_APPROVED",
  ],
  events: [minted],
  by: ["key", "session"],
  run(ctx, { currency: code, to, amount, credit: source }) {
    check(ctx.require(currencies, code).bridged !== true, "BRIDGED_CURRENCY");
    const currency = requireIssuer(ctx, code);
    check(amount > 0, "AMOUNT_ZERO");

    if (source !== undefined) recordCredit(ctx, code, source.id, to, amount);
    // BK-11: only a credit counts against the daily limit.
    else check(ctx.via === "key", "NOT_PERMITTED", { reason: "a session can mint only a bank credit" });

    // BK-2: anyone can pay into any account, so a small payment must not decide whose account it is.
    const payee = { account: to, currency: code };
    if (source?.payer !== undefined && amount > (ctx.get(payerAccounts, payee)?.amount ?? 0)) {
      ctx.put(payerAccounts, payee, { payer: source.payer, amount });
    }

    check(!currency.paused, "CURRENCY_PAUSED");
    check(ctx.now <= currency.attestedUntil, "ATTESTATION_EXPIRED");
    const supply = changeSupply(ctx, code, amount);
    if (supply > currency.attested) refuse("RESERVES_EXCEEDED", { supply, attested: currency.attested });

    credit(ctx, to, code, amount);
    recordPayingCustomer(ctx, to);
    if (source !== undefined) recordPayer(ctx, payee, amount, source);
    ctx.emit(minted, { currency: code, to, amount });
  },
});

export const burn = operation({
  name: "currency.burn",
  number: 502,
  fields: { currency: currencyCode, amount: Amount.schema },
  who: "The currency's issuer",
  rights: { staff: [], session: "never", essential: false },
  description: "Destroy money that is in your own account and not on hold, reducing the supply.",
  codes: DEBIT_CODES,
  events: [burned],
  by: ["key"],
  run(ctx, { currency: code, amount }) {
    requireIssuer(ctx, code);
    debit(ctx, ctx.acting, code, amount);
    changeSupply(ctx, code, -amount);
    ctx.emit(burned, { currency: code, amount });
  },
});

export const setMinimum = operation({
  name: "currency.setMinimum",
  number: 2703,
  fields: moneyFields,
  who: "The currency's issuer",
  rights: { staff: [], session: "never", essential: false },
  description: "Set the smallest amount that can be redeemed. Open redemptions are unaffected.",
  events: [minimumSet],
  by: ["key"],
  run(ctx, { currency, amount }) {
    ctx.put(currencies, currency, { ...requireIssuer(ctx, currency), minWithdrawal: amount });
    ctx.emit(minimumSet, { currency, amount });
  },
});

interface CurrencyLicence {
  readonly code: string;
  readonly issuer: Id<"acct">;
  readonly attestor: Id<"acct">;
  readonly decimals: number;
}

/** Executes `currency.license`: creates a currency with no supply or reserves. */
export function licenseCurrency(ctx: Context, { code, issuer, attestor, decimals }: CurrencyLicence): void {
  check(ctx.get(currencies, code) === undefined, "DUPLICATE");
  requireCandidate(ctx, issuer, "issuer");
  requireCandidate(ctx, attestor, "attestor");
  // I-4: a link that one registrar has recorded must not overrule the vote.
  requireImpartial(ctx, issuer, attestor);
  for (const id of [issuer, attestor]) addDependent(ctx, id);
  createCurrency(ctx, code, newCurrency(issuer, attestor, decimals));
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
