/** L-52: the timers that a bug in the ledger has parked. Governance can retry them or refund their money. */
import { idToText, toId } from "@touchmark/core";
import { type ParkedTimer, parkedTimers, parking, SINGLETON_KEY } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";

/** Each number takes one proven read, and a bug can park very many timers. */
const PARKED_NUMBERS_MAX = 200;

export interface ParkedTimerPage {
  /** The number of all parked timers. */
  readonly count: number;
  readonly timers: readonly (ParkedTimer & { readonly number: number })[];
  /** Pass this as `after` to continue. Undefined on the last page. */
  readonly next: number | undefined;
}

/** Oldest first. */
export async function listParkedTimers(client: TaskClient, after = 0): Promise<ParkedTimerPage> {
  const { count = 0, retried = 0, last = 0 } = (await client.get(parking, SINGLETON_KEY)) ?? {};
  const first = Math.max(after, retried) + 1;
  const end = count === 0 ? 0 : Math.min(last, first + PARKED_NUMBERS_MAX - 1);
  const timers: ParkedTimerPage["timers"][number][] = [];
  for (let number = first; number <= end; number++) {
    const record = await client.get(parkedTimers, number);
    if (record !== undefined) timers.push({ ...record, number });
  }
  return { count, timers, next: count > 0 && end < last ? end : undefined };
}

/** The ids of the records that the timer belongs to. */
export function parkedSubjects({ subjects }: ParkedTimer): string {
  return subjects.map(({ kind, id }) => idToText(kind, toId(kind, id))).join(", ");
}
