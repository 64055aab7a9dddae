import { coreDeposits, unitConditions, units } from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { type RowRule, rowRule, toMilliseconds } from "../../indexer/row-rule.ts";

export const REMANUFACTURE_ROWS: readonly RowRule[] = [
  rowRule("core", coreDeposits, ({ sold, hold }, { state }) => ({
    name: state.get(units, sold)?.serial,
    held: { coreDeposit: hold },
  })),
  // The ledger never deletes this entry, so a unit without one has no rows to replace.
  rowRule("unit", unitConditions, (condition, { text }) => {
    const { label } = condition;
    const work = condition[label];
    if (work === undefined) return {};
    const row = { unit: text, label, worked_by: accountText(work.by), worked_at: toMilliseconds(work.at) };
    return { details: { unit_conditions: [row] } };
  }),
];
