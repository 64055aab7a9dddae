/** U-6: flags, liens, condition reports, fingerprints and notes, all recorded in the digital thread. */
import { addNanos, digestSchema, equalBytes, type Id, integer, Nanos, optional, text } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { choice } from "../../records/fields.ts";
import { acct, machines, participants } from "../../records/identity.ts";
import { FINGERPRINTS_MAX, type Unit, unitId, units } from "../../records/units.ts";
import { hasRole, requireRole } from "../identity/guards.ts";
import { changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import {
  holdersOf,
  isEndOfLife,
  requireOwnUnit,
  requireSellable,
  SELLABLE_CODES,
} from "../unit-lifecycle/guards.ts";
import {
  conditionReported,
  fingerprinted,
  flagged,
  noted,
  offerLapsed,
  pledged,
  released,
} from "../unit-lifecycle/unit-events.ts";

function requireOwner(ctx: Context, id: Id<"unit">): Unit {
  const unit = ctx.require(units, id);
  check(equalBytes(holdersOf(ctx, unit).owner, ctx.acting), "NOT_YOURS");
  return unit;
}

export const flag = operation({
  name: "unit.flag",
  number: 810,
  fields: { unit: unitId, flag: choice(["stolen", "lost"]) },
  who: "The unit's owner",
  guard: "Flag a unit as stolen or lost. A flagged unit cannot be sold or installed.",
  events: [flagged],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, flag: value }) {
    check(requireOwner(ctx, id).flag !== value, "WRONG_STATUS");
    changeUnit(ctx, id, { flag: value });
    emitUnitEvent(ctx, flagged, { unit: id, flag: value });
  },
});

export const unflag = operation({
  name: "unit.unflag",
  number: 811,
  fields: { unit: unitId },
  who: "The unit's owner",
  guard: "Clear a unit's stolen or lost flag.",
  events: [flagged],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    check(requireOwner(ctx, id).flag !== "none", "WRONG_STATUS");
    changeUnit(ctx, id, { flag: "none" });
    emitUnitEvent(ctx, flagged, { unit: id, flag: "none" });
  },
});

export const pledge = operation({
  name: "unit.pledge",
  number: 812,
  fields: { unit: unitId, to: acct },
  who: "The unit's owner",
  guard:
    "Pledge a live, unflagged unit to a financier. A pledged unit cannot be sold, installed or scrapped.",
  codes: [...SELLABLE_CODES, "SAME_PARTY"],
  events: [pledged, offerLapsed],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, to }) {
    requireSellable(requireOwnUnit(ctx, id));
    check(!equalBytes(to, ctx.acting), "SAME_PARTY");
    requireRole(ctx, to, "financier");
    changeUnit(ctx, id, { lien: to });
    emitUnitEvent(ctx, pledged, { unit: id, to });
  },
});

export const release = operation({
  name: "unit.release",
  number: 813,
  fields: { unit: unitId },
  who: "The lien holder, or the unit's owner if the holder's account is closed",
  guard: "Release the lien on a pledged unit.",
  events: [released],
  alwaysAllowed: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const unit = ctx.require(units, id);
    const { lien } = unit;
    check(lien !== undefined, "WRONG_STATUS");
    const by = ctx.acting;
    if (!equalBytes(lien, by)) {
      check(ctx.require(participants, lien).status === "CLOSED", "NOT_YOURS");
      check(equalBytes(holdersOf(ctx, unit).owner, by), "NOT_YOURS");
    }
    changeUnit(ctx, id, { lien: undefined });
    emitUnitEvent(ctx, released, { unit: id, by });
  },
});

const measure = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);

export const condition = operation({
  name: "unit.condition",
  number: 814,
  fields: {
    unit: unitId,
    /** The quantity and its unit, such as `temperature` in `mC`. Values are integers. */
    measured: text(1, 32),
    in: text(0, 16),
    min: measure,
    max: measure,
    from: Nanos.schema,
    to: Nanos.schema,
    /** Digest of the individual readings. */
    digest: digestSchema,
  },
  who: "A reader machine that belongs to the unit's custodian",
  guard:
    "Record the minimum and maximum of a condition, such as temperature, over a past period. The unit must not be retired or scrapped.",
  codes: ["INVALID_BOUNDS", "MACHINE_UNSUITABLE"],
  events: [conditionReported],
  by: ["machine"],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, measured, in: measuredIn, min, max, from, to, digest }) {
    const unit = ctx.require(units, id);
    check(equalBytes(holdersOf(ctx, unit).custodian, ctx.acting), "NOT_YOURS");
    check(!isEndOfLife(unit), "WRONG_STATUS");
    const { machine } = ctx;
    check(machine !== undefined && ctx.require(machines, machine).kind === "reader", "MACHINE_UNSUITABLE");
    check(min <= max, "INVALID_BOUNDS");
    const isValidPeriod = from <= to && to <= addNanos(ctx.now, ctx.parameter("skew"));
    check(isValidPeriod, "DEADLINE_OUT_OF_BOUNDS");
    const report = { measured, in: measuredIn, min, max, from, to, digest };
    emitUnitEvent(ctx, conditionReported, { unit: id, machine, ...report });
  },
});

function requireWitness(ctx: Context, unit: Unit): void {
  const by = ctx.acting;
  const isMakerOrCustodian = equalBytes(unit.maker, by) || equalBytes(holdersOf(ctx, unit).custodian, by);
  check(isMakerOrCustodian || hasRole(ctx.require(participants, by), "certifier", ctx.now), "NOT_YOURS");
}

export const fingerprint = operation({
  name: "unit.fingerprint",
  number: 815,
  fields: { unit: unitId, fingerprint: digestSchema },
  who: "The unit's custodian or maker, or a certifier",
  guard:
    "Add a new physical fingerprint to a unit, up to 4 in total. The unit must not be retired or scrapped.",
  codes: ["LIST_FULL"],
  events: [fingerprinted],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, fingerprint: added }) {
    const unit = ctx.require(units, id);
    requireWitness(ctx, unit);
    check(!isEndOfLife(unit), "WRONG_STATUS");
    check(!unit.fingerprints.some((it) => equalBytes(it, added)), "DUPLICATE");
    check(unit.fingerprints.length < FINGERPRINTS_MAX, "LIST_FULL", { max: FINGERPRINTS_MAX });
    changeUnit(ctx, id, { fingerprints: [...unit.fingerprints, added] });
    emitUnitEvent(ctx, fingerprinted, { unit: id, by: ctx.acting, fingerprint: added });
  },
});

export const note = operation({
  name: "unit.note",
  number: 816,
  fields: { unit: unitId, digest: digestSchema, corrects: optional(integer(0, Number.MAX_SAFE_INTEGER)) },
  who: "The unit's custodian or maker, or a certifier",
  guard:
    "Add a note to a unit's digital thread. The note can correct an earlier event, identified by its index.",
  events: [noted],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, digest, corrects }) {
    const unit = ctx.require(units, id);
    requireWitness(ctx, unit);
    check(corrects === undefined || corrects < unit.seq, "NOT_FOUND", { record: "event" });
    emitUnitEvent(ctx, noted, { unit: id, by: ctx.acting, digest, corrects });
  },
});
