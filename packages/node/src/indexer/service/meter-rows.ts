/** Collects the rows of `meter_readings` for one block. */
import { assert, type Height, idToText, isRejection, Nanos, toId, validate } from "@touchmark/core";
import { meterTotals, type Receipt } from "@touchmark/state";
import { timeOfReceipt } from "../payments/statement-rows.ts";
import { type NewRow, toMilliseconds } from "../row-rule.ts";

const SOURCES: ReadonlyMap<string, string> = new Map([
  ["meter.bound", "binding"],
  ["meter.read", "reading"],
  ["meter.certified", "certification"],
]);

export function meterRows(height: Height, receipts: readonly Receipt[]): readonly NewRow[] {
  const rows: NewRow[] = [];
  let position = -1;
  for (const receipt of receipts)
    for (const event of receipt.events) {
      position++;
      const source = SOURCES.get(event.kind);
      if (source === undefined) continue;
      const { unit, at } = event;
      const totals = validate(meterTotals, event["totals"]);
      assert(unit instanceof Uint8Array && !isRejection(totals), "a meter event must have a unit and totals");
      const time = toMilliseconds(typeof at === "bigint" ? Nanos.of(at) : timeOfReceipt(receipt));
      const common = { unit: idToText("unit", toId("unit", unit)), height, position, time, source };
      rows.push(...totals.map(({ meter, value }) => ({ ...common, meter, total: value })));
    }
  return rows;
}
