/** State invariants of advances (FI-12 to FI-14). */

import { bytesToHex, equalBytes, type Id, must } from "@touchmark/core";
import type { StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { type Advance, advances } from "../../../src/records/finance.ts";
import { orders } from "../../../src/records/orders.ts";

function* advanceFaults(view: StateView, id: Id<"advn">, advance: Advance): Iterable<string> {
  const { status, shortfall } = advance;
  const order = must(view.get(orders, advance.order), "an order");
  const isNamed = order.advance !== undefined && equalBytes(order.advance, id);
  if (isNamed === (status === "CANCELLED")) yield `is ${status}, which its order does not reflect`;
  if ((status === "REQUESTED" || status === "FUNDED") && order.until === undefined)
    yield "outlived its order";
  if (order.terms.paymentTerms !== undefined) yield "is against an order with payment terms";
  if ((status === "INVOICED") !== (shortfall !== undefined)) yield "the shortfall does not match the status";
}

export function advanceViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  return [...readAll(reader, advances)].flatMap(([id, advance]) =>
    [...advanceFaults(view, id, advance)].map((it) => `${bytesToHex(id)}: ${it}`),
  );
}
