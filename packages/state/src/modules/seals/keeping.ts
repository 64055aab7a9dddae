/** SE-7: what owner and issuer may do with a seal, as long as no buyer counts on it. */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { isOrderOpen } from "../orders/progress.ts";
import { units } from "../units/records.ts";
import { extendThread } from "../units/thread.ts";
import { holdersOf } from "../units/unit.ts";
import { needUnsent } from "./binding.ts";
import { discarded, resumed, retired, suspended } from "./events.ts";
import { type Seal, sealCases, sealId, seals } from "./records.ts";
import { endSeal } from "./standing.ts";

interface OwnSeal {
  readonly seal: Seal;
  /** On which it is, */
  readonly unit: Id<"unit">;
  /** whose that is, and for which order it was made. */
  readonly owner: Id<"acct">;
  readonly order: Id<"ordr"> | undefined;
}

/** A seal on a unit that is the acting participant's, or that it has issued. */
function needOwnSeal(ctx: Context, id: Id<"seal">): OwnSeal {
  const seal = ctx.need(seals, id);
  const { unit, issuer } = seal;
  if (unit === undefined) return refuse("WRONG_STATUS", { status: seal.status });
  const record = ctx.need(units, unit);
  const { owner } = holdersOf(ctx, record);
  check(equalBytes(owner, ctx.acting) || equalBytes(issuer, ctx.acting), "NOT_YOURS");
  needUnsent(ctx, record);
  return { seal, unit, owner, order: record.order };
}

export const suspend = operation({
  name: "seal.suspend",
  number: 907,
  fields: { seal: sealId },
  who: "owner of the unit, issuer",
  guard: "ACTIVE; the unit not on its way to a buyer → SUSPENDED",
  codes: ["UNIT_ON_ITS_WAY"],
  events: [suspended],
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal: id }) {
    const { seal, unit } = needOwnSeal(ctx, id);
    check(seal.status === "ACTIVE", "WRONG_STATUS");
    const by = ctx.acting;
    ctx.put(seals, id, { ...seal, suspendedBy: by, status: "SUSPENDED" });
    extendThread(ctx, suspended, { seal: id, unit, by });
  },
});

export const resume = operation({
  name: "seal.resume",
  number: 908,
  fields: { seal: sealId },
  who: "its issuer, where that suspended it; else the unit's owner",
  guard: "SUSPENDED → ACTIVE",
  codes: ["UNIT_ON_ITS_WAY"],
  events: [resumed],
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal: id }) {
    const { seal, unit } = needOwnSeal(ctx, id);
    const { suspendedBy, issuer } = seal;
    if (suspendedBy === undefined) return refuse("WRONG_STATUS");
    const by = ctx.acting;
    const isCalledBack = equalBytes(suspendedBy, issuer);
    check(isCalledBack === equalBytes(by, issuer), "NOT_YOURS");
    ctx.put(seals, id, { ...seal, suspendedBy: undefined, status: "ACTIVE" });
    extendThread(ctx, resumed, { seal: id, unit, by });
  },
});

export const retire = operation({
  name: "seal.retire",
  number: 909,
  fields: { seal: sealId },
  who: "owner of the unit, issuer",
  guard:
    "not in a case, nor RETIRED; the unit not on its way to a buyer, nor made for one where the issuer says so → RETIRED, and its slot is free",
  codes: ["UNIT_ON_ITS_WAY"],
  events: [retired, discarded],
  objects: (fields) => [fields.seal],
  since: 1,
  run(ctx, { seal: id }) {
    const seal = ctx.need(seals, id);
    check(seal.status !== "RETIRED" && ctx.get(sealCases, id) === undefined, "WRONG_STATUS");
    if (seal.unit === undefined) {
      check(equalBytes(seal.issuer, ctx.acting), "NOT_YOURS");
      ctx.emit(discarded, { seal: id, by: ctx.acting });
    } else {
      const { owner, order } = needOwnSeal(ctx, id);
      // A maker whose seals are gone can't deliver, and loses its bond to whom the issuer may know.
      check(equalBytes(owner, ctx.acting) || !isOrderOpen(ctx, order), "UNIT_ON_ITS_WAY");
    }
    endSeal(ctx, id);
  },
});
