/** State invariants of recalls (RC-2, RC-5, RC-8, RC-9). */
import { bytesToHex, type Id, must, toId } from "@touchmark/core";
import { holds, isSameId } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  ISSUER_MARKS_MAX,
  qualitySources,
  type RecallSubject,
  recallCounts,
  recallMarkIndexes,
  recallMarks,
  recalls,
  remedies,
  remedyOffers,
  waitingIndexes,
} from "../../src/records/recalls.ts";
import { hasReachedUnit } from "../../src/shared/digital-thread/unit-warnings.ts";
import { reachFaults } from "./recall-reach.ts";

export function recallViolations(reader: Reader): readonly string[] {
  return [
    ...markFaults(reader),
    ...limitFaults(reader),
    ...reachFaults(reader),
    ...refundFaults(reader),
    ...remedyFaults(reader),
  ];
}

function* markFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const marks = [...readAll(reader, recallMarks)];
  const counted = [...readAll(reader, recallCounts)].reduce((sum, [, { open }]) => sum + open, 0);
  if (counted !== marks.length || [...readAll(reader, recallMarkIndexes)].length !== marks.length)
    yield `${marks.length} marks are stored, which differs from their counts or indexes`;
  const resolved = [...readAll(reader, recallCounts)].reduce((sum, [, it]) => sum + (it.resolved ?? 0), 0);
  if (resolved !== marks.filter(([, it]) => it.decision === "accepted" || it.decision === "reworked").length)
    yield `${resolved} marks are counted as resolved, which differs from their decisions`;
  for (const [{ subject, index }, { recall }] of marks) {
    const isListed =
      index < (view.get(recallCounts, subject)?.open ?? 0) && view.get(recalls, recall) !== undefined;
    if (!isListed || view.get(recallMarkIndexes, { recall, subject }) !== index)
      yield `${subject.kind} ${bytesToHex(subject.id)}: mark ${index} is not indexed`;
  }
}

/** RC-18: only recalls, blocks and failures exceed the limit of 16 marks, and no notice waits below it. */
function* limitFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const nameOf = ({ kind, id }: RecallSubject, recall: Id<"rcll">) => {
    const { issuer, cause } = must(view.get(recalls, recall), "a recall");
    return `${kind} ${bytesToHex(id)}, ${cause} of ${bytesToHex(view.get(qualitySources, recall)?.originator ?? issuer)}`;
  };
  const own = [...readAll(reader, recallMarks)].filter(([, it]) => !it.isInPart);
  const groups = Map.groupBy(own, ([key, it]) => nameOf(key.subject, it.recall));
  for (const [name, { length }] of groups)
    if (length > ISSUER_MARKS_MAX && !/, (recall|block|failure) of/.test(name))
      yield `${name}: has ${length} marks`;
  for (const [{ subject, recall }] of readAll(reader, waitingIndexes))
    if ((groups.get(nameOf(subject, recall))?.length ?? 0) < ISSUER_MARKS_MAX)
      yield `${nameOf(subject, recall)}: one waits below the limit`;
}

function* refundFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const offers = [...readAll(reader, remedyOffers)];
  for (const [{ recall, unit }, { remedy, hold }] of offers) {
    if (remedy.kind !== "refund") continue;
    const held = hold && view.get(holds, hold);
    const isBacked = held?.currency === remedy.currency && held.left === remedy.amount;
    if (!isBacked || !isSameId(held.payer, view.get(recalls, recall)?.issuer))
      yield `unit ${bytesToHex(unit)}: the offered refund is not held from the issuer`;
  }
  for (const [id, { owner }] of readAll(reader, holds)) {
    if (owner.kind !== "object") continue;
    const recall = toId("rcll", owner.id);
    if (view.get(recalls, recall) !== undefined && !offers.some(([, it]) => isSameId(it.hold, id)))
      yield `recall ${bytesToHex(recall)}: a hold outlived its offer`;
  }
}

function* remedyFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [key, { kind }] of readAll(reader, remedies)) {
    const keepsMark = kind === "replacement" && view.get(recalls, key.recall)?.status === "OPEN";
    if (
      (keepsMark && !hasReachedUnit(view, key.recall, key.unit)) ||
      view.get(remedyOffers, key) !== undefined
    )
      yield `unit ${bytesToHex(key.unit)}: has a remedy although it is not recalled, or still has an offer`;
  }
}
