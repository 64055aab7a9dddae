import { watchDamage } from "../storage/damage-reports.ts";
import type { Log } from "../telemetry/log.ts";
import type { NodeMetrics } from "../telemetry/node-metrics.ts";

/** Every request for a damaged record reports it again. */
const LOG_INTERVAL_MS = 60_000;

/** N-404: counts every damaged read in a node's data directory, and logs at most one per minute. */
export function logDamage(directory: string, log: Log, metrics: NodeMetrics): { close(): void } {
  let loggedAt = Number.NEGATIVE_INFINITY;
  return watchDamage(directory, (error) => {
    metrics.damagedRead();
    if (performance.now() - loggedAt < LOG_INTERVAL_MS) return;
    loggedAt = performance.now();
    log.error("stored data is damaged", { code: "STORE_CORRUPT", error });
  });
}
