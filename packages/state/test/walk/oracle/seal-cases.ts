/** SE-6 once more: what it costs to doubt a seal, and that all of it goes to one. */

import type { Named } from "../../../src/engine/registry.ts";
import { sealCases } from "../../../src/records/seals.ts";
import { show } from "./names.ts";
import { type Followed, found, leftIn, payOut, release, type Stake, stake } from "./stakes.ts";

export function followSeal(at: Followed, event: Named): void {
  const { deed, ops, leaves, faults } = at;
  const id = show(event["seal"]);
  const hold = found(leaves.all(sealCases), id)?.bond;
  const bondOf = (payer: string, currency: string): Stake => ({
    entity: id,
    part: "bond",
    payer,
    currency,
    hold,
  });
  if (event.kind === "seal.suspected" && event["isCloned"] === false) {
    const report = ops.find((it) => it.kind === "seal.report" && show(it.seal) === id);
    if (report?.kind !== "seal.report") faults.push(`seal ${id} is doubted by nobody`);
    else stake(deed, bondOf(show(event["by"]), report.currency), deed.parameter("reportBond"));
  }
  if (event.kind !== "seal.caseEnded") return;
  const [by, payee] = [show(event["by"]), show(event["payee"])];
  const bond = bondOf(by, String(event["currency"]));
  const left = leftIn(deed, bond);
  if (show(event["amount"]) !== String(left))
    faults.push(`SE-6 seal ${id}: ${show(event["amount"])} to ${payee}, and should be ${left}`);
  if (payee === by) release(deed, bond);
  else payOut(deed, bond, payee, left);
}
