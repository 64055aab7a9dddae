/** L-50: alerts the operator to a bug in an operation or timer. */
import type { FaultReport } from "../execution/block-executor.ts";
import type { Log } from "../telemetry/log.ts";
import type { NodeMetrics } from "../telemetry/node-metrics.ts";

const MESSAGE =
  "an operation or timer failed because of a bug and was rolled back. The node continues. See docs/guide/handler-faults.md";

export function logFault(report: FaultReport, log: Log, metrics: NodeMetrics): void {
  metrics.handlerFaults(report.count);
  log.error(MESSAGE, { ...report });
}
