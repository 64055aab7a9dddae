/** Who receives what from an order. The amounts come from the functions that the ledger settles with. */
import { Amount, type Id } from "@touchmark/core";
import {
  type Division,
  designVersions,
  escrowTotal,
  kits,
  type Order,
  type OrderOutcome,
  overdueRefund,
  plannedDivision,
  type Settlement,
  type StateView,
  splitAmongAuthors,
  type Terms,
} from "@touchmark/state";

type OrderSettled = Extract<OrderOutcome, { kind: "settled" }>;

export interface OrderPayout {
  /** Absent for the community fund, and for the maker of an RFQ that has no winner yet. */
  readonly payee: Id<"acct"> | undefined;
  readonly purpose:
    | "maker"
    | "shipping"
    | "tax"
    | "royalty"
    | "kit fee"
    | "community fund"
    | "inspection"
    | "arbiter's fee"
    | "refund"
    | "early refund"
    | "compensation";
  readonly amount: number;
  /** FI-2: the amount is owed under an invoice, and does not come from the escrow. */
  readonly isInvoiced?: true;
}

/** The payouts if every unit is delivered on time. They add up to the order's total. */
export function plannedPayouts(state: StateView, terms: Terms): readonly OrderPayout[] {
  const forUnits = unitPayouts(state, terms, terms.quantity, plannedDivision(terms));
  return [...forUnits, inspectionPayout(terms, terms.inspectionFee)].filter((it) => it.amount > 0);
}

/** The rest of the bond and of the buyer's reserve for the arbiter's fee also returns to its payer, and is not listed. */
export function settlementPayouts(
  state: StateView,
  order: Order,
  { payable, division, inspection, forfeited }: Settlement,
): readonly OrderPayout[] {
  const forUnits = unitPayouts(state, order.terms, payable.length, division);
  return closingPayouts(order, forUnits, { inspection, forfeited });
}

/** everything that an order paid until it ended, without the bond and reserve that were returned. */
export function actualPayouts(state: StateView, order: Order, outcome: OrderOutcome): readonly OrderPayout[] {
  if (outcome.kind === "settled") {
    return closingPayouts(order, unitPayouts(state, order.terms, outcome.units, outcome), outcome);
  }
  const inspection = outcome.reason === "agreed" ? order.inspectionEarned : 0;
  return cancellationPayouts(order.terms, inspection);
}

export function cancellationPayouts(terms: Terms, inspection: number): readonly OrderPayout[] {
  const refund = { payee: terms.buyer, purpose: "refund", amount: escrowTotal(terms) - inspection } as const;
  return [inspectionPayout(terms, inspection), refund].filter((it) => it.amount > 0);
}

function closingPayouts(
  order: Order,
  forUnits: readonly OrderPayout[],
  { inspection, forfeited }: Pick<Settlement, "inspection" | "forfeited">,
): readonly OrderPayout[] {
  const { terms, ruling, units } = order;
  // an order can settle without all of its units only after it has become overdue.
  const early = units.length < terms.quantity ? overdueRefund(order) : 0;
  const refund =
    escrowTotal(terms) - early - inspection - payoutTotal(forUnits.filter((it) => !it.isInvoiced));
  const payouts: readonly OrderPayout[] = [
    ...forUnits,
    inspectionPayout(terms, inspection),
    { payee: terms.buyer, purpose: "early refund", amount: early },
    { payee: terms.buyer, purpose: "refund", amount: refund },
    { payee: terms.buyer, purpose: "compensation", amount: forfeited },
    { payee: ruling?.by, purpose: "arbiter's fee", amount: ruling === undefined ? 0 : terms.arbiterFee },
  ];
  return payouts.filter((it) => it.amount > 0);
}

export function payoutTotal(items: readonly OrderPayout[]): number {
  return items.reduce((sum, it) => sum + it.amount, 0);
}

function unitPayouts(
  state: StateView,
  terms: Terms,
  units: number,
  division: Pick<Division, "earned" | "kitFee" | "fund"> & Pick<OrderSettled, "charges">,
): readonly OrderPayout[] {
  const royalties = terms.table.flatMap(({ version: id, amount }) => {
    const version = state.get(designVersions, id);
    return version === undefined ? [] : splitAmongAuthors(version, Amount.of(amount * units));
  });
  const kitAuthor = terms.kit && state.get(kits, terms.kit)?.author;
  return [
    {
      payee: terms.maker,
      purpose: "maker",
      amount: division.earned,
      ...(terms.paymentTerms && { isInvoiced: true }),
    },
    { payee: terms.maker, purpose: "shipping", amount: division.charges?.shipping ?? 0 },
    { payee: terms.maker, purpose: "tax", amount: division.charges?.tax ?? 0 },
    ...royalties.map((it) => ({ ...it, purpose: "royalty" }) as const),
    { payee: kitAuthor, purpose: "kit fee", amount: division.kitFee },
    { payee: undefined, purpose: "community fund", amount: division.fund },
  ];
}

function inspectionPayout({ inspector }: Terms, amount: number): OrderPayout {
  return { payee: inspector, purpose: "inspection", amount };
}
