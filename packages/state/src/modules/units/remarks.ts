/** What is said of a unit (U-6): by its owner, by whoever has it, by those who know it; nothing of it is taken back. */
import { addNanos, digestSchema, equalBytes, type Id, integer, Nanos, optional, text } from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { hasRole, needRole } from "../identity/guards.ts";
import { acct, machines, participants } from "../identity/records.ts";
import {
  conditionReported,
  fingerprinted,
  flagged,
  noted,
  offerLapsed,
  pledged,
  released,
} from "./events.ts";
import { FINGERPRINTS_MAX, type Unit, unitId, units } from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";
import { holdersOf, isOver, needOwnUnit, needSellable, SELLABLE_CODES } from "./unit.ts";

function needOwner(ctx: Context, id: Id<"unit">): Unit {
  const unit = ctx.need(units, id);
  check(equalBytes(holdersOf(ctx, unit).owner, ctx.acting), "NOT_YOURS");
  return unit;
}

export const flag = operation({
  name: "unit.flag",
  number: 810,
  fields: { unit: unitId, flag: choice(["stolen", "lost"]) },
  who: "owner",
  guard: "not flagged so → flagged: it isn't sold, nor built in",
  codes: [],
  events: [flagged],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, flag: as }) {
    check(needOwner(ctx, id).flag !== as, "WRONG_STATUS");
    changeUnit(ctx, id, { flag: as });
    extendThread(ctx, flagged, { unit: id, flag: as });
  },
});

export const unflag = operation({
  name: "unit.unflag",
  number: 811,
  fields: { unit: unitId },
  who: "owner",
  guard: "flagged → not flagged",
  codes: [],
  events: [flagged],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    check(needOwner(ctx, id).flag !== "none", "WRONG_STATUS");
    changeUnit(ctx, id, { flag: "none" });
    extendThread(ctx, flagged, { unit: id, flag: "none" });
  },
});

export const pledge = operation({
  name: "unit.pledge",
  number: 812,
  fields: { unit: unitId, to: acct },
  who: "owner",
  guard:
    "LIVE, in nothing, not flagged, not pledged; to another with role financier → pledged: it is neither sold nor built in nor scrapped",
  codes: [...SELLABLE_CODES, "SAME_PARTY"],
  events: [pledged, offerLapsed],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, to }) {
    needSellable(needOwnUnit(ctx, id));
    check(!equalBytes(to, ctx.acting), "SAME_PARTY");
    needRole(ctx, to, "financier");
    changeUnit(ctx, id, { lien: to });
    extendThread(ctx, pledged, { unit: id, to });
  },
});

export const release = operation({
  name: "unit.release",
  number: 813,
  fields: { unit: unitId },
  who: "the one to whom it is pledged; its owner once that one is CLOSED",
  guard: "pledged → not pledged",
  codes: [],
  events: [released],
  exitSet: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const unit = ctx.need(units, id);
    const { lien } = unit;
    check(lien !== undefined, "WRONG_STATUS");
    const by = ctx.acting;
    if (!equalBytes(lien, by)) {
      check(ctx.need(participants, lien).status === "CLOSED", "NOT_YOURS");
      check(equalBytes(holdersOf(ctx, unit).owner, by), "NOT_YOURS");
    }
    changeUnit(ctx, id, { lien: undefined });
    extendThread(ctx, released, { unit: id, by });
  },
});

const measure = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);

export const condition = operation({
  name: "unit.condition",
  number: 814,
  fields: {
    unit: unitId,
    /** Such as `temperature`, in `mC`: whole units. */
    measured: text(1, 32),
    in: text(0, 16),
    min: measure,
    max: measure,
    from: Nanos.schema,
    to: Nanos.schema,
    /** Of all single measurements. */
    digest: digestSchema,
  },
  who: "a reader machine of the custodian",
  guard: "not at its end; min ≤ max; from ≤ to ≤ now + skew → on record",
  codes: ["BOUNDS_CROSSED", "MACHINE_UNFIT"],
  events: [conditionReported],
  by: ["machine"],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, measured, in: measuredIn, min, max, from, to, digest }) {
    const unit = ctx.need(units, id);
    check(equalBytes(holdersOf(ctx, unit).custodian, ctx.acting), "NOT_YOURS");
    check(!isOver(unit), "WRONG_STATUS");
    const { machine } = ctx;
    check(machine !== undefined && ctx.need(machines, machine).kind === "reader", "MACHINE_UNFIT");
    check(min <= max, "BOUNDS_CROSSED");
    const isInTime = from <= to && to <= addNanos(ctx.now, ctx.parameter("skew"));
    check(isInTime, "DEADLINE_OUT_OF_BOUNDS");
    const said = { measured, in: measuredIn, min, max, from, to, digest };
    extendThread(ctx, conditionReported, { unit: id, machine, ...said });
  },
});

/** Custodian and maker, and a certifier, whom members have voted in. */
function needWitness(ctx: Context, unit: Unit): void {
  const by = ctx.acting;
  const isNear = equalBytes(unit.maker, by) || equalBytes(holdersOf(ctx, unit).custodian, by);
  check(isNear || hasRole(ctx.need(participants, by), "certifier", ctx.now), "NOT_YOURS");
}

export const fingerprint = operation({
  name: "unit.fingerprint",
  number: 815,
  fields: { unit: unitId, fingerprint: digestSchema },
  who: "custodian, maker, or a certifier",
  guard: "not at its end; a new one, at most 4 → among its fingerprints",
  codes: ["LIST_FULL"],
  events: [fingerprinted],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, fingerprint: added }) {
    const unit = ctx.need(units, id);
    needWitness(ctx, unit);
    check(!isOver(unit), "WRONG_STATUS");
    check(!unit.fingerprints.some((it) => equalBytes(it, added)), "DUPLICATE");
    check(unit.fingerprints.length < FINGERPRINTS_MAX, "LIST_FULL", { most: FINGERPRINTS_MAX });
    changeUnit(ctx, id, { fingerprints: [...unit.fingerprints, added] });
    extendThread(ctx, fingerprinted, { unit: id, by: ctx.acting, fingerprint: added });
  },
});

export const note = operation({
  name: "unit.note",
  number: 816,
  fields: { unit: unitId, digest: digestSchema, corrects: optional(integer(0, Number.MAX_SAFE_INTEGER)) },
  who: "custodian, maker, or a certifier",
  guard: "what it corrects is an earlier event of the thread, by its place → on record",
  codes: [],
  events: [noted],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, digest, corrects }) {
    const unit = ctx.need(units, id);
    needWitness(ctx, unit);
    check(corrects === undefined || corrects < unit.seq, "NOT_FOUND", { what: "event" });
    extendThread(ctx, noted, { unit: id, by: ctx.acting, digest, corrects });
  },
});
