/** Derives a validator's work from its metrics, and rejects work that cannot be compared. */
import { metricIn } from "../net/node-figures.ts";

/** A validator that fetches decided blocks skips their votes, and so appears to be faster. */
const PREPARED_SHARE_MIN = 0.5;
const FINAL_HEIGHT = 'touchmark_height{stage="final"}';
const TRANSACTIONS = "touchmark_transactions_total";

export interface Usage {
  readonly cpuSeconds: number;
  readonly transactions: number;
  readonly blocks: number;
  readonly viewChanges: number;
}

/** Whether all validators of a network have finalized and indexed the same transactions. */
export function isSettled(metrics: readonly string[]): boolean {
  const isDone = (text: string) =>
    metricIn(text, FINAL_HEIGHT) >= metricIn(text, 'touchmark_height{stage="delivered"}') &&
    metricIn(text, "touchmark_index_lag_blocks") === 0;
  return metrics.every(isDone) && new Set(metrics.map((it) => metricIn(it, TRANSACTIONS))).size === 1;
}

/** The work between two scrapes, between which the network received `sent` transactions. */
export function usageBetween(before: string, after: string, sent: number): Usage {
  const increase = (name: string, fallback?: number) =>
    metricIn(after, name, fallback) - metricIn(before, name, fallback);
  // A counter appears in the metrics only after its first event.
  const events = (kind: string) => increase(`touchmark_replica_events_total{kind="${kind}"}`, 0);
  const [transactions, blocks, prepared] = [
    increase(TRANSACTIONS),
    increase(FINAL_HEIGHT),
    events("prepared"),
  ];
  if (transactions !== sent)
    throw new Error(`A validator ordered ${transactions} transactions, but ${sent} were sent.`);
  if (prepared < PREPARED_SHARE_MIN * blocks)
    throw new Error(
      `A validator fell behind: it prepared only ${prepared} of ${blocks} blocks. Use a quieter host, or --separate.`,
    );
  const cpuSeconds = increase("touchmark_cpu_seconds_total");
  return { cpuSeconds, transactions, blocks, viewChanges: events("viewChange") };
}
