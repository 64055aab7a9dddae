/** RT-1 to RT-6: the oracle's model of returns and credits. The model of finance applies each credit (RT-7). */
import { must, Quantity } from "@touchmark/core";
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import { lotOf, readOwnLot, setStatus, splitOff } from "../modules/lots.ts";
import type { OpOf } from "../modules/payments.ts";
import type { ModelItem, ModelReceipt, ModelShipment } from "./model.ts";
import { useName } from "./parts.ts";
import { costOf } from "./prices.ts";
import { amountReceived, deliver, putOrder, readOrder } from "./purchases.ts";

type Adjust = OpOf<"shipment.adjust">;

function isFrom(ctx: OracleContext, id: string, delivered: string | undefined, other: string): boolean {
  const { parents, owner } = lotOf(ctx.model, id);
  return (
    id === delivered ||
    (owner !== other && parents.length > 0 && parents.every((it) => isFrom(ctx, it, delivered, other)))
  );
}

function lockItem(
  ctx: OracleContext,
  op: Adjust,
  goods: Adjust["items"][number],
  other: string,
): ModelItem | undefined {
  const received = ctx.model.series.receipts.get(show(op.shipment))?.items[goods.item];
  ctx.check(received !== undefined, "NOT_FOUND");
  if (received === undefined) return undefined;
  const [isRaise, quantity] = [op.purpose === "raise", BigInt(goods.quantity)];
  const item = { version: received.version, quantity, line: isRaise ? received.line : undefined };
  const total = op.items.reduce((sum, it) => sum + (it.item === goods.item ? it.quantity : 0), 0);
  ctx.check(total <= (isRaise ? received.unaccepted : received.kept), "QUANTITY_EXCEEDED");
  if (received.lot === undefined) {
    ctx.check(goods.lot === undefined && quantity === 1n, "RECEIPT_MISMATCH");
    return { ...item, lot: undefined };
  }
  const delivered = isRaise ? received.lot : received.into;
  ctx.check(delivered !== undefined, "RECEIPT_MISMATCH");
  const view = delivered === undefined ? undefined : readOwnLot(ctx, goods.lot ? show(goods.lot) : delivered);
  if (view === undefined) return undefined;
  ctx.check(isFrom(ctx, view.id, delivered, other), "RECEIPT_MISMATCH");
  ctx.check(
    ["OPEN", "QUARANTINED", ...(isRaise ? [] : ["BLOCKED"])].includes(view.lot.status),
    "WRONG_STATUS",
  );
  ctx.check(quantity > 0n, "QUANTITY_ZERO");
  ctx.check(quantity <= view.lot.left - view.lot.reserved, "QUANTITY_EXCEEDED");
  const lot = splitOff(ctx, view.id, quantity, goods.positions);
  setStatus(ctx.model, lot, "IN_TRANSIT");
  return { ...item, lot };
}

export function adjust(ctx: OracleContext, op: Adjust): void {
  const { shipments } = ctx.model.series;
  const [id, original, isRaise] = [
    ctx.newId("ship"),
    shipments.get(show(op.shipment)),
    op.purpose === "raise",
  ];
  ctx.check(original !== undefined, "NOT_FOUND");
  if (original === undefined) return;
  const [sender, receiver] = isRaise
    ? [original.sender, original.receiver]
    : [original.receiver, original.sender];
  ctx.check(ctx.acting === sender, "NOT_YOURS");
  ctx.check(
    original.status === "RECEIVED" && (original.adjusts?.purpose ?? "raise") === "raise",
    "WRONG_STATUS",
  );
  ctx.check(!isRaise || original.adjusts === undefined, "WRONG_STATUS");
  useName(ctx, ["shipment", op.reference], "REFERENCE_USED");
  ctx.check(op.until > ctx.now, "DEADLINE_PASSED");
  ctx.check(op.until <= ctx.now + ctx.parameter("deadlineMax"), "DEADLINE_OUT_OF_BOUNDS");
  const items = op.items.flatMap((it) => lockItem(ctx, op, it, receiver) ?? []);
  const order = isRaise ? original.order : undefined;
  if (order !== undefined) {
    readOrder(ctx, order, ["CONFIRMED", "COMPLETED", "CLOSED"]);
    for (const item of items) deliver(ctx, order, item, { inTransit: item.quantity });
  }
  const amounts = op.items.map((it) => costOf(original, it.item, BigInt(it.quantity)));
  const price = isRaise ? original.price && { ...original.price, amounts } : undefined;
  const terms = { sender, receiver, order, price, until: op.until, logger: undefined, items, adjusts: op };
  shipments.set(id, { ...terms, carriers: [], despatchedAt: ctx.now, status: "IN_TRANSIT" });
}

function receiptOf(ctx: OracleContext, id: string): ModelReceipt {
  return must(ctx.model.series.receipts.get(id), "a receipt");
}

function changeItem(ctx: OracleContext, id: string, at: number, item: ModelReceipt["items"][number]): void {
  const receipt = receiptOf(ctx, id);
  ctx.model.series.receipts.set(id, { ...receipt, items: receipt.items.with(at, item) });
}

/** Returns the original cost of the last `quantity` that has not been credited. */
function creditGoods(ctx: OracleContext, id: string, at: number, quantity: bigint): bigint {
  const item = must(receiptOf(ctx, id).items[at], "an item");
  const [line, shipment] = [item.before, must(ctx.model.series.shipments.get(id), "a shipment")];
  const uncredited = item.uncredited > quantity ? item.uncredited - quantity : 0n;
  changeItem(ctx, id, at, { ...item, uncredited });
  const costWith = (added: bigint) =>
    line ? amountReceived({ ...line, received: line.received + added }) : costOf(shipment, at, added);
  return costWith(item.uncredited) - costWith(uncredited);
}

function addCredit(ctx: OracleContext, id: string, cost: bigint): void {
  const receipt = receiptOf(ctx, id);
  const amount = cost < receipt.creditable ? cost : receipt.creditable;
  ctx.model.series.receipts.set(id, {
    ...receipt,
    creditable: receipt.creditable - amount,
    credits: [...receipt.credits, amount],
  });
}

function reduceLine(ctx: OracleContext, id: string, at: number, back: bigint, reopens: boolean): void {
  const order = must(ctx.model.series.purchases.get(id), "an order");
  const line = must(order.lines[at], "a line");
  const received = line.received - back;
  const quantity = Math.max(line.quantity, Number(line.received + line.inTransit)) - Number(back);
  const terms = reopens ? line : { ...line, quantity: Quantity.of(quantity), toleranceBps: undefined };
  const lines = order.lines.with(at, { ...terms, received, returned: (line.returned ?? 0n) + back });
  ctx.model.series.purchases.set(id, { ...order, lines });
}

export function acceptAdjustment(
  ctx: OracleContext,
  { adjusts }: ModelShipment,
  accepted: readonly bigint[],
): void {
  if (adjusts === undefined || !ctx.isValid() || accepted.every((it) => it === 0n)) return;
  const { shipments, purchases } = ctx.model.series;
  const [id, isRaise] = [show(adjusts.shipment), adjusts.purpose === "raise"];
  const order = isRaise ? undefined : shipments.get(id)?.order;
  const isCharged = !isRaise && (order ?? shipments.get(id)?.price) !== undefined;
  const costs: bigint[] = [];
  for (const [index, { item: at }] of adjusts.items.entries()) {
    const [item, quantity] = [must(receiptOf(ctx, id).items[at], "an item"), accepted[index] ?? 0n];
    const field = isRaise ? "unaccepted" : "kept";
    ctx.check(quantity <= item[field], "QUANTITY_EXCEEDED");
    if (!ctx.isValid()) return;
    changeItem(ctx, id, at, { ...item, [field]: item[field] - quantity });
    if (!isCharged || quantity === 0n) continue;
    if (order !== undefined) reduceLine(ctx, order, must(item.line, "a line"), quantity, adjusts.reopens);
    if (item.uncredited > 0n) costs.push(creditGoods(ctx, id, at, quantity));
  }
  if (costs.length > 0)
    addCredit(
      ctx,
      id,
      costs.reduce((sum, it) => sum + it),
    );
  if (order === undefined) return;
  const record = must(purchases.get(order), "an order");
  const status = adjusts.reopens && record.status === "COMPLETED" ? "CONFIRMED" : record.status;
  putOrder(ctx, order, { ...record, status, proposal: undefined, revision: record.revision + 1 });
}

export function issueCredit(ctx: OracleContext, { shipment, basis }: OpOf<"credit.issue">): void {
  const id = show(shipment);
  const record = ctx.model.series.shipments.get(id);
  ctx.check(record?.sender === ctx.acting, "NOT_YOURS");
  ctx.check(record?.status === "RECEIVED" && (record.order ?? record.price) !== undefined, "WRONG_STATUS");
  if (!ctx.isValid()) return;
  let cost = basis.kind === "price" ? BigInt(basis.amount) : 0n;
  ctx.check(basis.kind === "goods" || cost > 0n, "AMOUNT_ZERO");
  ctx.check(cost <= receiptOf(ctx, id).creditable, "CREDIT_EXCEEDED");
  for (const { item, quantity } of basis.kind === "goods" ? basis.items : []) {
    const left = receiptOf(ctx, id).items[item]?.uncredited;
    ctx.check(quantity > 0, "QUANTITY_ZERO");
    ctx.check(left !== undefined && quantity <= left, "CREDIT_EXCEEDED");
    if (left !== undefined) cost += creditGoods(ctx, id, item, BigInt(quantity));
  }
  addCredit(ctx, id, cost);
}
