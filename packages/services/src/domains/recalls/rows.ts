/** The rows from which the index answers questions about recalls and diversion. */

import { equalBytes, idToText } from "@touchmark/core";
import {
  type EventOf,
  installedParts,
  isQualityCause,
  lots,
  participants,
  recalls,
  type StateView,
  units,
} from "@touchmark/state";
import { eventRows } from "../../indexer/event-rule.ts";
import { type RowRule, rowRule } from "../../indexer/row-rule.ts";
import { lotMarkRows, unitMarkRows } from "./mark-rows.ts";

/** Where an event places a unit. The maker's own scans and purchases say nothing about the market. */
function locationOf(event: EventOf<"unit.accepted" | "seal.proven" | "unit.codeUsed">, state: StateView) {
  if (event.kind === "unit.accepted" && event.what === "custody") return undefined;
  const located = (source: string, country: string | undefined) =>
    country === undefined ? undefined : { unit: idToText("unit", event.unit), source, country };
  // A relayer can be anywhere, so a code's use has only the country that its holder signed.
  if (event.kind === "unit.codeUsed") return located("code", event.country);
  const [how, by] = event.kind === "unit.accepted" ? ["sale", event.to] : ["scan", event.by];
  const maker = state.get(units, event.unit)?.maker;
  return maker && equalBytes(maker, by) ? undefined : located(how, state.get(participants, by)?.country);
}

export const locationRows = eventRows(
  ["unit.accepted", "seal.proven", "unit.codeUsed"],
  (event, { state, ...at }) => {
    const location = locationOf(event, state);
    return location === undefined ? [] : [{ ...at, ...location }];
  },
);

export const RECALL_ROWS: readonly RowRule[] = [
  rowRule("rcll", recalls, ({ reason, cause }) => ({
    name: reason,
    listing: { isHidden: isQualityCause(cause) },
  })),
  rowRule("lot", lots, (lot, { state, id }) => ({ details: lotMarkRows(state, id, lot) })),
  rowRule("unit", units, (unit, { state, id }) => {
    const details = unitMarkRows(state, id, unit);
    if (details === undefined) return {};
    // Recalled parts change hands with their assembly, without an event of their own.
    return { details, related: installedParts(state, id).map((it) => ({ kind: "unit", id: it.unit })) };
  }),
];
