/**
 * The arithmetic of service contracts, as pure functions. Every period is charged the minimum when it settles.
 * Its usage adds a surcharge whenever that usage is reported. Intermediate values are bigints.
 */
import { Amount, Duration, Nanos } from "@touchmark/core";
import type { BilledUsage, ContractAccount, ContractTerms } from "./records.ts";

export type Prices = Pick<ContractTerms, "usagePrice" | "periodPrice" | "minimum" | "cap" | "period">;
type Schedule = Pick<ContractAccount, "start" | "periods" | "endedAt">;

/** A meter's total at a device time. */
export interface MeterPoint {
  readonly at: Nanos;
  readonly total: number;
}

const AMOUNT_MAX = BigInt(Number.MAX_SAFE_INTEGER);

function min(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

/** Clamps instead of refusing, because timers use these amounts. SC-1 keeps the term's charges in range. */
export function clampAmount(value: bigint): Amount {
  return Amount.of(Number(value < 0n ? 0n : min(value, AMOUNT_MAX)));
}

/** The end of the period with this number. The "end" of period 0 is the start of the contract. */
export function periodEnd({ period }: Pick<Prices, "period">, schedule: Schedule, number: number): Nanos {
  const { start, periods, endedAt } = schedule;
  return endedAt !== undefined && number === periods ? endedAt : Nanos.of(start + BigInt(number) * period);
}

/** The number of the period that contains the time. All time after the term counts as one more period. */
function periodAt(prices: Pick<Prices, "period">, schedule: Schedule, time: Nanos): number {
  const { start, periods } = schedule;
  if (time > periodEnd(prices, schedule, periods)) return periods + 1;
  return time <= start ? 1 : Number((time - start + prices.period - 1n) / prices.period);
}

/** SC-3: the charge for a period with this usage. */
function periodCharge({ usagePrice, periodPrice, minimum, cap }: Prices, usage: number): Amount {
  const price = BigInt(periodPrice) + BigInt(usage) * BigInt(usagePrice);
  return clampAmount(price < minimum ? BigInt(minimum) : min(price, BigInt(cap)));
}

function surcharge(prices: Prices, usage: number): bigint {
  return BigInt(periodCharge(prices, usage) - prices.minimum);
}

/** The surcharge billed so far for the period that contains `at`. SC-9 prices usage after the term. */
function billedSurcharge(prices: Prices, schedule: Schedule, { at, inPeriod }: BilledUsage): bigint {
  const overtime = at - periodEnd(prices, schedule, schedule.periods);
  if (overtime <= 0n) return surcharge(prices, inPeriod);
  const periodsStarted = (overtime + prices.period - 1n) / prices.period;
  return min(BigInt(inPeriod) * BigInt(prices.usagePrice), periodsStarted * BigInt(prices.cap));
}

/** The total at `time`, assuming even use between two points. Rounds down. */
function totalAt(from: MeterPoint, to: MeterPoint, time: Nanos): number {
  if (time >= to.at) return to.total;
  return from.total + Number((BigInt(to.total - from.total) * (time - from.at)) / (to.at - from.at));
}

/** `count` consecutive periods from the number `first`, each of which gets this much usage. */
interface UsageRun {
  readonly first: number;
  readonly count: number;
  readonly usage: number;
}

/**
 * SC-4: spreads the usage between two points over the periods that they span, in proportion to time. Returns
 * at most four runs, however many periods were missed. The first and the last run are single periods.
 */
export function spreadUsage(
  prices: Pick<Prices, "period">,
  schedule: Schedule,
  from: MeterPoint,
  to: MeterPoint,
): readonly UsageRun[] {
  const first = periodAt(prices, schedule, from.at);
  const last = periodAt(prices, schedule, to.at);
  if (first === last) return [{ first, count: 1, usage: to.total - from.total }];

  const afterFirst = totalAt(from, to, periodEnd(prices, schedule, first));
  const beforeLast = totalAt(from, to, periodEnd(prices, schedule, last - 1));
  const between = last - first - 1;
  const usage = beforeLast - afterFirst;
  const remainder = between === 0 ? 0 : usage % between;
  const each = between === 0 ? 0 : (usage - remainder) / between;

  return [
    { first, count: 1, usage: afterFirst - from.total },
    { first: first + 1, count: remainder, usage: each + 1 },
    { first: first + 1 + remainder, count: between - remainder, usage: each },
    { first: last, count: 1, usage: to.total - beforeLast },
  ].filter(({ count }) => count > 0);
}

/** What a reading adds to the charges. `current` is the period being settled, and `late` the earlier ones. */
interface UsageBill {
  readonly billed: BilledUsage;
  readonly current: { readonly usage: number; readonly surcharge: bigint };
  readonly late: { readonly usage: number; readonly surcharge: bigint };
  readonly correction: bigint;
}

/** SC-5: a total below the billed one takes usage back from the last period that had a reading. */
function takeBack(prices: Prices, schedule: Schedule, before: BilledUsage, total: number) {
  if (total >= before.total) return { billed: before, correction: 0n };
  const billed = { at: before.at, total, inPeriod: Math.max(0, before.inPeriod - (before.total - total)) };
  const correction = billedSurcharge(prices, schedule, before) - billedSurcharge(prices, schedule, billed);
  return { billed, correction };
}

/** SC-4: bills the usage that a reading shows up to `now`. The rest is left for the next statement. */
export function billUsage(
  prices: Prices,
  schedule: Schedule,
  before: BilledUsage,
  reading: MeterPoint,
  now: Nanos,
): UsageBill {
  const { billed: from, correction } = takeBack(prices, schedule, before, reading.total);
  const at = reading.at < from.at ? from.at : Nanos.of(min(reading.at, now));
  const to = { at, total: totalAt(from, reading, at) };
  const runs = spreadUsage(prices, schedule, from, to);

  const current = { usage: 0, surcharge: 0n };
  const late = { usage: 0, surcharge: 0n };
  const currentPeriod = periodAt(prices, schedule, now);
  let billed = from;
  for (const [index, { first, count, usage }] of runs.entries()) {
    const isContinued = index === 0;
    const inPeriod = isContinued ? from.inPeriod + usage : usage;
    billed = { ...to, inPeriod };

    const isLast = index === runs.length - 1;
    const price = isLast ? billedSurcharge(prices, schedule, billed) : surcharge(prices, inPeriod);
    const alreadyBilled = isContinued ? billedSurcharge(prices, schedule, from) : 0n;

    const part = first === currentPeriod ? current : late;
    part.usage += usage * count;
    part.surcharge += price * BigInt(count) - alreadyBilled;
  }
  return { billed, current, late, correction };
}

/** SC-6: the most that readings not yet submitted can add to the charges of the settled periods. */
export function unreadReserve(prices: Prices, account: ContractAccount): Amount {
  const { billed, settled } = account;
  const open = settled - periodAt(prices, account, billed.at) + 1;
  if (open <= 0) return Amount.of(0);
  return clampAmount(BigInt(open) * BigInt(prices.cap - prices.minimum) - surcharge(prices, billed.inPeriod));
}

/** The funds that are left for future periods if every unread period turns out to reach the cap. */
function uncommittedFunds(prices: Prices, account: ContractAccount): bigint {
  const { funds, overpaid, arrears } = account;
  return BigInt(funds) + BigInt(overpaid) - BigInt(arrears) - BigInt(unreadReserve(prices, account));
}

/** SC-6: the number of the last period that the funds cover at the cap. At least the last settled period. */
export function coveredPeriods(prices: Prices, account: ContractAccount): number {
  const future = clampAmount(uncommittedFunds(prices, account) / BigInt(prices.cap));
  return account.settled + Math.min(future, account.periods - account.settled);
}

/** The amount to add to the funds so that they cover the next `count` periods. */
export function fundsNeeded(prices: Prices, account: ContractAccount, count: number): Amount {
  return clampAmount(BigInt(count) * BigInt(prices.cap) - uncommittedFunds(prices, account));
}

/** SC-7: the downtime so far in the current period. */
export function downtimeAt(prices: Prices, account: ContractAccount, now: Nanos): Duration {
  const { outageSince, downtime, settled } = account;
  if (outageSince === undefined) return downtime;
  const periodStart = periodEnd(prices, account, settled);
  return Duration.of(downtime + now - (outageSince > periodStart ? outageSince : periodStart));
}

/** SC-7: rounds down. */
export function downtimeCredit({ availabilityCredit, period }: ContractTerms, downtime: Duration): Amount {
  return clampAmount((BigInt(availabilityCredit) * downtime) / period);
}

/** SC-11: the reserve for unread periods, unless a reading covers the whole term. */
export function unreadCharges(prices: Prices, account: ContractAccount): Amount {
  const isRead = account.billed.at >= periodEnd(prices, account, account.periods);
  return isRead ? Amount.of(0) : unreadReserve(prices, account);
}
