/** Collects the rows of `meter_readings` for a part of a block. */
import { type Height, idToText } from "@touchmark/core";
import { isEvent, type Receipt } from "@touchmark/state";
import { timeOfReceipt } from "../payments/statement-rows.ts";
import { type NewRow, toMilliseconds } from "../row-rule.ts";

const SOURCES = { "meter.bound": "binding", "meter.read": "reading", "meter.certified": "certification" };

export function meterRows(
  height: Height,
  receipts: readonly Receipt[],
  firstEvent: number,
): readonly NewRow[] {
  const rows: NewRow[] = [];
  let position = firstEvent - 1;
  for (const receipt of receipts)
    for (const event of receipt.events) {
      position++;
      if (!isEvent(event, "meter.bound", "meter.read", "meter.certified")) continue;
      const { kind, unit, totals } = event;
      const time = toMilliseconds(event.kind === "meter.read" ? event.at : timeOfReceipt(receipt));
      const common = { unit: idToText("unit", unit), height, position, time, source: SOURCES[kind] };
      rows.push(...totals.map(({ meter, value }) => ({ ...common, meter, total: value })));
    }
  return rows;
}
