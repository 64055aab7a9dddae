/** Terms that both change while units are made. Money that is held follows at once, so that the escrow always has E. */
import {
  Amount,
  digestSchema,
  type Id,
  integer,
  list,
  Nanos,
  optional,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { needVerified } from "../identity/guards.ts";
import { releaseQuota, reserveQuota } from "../licences/quota.ts";
import { addToHold, releaseHold } from "../payments/money.ts";
import { holdFor, leftIn } from "./escrow.ts";
import { amended } from "./events.ts";
import { replaceOrder, retie } from "./lifecycle.ts";
import { checkTerms } from "./placement.ts";
import { countUnits, missingUnits } from "./progress.ts";
import { LINES_MAX, line, ORDER_UNITS_MAX, type Order, orders, type Terms } from "./records.ts";
import { escrowOf, failBy } from "./terms.ts";

/** All that may change, as it is to be. */
export const amendment = tuple({
  qty: integer(1, ORDER_UNITS_MAX),
  unitPrice: Amount.schema,
  dueAt: Nanos.schema,
  lateMax: Nanos.schema,
  inspectionFee: Amount.schema,
  lines: list(line, 0, LINES_MAX),
  configDigest: optional(digestSchema),
});
export type Amendment = ValueOf<typeof amendment>;

/** Both have agreed. Declare events `moved`, `amended` and `paid`. */
export function amend(ctx: Context, id: Id<"ordr">, change: Amendment): void {
  const order = ctx.need(orders, id);
  const { terms: before } = order;
  // Approving is open to the suspended as a way out, and this is none.
  for (const party of [before.buyer, before.maker]) needVerified(ctx, party);
  const terms: Terms = { ...before, ...change };
  // Of lines none is paid before the units leave, and then nothing is amended.
  const touchesFee = change.inspectionFee !== before.inspectionFee;
  check(!(order.isInspectionPaid && touchesFee), "ALREADY_PAID");
  checkTerms(ctx, terms);
  const missing = missingUnits(ctx, { ...order, terms });
  if (missing < 0) refuse("QUANTITY_EXCEEDED", { missing });
  retie(ctx, before, terms);
  const escrow = adjustEscrow(ctx, id, order, terms);
  const quota = adjustQuota(ctx, id, order, terms);
  replaceOrder(ctx, id, { ...order, terms, escrow, quota, until: failBy(terms) });
  const { version, currency, unitPrice, qty, dueAt } = terms;
  ctx.emit(amended, { order: id, version, currency, unitPrice, qty, escrow: escrowOf(terms), dueAt });
  if (order.status === "MAKING") countUnits(ctx, id);
}

function adjustEscrow(ctx: Context, id: Id<"ordr">, { terms, escrow }: Order, after: Terms): Order["escrow"] {
  const [was, is] = [escrowOf(terms), escrowOf(after)];
  const { buyer: payer, currency } = terms;
  if (escrow === undefined) {
    return holdFor(ctx, id, { payer, currency, amount: Amount.of(Math.max(0, is - was)), from: undefined });
  }
  if (is > was) addToHold(ctx, escrow, Amount.of(is - was));
  if (is < was) releaseHold(ctx, escrow, Amount.of(was - is));
  return leftIn(ctx, escrow) === 0 ? undefined : escrow;
}

/** Quota for units that are no longer wanted is free again; for more units more is reserved. */
function adjustQuota(ctx: Context, id: Id<"ordr">, { terms, licence, quota }: Order, after: Terms): number {
  if (licence === undefined) return 0;
  const more = after.qty - terms.qty;
  const { maker, version } = terms;
  if (more > 0) reserveQuota(ctx, licence, { maker, version, order: id, test: false }, more);
  const back = Math.min(quota, Math.max(0, -more));
  if (back > 0) releaseQuota(ctx, licence, { units: back, test: false });
  return quota + Math.max(0, more) - back;
}
