/** A record's values as a user would enter them. Unlike the text on a page, a field can parse these. */
import { decimalQuantity, formatDecimal } from "@touchmark/client/text";
import { MILLISECOND, type Nanos } from "@touchmark/core";
import type { TaskClient } from "../runtime/client.ts";

export async function amountEntry(client: TaskClient, amount: number, currency: string): Promise<string> {
  return formatDecimal(amount, (await client.currency(currency)).decimals);
}

/** In the unit that a form proposes for the goods. */
export function quantityEntry(value: number, storedUnit: string): string {
  const { amount, unit } = decimalQuantity(value, storedUnit);
  return amount + unit;
}

/** The day in UTC. It lacks the time, so the task must keep the stored time if the field is left out. */
export function dateEntry(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toISOString().slice(0, "YYYY-MM-DD".length);
}
