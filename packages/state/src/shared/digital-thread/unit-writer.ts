/**
 * All writes to a unit go through this file, which `pnpm check` enforces. It keeps a unit's history and its derived
 * data consistent with its record, whichever module makes the change.
 *
 * The digital thread (U-1) is that history: a hash chain over the unit's events. The record holds the latest hash
 * (`head`) and the number of events (`seq`). With them, a reader can verify that a list of events is complete and in
 * order. Changing a unit and adding an event are separate calls, and the caller normally makes both.
 *
 * These must stay true:
 *
 * - Every event of a unit's history is emitted with `emitUnitEvent`, which hashes and stores it in receipt order. An
 *   event that is emitted with `ctx.emit` is missing from the passport.
 * - Only `emitUnitEvent` advances `head` and `seq`. Callers pass `changeUnit` the changed fields and never a whole
 *   record, because an earlier copy would undo what has happened since it was read.
 * - An assembly lists the problems of its parts at any depth, such as a theft or a broken seal. A change in a part is
 *   passed up at once, because the reader of the assembly's passport may not be allowed to read the part.
 * - Each new or changed unit is reported to the engine, which derives the effects on goods from that (I-32). Staff
 *   could otherwise give a unit away without an approval.
 * - A unit's owner and custodian cannot close their accounts until it is passed on, installed, retired or scrapped.
 */
import type { Fields, Id, TupleOf } from "@touchmark/core";
import {
  addDependent,
  type Context,
  type EventDefinition,
  isSameId,
  type Named,
  removeDependent,
} from "@touchmark/engine";
import { certificates } from "../../records/certificates.ts";
import { unitCertificates } from "../../records/certification.ts";
import {
  hiddenParts,
  type InstalledPart,
  PART_PROBLEMS,
  type Unit,
  unitDepartures,
  unitEvents,
  units,
} from "../../records/units.ts";
import { recordFormerOwner } from "../ownership/former-owners.ts";
import { isComplete } from "./bills.ts";
import { CHALLENGE_EVENTS, challengeHandle, problemsOf, publishAssembly } from "./passports.ts";
import { extendThread } from "./running-hash.ts";

/** Emits the event, stores it (U-22) and hashes it into the unit's digital thread. Returns the event. */
export function emitUnitEvent<const F extends Fields>(
  ctx: Context,
  event: EventDefinition<F>,
  fields: TupleOf<F> & { readonly unit: Id<"unit"> },
): Named {
  const emitted = ctx.emit(event, fields);

  const unit = ctx.require(units, fields.unit);
  const { height, now: time, cause } = ctx;
  const { bytes, digest } = ctx.hashEvent(emitted);
  ctx.put(unitEvents, { unit: fields.unit, seq: unit.seq }, { height, time, cause, event: bytes.slice() });
  const { head, seq } = extendThread(ctx, unit, event.name, digest);
  ctx.put(units, fields.unit, { ...unit, head, seq });

  // Every change of a seal's status is followed by its event.
  if (unit.parent !== undefined && event.name.startsWith("seal.")) reportProblems(ctx, fields.unit);
  if (unit.passport === "restricted" && [...CHALLENGE_EVENTS, "seal.activated"].includes(event.name)) {
    changeUnit(ctx, fields.unit, {
      lastChallenge: { height, time, handle: challengeHandle(ctx.chain, cause) },
    });
  }
  return emitted;
}

/** U-24: updates the part's entry in its assembly. `changeUnit` continues with the next assembly above. */
function reportProblems(ctx: Context, id: Id<"unit">): void {
  const part = ctx.require(units, id);
  if (part.parent === undefined) return;
  const problems = problemsOf(ctx, id, part);
  const { children } = ctx.require(units, part.parent);
  const stale = children.find((it) => it.slot === part.slot && it.problems.join() !== problems.join());
  if (stale !== undefined) {
    changeUnit(ctx, part.parent, {
      children: children.map((it) => (it === stale ? { ...it, problems } : it)),
    });
  }
}

/** BM-2: a passport shows the result, because its reader can see neither the bill nor every part. */
function compareWithBill(ctx: Context, id: Id<"unit">): void {
  const unit = ctx.require(units, id);
  if (unit.matchesBill !== undefined && unit.matchesBill !== isComplete(ctx, id)) {
    changeUnit(ctx, id, { matchesBill: !unit.matchesBill });
  }
}

type Change = Partial<Omit<Unit, "head" | "seq">>;

/** Applies a change to the stored record, so that a stale copy cannot roll back the digital thread. */
export function changeUnit(ctx: Context, id: Id<"unit">, change: Change): void {
  const before = ctx.require(units, id);
  const after = { ...before, ...change };
  if (after.isReworked && after.quality !== "NONE") after.isReworked = undefined;
  if (after.isRoyaltyUnpaid && after.royalty !== "DUE") after.isRoyaltyUnpaid = undefined;
  if ("children" in change) {
    after.partProblems = PART_PROBLEMS.filter((it) =>
      after.children.some(({ problems }) => problems.includes(it)),
    );
  }

  ctx.reportGoods({ kind: "unit", id, before });
  ctx.put(units, id, after);
  updateDependents(ctx, before, after);

  const formerOwner = isSameId(before.owner, after.owner) ? undefined : before.owner;
  const isDeparture = formerOwner !== undefined && before.status === "LIVE";
  if (isDeparture) ctx.put(unitDepartures, { unit: id, owner: formerOwner }, ctx.now);
  // the maker's assessors count under every owner. Its parts can have other makers.
  if (formerOwner !== undefined && (!isSameId(formerOwner, before.maker) || before.children.length > 0)) {
    recordFormerOwner(ctx, id, formerOwner);
  }

  const hasOtherParts = after.children.length !== before.children.length;
  if (hasOtherParts) compareWithBill(ctx, id);
  if ("quality" in change && after.parent !== undefined) compareWithBill(ctx, after.parent);

  const isAssemblyAffected = after.children.length > 0 && ("flag" in change || "parent" in change);
  if (hasOtherParts || isAssemblyAffected) publishAssembly(ctx, id);
  const affectsProblems = ["flag", "children", "quality", "compromisedSeal"].some((it) => it in change);
  if (affectsProblems) reportProblems(ctx, id);
}

/**
 * one good part could otherwise earn certificates for many assemblies. A revocation stays visible. Returns
 * whether the unit lost a certificate.
 */
export function dropCertificates(ctx: Context, id: Id<"unit">): boolean {
  const listed = ctx.get(unitCertificates, id) ?? [];
  const revoked = listed.filter((it) => ctx.require(certificates, it).revokedBy !== undefined);
  if (revoked.length === listed.length) return false;
  if (revoked.length > 0) ctx.put(unitCertificates, id, revoked);
  else ctx.remove(unitCertificates, id);
  return true;
}

/** Replaces the unit's parts. U-25: its record gets only the ids of those that are shown. */
export function changeParts(
  ctx: Context,
  id: Id<"unit">,
  parts: readonly InstalledPart[],
  change: Change,
): void {
  const hidden = parts.filter((it) => !it.isShown).map(({ unit, slot }) => ({ unit, slot }));
  if (hidden.length > 0) ctx.put(hiddenParts, id, hidden);
  else if (ctx.get(hiddenParts, id) !== undefined) ctx.remove(hiddenParts, id);
  const children = parts.map(({ isShown, ...it }) => (isShown ? it : { ...it, unit: undefined }));
  const partChanges = (ctx.require(units, id).partChanges ?? 0) + 1;
  changeUnit(ctx, id, { ...change, children, partChanges });
}

export function addUnit(ctx: Context, id: Id<"unit">, unit: Unit): void {
  ctx.reportGoods({ kind: "unit", id, before: undefined });
  ctx.put(units, id, unit);
  for (const party of partiesOf(unit)) addDependent(ctx, party);
}

/** I-12: the owner and custodian cannot close their accounts while they hold the unit. */
function partiesOf({ status, owner, custodian }: Unit): readonly Id<"acct">[] {
  const isEndOfLife = status === "RETIRED" || status === "SCRAPPED";
  return isEndOfLife ? [] : [owner, custodian].filter((it) => it !== undefined);
}

function updateDependents(ctx: Context, before: Unit, after: Unit): void {
  const { owner, custodian, status } = before;
  if (owner === after.owner && custodian === after.custodian && status === after.status) return;
  for (const party of partiesOf(after)) addDependent(ctx, party);
  for (const party of partiesOf(before)) removeDependent(ctx, party);
}
