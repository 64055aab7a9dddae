import type { Nanos } from "@touchmark/core";
import type { Order } from "@touchmark/state";

const UNDER_WAY: readonly Order["status"][] = ["ACCEPTED", "MAKING", "READY", "SHIPPED"];

/** whether the late penalty is running for some unit. The order keeps its usual status on the ledger. */
export function isOrderLate({ status, terms, tendered }: Order, now: Nanos): boolean {
  return UNDER_WAY.includes(status) && now > terms.dueAt && tendered.length < terms.quantity;
}
