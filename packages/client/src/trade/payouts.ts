/** N-221: who receives what from an order. The amounts come from the functions that the ledger settles with. */
import { Amount, type Id, type Nanos } from "@touchmark/core";
import {
  bpsOf,
  type Division,
  designVersions,
  dividePayment,
  kits,
  type Order,
  PAY_IN_FULL,
  type Ruling,
  type StateView,
  settlementOf,
  splitAmongAuthors,
  type Terms,
} from "@touchmark/state";

export interface OrderPayout {
  /** Absent for the community fund, and for the maker of an RFQ that has no winner yet. */
  readonly payee: Id<"acct"> | undefined;
  readonly purpose:
    | "maker"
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
}

/** The payouts if every unit is delivered on time. They add up to the escrow. */
export function plannedPayouts(state: StateView, terms: Terms): readonly OrderPayout[] {
  const division = dividePayment(terms, { units: terms.qty, tenderedAt: terms.dueAt }, PAY_IN_FULL);
  const thirdParties = [inspectionPayout(terms), ...terms.lines.map(linePayout)];
  return [...unitPayouts(state, terms, terms.qty, division), ...thirdParties].filter((it) => it.amount > 0);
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
  const unpaidFees = [
    ...(order.isInspectionPaid ? [] : [inspectionPayout(terms)]),
    ...terms.lines.filter(
      ({ when }) => (when === "shipped" ? order.shippedAt : order.deliveredAt) === undefined,
    ),
  ];
  const refund = terms.qty * terms.unitPrice + totalOf(unpaidFees) - totalOf(paid);
  const arbiterFee = order.ruling === undefined ? Amount.of(0) : terms.arbiterFee;
  const makersPart = arbiterFee - bpsOf(arbiterFee, ruling.feeOnBuyerBps);
  const forfeited = bpsOf(Amount.of(terms.bond - makersPart), ruling.bondBps);
  const others: readonly OrderPayout[] = [
    { payee: terms.buyer, purpose: "refund", amount: refund },
    { payee: terms.buyer, purpose: "forfeited bond", amount: forfeited },
    { payee: order.ruling?.by, purpose: "arbiter's fee", amount: arbiterFee },
  ];
  return [...paid, ...others].filter((it) => it.amount > 0);
}

function totalOf(items: readonly { readonly amount: number }[]): number {
  return items.reduce((sum, it) => sum + it.amount, 0);
}

function unitPayouts(
  state: StateView,
  terms: Terms,
  units: number,
  division: Division,
): readonly OrderPayout[] {
  const royalties = terms.table.flatMap(({ version: id, amount }) => {
    const version = state.get(designVersions, id);
    return version === undefined ? [] : splitAmongAuthors(version, Amount.of(amount * units));
  });
  const kitAuthor = terms.kit && state.get(kits, terms.kit)?.author;
  return [
    { payee: terms.maker, purpose: "maker", amount: division.earned },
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
