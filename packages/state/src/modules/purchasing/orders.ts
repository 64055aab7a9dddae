/** PO-1 to PO-6: purchase orders. See docs/spec/manufacturing/modules/purchasing.md. */
import { Amount, equalBytes, type Id, list, optional, Quantity, trailing, tuple } from "@touchmark/core";
import {
  acct,
  type Context,
  changeUsage,
  check,
  choice,
  closeObject,
  countSchema,
  currencies,
  event,
  isSameId,
  named,
  openObject,
  operation,
  refuse,
  requireActing,
  requireVerified,
} from "@touchmark/engine";
import { approveBill } from "../../shared/bills/approved-bills.ts";
import { purchaseChanged } from "../../shared/stock/purchase-events.ts";
import { fixUnit } from "../designs/part-units.ts";
import { checkPaymentTerms, requireNoDefault } from "../invoices/issuing.ts";
import { commitBuyer, promiseGoods } from "./payment.ts";
import {
  addedAmount,
  committedTotal,
  hiddenPricesSchema,
  isPurchaseOpen,
  type LineTerms,
  lineTermsFields,
  maxDelivery,
  PURCHASE_LINES_MAX,
  type PurchaseChange,
  type PurchaseOrder,
  purchaseChange,
  purchaseOrderId,
  purchaseOrders,
  purchaseReferences,
  purchaseStatus,
  purchaseTermsFields,
  toleranceField,
  tradeReference,
} from "./records.ts";

const ZERO = Quantity.of(0);
const PRICE_FIELDS = ["amount", "per", "vatBps"] as const;

const eventFields = { purchase: purchaseOrderId, buyer: acct, supplier: optional(acct) } as const;
const PARTIES = named("buyer", "supplier");
const created = event("purchase.created", 3240, { ...eventFields, reference: tradeReference }, PARTIES);
const confirmed = event("purchase.confirmed", 3241, eventFields, PARTIES);
const proposed = event("purchase.proposed", 3242, { ...eventFields, by: acct }, PARTIES);
const proposalDropped = event("purchase.proposalDropped", 3243, { ...eventFields, by: acct }, PARTIES);
export const purchaseEnded = event(
  "purchase.ended",
  3245,
  { ...eventFields, status: purchaseStatus },
  PARTIES,
);

function eventOf(purchase: Id<"pord">, { buyer, supplier }: PurchaseOrder) {
  return { purchase, buyer, supplier };
}

const objects = (fields: { readonly purchase: Id<"pord"> }) => [fields.purchase];

/** Returns an order of the acting buyer or supplier that has one of these statuses. */
export function requirePurchase(
  ctx: Context,
  id: Id<"pord">,
  ...expected: readonly PurchaseOrder["status"][]
): PurchaseOrder {
  const order = ctx.require(purchaseOrders, id);
  const { buyer, supplier, status } = order;
  requireActing(ctx, buyer, supplier);
  check(expected.includes(status), "WRONG_STATUS", { status, expected: expected.join(" or ") });
  return order;
}

function endPurchase(
  ctx: Context,
  id: Id<"pord">,
  order: PurchaseOrder,
  status: PurchaseOrder["status"],
): void {
  ctx.put(purchaseOrders, id, { ...order, proposal: undefined, status });
  closeObject(ctx, order.buyer);
  ctx.emit(purchaseEnded, { ...eventOf(id, order), status });
}

/** Writes the order, and completes it if every line has been received. */
export function putPurchase(ctx: Context, id: Id<"pord">, order: PurchaseOrder): void {
  const isComplete = isPurchaseOpen(order) && order.lines.every((it) => it.received >= it.quantity);
  if (isComplete) endPurchase(ctx, id, order, "COMPLETED");
  else ctx.put(purchaseOrders, id, order);
}

/** CO-3, RT-3: writes an order whose received quantities have fallen. If a line is short, it can reopen. */
export function putLoweredPurchase(
  ctx: Context,
  id: Id<"pord">,
  order: PurchaseOrder,
  mayReopen = true,
): void {
  const isReopened =
    mayReopen && order.status === "COMPLETED" && order.lines.some((it) => it.received < it.quantity);
  // A limit would block a correction, or show the buyer's usage to its supplier. The excess is bounded, because
  // each reopening needs an open lot or shipment of the buyer.
  if (isReopened) changeUsage(ctx, order.buyer, "openObjects", 1);
  ctx.emit(purchaseChanged, eventOf(id, order));
  putPurchase(ctx, id, isReopened ? { ...order, status: "CONFIRMED" } : order);
}

/** PO-4: adds to a line's delivered quantities. A member never exceeds the ordered quantity and its tolerance. */
export function withDelivery(
  order: PurchaseOrder,
  index: number,
  added: { readonly inTransit: number; readonly received: number },
): PurchaseOrder {
  const line = order.lines[index] ?? refuse("LINE_MISMATCH");
  const inTransit = line.inTransit + added.inTransit;
  const received = line.received + added.received;
  if (order.supplier !== undefined) requireOrdered(line, inTransit + received);
  check(Quantity.is(received), "OVERFLOW");
  const delivered = { inTransit: Quantity.of(inTransit), received: Quantity.of(received) };
  return { ...order, lines: order.lines.with(index, { ...line, ...delivered }) };
}

function requireOrdered(line: LineTerms, delivered: number): void {
  check(delivered <= maxDelivery(line), "LINE_EXCEEDED", { version: line.version, ordered: line.quantity });
}

function checkTerm(condition: boolean, reason: string): void {
  check(condition, "PURCHASE_TERMS", { reason });
}

function checkLines(ctx: Context, order: PurchaseOrder): void {
  const { lines, payment, hiddenPrices } = order;
  const isPaidOutside = payment.kind === "outside";
  checkTerm(isPaidOutside || hiddenPrices === undefined, "hidden prices need payment outside the ledger");
  for (const line of lines) {
    fixUnit(ctx, line.version);
    if (line.price === undefined) {
      checkTerm(isPaidOutside, "payment on the ledger needs a price on every line");
    } else {
      checkTerm(hiddenPrices === undefined, "a line shows a price although prices are hidden");
    }
  }
  check(Amount.is(committedTotal(lines)), "OVERFLOW");
}

function checkSupplier(
  ctx: Context,
  { buyer, supplier, outsideSupplier, payment, lines }: PurchaseOrder,
): void {
  checkTerm((supplier === undefined) !== (outsideSupplier === undefined), "name exactly one supplier");
  if (supplier === undefined) {
    checkTerm(payment.kind === "outside", "an outside supplier is paid outside the ledger");
    return;
  }
  check(!equalBytes(buyer, supplier), "SAME_PARTY");
  requireVerified(ctx, supplier);
  checkTerm(
    lines.every((it) => it.received === 0),
    "only an outside supplier's order can start as received",
  );
}

export const create = operation({
  name: "purchase.create",
  number: 3240,
  fields: {
    ...purchaseTermsFields,
    hiddenPrices: hiddenPricesSchema,
    lines: list(
      tuple({ ...lineTermsFields, received: Quantity.schema, ...toleranceField }),
      1,
      PURCHASE_LINES_MAX,
    ),
    endedAs: trailing(choice(["COMPLETED", "CLOSED", "CANCELLED"])),
  },
  who: "A verified participant, as the buyer",
  // PO-2: not daily work, because no session's limit bounds what the order commits the buyer to.
  rights: { staff: ["buyer", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The highest total, with late interest. Without prices it needs an approver" },
  isImport: true,
  description:
    "Place a purchase order. Payment on the ledger needs your own key or a staff member within its limit, and no invoice in default. An order with an outside supplier is confirmed at once, and can start with received quantities. With `endedAs`, it records a past order.",
  codes: ["REFERENCE_USED", "PURCHASE_TERMS", "LINE_EXCEEDED", "QUANTITY_ZERO", "SAME_PARTY", "IN_DEFAULT"],
  events: [created, purchaseEnded],
  run(ctx, { reference, supplier, outsideSupplier, currency, payment, hiddenPrices, lines, endedAs }) {
    const buyer = ctx.acting;
    requireVerified(ctx, buyer);
    check(ctx.get(purchaseReferences, { buyer, reference }) === undefined, "REFERENCE_USED", { reference });
    for (const line of lines) check(line.quantity > 0, "QUANTITY_ZERO");

    const order: PurchaseOrder = {
      buyer,
      reference,
      supplier,
      outsideSupplier,
      currency,
      payment,
      hiddenPrices,
      lines: lines.map((it) => ({ ...it, inTransit: ZERO })),
      placedAt: ctx.now,
      revision: 0,
      proposal: undefined,
      status: endedAs ?? (supplier === undefined ? "CONFIRMED" : "PLACED"),
    };

    // PO-6: a buyer must not invent a member's history.
    checkTerm(
      endedAs === undefined || supplier === undefined,
      "only an outside supplier's order can start as ended",
    );
    checkTerm(
      endedAs !== "COMPLETED" || lines.every((it) => it.received >= it.quantity),
      "a completed order must be received in full",
    );
    checkSupplier(ctx, order);
    checkLines(ctx, order);
    if (isPurchaseOpen(order)) for (const line of lines) requireOrdered(line, line.received);
    if (payment.kind !== "outside") ctx.require(currencies, currency);
    if (payment.kind === "invoice") checkPaymentTerms(ctx, payment.terms);

    commitBuyer(ctx, order, committedTotal(lines));
    // PO-1: nothing is counted against the supplier, so unwanted orders cost it nothing.
    if (endedAs === undefined) openObject(ctx, buyer);

    const id = ctx.newTrackedId("pord");
    ctx.put(purchaseReferences, { buyer, reference }, id);
    ctx.emit(created, { ...eventOf(id, order), reference });
    putPurchase(ctx, id, order);
    if (endedAs !== undefined) ctx.emit(purchaseEnded, { ...eventOf(id, order), status: endedAs });
  },
});

export const confirm = operation({
  name: "purchase.confirm",
  number: 3241,
  fields: { purchase: purchaseOrderId },
  who: "The supplier",
  // PO-1: a confirmed order lets staff despatch stock, whatever its prices.
  rights: { staff: ["integration"], withApproval: ["production"], session: "scoped", essential: false },
  staffCost: { counted: "A transfer without a quantity" },
  isDisposal: true,
  description: "Confirm a purchase order as it was placed. A proposed change stays open.",
  events: [confirmed],
  objects,
  run(ctx, { purchase: id }) {
    const order = requirePurchase(ctx, id, "PLACED");
    requireActing(ctx, order.supplier);
    ctx.put(purchaseOrders, id, { ...order, status: "CONFIRMED" });
    for (const { version } of order.lines) approveBill(ctx, version, order.placedAt);
    ctx.emit(confirmed, eventOf(id, order));
  },
});

/** PO-3: the order after a change. Shipments refer to lines by index, so a line keeps its place and its part. */
function withChange(ctx: Context, order: PurchaseOrder, change: PurchaseChange): PurchaseOrder {
  checkTerm(change.lines.length >= order.lines.length, "to remove a line, set its quantity to zero");
  const lines = change.lines.map((terms, index) => {
    const before = order.lines[index];
    if (before === undefined) return { ...terms, inTransit: ZERO, received: ZERO };
    checkTerm(equalBytes(terms.version, before.version), "a line's part cannot change");
    const isSamePrice = PRICE_FIELDS.every((it) => terms.price?.[it] === before.price?.[it]);
    checkTerm(
      isSamePrice || before.inTransit + before.received === 0,
      "a line with deliveries keeps its price",
    );
    // PO-6: an accepted excess does not block other changes.
    requireOrdered(terms, Math.min(before.inTransit + before.received, maxDelivery(before)));
    return { ...before, ...terms, toleranceBps: terms.toleranceBps };
  });
  const after: PurchaseOrder = { ...order, ...change, lines, proposal: undefined, status: "CONFIRMED" };
  checkLines(ctx, after);
  return after;
}

/** PO-2: the cost of added quantities and higher prices. A reduction offsets neither, as it also removes goods. */
function raisedAmount(order: PurchaseOrder, { lines }: PurchaseChange): number {
  return lines.reduce((sum, line, index) => {
    const before = order.lines[index];
    const quantity = maxDelivery(line);
    const offset = before?.returned ?? 0;
    const committed = addedAmount(
      before?.price,
      offset,
      Math.min(quantity, before ? maxDelivery(before) : 0),
    );
    return sum + Math.max(0, addedAmount(line.price, offset, quantity) - committed);
  }, 0);
}

const CHANGE_CODES = ["TERMS_CHANGED", "PURCHASE_TERMS", "LINE_EXCEEDED", "IN_DEFAULT"] as const;

export const propose = operation({
  name: "purchase.propose",
  number: 3242,
  fields: { purchase: purchaseOrderId, revision: countSchema, change: optional(purchaseChange) },
  who: "The buyer or the supplier",
  rights: {
    staff: ["integration"],
    withApproval: ["buyer", "production"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "The buyer's increase. For the supplier, a transfer without a quantity" },
  description:
    "Propose new lines for the current `revision` of an open purchase order, replacing any earlier proposal. Without `change`, withdraw or reject the proposal. With an outside supplier, the change applies at once.",
  codes: CHANGE_CODES,
  events: [proposed, proposalDropped, purchaseChanged, purchaseEnded],
  objects,
  run(ctx, { purchase: id, revision, change }) {
    const before = requirePurchase(ctx, id, "PLACED", "CONFIRMED");
    check(revision === before.revision, "TERMS_CHANGED");

    const order = { ...before, revision: revision + 1 };
    const by = ctx.acting;
    if (change === undefined) {
      check(order.proposal !== undefined, "WRONG_STATUS", { reason: "no change is proposed" });
      ctx.put(purchaseOrders, id, { ...order, proposal: undefined });
      ctx.emit(proposalDropped, { ...eventOf(id, order), by });
      return;
    }

    const after = withChange(ctx, order, change);
    if (equalBytes(by, order.buyer)) commitBuyer(ctx, order, raisedAmount(order, change));
    else promiseGoods(ctx);
    if (order.supplier === undefined) {
      ctx.emit(purchaseChanged, eventOf(id, order));
      putPurchase(ctx, id, after);
      return;
    }

    ctx.put(purchaseOrders, id, { ...order, proposal: { by, change } });
    ctx.emit(proposed, { ...eventOf(id, order), by });
  },
});

export const agree = operation({
  name: "purchase.agree",
  number: 3243,
  fields: { purchase: purchaseOrderId, revision: countSchema },
  who: "The party that did not propose the change",
  rights: {
    staff: ["integration"],
    withApproval: ["buyer", "production"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "The buyer's increase. For the supplier, a transfer without a quantity" },
  description:
    "Agree to the change that is proposed in the order's current `revision`. This also confirms the order.",
  codes: CHANGE_CODES,
  events: [purchaseChanged, purchaseEnded],
  objects,
  run(ctx, { purchase: id, revision }) {
    const order = requirePurchase(ctx, id, "PLACED", "CONFIRMED");
    const { by, change } = order.proposal ?? refuse("WRONG_STATUS", { reason: "no change is proposed" });
    check(!isSameId(by, ctx.acting), "NOT_YOURS");
    check(revision === order.revision, "TERMS_CHANGED");
    const after = withChange(ctx, order, change);
    const raised = raisedAmount(order, change);
    if (equalBytes(ctx.acting, order.buyer)) commitBuyer(ctx, order, raised);
    else {
      promiseGoods(ctx);
      if (raised > 0 && order.payment.kind !== "outside") requireNoDefault(ctx, order.buyer);
    }
    ctx.emit(purchaseChanged, eventOf(id, order));
    putPurchase(ctx, id, { ...after, revision: revision + 1 });
  },
});

export const cancel = operation({
  name: "purchase.cancel",
  number: 3244,
  fields: { purchase: purchaseOrderId },
  who: "The buyer or the supplier",
  rights: { staff: ["buyer", "production", "integration"], session: "daily", essential: true },
  staffCost: { none: "The supplier has not confirmed the order, so nothing is owed" },
  description: "Withdraw or decline a purchase order that is not confirmed.",
  events: [purchaseEnded],
  alwaysAllowed: true,
  objects,
  run(ctx, { purchase: id }) {
    endPurchase(ctx, id, requirePurchase(ctx, id, "PLACED"), "CANCELLED");
  },
});

export const close = operation({
  name: "purchase.close",
  number: 3245,
  fields: { purchase: purchaseOrderId },
  who: "The buyer or the supplier",
  rights: { staff: ["buyer", "integration"], session: "scoped", essential: true },
  staffCost: { none: "Goods that were despatched are still paid as agreed" },
  description:
    "Close a confirmed purchase order, so that nothing more is despatched. Shipments in transit can still be received, and are paid as agreed.",
  events: [purchaseEnded],
  alwaysAllowed: true,
  objects,
  run(ctx, { purchase: id }) {
    endPurchase(ctx, id, requirePurchase(ctx, id, "CONFIRMED"), "CLOSED");
  },
});
