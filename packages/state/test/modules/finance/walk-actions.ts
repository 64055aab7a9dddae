import { Amount, DAY, type Id } from "@touchmark/core";
import { balances, hasRole } from "@touchmark/engine";
import { ADVANCE_ORDER_STATUSES } from "../../../src/modules/finance/advances.ts";
import type { financeModule } from "../../../src/modules/finance/module.ts";
import { makerShare } from "../../../src/modules/trade/orders/terms.ts";
import {
  type Advance,
  advances,
  invoices,
  type Receivable,
  receivables,
} from "../../../src/records/finance.ts";
import { type Order, orderProposals, orders } from "../../../src/records/orders.ts";
import {
  claimant,
  invoiceActions,
  invoiceStatus,
  isInDefault,
  onReceivable,
} from "../../walk/actions/invoices.ts";
import { drawLateInterest, orderActions, pickBuyer } from "../../walk/actions/orders.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../../walk/world.ts";

const LARGE_MARGIN = 50;

/** A financier, usually one that can pay. */
function pickFinancier(world: World, currency: string): Id<"acct"> {
  const funded = world.pickLikely(
    balances,
    ({ free }, at) =>
      at.currency === currency && free >= 5 && hasRole(world.participant(at.account), "financier", world.now),
  );
  return funded?.[0].account ?? world.withRole("financier");
}

/** Mostly low enough for the participants of a walk to afford. */
function priceUpTo(world: World, max: number): Amount {
  return world.chance(0.8) ? Amount.of(Math.min(max, world.prng.between(1, 5))) : world.amountNear(max);
}

function offer(world: World): WalkAction | undefined {
  const isTaken = world.chance(0.15);
  const fits = (it: Receivable) =>
    invoiceStatus(world, it) === "OPEN" && isTaken === ((it.offer ?? it.pledge) !== undefined);
  const indivisible = world.pickMatching(receivables, (it) => fits(it) && it.partsMax === 1 && it.amount > 1);
  const found = (world.chance(0.2) ? indivisible : undefined) ?? world.pickLikely(receivables, fits);
  if (found === undefined) return undefined;
  const [receivable, record] = found;
  // Leaving a small rest uses up the right to split it further.
  const amount = world.amountNear(
    world.pick([record.amount, record.amount, Math.max(1, record.amount - 2), 2]),
  );
  const repayment = world.chance(0.4) ? world.amountNear(amount) : undefined;
  const isFinanced = repayment !== undefined || world.chance(0.3);
  return world.by(record.holder, {
    kind: "receivable.offer",
    receivable,
    to: isFinanced ? pickFinancier(world, record.currency) : pickBuyer(world, record.currency)[0],
    amount,
    price: isFinanced ? priceUpTo(world, repayment ?? amount) : Amount.of(world.prng.below(2)),
    repayment,
    hasRecourse: world.chance(0.6),
    until: world.chance(0.9) ? world.after(30n * DAY) : world.deadline(DAY),
  });
}

function accept(world: World): WalkAction | undefined {
  const found = world.pickLikely(
    receivables,
    (it) => it.offer !== undefined && world.now <= it.offer.until && invoiceStatus(world, it) === "OPEN",
  );
  if (found?.[1].offer === undefined) return undefined;
  const [receivable, { holder: from, amount }] = found;
  const { to, price, repayment, hasRecourse } = found[1].offer;
  return world.by(to, { kind: "receivable.accept", receivable, from, amount, price, repayment, hasRecourse });
}

function isFinanceable({ status }: Order): boolean {
  return ADVANCE_ORDER_STATUSES.some((it) => it === status);
}

function request(world: World): WalkAction | undefined {
  const found = world.pickLikely(
    orders,
    (it) =>
      isFinanceable(it) &&
      it.advance === undefined &&
      (it.terms.paymentTerms === undefined || world.chance(0.1)),
  );
  if (found === undefined) return undefined;
  const [order, { terms }] = found;
  const repayment = world.amountNear(makerShare(terms));
  return world.by(terms.maker, {
    kind: "advance.request",
    order,
    financier: pickFinancier(world, terms.currency),
    amount: priceUpTo(world, repayment),
    repayment,
    lateInterest: drawLateInterest(world),
  });
}

function onAdvance(
  kind: `advance.${"cancel" | "fund" | "repay"}`,
  status: Advance["status"],
  ...senders: readonly ("maker" | "financier")[]
) {
  return (world: World): WalkAction | undefined => {
    const found = world.pickLikely(advances, (it) => it.status === status);
    return found && world.by(found[1][world.pick(senders)], { kind, advance: found[0] });
  };
}

function consent(world: World): WalkAction | undefined {
  const found = world.pickLikely(
    advances,
    (it) => it.status === "FUNDED" && world.find(orderProposals, it.order) !== undefined,
  );
  if (found === undefined) return undefined;
  const [advance, { order, financier }] = found;
  const proposal = world.find(orderProposals, order) ?? { kind: "cancel" };
  return world.by(financier, { kind: "advance.consent", advance, proposal });
}

/** Steps towards cancelling a financed order by agreement, which is the quickest way to an invoice. */
function cancelFinanced(world: World): WalkAction | undefined {
  const found = world.pickMatching(advances, (it) => it.status === "FUNDED");
  const record = found && world.find(orders, found[1].order);
  if (found === undefined || record === undefined) return undefined;
  const [{ order }, { buyer, maker }] = [found[1], record.terms];
  const proposal = world.find(orderProposals, order);
  if (proposal === undefined) {
    const { inspectionEarned, handovers } = record;
    return world.by(maker, {
      kind: "order.propose",
      order,
      proposal: { kind: "cancel", inspectionEarned, handovers },
    });
  }
  if (record.proposal?.hasConsent !== true && world.chance(0.8)) return consent(world);
  const other = isSame(record.proposal?.by, buyer) ? maker : buyer;
  return world.by(other, { kind: "order.approve", order, proposal });
}

const cancelRequest = onAdvance("advance.cancel", "REQUESTED", "maker", "financier");

/** A request is answered soon after it is made, so some answers must be cancellations. */
function answerRequest(world: World): WalkAction | undefined {
  const funding = onAdvance("advance.fund", "REQUESTED", "financier")(world);
  return funding !== undefined && world.chance(0.25) ? cancelRequest(world) : funding;
}

/** Gives a financier or a maker some money, because the mints at the start of a walk seldom choose one. */
function giveCapital(world: World): WalkAction | undefined {
  const currency = world.currency();
  const [from, cash] = pickBuyer(world, currency);
  if (cash === 0) return undefined;
  const amount = world.amountUpTo(Math.min(cash, 60));
  return world.by(from, {
    kind: "pay.transfer",
    to: world.withRole(world.pick(["financier", "maker"])),
    currency,
    amount,
  });
}

/** A debtor gives its money away, so that it defaults. */
function emptyAccount(world: World): WalkAction | undefined {
  const found = world.pickMatching(invoices, (it) => it.status === "OPEN");
  if (found === undefined) return undefined;
  const { debtor: account, currency } = found[1];
  const amount = world.find(balances, { account, currency })?.free;
  return amount
    ? world.by(account, { kind: "pay.transfer", to: world.otherThan(account), currency, amount })
    : undefined;
}

/** An order in escrow whose maker's share is large enough to split 32 ways. */
function placeLargeOrder(world: World): WalkAction | undefined {
  const action = orderActions["order.place"][1](world);
  if (action?.op.kind !== "order.place" || action.op.agreement.paymentTerms !== undefined) return undefined;
  const unitPrice = Amount.of(Math.min(Amount.max, action.op.unitPrice + LARGE_MARGIN));
  return { ...action, op: { ...action.op, unitPrice } };
}

const STEPS = [
  "order.accept",
  "order.accept",
  "advance.request",
  "advance.request",
  "advance.fund",
  "advance.fund",
  "receivable.offer",
  "receivable.offer",
  "receivable.accept",
  "receivable.accept",
  "receivable.claimRecourse",
  "receivable.redeem",
  "receivable.waive",
] as const;

/** Without this bias, few walks would issue an invoice, and fewer would trade one or see it default. */
export function advanceFinance(world: World): WalkAction | undefined {
  if (world.chance(0.45))
    return world.pick([giveCapital, placeLargeOrder, emptyAccount, cancelFinanced, cancelFinanced])(world);
  return { ...orderActions, ...invoiceActions, ...financeActions }[world.pick(STEPS)][1](world);
}

export const financeActions: ActionTable<keyof (typeof financeModule)["operations"]> = {
  "receivable.offer": [10, offer],
  "receivable.accept": [14, accept],
  "receivable.rescind": [
    1,
    onReceivable(
      (receivable) => ({ kind: "receivable.rescind", receivable }),
      (it) => it.offer !== undefined,
      (it, world) => world.pick([it.holder, it.offer?.to ?? it.holder]),
    ),
  ],
  "receivable.redeem": [
    0.7,
    onReceivable(
      (receivable) => ({ kind: "receivable.redeem", receivable }),
      (it) => it.pledge !== undefined,
      (it) => it.holder,
    ),
  ],
  "receivable.claimRecourse": [
    2,
    onReceivable((receivable) => ({ kind: "receivable.claimRecourse", receivable }), isInDefault, claimant),
  ],
  "advance.request": [6, request],
  "advance.cancel": [0.7, cancelRequest],
  "advance.fund": [8, answerRequest],
  "advance.consent": [2, consent],
  "advance.repay": [0.7, onAdvance("advance.repay", "FUNDED", "maker")],
};
