/** SE-6, SE-7: a chip's key can be in anyone's hands, so its bad results have an author, and a vote can undo them. */
import { equalBytes, type Id, must } from "@touchmark/core";
import { type Context, check, includesId, isSameId } from "@touchmark/engine";
import { type Seal, seals } from "../../records/seals.ts";
import { holdersOf, units } from "../../records/units.ts";
import { openQualityNotice } from "../warnings/notices.ts";
import { retireSeal } from "./transitions.ts";
import { changeUnit } from "./unit-writer.ts";

/** A reseller chooses the chip and its issuer, and must not keep a way to discredit the unit after its sale. */
export function requireRightToDiscredit(ctx: Context, { unit: id, boundBy }: Seal, by: Id<"acct">): void {
  const unit = ctx.require(units, must(id, "the unit of a bound seal"));
  if (isSameId(boundBy, unit.maker)) return;
  const { owner, custodian } = holdersOf(ctx, unit);
  check(isSameId(boundBy, owner) || includesId([owner, custodian], by), "NOT_YOURS", {
    reason: "only the unit's holders can do this to a seal that a former owner attached",
  });
}

/** Emits `markAdded`, unless the seal already has its notice. */
export function markCompromised(ctx: Context, id: Id<"seal">): void {
  const seal = ctx.require(seals, id);
  if (seal.notice !== undefined) return;
  const unit = must(seal.unit, "the unit of a bound seal");
  const as = equalBytes(holdersOf(ctx, ctx.require(units, unit)).owner, ctx.acting) ? "owner" : "verifier";
  const notice = openQualityNotice(ctx, "seal", as, [{ kind: "unit", id: unit }], { seal: id });
  ctx.put(seals, id, { ...seal, notice });
}

/** After a vote. The seal is retired, because its key could give the same result again. */
export function withdrawSealWarning(ctx: Context, id: Id<"seal">): void {
  const seal = ctx.require(seals, id);
  const unit = must(seal.unit, "the unit of a bound seal");
  ctx.put(seals, id, { ...seal, notice: undefined });
  if (seal.status !== "RETIRED") retireSeal(ctx, id);
  if (isSameId(ctx.require(units, unit).compromisedSeal?.seal, id)) {
    changeUnit(ctx, unit, { compromisedSeal: undefined });
  }
}
