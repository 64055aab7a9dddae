import { MILLISECOND } from "@touchmark/core";
import { expect, vi } from "vitest";
import type { TestNetwork } from "../../../support/network.ts";
import { withClockShift } from "./clock-shift.ts";

export const [MINUTE_MS, HOUR_MS, TEN_YEARS_MS] = [60_000, 3_600_000, 3_650 * 86_400_000];
/** S-7: `clockAheadMax`. */
const SKEW_MAX_MS = 1_000;
const STATUS_WAIT = { timeout: 120_000, interval: 100 };

/** Pays through a node, and checks that the chain's time is not in the future afterwards. */
async function payOnTime(network: TestNetwork, node: number): Promise<void> {
  await network.pay(node);
  // N-20: the API is briefly unavailable when a node continues with a corrected clock.
  const { horizon = 0n } = await vi.waitFor(() => network.api(node).status(), STATUS_WAIT);
  expect(Number(horizon / MILLISECOND)).toBeLessThan(Date.now() + SKEW_MAX_MS);
}

/** Restarts a validator with a wrong clock, and corrects the clock while the process keeps running. */
export async function survivesWrongClock(network: TestNetwork, node: number, ms: number): Promise<void> {
  const { validators } = network;
  const other = (node + 1) % validators.length;
  const faultOf = async () => (await network.api(node).status()).clockFault;
  await network.kill(node, "SIGTERM");
  network.startWith(node, withClockShift(ms));
  await network.healthy(node);
  await payOnTime(network, other);
  const direction = ms > 0 ? "ahead, according to" : "behind";
  await network.until(
    "the diagnosis",
    async () => (await faultOf())?.includes(direction) === true || isUsable(),
  );
  await payOnTime(network, other);
  network.signal(node, "SIGUSR2");
  await network.until("the corrected clock", async () => (await faultOf()) === undefined);
  await payOnTime(network, node);

  /** A clock that is behind starts at the latest block's time (N-20), which is close enough after a fast restart. */
  function isUsable(): boolean {
    return ms < 0 && network.outputOf(node).includes("system clock is behind the latest block");
  }
}

/** Shows that the lanes of all validators but `stopped` work: the chain needs each of them. */
export async function paysWithout(network: TestNetwork, stopped: number): Promise<void> {
  await network.kill(stopped, "SIGTERM");
  await payOnTime(network, (stopped + 1) % network.validators.length);
  await network.startNodes([stopped]);
}
