/** The ledger does not record lateness here, so the node and its clients derive it with these functions. */
import type { Nanos } from "@touchmark/core";
import { isPurchaseOpen, type PurchaseOrder, type Shipment } from "@touchmark/state";

/** The lines that still have goods to despatch. */
export function linesToDespatch({ lines }: PurchaseOrder): PurchaseOrder["lines"] {
  return lines.filter((it) => it.inTransit + it.received < it.quantity);
}

export function isPurchaseOverdue(order: PurchaseOrder, now: Nanos): boolean {
  return isPurchaseOpen(order) && linesToDespatch(order).some((it) => it.dueAt < now);
}

export function isShipmentOverdue({ status, until }: Shipment, now: Nanos): boolean {
  return status === "IN_TRANSIT" && until < now;
}
