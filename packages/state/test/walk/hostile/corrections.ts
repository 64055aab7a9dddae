/** CN-1: checks the authors of corrections, returns and outside deliveries. */
import { bytesToHex as hex, must } from "@touchmark/core";
import { receiptAdjustments } from "../../../src/modules/purchasing/credit-records.ts";
import { shipments } from "../../../src/modules/purchasing/records.ts";
import * as records from "../../../src/records/all.ts";
import * as partners from "../../../src/records/partners.ts";
import { isSame } from "../world.ts";
import { changesOf, createdIn, names, type Step } from "./step.ts";

/** OP-1, OP-4, OP-5 */
function* outsideRecordsChanged(step: Step): Iterable<string> {
  for (const { key, old, next } of changesOf(step, partners.deliveryLinks))
    if (!isSame((old ?? next)?.note?.sender, step.signer))
      yield `delivery link ${hex(key)} changed without its sender's consent`;
  for (const { key } of [
    ...changesOf(step, partners.partnerLists),
    ...changesOf(step, partners.outsidePartners),
    ...changesOf(step, partners.partnerKeys),
    ...changesOf(step, partners.outsideDeliveries),
    ...changesOf(step, partners.deliveredLots),
  ])
    if (!isSame(key.company, step.signer))
      yield `the outside records of ${hex(key.company)} changed without its consent`;
}

/** CO-3, CO-8, CO-9 */
function* productionCorrected(step: Step): Iterable<string> {
  const { before, signer, op } = step;
  for (const id of [
    ...changesOf(step, records.batchReversals).map((it) => it.key),
    ...changesOf(step, records.batchInputs).map((it) => it.key.batch),
  ]) {
    const batch = before.find(records.batches, id);
    if (batch && !isSame(batch.maker, signer)) yield `batch ${hex(id)} was corrected without its maker`;
  }
  if (op?.kind !== "job.amend" || step.refusal !== undefined) return;
  for (const [id, { maker }] of before.all(records.jobs))
    if (names(op["job"], id) && !isSame(maker, signer)) yield `job ${hex(id)} was amended without its maker`;
  // An empty lot is linked without a change to its record.
  for (const [id, { owner }] of before.all(records.lots))
    if (names(op["added"], id) && !isSame(owner, signer))
      yield `lot ${hex(id)} was added to a job without its owner`;
}

/** CO-14 to CO-16 */
function* stockCorrected(step: Step): Iterable<string> {
  for (const { key } of changesOf(step, records.writeOffs))
    if (!isSame(key.owner, step.signer)) yield `another company changed the write-offs of ${hex(key.lot)}`;
  for (const [, { counted }] of createdIn(step, records.foundStock))
    if (!isSame(step.before.find(records.lots, counted)?.owner, step.signer))
      yield `lot ${hex(counted)} was counted without its owner`;
}

/** CO-17 */
function* despatchesReversed(step: Step): Iterable<string> {
  for (const { key, old, next } of changesOf(step, shipments)) {
    if (old === undefined || old.reversal === next?.reversal) continue;
    const isReversible = old.reversal === "ALLOWED" || old.handovers.length === 0 || step.now > old.until;
    const isAllowed =
      next?.reversal === "ALLOWED"
        ? isSame(old.receiver, step.signer)
        : isSame(old.sender, step.signer) && isReversible;
    if (!isAllowed) yield `the reversal of shipment ${hex(key)} lacks a party's consent`;
  }
}

/** RT-1, RT-2 */
function* receiptsAdjusted(step: Step): Iterable<string> {
  for (const { key, next } of changesOf(step, receiptAdjustments)) {
    const { sender, receiver, items } = must(step.before.find(shipments, key), "a shipment");
    const proposal = changesOf(step, shipments).find((it) => isSame(it.old?.adjusts?.shipment, key))?.old;
    if (![sender, receiver].every((it) => names([proposal?.sender, step.signer], it)))
      yield `the receipt of ${hex(key)} was adjusted without both parties`;
    for (const [at, { quantity, receipt }] of items.entries()) {
      const [total, accepted] = [must(next?.items[at], "the item's totals"), receipt?.accepted ?? 0];
      if (total.return + total.lower > accepted || total.raise > quantity - accepted)
        yield `the adjustments of ${hex(key)} exceed its delivery`;
    }
  }
}

export function* forcedCorrections(step: Step): Iterable<string> {
  yield* outsideRecordsChanged(step);
  yield* productionCorrected(step);
  yield* stockCorrected(step);
  yield* despatchesReversed(step);
  yield* receiptsAdjusted(step);
}
