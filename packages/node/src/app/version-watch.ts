import { type StateView, versionsOf } from "@touchmark/engine";
import { scheduleToText } from "@touchmark/light";
import { upgradeObstacle } from "../execution/supported-version.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import type { Log } from "../telemetry/log.ts";

const CHECK_INTERVAL_MS = 60_000;
const CHECKS_PER_WARNING = 60;

/**
 * L-18: Warns hourly when governance has scheduled an upgrade that this node cannot run, so
 * that the operator can act before the node stops (N-41).
 */
export function watchLedgerVersion(
  ledger: NodeLedger,
  view: StateView,
  log: Pick<Log, "warn">,
): { close(): void } {
  let checks = 0;
  const check = (): void => {
    const { scheduled } = versionsOf(view);
    const reason = scheduled && upgradeObstacle(ledger, view, scheduled.upgrade);
    if (scheduled !== undefined && reason !== undefined && checks % CHECKS_PER_WARNING === 0) {
      log.warn("upgrade required: this node will stop when the scheduled upgrade starts", {
        upgrade: scheduleToText(scheduled),
        reason,
      });
    }
    checks = reason === undefined ? 0 : checks + 1;
  };
  const timer = setInterval(check, CHECK_INTERVAL_MS);
  check();
  return { close: () => clearInterval(timer) };
}
