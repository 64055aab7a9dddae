import { DAY } from "@touchmark/core";
import { budgetUsage, companyBudgetOf } from "@touchmark/engine";
import type { Ledger } from "./ledger.ts";

/** RC-12: gives the participant three days of debt for spreading notices. */
export function plantNoticeDebt(ledger: Ledger, name: string): void {
  const { id, bytesPerDay: rate } = companyBudgetOf(ledger.view, ledger.id(name), "notices");
  ledger.plant(budgetUsage, id, { level: 3n * DAY, at: ledger.now, rate });
}
