/** The rows of a unit's condition and warranties. */
import { type Id, MILLISECOND } from "@touchmark/core";
import { type StateView, unitConditions, unitWarranties } from "@touchmark/state";
import { accountText } from "./ids.ts";

/** The ledger never deletes these entries, so a unit without one has no rows to replace. */
export function laterLifeRows(state: StateView, id: Id<"unit">, unit: string) {
  const condition = state.get(unitConditions, id);
  const work = condition?.[condition.label];
  const warranties = state
    .get(unitWarranties, id)
    ?.warranties.map(({ number, basis, warrantor, until, isUnhonoured }) => ({
      ...{ unit, number, basis, warrantor: accountText(warrantor) },
      ...{ ends_at: Number(until / MILLISECOND), is_unhonoured: Number(isUnhonoured) },
    }));
  const latest = work && {
    unit,
    label: condition.label,
    worked_by: accountText(work.by),
    worked_at: Number(work.at / MILLISECOND),
  };
  return { ...(latest && { unit_conditions: [latest] }), ...(warranties && { warranties }) };
}
