/**
 * L-55, I-16: a leaky bucket whose level is measured in time. A charge adds the time that the rate needs to earn
 * it, and the level then falls by one second per second.
 */
import { Duration, Nanos, tuple, type ValueOf } from "@touchmark/core";
import { countSchema } from "./fields.ts";

/** The level just after the latest charge, with the time and the rate of that charge. */
export const rateUsage = tuple({ level: Duration.schema, at: Nanos.schema, rate: countSchema });
export type RateUsage = ValueOf<typeof rateUsage>;

/**
 * A raised rate earns the earlier charges sooner, so it lowers the level at once. A lowered rate does not raise
 * the level, because that would block a participant for charges that were within its limit.
 */
export function levelAt(usage: RateUsage | undefined, rate: number, now: bigint): bigint {
  if (usage === undefined) return 0n;
  const charged = rate > usage.rate ? (usage.level * BigInt(usage.rate)) / BigInt(rate) : usage.level;
  const elapsed = now > usage.at ? now - usage.at : 0n;
  return charged > elapsed ? charged - elapsed : 0n;
}

export function withCharge(
  usage: RateUsage | undefined,
  rate: number,
  charge: bigint,
  now: Nanos,
): RateUsage {
  const level = levelAt(usage, rate, now) + charge;
  return { level: level < Duration.max ? Duration.of(level) : Duration.max, at: now, rate };
}
