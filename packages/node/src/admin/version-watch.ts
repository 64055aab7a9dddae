import { firstUnsupportedVersion, type StateView, SUPPORTED_VERSION } from "@touchmark/state";
import type { Log } from "../telemetry/log.ts";

const CHECK_INTERVAL_MS = 60_000;
const CHECKS_PER_WARNING = 60;

/**
 * L-18: Warns hourly when governance has scheduled a ledger version that this binary does not support, so
 * that the operator can upgrade before the node stops at the activation height (N-41).
 */
export class VersionWatch {
  private readonly view: StateView;
  private readonly log: Pick<Log, "warn">;
  private readonly timer: NodeJS.Timeout;
  private checks = 0;

  constructor(view: StateView, log: Pick<Log, "warn">) {
    this.view = view;
    this.log = log;
    this.timer = setInterval(() => this.check(), CHECK_INTERVAL_MS);
    this.check();
  }

  close(): void {
    clearInterval(this.timer);
  }

  private check(): void {
    const next = firstUnsupportedVersion(this.view);
    if (next !== undefined && this.checks % CHECKS_PER_WARNING === 0)
      this.log.warn("upgrade required: this node will stop at the activation height", {
        height: next.from,
        required: next.version,
        supported: SUPPORTED_VERSION,
      });
    this.checks = next === undefined ? 0 : this.checks + 1;
  }
}
