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
  const statuses = slots.map((it) => must(state.get(publicSeals, it.seal), "a bound seal").status);

  const isAgreed = (code: PartProblem) =>
    (code === "NO_SEAL" && !requiresSeal) || (code === "SEAL_NOT_ACTIVATED" && activation === "buyer");
  const own = ownProblemsOf(unit, statuses).filter((it) => !isAgreed(it));
  // The seals of the assembly vouch for the parts that have none.
  const inParts = unit.partProblems.filter((it) => it !== "NO_SEAL");

  return [...locate(own, false), ...locate(inParts, true)];
}

function locate(codes: readonly PartProblem[], isInPart: boolean): readonly UnitProblem[] {
  return codes.filter((it) => it !== "INSPECTION_FAILED").map((code) => ({ code, isInPart }));
}
