/** what a seal check (N-161) would find against a unit that a buyer is about to pay for. */
import { type Id, must } from "@touchmark/core";
import type { StateView } from "@touchmark/engine";
import type { Terms } from "../../records/orders.ts";
import { publicSeals, sealSlots } from "../../records/seals.ts";
import { type PartProblem, publicUnits } from "../../records/units.ts";
import { ownProblemsOf } from "./passports.ts";

export interface UnitProblem {
  readonly code: Exclude<PartProblem, "INSPECTION_FAILED">;
  readonly isInPart: boolean;
}

/**
 * Reads only the restricted passport, so a client can run it too. It leaves out the royalty that the order will pay,
 * and the warnings of `acknowledgementOfUnit`, which include failed inspections.
 */
export function problemsOfOrderedUnit(
  state: StateView,
  id: Id<"unit">,
  { requiresSeal, activation }: Pick<Terms, "requiresSeal" | "activation">,
): readonly UnitProblem[] {
  const unit = must(state.get(publicUnits, id), "the passport of an ordered unit");
  const slots = state.get(sealSlots, id) ?? [];
  const unitSeals = slots.map((it) => must(state.get(publicSeals, it.seal), "a bound seal"));
  const statuses = unitSeals.map((it) => it.status);

  // SE-3: a seal that follows a used code is a replacement, which the buyer cannot expect to activate.
  const awaitsReplacement = unitSeals.some((it) => it.status === "BOUND" && it.followsCode === true);
  const buyerActivates = activation === "buyer" && !awaitsReplacement;
  const isAgreed = (code: PartProblem) =>
    (code === "NO_SEAL" && !requiresSeal) || (code === "SEAL_NOT_ACTIVATED" && buyerActivates);
  const own = ownProblemsOf(unit, statuses).filter((it) => !isAgreed(it));
  // The seals of the assembly vouch for the parts that have none.
  const inParts = unit.partProblems.filter((it) => it !== "NO_SEAL");

  return [...locate(own, false), ...locate(inParts, true)];
}

function locate(codes: readonly PartProblem[], isInPart: boolean): readonly UnitProblem[] {
  return codes.filter((it) => it !== "INSPECTION_FAILED").map((code) => ({ code, isInPart }));
}
