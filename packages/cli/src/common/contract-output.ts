import {
  type ContractTerms,
  formatMoney,
  type NumberedStatement,
  type WorkflowClient,
} from "@touchmark/client";
import type { Row } from "./output.ts";

/** One table row for each statement. A rental has no usage columns. */
export async function statementRows(
  client: WorkflowClient,
  { currency, meter }: ContractTerms,
  statements: readonly NumberedStatement[],
): Promise<readonly Row[]> {
  const format = await client.currency(currency);
  const money = (amount: number) => formatMoney(amount, format);
  return statements.map((it) => ({
    period: it.isFinal ? "final" : it.number,
    ...(meter && { [meter]: it.usage }),
    charge: money(it.charge),
    ...(meter && { [`late ${meter}`]: it.lateUsage, "late charge": money(it.lateCharge) }),
    credits: money(it.credit + it.correction),
    paid: money(it.paid),
    "funds left": money(it.funds),
  }));
}
