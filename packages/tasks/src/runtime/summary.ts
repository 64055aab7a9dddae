import { MILLISECOND, type Nanos } from "@touchmark/core";
import type { SummaryLine, TaskClient } from "./client.ts";

export async function moneyLine(
  client: TaskClient,
  label: string,
  amount: number,
  currency: string,
): Promise<SummaryLine> {
  return { label, value: await client.money(amount, currency) };
}

/** For example "2027-01-31 12:00:00 UTC". */
export function formatDeadline(time: Nanos): string {
  return `${new Date(Number(time / MILLISECOND)).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
