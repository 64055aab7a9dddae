/** SH-1 to SH-5: the oracle's model of shipments. The invariant checks cover units in transit. */
import { DAY } from "@touchmark/core";
import { show } from "../encoding.ts";
import type { OracleContext } from "../model.ts";
import { lotOf, quarantineIfFailed, readOpenLot, setStatus, splitOff } from "../modules/lots.ts";
import type { OpOf } from "../modules/payments.ts";
import { bringBack } from "./deliveries.ts";
import type { ModelItem, ModelShipment } from "./model.ts";
import { useName } from "./parts.ts";
import { dividePieces } from "./pieces.ts";
import { payPrice } from "./prices.ts";
import { deliver, pay, readOrder } from "./purchases.ts";
import { acceptAdjustment } from "./returns.ts";

const CARRIERS_MAX = 8;

function despatchItem(
  ctx: OracleContext,
  item: OpOf<"shipment.despatch">["items"][number],
): ModelItem | undefined {
  const { model } = ctx;
  const { line } = item;
  if (item.kind === "unit") {
    const version = model.jobs.get(model.unitJobs.get(show(item.unit)) ?? "")?.version;
    return { lot: undefined, version, quantity: 1n, line };
  }
  const offered = line === undefined ? bringBack(ctx, item) : undefined;
  if (offered !== undefined) {
    setStatus(model, offered, "IN_TRANSIT");
    return { lot: offered, version: lotOf(model, offered).version, quantity: BigInt(item.quantity), line };
  }
  const [view, quantity] = [readOpenLot(ctx, show(item.lot)), BigInt(item.quantity)];
  if (view === undefined) return undefined;
  ctx.check(quantity > 0n, "QUANTITY_ZERO");
  ctx.check(quantity <= view.lot.left - view.lot.reserved, "QUANTITY_EXCEEDED");
  const lot = splitOff(ctx, view.id, quantity, item.positions);
  setStatus(model, lot, "IN_TRANSIT");
  return { lot, version: view.lot.version, quantity, line };
}

export function despatch(ctx: OracleContext, op: OpOf<"shipment.despatch">): void {
  const { now, acting: sender = "" } = ctx;
  const { until, logger } = op;
  const [id, receiver, order] = [ctx.newId("ship"), show(op.receiver), op.order && show(op.order)];
  useName(ctx, ["shipment", op.reference], "REFERENCE_USED");
  ctx.check(sender !== receiver, "SAME_PARTY");
  ctx.check(until > now, "DEADLINE_PASSED");
  ctx.check(until <= now + ctx.parameter("deadlineMax"), "DEADLINE_OUT_OF_BOUNDS");
  const items = op.items.flatMap((it) => despatchItem(ctx, it) ?? []);
  if (order === undefined) for (const { line } of items) ctx.check(line === undefined, "LINE_MISMATCH");
  else {
    const { buyer, supplier } = readOrder(ctx, order, ["CONFIRMED"]) ?? {};
    ctx.check(supplier === sender, "NOT_YOURS");
    ctx.check(buyer === receiver, "LINE_MISMATCH");
    for (const item of items) deliver(ctx, order, item, { inTransit: item.quantity });
  }
  const price = op.price && { ...op.price, amounts: op.price.amounts.map(BigInt) };
  ctx.check(!price || (order === undefined && price.amounts.length === op.items.length), "LINE_MISMATCH");
  const terms = { sender, receiver, order, until, logger, items, price };
  ctx.model.series.shipments.set(id, { ...terms, carriers: [], despatchedAt: now, status: "IN_TRANSIT" });
}

function readingPeriod({ logger }: ModelShipment): bigint {
  return logger === undefined ? 0n : 14n * DAY;
}

function readShipment(ctx: OracleContext, id: Uint8Array, isReading = false): ModelShipment | undefined {
  const shipment = ctx.model.series.shipments.get(show(id));
  ctx.check(shipment !== undefined, "NOT_FOUND");
  if (shipment === undefined) return undefined;
  const { sender, receiver, carriers, status } = shipment;
  const isUnderWay = isReading || status === "IN_TRANSIT" || status === "QUARANTINED";
  ctx.check([sender, receiver, ...carriers].includes(ctx.acting ?? ""), "NOT_YOURS");
  ctx.check(isUnderWay, "WRONG_STATUS");
  return isUnderWay ? shipment : undefined;
}

export function handOver(ctx: OracleContext, op: OpOf<"shipment.handOver">): void {
  const shipment = readShipment(ctx, op.shipment);
  if (shipment === undefined) return;
  const { carriers, sender } = shipment;
  ctx.check(ctx.acting === (carriers.at(-1) ?? sender), "NOT_YOURS");
  ctx.check(ctx.acting !== show(op.carrier), "SAME_PARTY");
  ctx.check(carriers.length < CARRIERS_MAX, "LIST_FULL");
  ctx.model.series.shipments.set(show(op.shipment), {
    ...shipment,
    carriers: [...carriers, show(op.carrier)],
  });
}

export function reportBreach(ctx: OracleContext, op: OpOf<"shipment.reportBreach">): void {
  const shipment = readShipment(ctx, op.shipment, true);
  if (shipment === undefined) return;
  const limit = shipment.logger?.limits.find((it) => it.measure === op.measure);
  ctx.check(shipment.status !== "QUARANTINED", "WRONG_STATUS");
  ctx.check(limit !== undefined && (op.value < limit.min || op.value > limit.max), "NOT_A_BREACH");
  ctx.check(op.at >= shipment.despatchedAt, "NOT_A_BREACH");
  ctx.check(op.at <= ctx.now + ctx.parameter("skew"), "DEADLINE_OUT_OF_BOUNDS");
  ctx.newId("rcll");
  const receipt = ctx.model.series.receipts.get(show(op.shipment));
  if (receipt !== undefined)
    ctx.model.series.receipts.set(show(op.shipment), { ...receipt, hadBreach: true });
  ctx.model.series.shipments.set(show(op.shipment), {
    ...shipment,
    status: shipment.status === "IN_TRANSIT" ? "QUARANTINED" : shipment.status,
  });
}

function isOffered({ model }: OracleContext, id: string): boolean {
  const { owner, parents } = lotOf(model, id);
  return model.series.outside.has(`${owner} ${parents[0]}`);
}

function statusOnArrival({ status, adjusts }: ModelShipment) {
  return status === "QUARANTINED" || adjusts ? "QUARANTINED" : "OPEN";
}

export function takeBack(ctx: OracleContext, op: OpOf<"shipment.takeBack">): void {
  const shipment = readShipment(ctx, op.shipment);
  if (shipment === undefined) return;
  ctx.check(ctx.acting === shipment.sender, "NOT_YOURS");
  const delay = !op.reason && shipment.status === "IN_TRANSIT" ? readingPeriod(shipment) : 0n;
  const isEarly =
    op.reason !== undefined && (shipment.carriers.length === 0 || shipment.isReversalAllowed === true);
  ctx.check(isEarly || ctx.now > shipment.until + delay, "WRONG_STATUS");
  for (const item of shipment.items) {
    if (item.lot !== undefined)
      setStatus(ctx.model, item.lot, isOffered(ctx, item.lot) ? "QUARANTINED" : statusOnArrival(shipment));
    if (shipment.order !== undefined) deliver(ctx, shipment.order, item, { inTransit: -item.quantity });
  }
  ctx.model.series.shipments.set(show(op.shipment), { ...shipment, status: "TAKEN_BACK" });
}

export function allowReversal(ctx: OracleContext, op: OpOf<"shipment.allowReversal">): void {
  const shipment = readShipment(ctx, op.shipment);
  if (shipment === undefined) return;
  ctx.check(ctx.acting === shipment.receiver, "NOT_YOURS");
  ctx.model.series.shipments.set(show(op.shipment), { ...shipment, isReversalAllowed: true });
}

type Difference = OpOf<"shipment.receive">["differences"][number];

/** Returns the accepted quantity, and the receiver's lot. */
function receiveItem(
  ctx: OracleContext,
  shipment: ModelShipment,
  { lot, quantity }: ModelItem,
  difference: Difference | undefined,
): readonly [bigint, string?] {
  const { model } = ctx;
  const { missing = 0, damaged = 0, rejected = 0, positions } = difference ?? {};
  const accepted = quantity - BigInt(missing) - BigInt(damaged) - BigInt(rejected);
  ctx.check(accepted >= 0n, "QUANTITY_EXCEEDED");
  if (lot === undefined) return [accepted];
  const status = statusOnArrival(shipment);
  setStatus(model, lot, missing > 0 || damaged > 0 || isOffered(ctx, lot) ? "QUARANTINED" : status);
  if (accepted <= 0n) return [0n];
  const shipped = lotOf(model, lot);
  const { adjusts } = shipment;
  ctx.check(!shipped.isBlocked || (adjusts?.purpose ?? "raise") !== "raise", "WRONG_STATUS");
  const { rest } = dividePieces(ctx, shipped.positions, quantity - accepted, positions);
  const id = accepted === quantity ? lot : splitOff(ctx, lot, accepted, rest);
  model.lots.set(id, { ...lotOf(model, id), owner: shipment.receiver, transferred: true, status });
  if (adjusts?.purpose === "raise" && !model.series.receipts.get(show(adjusts.shipment))?.hadBreach)
    setStatus(model, id, "OPEN");
  quarantineIfFailed(model, id);
  return [accepted, id];
}

export function receive(ctx: OracleContext, op: OpOf<"shipment.receive">): void {
  const shipment = readShipment(ctx, op.shipment);
  if (shipment === undefined) return;
  const { receiver, items, order } = shipment;
  const differences = new Map(op.differences.map((it) => [it.item, it]));
  ctx.check(ctx.acting === receiver, "NOT_YOURS");
  ctx.check(differences.size === op.differences.length, "DUPLICATE");
  let amount = 0n;
  const results = items.map((item, at) => {
    const [received, into] = receiveItem(ctx, shipment, item, differences.get(at));
    const before = ctx.model.series.purchases.get(order ?? "")?.lines[item.line ?? -1];
    if (order !== undefined) amount += deliver(ctx, order, item, { inTransit: -item.quantity, received });
    return {
      ...item,
      into,
      before,
      kept: received,
      uncredited: received,
      unaccepted: item.quantity - received,
    };
  });
  amount += payPrice(
    ctx,
    shipment,
    results.map((it) => it.kept),
    op.price,
  );
  const invoice = order && pay(ctx, order, amount);
  ctx.model.series.receipts.set(show(op.shipment), {
    items: results,
    invoice,
    hadBreach: shipment.status === "QUARANTINED",
    creditable: amount,
    credits: [],
  });
  acceptAdjustment(
    ctx,
    shipment,
    results.map((it) => it.kept),
  );
  ctx.model.series.shipments.set(show(op.shipment), { ...shipment, status: "RECEIVED" });
}
