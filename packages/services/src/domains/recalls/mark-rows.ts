/** The rows of `recall_marks`. Each party has its own, so that its reports never examine another company's records. */
import { type Id, idToText, must } from "@touchmark/core";
import {
  decodeStored,
  holdersOf,
  isEvent,
  isResolved,
  type Lot,
  type RecallMark,
  type RecallSubject,
  recallCounts,
  recallMarks,
  recalls,
  refundRequests,
  registry,
  remedies,
  remedyOffers,
  type StateView,
  type Unit,
  unitEvents,
} from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { type NewRow, toMilliseconds } from "../../indexer/row-rule.ts";

/** The party whose rows serve the callers that see everything. */
export const EVERY_PARTY = "";
/** The outcome of an assembly that only contains a recalled part. */
export const IN_PART = "part";
/** The open marks of one record that get rows. */
const INDEXED_MARKS_MAX = 128;
/** The newest events of a unit that are searched for cleared recalls. */
const SEARCHED_EVENTS_MAX = 256;

/** The record's open marks, up to the limit. Undefined if it was never marked, and so has no rows to replace. */
function openMarks(state: StateView, subject: RecallSubject): readonly RecallMark[] | undefined {
  const counts = state.get(recallCounts, subject);
  if (counts === undefined) return undefined;
  const length = Math.min(counts.open, INDEXED_MARKS_MAX);
  return Array.from({ length }, (_, index) => state.get(recallMarks, { subject, index }) ?? []).flat();
}

/** `waiting` are the parties whose inbox shows the recall. */
function partyRows(
  row: NewRow,
  parties: readonly Id<"acct">[],
  waiting: readonly Id<"acct">[],
): readonly NewRow[] {
  return [EVERY_PARTY, ...new Set(parties.map(accountText))].map((party) => ({
    ...row,
    party,
    is_waiting: Number(waiting.some((it) => accountText(it) === party)),
  }));
}

export function lotMarkRows(state: StateView, id: Id<"lot">, { owner, left, status }: Lot) {
  const rows = openMarks(state, { kind: "lot", id })?.flatMap(({ recall, decision }) => {
    const row = { subject: idToText("lot", id), recall: idToText("rcll", recall), outcome: status };
    // RC-32: the inbox already asks for a decision about a failed lot in quarantine.
    const hasOwnItem = status === "QUARANTINED" && state.get(recalls, recall)?.cause === "failure";
    return partyRows(
      row,
      [owner],
      left > 0 && status !== "WITHDRAWN" && !isResolved(decision) && !hasOwnItem ? [owner] : [],
    );
  });
  return rows && { recall_marks: rows };
}

/** A repair or a withdrawal removes the mark, so only the unit's digital thread still names the recall. */
function recallsInThread(state: StateView, unit: Id<"unit">, { seq }: Unit): readonly Id<"rcll">[] {
  const counts = state.get(recallCounts, { kind: "unit", id: unit });
  const length = counts?.added === counts?.open ? 0 : Math.min(seq, SEARCHED_EVENTS_MAX);
  return Array.from({ length }, (_, age) => {
    const stored = state.get(unitEvents, { unit, seq: seq - 1 - age });
    const event = stored && decodeStored(registry.eventSchema, stored.event, unitEvents.name);
    return event && isEvent(event, "unit.remedied", "unit.remedyOffered") ? [event.recall] : [];
  }).flat();
}

/** A request waits for the issuer, and an offer waits for the owner. */
function remedyRows(state: StateView, id: Id<"unit">, owner: Id<"acct">, all: readonly Id<"rcll">[]) {
  const unit = idToText("unit", id);
  const steps: NewRow[] = [];
  const holds: NewRow[] = [];

  for (const [recall, recallId] of new Map(all.map((it) => [idToText("rcll", it), it]))) {
    const key = { recall: recallId, unit: id };
    const request = state.get(refundRequests, key);
    const offer = state.get(remedyOffers, key);
    if (request === undefined && offer === undefined) continue;

    const notice = must(state.get(recalls, recallId), "a recall");
    const issuer = accountText(notice.issuer);
    if (request && notice.status === "OPEN") {
      steps.push({ unit, recall, party: issuer, step: "request", deadline: toMilliseconds(request.until) });
    }
    if (offer) {
      steps.push({
        unit,
        recall,
        party: accountText(owner),
        step: "offer",
        deadline: toMilliseconds(offer.until),
      });
    }
    if (offer?.hold) {
      holds.push({
        record: unit,
        purpose: "recallRefund",
        hold: idToText("hold", offer.hold),
        payer: issuer,
      });
    }
  }
  return { remedy_steps: steps, holds };
}

export function unitMarkRows(state: StateView, id: Id<"unit">, unit: Unit) {
  const marks = openMarks(state, { kind: "unit", id });
  if (marks === undefined) return undefined;

  const { owner, custodian } = holdersOf(state, unit);
  const rowOf = (recall: Id<"rcll">, outcome: string) => ({
    subject: idToText("unit", id),
    recall: idToText("rcll", recall),
    outcome,
  });

  const marked = marks.flatMap(({ recall, isInPart, decision }) => {
    const remedy = state.get(remedies, { recall, unit: id })?.kind;
    // An installed part is reported through its top-level assembly.
    const isWaiting =
      !isResolved(decision) && (isInPart || remedy === undefined) && ["MADE", "LIVE"].includes(unit.status);
    const row = rowOf(recall, remedy ?? (isInPart ? IN_PART : unit.status));
    return partyRows(row, [unit.maker, owner, custodian], isWaiting ? [owner, custodian] : []);
  });

  const earlier = recallsInThread(state, id, unit);
  const repaired = earlier
    .filter((recall) => state.get(remedies, { recall, unit: id })?.kind === "repair")
    .flatMap((recall) => partyRows(rowOf(recall, "repair"), [unit.maker, unit.owner ?? unit.maker], []));

  return {
    recall_marks: [...marked, ...repaired],
    ...remedyRows(state, id, owner, [...marks.map((it) => it.recall), ...earlier]),
  };
}
