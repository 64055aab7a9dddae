/** State invariants of recalls (RC-2, RC-5, RC-8, RC-9). */
import { bytesToHex, toId } from "@touchmark/core";
import { isSameId } from "../../src/engine/checks.ts";
import { hasReachedUnit } from "../../src/modules/unit-lifecycle/recalls.ts";
import { holds } from "../../src/records/payments.ts";
import {
  recallCounts,
  recalledParts,
  recallFunds,
  recallMarkIndexes,
  recallMarks,
  recalls,
  remedies,
  remedyOffers,
} from "../../src/records/recalls.ts";
import { units } from "../../src/records/units.ts";
import { type Reader, readAll, viewOf } from "./reader.ts";

export function recallViolations(reader: Reader): readonly string[] {
  return [...markFaults(reader), ...partFaults(reader), ...fundFaults(reader), ...remedyFaults(reader)];
}

function* markFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const marks = [...readAll(reader, recallMarks)];
  const counted = [...readAll(reader, recallCounts)].reduce((sum, [, count]) => sum + count, 0);
  if (counted !== marks.length || [...readAll(reader, recallMarkIndexes)].length !== marks.length)
    yield `${marks.length} marks are stored, which differs from their counts or indexes`;
  for (const [{ subject, index }, recall] of marks) {
    const isListed =
      index < (view.get(recallCounts, subject) ?? 0) && view.get(recalls, recall) !== undefined;
    if (!isListed || view.get(recallMarkIndexes, { recall, subject }) !== index)
      yield `${subject.kind} ${bytesToHex(subject.id)}: mark ${index} is not indexed`;
  }
}

function* partFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [id, { count, isCounted }] of readAll(reader, recalledParts)) {
    const unit = view.get(units, id);
    const counted = unit?.children.filter((it) => view.get(recalledParts, it.unit)?.isCounted).length;
    if (count !== counted)
      yield `unit ${bytesToHex(id)}: counts ${count} affected parts, expected ${counted}`;
    if (count === 0 && !isCounted) yield `unit ${bytesToHex(id)}: an empty count is stored`;
    if (isCounted && (unit?.parent === undefined || view.get(recalledParts, unit.parent) === undefined))
      yield `unit ${bytesToHex(id)}: is counted by no assembly`;
  }
}

function* fundFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [id, { hold, perUnit, currency }] of readAll(reader, recallFunds)) {
    const [recall, held] = [view.get(recalls, id), view.get(holds, hold)];
    const isBacked = held?.currency === currency && held.left % perUnit === 0;
    if (!isBacked || !isSameId(held.payer, recall?.issuer) || recall?.status !== "OPEN")
      yield `recall ${bytesToHex(id)}: the fund is not a whole number of refunds held from the issuer`;
  }
  for (const [id, { owner }] of readAll(reader, holds)) {
    if (owner.kind !== "object") continue;
    const recall = toId("rcll", owner.id);
    if (view.get(recalls, recall) !== undefined && !isSameId(view.get(recallFunds, recall)?.hold, id))
      yield `recall ${bytesToHex(recall)}: a hold outlived its fund`;
  }
}

function* remedyFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  for (const [key] of readAll(reader, remedies)) {
    if (!hasReachedUnit(view, key.recall, key.unit) || view.get(remedyOffers, key) !== undefined)
      yield `unit ${bytesToHex(key.unit)}: has a remedy although it is not recalled, or still has an offer`;
  }
}
