/** Counts view changes. All validators of a benchmark are correct, so none should replace its leader. */
import type { FigureKind, Measured } from "../figure.ts";
import type { Load } from "./load.ts";

/** A counter appears in the metrics only after its first event. */
const VIEW_CHANGES = /^touchmark_replica_events_total\{kind="viewChange"\} (\d+)$/m;

/** There is no target if the benchmark stops validators. */
export function viewChangesKind(prefix: string, { hasFaults = false } = {}): FigureKind {
  return {
    bench: `${prefix}.view-changes`,
    unit: "views",
    baselineLabel: "one view change",
    isRelative: true,
    isCounted: true,
    coversAllSteps: true,
    ...(!hasFaults && { target: { of: "value", max: 0 } }),
  };
}

export function metricsOf({ network }: Load): Promise<readonly string[]> {
  return Promise.all(network.validators.map((it) => network.metricsOf(it)));
}

export function viewChangesIn(metrics: string): number {
  return Number(VIEW_CHANGES.exec(metrics)?.[1] ?? 0);
}

/** Appends the largest number of views that one validator left during `measure`. */
export async function withViewChanges(
  readMetrics: () => Promise<readonly string[]>,
  measure: () => Promise<readonly Measured[]>,
): Promise<readonly Measured[]> {
  const read = async () => (await readMetrics()).map(viewChangesIn);
  const before = await read();
  const measured = await measure();
  const value = Math.max(0, ...(await read()).map((count, node) => count - (before[node] ?? 0)));
  // --only can hide the figure.
  process.stderr.write(`View changes: ${value} during the benchmark, ${Math.max(...before)} before it\n`);
  return [...measured, { value, baseline: 1 }];
}
