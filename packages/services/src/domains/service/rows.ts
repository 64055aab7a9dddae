/** The rows of warranty claims, and of a unit's warranties and meter readings. */
import { idToText } from "@touchmark/core";
import { units, unitWarranties, warrantyClaims } from "@touchmark/state";
import { eventRows } from "../../indexer/event-rule.ts";
import { accountText } from "../../indexer/ids.ts";
import { type RowRule, rowRule, toMilliseconds } from "../../indexer/row-rule.ts";

export const SERVICE_ROWS: readonly RowRule[] = [
  rowRule("wclm", warrantyClaims, ({ unit, warrantorStake, claimantStake }, { state }) => ({
    name: state.get(units, unit)?.serial,
    held: { warrantorStake, claimantStake },
  })),
  // The ledger never deletes this entry, so a unit without one has no rows to replace.
  rowRule("unit", unitWarranties, ({ warranties }, { text }) => ({
    details: {
      warranties: warranties.map(({ number, basis, warrantor, until, isUnhonoured }) => ({
        unit: text,
        number,
        basis,
        warrantor: accountText(warrantor),
        ends_at: toMilliseconds(until),
        is_unhonoured: Number(isUnhonoured),
      })),
    },
  })),
];

const SOURCES = { "meter.bound": "binding", "meter.read": "reading", "meter.certified": "certification" };

export const meterRows = eventRows(["meter.bound", "meter.read", "meter.certified"], (event, at) => {
  const { height, position } = at;
  const time = event.kind === "meter.read" ? toMilliseconds(event.at) : at.time;
  const common = { unit: idToText("unit", event.unit), height, position, time, source: SOURCES[event.kind] };
  return event.totals.map(({ meter, value }) => ({ ...common, meter, total: value }));
});
