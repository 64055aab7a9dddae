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

/** The date in the user's time zone, for example "31 Jan 2027". */
export function formatDay(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toLocaleDateString("en-GB", { dateStyle: "medium" });
}

/** For example "1 unit" or "3 units". */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

/** A time of day matters for a deadline, but not for the date of goods. */
export function formatDate(time: Nanos): string {
  return formatDeadline(time).slice(0, "YYYY-MM-DD".length);
}
