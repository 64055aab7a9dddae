import { Problem } from "@touchmark/api";
import type { Metrics } from "@touchmark/node/telemetry/metrics";
import type { FileLog } from "./ports.ts";

const WARNING_INTERVAL_MS = 60_000;

/** N-189: the metrics and warnings of the file service. */
export class FileTelemetry {
  readonly log: FileLog;
  readonly transferred;
  readonly corrupt;
  /** As of the latest sweep. */
  totals = { files: 0, bytes: 0, missing: 0 };
  /** N-534: the missing files that a peer had in both of the latest sweeps. Undefined before the first sweep. */
  overdue: number | undefined;
  private available: ReadonlySet<string> = new Set();
  private readonly errors;
  private warnedAt = Number.NEGATIVE_INFINITY;

  constructor(metrics: Metrics, log: FileLog) {
    this.log = log;
    this.transferred = metrics.counter("file_transferred_bytes_total", "Bytes of files transferred", [
      "kind",
    ]);
    this.corrupt = metrics.counter("file_corrupt_total", "Copies that differed from their digest", [
      "source",
    ]);
    // Prometheus computes no increase for the first sample of a series, so it would miss the first corrupt copy.
    for (const source of ["store", "peer"]) this.corrupt.inc({ source }, 0);

    this.errors = metrics.counter("file_store_errors_total", "Failed operations of the file store");
    metrics.sampledGauge("files_stored", "Files in the store", () => this.totals.files);
    metrics.sampledGauge(
      "files_stored_bytes",
      "Total size of the files in the store",
      () => this.totals.bytes,
    );
    metrics.sampledGauge(
      "files_missing",
      "Files that this node should hold but lacks",
      () => this.totals.missing,
    );
  }

  /** `available` has the names of the missing files that a peer has. */
  swept(available: ReadonlySet<string>): void {
    this.overdue = [...available].filter((it) => this.available.has(it)).length;
    this.available = available;
  }

  /** The log line is throttled, because a failing store fails every request. */
  failed(error: unknown): void {
    // A sweep also fails while the consensus thread is overloaded, which must not raise the store's alert.
    if (error instanceof Problem && error.code === "NODE_UNRESPONSIVE") return;
    this.errors.inc();
    if (performance.now() - this.warnedAt < WARNING_INTERVAL_MS) return;
    this.warnedAt = performance.now();
    this.log("warn", "the file store failed; check the disk or the files.s3 settings", { error: `${error}` });
  }
}
