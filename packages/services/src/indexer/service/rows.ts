/** The rows of core deposits, of warranty claims, and of a unit's condition and warranties. */

import { type Id, MILLISECOND } from "@touchmark/core";
import {
  coreDeposits,
  type StateView,
  unitConditions,
  units,
  unitWarranties,
  warrantyClaims,
} from "@touchmark/state";
import { accountText } from "../ids.ts";
import type { RowRule } from "../row-rule.ts";
import { rowRule } from "../row-rule.ts";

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

export const SERVICE_ROWS: readonly RowRule[] = [
  rowRule("core", coreDeposits, ({ sold, hold }, { state }) => ({
    name: state.get(units, sold)?.serial,
    held: { coreDeposit: hold },
  })),
  rowRule("wclm", warrantyClaims, ({ unit, warrantorStake, claimantStake }, { state }) => ({
    name: state.get(units, unit)?.serial,
    held: { warrantorStake, claimantStake },
  })),
];
