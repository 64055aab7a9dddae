import { firstUnsupportedVersion, type StateView, SUPPORTED_VERSION } from "@touchmark/state";
import type { Log } from "../telemetry/log.ts";

const CHECK_INTERVAL_MS = 60_000;
const CHECKS_PER_WARNING = 60;

/**
 * L-18: Warns hourly when governance has scheduled a ledger version that this binary does not support, so
 * that the operator can upgrade before the node stops at the activation height (N-41).
 */
export function watchLedgerVersion(view: StateView, log: Pick<Log, "warn">): { close(): void } {
  let checks = 0;
  const check = (): void => {
    const next = firstUnsupportedVersion(view);
    if (next !== undefined && checks % CHECKS_PER_WARNING === 0) {
      const fields = { height: next.from, required: next.version, supported: SUPPORTED_VERSION };
      log.warn("upgrade required: this node will stop at the activation height", fields);
    }
    checks = next === undefined ? 0 : checks + 1;
  };
  const timer = setInterval(check, CHECK_INTERVAL_MS);
  check();
  return { close: () => clearInterval(timer) };
}
