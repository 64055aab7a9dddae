import { formatDecimal, formatMoney } from "@touchmark/client/text";
import type { ContractTerms } from "@touchmark/state/contracts";
import type { TaskClient } from "../runtime/client.ts";
import type { NumberedStatement } from "./contract-page.ts";

export function statementColumns({ meter }: ContractTerms): readonly string[] {
  const usage = meter === undefined ? ["charge"] : [meter, "charge", `late ${meter}`, "late charge"];
  return ["period", ...usage, "credits", "paid", "funds left"];
}

/** One table row for each statement. A rental has no usage columns. */
export async function statementRows(
  client: TaskClient,
  { currency, meter }: ContractTerms,
  statements: readonly NumberedStatement[],
  isCsv = false,
): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const format = await client.currency(currency);
  const money = (amount: number) =>
    isCsv ? formatDecimal(amount, format.decimals) : formatMoney(amount, format);
  return statements.map((it) => ({
    period: it.isFinal ? "final" : it.number,
    ...(meter && { [meter]: it.usage }),
    charge: money(it.charge),
    ...(meter && { [`late ${meter}`]: it.lateUsage, "late charge": money(it.lateCharge) }),
    credits: money(it.credit + it.correction),
    paid: money(it.paid),
    "funds left": money(it.funds),
    ...(isCsv && { currency }),
  }));
}
