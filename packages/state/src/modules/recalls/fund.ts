/** RC-8: the escrow from which a recall pays refunds. */
import { Amount, type Id, integer, Nanos } from "@touchmark/core";
import { requireActing, requireWithin } from "../../engine/checks.ts";
import { type Context, event, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { postponeUntil } from "../../engine/timers/outages.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { holds } from "../../records/payments.ts";
import { type Recall, type RecallFund, recallFunds, recallId, recalls } from "../../records/recalls.ts";
import { named } from "../../store/visibility.ts";
import {
  addToHold,
  DEBIT_CODES,
  moneyFields,
  multiplyAmount,
  postHold,
  releaseHold,
  takeHold,
} from "../payments/money.ts";
import { emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { refunded } from "../unit-lifecycle/recall-events.ts";

export const funded = event(
  "recall.funded",
  1303,
  { recall: recallId, issuer: acct, ...moneyFields, perUnit: Amount.schema, until: Nanos.schema },
  named("issuer"),
);
/** The unused money went back to the issuer. */
export const fundReturned = event(
  "recall.fundReturned",
  1304,
  { recall: recallId, issuer: acct, ...moneyFields },
  named("issuer"),
);

export function requireOpenRecall(ctx: Context, id: Id<"rcll">): Recall {
  const recall = ctx.require(recalls, id);
  check(recall.status === "OPEN", "WRONG_STATUS", { reason: "the recall is withdrawn" });
  check(recall.cause === "recall", "WRONG_STATUS", { reason: `this is a ${recall.cause}, not a recall` });
  return recall;
}

export const fundEnds = timer({
  name: "recall.fundEnds",
  number: 1300,
  fields: { recall: recallId },
  description: "Return what is left of a recall's refund fund to the issuer.",
  events: [fundReturned],
  run(ctx, { recall }) {
    returnFund(ctx, recall);
  },
  postpone: (ctx, { recall }, by) => postponeUntil(ctx, recallFunds, recall, by),
  refund: (ctx, { recall }) => returnFund(ctx, recall),
});

function removeFund(ctx: Context, recall: Id<"rcll">, { until }: RecallFund): void {
  ctx.cancelTimer(fundEnds, until, { recall });
  ctx.remove(recallFunds, recall);
}

/** Does nothing if the recall has no fund. */
export function returnFund(ctx: Context, recall: Id<"rcll">): void {
  const record = ctx.get(recallFunds, recall);
  if (record === undefined) return;
  removeFund(ctx, recall, record);
  const amount = releaseHold(ctx, record.hold);
  const { issuer } = ctx.require(recalls, recall);
  ctx.emit(fundReturned, { recall, issuer, currency: record.currency, amount });
}

/** RC-9: the issuer pays for an offered refund in advance. Returns the fund's deadline. */
export function addOfferedRefund(ctx: Context, recall: Id<"rcll">, issuer: Id<"acct">): Nanos {
  const { hold, currency, perUnit, until } = ctx.require(recallFunds, recall);
  addToHold(ctx, hold, perUnit);
  ctx.emit(funded, { recall, issuer, currency, amount: perUnit, perUnit, until });
  return until;
}

export function payRefund(ctx: Context, recall: Id<"rcll">, unit: Id<"unit">, owner: Id<"acct">): void {
  const record = ctx.require(recallFunds, recall);
  const { hold, currency, perUnit: amount } = record;
  postHold(ctx, hold, owner, amount);
  if (ctx.get(holds, hold) === undefined) removeFund(ctx, recall, record);
  const { issuer } = ctx.require(recalls, recall);
  emitUnitEvent(ctx, refunded, { recall, unit, issuer, owner, currency, amount });
}

export const fund = operation({
  name: "recall.fund",
  number: 1304,
  fields: {
    recall: recallId,
    currency: currencyCode,
    perUnit: Amount.schema,
    units: integer(1, Number.MAX_SAFE_INTEGER),
    until: Nanos.schema,
  },
  who: "The recall's issuer",
  rights: { staff: [], withApproval: ["quality", "integration"], session: "scoped", essential: true },
  description:
    "Escrow a refund of `perUnit` for each of `units` units. What is left returns at `until`. To add to a fund, repeat its currency and `perUnit` with the same or a later deadline. A product made from a recalled lot needs an offer.",
  codes: [...DEBIT_CODES, "TERMS_CHANGED"],
  events: [funded],
  objects: (fields) => [fields.recall],
  run(ctx, { recall, currency, perUnit, units, until }) {
    const { issuer } = requireOpenRecall(ctx, recall);
    requireActing(ctx, issuer);
    requireWithin(ctx, until, "holdMax");
    const amount = multiplyAmount(perUnit, units);
    const before = ctx.get(recallFunds, recall);
    if (before !== undefined) {
      check(
        before.currency === currency && before.perUnit === perUnit && before.until <= until,
        "TERMS_CHANGED",
        { reason: "the open fund has other terms", amount: before.perUnit, currency: before.currency },
      );
      ctx.cancelTimer(fundEnds, before.until, { recall });
      addToHold(ctx, before.hold, amount);
    }
    const owner = { kind: "object", id: recall } as const;
    const hold = before?.hold ?? takeHold(ctx, { payer: issuer, currency, amount, owner });
    ctx.setTimer(fundEnds, until, { recall });
    ctx.put(recallFunds, recall, { currency, perUnit, hold, until });
    ctx.emit(funded, { recall, issuer, currency, amount, perUnit, until });
  },
});
