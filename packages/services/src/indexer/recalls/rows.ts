/** The rows from which the index answers questions about recalls and diversion. */

import { equalBytes, idToText } from "@touchmark/core";
import {
  type EventOf,
  isEvent,
  type Named,
  participants,
  recallFunds,
  recalls,
  type StateView,
  units,
} from "@touchmark/state";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

export type LocatingEvent = EventOf<"unit.accepted" | "seal.proven" | "unit.codeUsed">;

export function isLocatingEvent(event: Named): event is LocatingEvent {
  return isEvent(event, "unit.accepted")
    ? event.what !== "custody"
    : isEvent(event, "seal.proven", "unit.codeUsed");
}

/** Where an event places a unit. The maker's own scans and purchases say nothing about the market. */
export function locationOf(event: LocatingEvent, state: StateView) {
  const located = (source: string, country: string | undefined) =>
    country === undefined ? undefined : { unit: idToText("unit", event.unit), source, country };
  // A relayer can be anywhere, so a code's use has only the country that its holder signed.
  if (event.kind === "unit.codeUsed") return located("code", event.country);
  const [how, by] = event.kind === "unit.accepted" ? ["sale", event.to] : ["scan", event.by];
  const maker = state.get(units, event.unit)?.maker;
  return maker && equalBytes(maker, by) ? undefined : located(how, state.get(participants, by)?.country);
}

export const RECALL_ROWS: readonly RowRule[] = [
  rowRule("rcll", recalls, ({ reason, as }, { state, id }) => ({
    name: reason,
    listing: { isHidden: as === "ledger" },
    held: { recallFund: state.get(recallFunds, id)?.hold },
  })),
];
