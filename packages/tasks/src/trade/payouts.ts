/** Who receives what from an order. The amounts come from the functions that the ledger settles with. */
import { Amount, type Id, type Nanos } from "@touchmark/core";
import {
  bpsOf,
  type Division,
  designVersions,
  dividePayment,
  escrowTotal,
  kits,
  type Order,
  type OrderOutcome,
  PAY_IN_FULL,
  type Ruling,
  type StateView,
  settlementOf,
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
    | "on shipping"
    | "on delivery"
    | "arbiter's fee"
    | "refund"
    | "forfeited bond";
  readonly amount: number;
  /** FI-2: the amount is owed under an invoice, and does not come from the escrow. */
  readonly isInvoiced?: true;
}

/** The payouts if every unit is delivered on time. They add up to the order's total. */
export function plannedPayouts(state: StateView, terms: Terms): readonly OrderPayout[] {
  const division = dividePayment(terms, { units: terms.quantity, tenderedAt: terms.dueAt }, PAY_IN_FULL);
  const thirdParties = [inspectionPayout(terms), ...terms.lines.map(linePayout)];
  return [...unitPayouts(state, terms, terms.quantity, division), ...thirdParties].filter(
    (it) => it.amount > 0,
  );
}

/**
 * The payouts if the order settles at `now`. The rest of the bond and of the buyer's reserve for the arbiter's
 * fee also returns to its payer, and is not listed.
 */
export function settlementPayouts(
  state: StateView,
  order: Order,
  ruling: Ruling,
  now: Nanos,
): readonly OrderPayout[] {
  const { terms } = order;
  const { payable, division } = settlementOf(order, ruling, now);
  const paid = unitPayouts(state, terms, payable.length, division);
  const makersPart = arbiterFeeOf(order) - bpsOf(arbiterFeeOf(order), ruling.feeOnBuyerBps);
  const forfeited = bpsOf(Amount.of(terms.bond - makersPart), ruling.bondBps);
  return [...paid, ...closingPayouts(order, paid, forfeited)].filter((it) => it.amount > 0);
}

/** everything that an order paid until it ended, without the bond and reserve that were returned. */
export function actualPayouts(state: StateView, order: Order, outcome: OrderOutcome): readonly OrderPayout[] {
  const { terms } = order;
  const isSettled = outcome.kind === "settled";
  const paid = isSettled ? unitPayouts(state, terms, outcome.units, outcome) : [];
  const forfeited = isSettled ? outcome.forfeited : outcome.reason === "defaulted" ? terms.bond : 0;
  return [...paid, ...paidFees(order), ...closingPayouts(order, paid, forfeited)].filter(
    (it) => it.amount > 0,
  );
}

function arbiterFeeOf({ ruling, terms }: Order): Amount {
  return ruling === undefined ? Amount.of(0) : terms.arbiterFee;
}

/** The payments to third parties that have already left the escrow. */
export function paidFees({ terms, isInspectionPaid, shippedAt, deliveredAt }: Order): readonly OrderPayout[] {
  const lines = terms.lines.filter(
    ({ when }) => (when === "shipped" ? shippedAt : deliveredAt) !== undefined,
  );
  return [...(isInspectionPaid ? [inspectionPayout(terms)] : []), ...lines.map(linePayout)];
}

function closingPayouts(
  order: Order,
  forUnits: readonly OrderPayout[],
  forfeited: number,
): readonly OrderPayout[] {
  const { terms, ruling } = order;
  const fromEscrow = [...paidFees(order), ...forUnits.filter((it) => !it.isInvoiced)];
  const refund = escrowTotal(terms) - payoutTotal(fromEscrow);
  return [
    { payee: terms.buyer, purpose: "refund", amount: refund },
    { payee: terms.buyer, purpose: "forfeited bond", amount: forfeited },
    { payee: ruling?.by, purpose: "arbiter's fee", amount: arbiterFeeOf(order) },
  ];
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

function inspectionPayout({ inspector, inspectionFee }: Terms): OrderPayout {
  return { payee: inspector, purpose: "inspection", amount: inspectionFee };
}

export function linePayout({ payee, amount, when }: Terms["lines"][number]): OrderPayout {
  return { payee, purpose: when === "shipped" ? "on shipping" : "on delivery", amount };
}
