import { MILLISECOND } from "@touchmark/core";
import { expect, vi } from "vitest";
import { withClockShift } from "./clock-shift.ts";
import type { FaultCluster } from "./fault-cluster.ts";

export const [MINUTE_MS, HOUR_MS, TEN_YEARS_MS] = [60_000, 3_600_000, 3_650 * 86_400_000];
/** S-7: `clockAheadMax`. */
const SKEW_MAX_MS = 1_000;
const STATUS_WAIT = { timeout: 120_000, interval: 100 };

/** Pays through a node, and checks that the chain's time is not in the future afterwards. */
async function payOnTime(cluster: FaultCluster, node: number): Promise<void> {
  await cluster.pay(node);
  // N-20: the API is briefly unavailable when a node continues with a corrected clock.
  const { horizon = 0n } = await vi.waitFor(() => cluster.api(node).status(), STATUS_WAIT);
  expect(Number(horizon / MILLISECOND)).toBeLessThan(Date.now() + SKEW_MAX_MS);
}

/** Restarts a validator with a wrong clock, and corrects the clock while the process keeps running. */
export async function survivesWrongClock(cluster: FaultCluster, node: number, ms: number): Promise<void> {
  const { network, validators } = cluster;
  const other = (node + 1) % validators.length;
  const faultOf = async () => (await cluster.api(node).status()).clockFault;
  await network.kill(node, "SIGTERM");
  cluster.spawn(node, withClockShift(ms));
  await network.healthy(node);
  await payOnTime(cluster, other);
  const direction = ms > 0 ? "ahead, according to" : "behind";
  await cluster.until(
    "the diagnosis",
    async () => (await faultOf())?.includes(direction) === true || isUsable(),
  );
  await payOnTime(cluster, other);
  network.signal(node, "SIGUSR2");
  await cluster.until("the corrected clock", async () => (await faultOf()) === undefined);
  await payOnTime(cluster, node);

  /** A clock that is behind starts at the latest block's time (N-20), which is close enough after a fast restart. */
  function isUsable(): boolean {
    return ms < 0 && network.outputOf(node).includes("system clock is behind the latest block");
  }
}

/** Shows that the lanes of all validators but `stopped` work: the chain needs each of them. */
export async function paysWithout(cluster: FaultCluster, stopped: number): Promise<void> {
  await cluster.network.kill(stopped, "SIGTERM");
  await payOnTime(cluster, (stopped + 1) % cluster.validators.length);
  await cluster.startNodes([stopped]);
}
