/** State invariants of the bonus for early bids (RW-7, RW-8). */
import { bytesToHex, type Id, must } from "@touchmark/core";
import { holds } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { rfqs } from "../../src/modules/trade/rfq-records.ts";
import { orderBonuses, orders } from "../../src/records/orders.ts";

export function bonusViolations(reader: Reader): readonly string[] {
  return [...bonusFaults(reader)];
}

/** A bonus is on hold in full while its RFQ or order is open, and not at all afterwards. */
function* bonusFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const leftIn = (hold: Id<"hold">) => view.get(holds, hold)?.left ?? 0;
  for (const [id, { bonus, until }] of readAll(reader, rfqs))
    if (bonus !== undefined && leftIn(bonus.hold) !== (until === undefined ? 0 : bonus.amount))
      yield `rfq ${bytesToHex(id)}: the bonus hold contains ${leftIn(bonus.hold)}`;
  for (const [id, { amount, hold, paid }] of readAll(reader, orderBonuses)) {
    const { until, status } = must(view.get(orders, id), "the order of a bonus");
    if (leftIn(hold) !== (until === undefined ? 0 : amount) || paid > (status === "SETTLED" ? amount : 0))
      yield `order ${bytesToHex(id)}: ${status} with a bonus of ${amount}, ${paid} paid and ${leftIn(hold)} held`;
  }
}
