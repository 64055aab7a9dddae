/** The rows from which the index answers questions about recalls and diversion. */

import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type EventOf,
  isEvent,
  type Named,
  participants,
  type RecallSubject,
  recallCounts,
  recalledParts,
  recallFunds,
  recallMarks,
  recalls,
  remedies,
  type StateView,
  subjectsOfUnit,
  type Unit,
  units,
} from "@touchmark/state";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

/** Every recall that has marked the subject, including withdrawn ones. */
export function recallsOn(state: StateView, subject: RecallSubject): readonly Id<"rcll">[] {
  const length = state.get(recallCounts, subject) ?? 0;
  return Array.from({ length }, (_, index) => state.get(recallMarks, { subject, index }) ?? []).flat();
}

/** Marks are never removed, so a record without any has no rows to delete. */
export function markRows(state: StateView, subject: RecallSubject, text: string) {
  const rows = recallsOn(state, subject).map((it) => ({ subject: text, recall: idToText("rcll", it) }));
  return rows.length === 0 ? {} : { recall_marks: rows };
}

export function unitRecallRows(state: StateView, id: Id<"unit">, unit: Unit, text: string) {
  const accepted = subjectsOfUnit(id, unit)
    .flatMap((it) => recallsOn(state, it))
    .flatMap((recall) => {
      const kind = state.get(remedies, { recall, unit: id })?.kind;
      return kind === undefined ? [] : [{ unit: text, recall: idToText("rcll", recall), kind }];
    });
  return {
    ...markRows(state, { kind: "unit", id }, text),
    ...(accepted.length > 0 && { remedies: accepted }),
  };
}

export function unitRecallColumns(state: StateView, id: Id<"unit">, { version, parent, market }: Unit) {
  return {
    version: idToText("vers", version),
    parent: parent && idToText("unit", parent),
    market: market || undefined,
    recalled_parts: state.get(recalledParts, id)?.count ?? 0,
  };
}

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
  rowRule("rcll", recalls, ({ reason }, { state, id }) => ({
    name: reason,
    held: { recallFund: state.get(recallFunds, id)?.hold },
  })),
];
