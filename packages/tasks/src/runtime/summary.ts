import { currentNotation } from "@touchmark/client/text";
import { MILLISECOND, type Nanos } from "@touchmark/core";

/** What the user agrees to before money moves. */
export interface Summary {
  /** For example "Order 3 × Wheel hub from mia". */
  readonly title: string;
  readonly lines: readonly SummaryLine[];
  readonly notes?: readonly string[];
  /** For example "Expired on 2027-01-31: RESIN, batch R7." */
  readonly warnings?: readonly string[];
  /** The step sends or consumes goods despite `warnings`. See the option `asksForAcknowledgement`. */
  readonly needsAcknowledgement?: boolean;
  /** From `termsDigest`, if the step accepts terms that another party sets. */
  readonly terms?: string | undefined;
}

export interface SummaryLine {
  /** For example "You pay" or "ada (royalty)". */
  readonly label: string;
  /** For example "7.50 EUR". */
  readonly value: string;
}

export async function moneyLine(
  client: { money(minorUnits: number, currency: string): Promise<string> },
  label: string,
  amount: number,
  currency: string,
): Promise<SummaryLine> {
  return { label, value: await client.money(amount, currency) };
}

/** For example "2027-01-31 12:00:00 UTC" in a command, and "31 Jan 2027, 12:00" on a page. */
export function formatDeadline(time: Nanos): string {
  return currentNotation().deadline(time);
}

/** The date in the user's time zone, for example "31 Jan 2027". */
export function formatDay(time: Nanos): string {
  return new Date(Number(time / MILLISECOND)).toLocaleDateString("en-GB", { dateStyle: "medium" });
}

/** For example "1 unit" or "3 units". */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}
