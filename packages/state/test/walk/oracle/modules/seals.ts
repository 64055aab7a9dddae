/** SE-6: models the bond for reporting a seal. The whole bond goes to one payee. */

import type { Named } from "../../../../src/engine/registry.ts";
import { sealCases } from "../../../../src/records/seals.ts";
import { show } from "../encoding.ts";
import { type Execution, findById, leftIn, payOut, release, type Stake, stake } from "../stakes.ts";

export function followSeal(execution: Execution, event: Named): void {
  const { ctx, ops, state, violations } = execution;
  const id = show(event["seal"]);
  const hold = findById(state.all(sealCases), id)?.bond;
  const bondOf = (payer: string, currency: string): Stake => ({
    entity: id,
    part: "bond",
    payer,
    currency,
    hold,
  });
  if (event.kind === "seal.suspected" && event["isCloned"] === false) {
    const report = ops.find((it) => it.kind === "seal.report" && show(it.seal) === id);
    if (report?.kind !== "seal.report") violations.push(`seal ${id} became suspect without a report`);
    else stake(ctx, bondOf(show(event["by"]), report.currency), ctx.parameter("reportBond"));
  }
  if (event.kind !== "seal.caseEnded") return;
  const [by, payee] = [show(event["by"]), show(event["payee"])];
  const bond = bondOf(by, String(event["currency"]));
  const left = leftIn(ctx, bond);
  if (show(event["amount"]) !== String(left))
    violations.push(`SE-6 seal ${id}: paid ${show(event["amount"])} to ${payee}, expected ${left}`);
  if (payee === by) release(ctx, bond);
  else payOut(ctx, bond, payee, left);
}
