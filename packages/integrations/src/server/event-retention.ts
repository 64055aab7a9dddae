/** Prunes the event log in the background. */
import { setImmediate } from "node:timers/promises";
import { systemTimer } from "@touchmark/client";
import type { EventLog } from "./event-log.ts";

const PRUNE_INTERVAL_MS = 60_000;
/** One transaction blocks requests, so it is kept short. */
const EVENTS_PER_TRANSACTION = 1_000;

export async function pruneEvents(log: EventLog, retentionMs: number, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const count = log.prune(Date.now() - retentionMs, EVENTS_PER_TRANSACTION);
    if (count === EVENTS_PER_TRANSACTION) await setImmediate();
    else await systemTimer.sleep(Math.min(retentionMs, PRUNE_INTERVAL_MS), signal);
  }
}
