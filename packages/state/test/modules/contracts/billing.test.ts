import { Amount, Duration, Nanos, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { billUsage, periodEnd, spreadUsage } from "../../../src/modules/contracts/billing.ts";
import { chargeUpTo, NO_CONTRACT_USAGE, recordReading } from "./reference-usage.ts";

const PERIOD = 100;

test("SC-4 billing in constant time equals a period-by-period model, for random readings and corrections", () => {
  for (let seed = 1; seed <= 400; seed++) {
    const prng = new Prng(seed);
    const [usagePrice, periodPrice] = [prng.between(0, 9), prng.between(0, 30)];
    const minimum = periodPrice + prng.between(0, 60);
    const numbers = { usagePrice, periodPrice, minimum, cap: minimum + prng.between(1, 200) };
    const prices = {
      ...{
        usagePrice: Amount.of(usagePrice),
        periodPrice: Amount.of(periodPrice),
        minimum: Amount.of(minimum),
      },
      ...{ cap: Amount.of(numbers.cap), period: Duration.of(BigInt(PERIOD)) },
    };
    const schedule = { start: Nanos.of(1_000n), periods: prng.between(1, 20), endedAt: undefined };
    const plan = { ...prices, ...schedule };
    let billed = { at: schedule.start, total: 50, inPeriod: 0 };
    let reading = { at: Nanos.of(990n), total: 50 };
    let model = { ...NO_CONTRACT_USAGE, at: 1_000n, total: 50n };
    let charged = 0n;
    for (let number = 1; number <= schedule.periods + 1; number++) {
      const isPeriod = number <= schedule.periods;
      const now = Nanos.of(
        periodEnd(prices, schedule, number) + BigInt(isPeriod ? 0 : prng.between(-99, 250)),
      );
      const at = prng.pick([now, Nanos.of(now + 20n), Nanos.of(now - BigInt(prng.below(2 * PERIOD)))]);
      if (prng.chance(0.4) && at > reading.at) reading = { at, total: reading.total + prng.below(150) };
      if (prng.chance(0.1))
        reading = { ...reading, total: Math.max(0, reading.total + prng.between(-40, 40)) };
      const bill = billUsage(prices, schedule, billed, reading, now);
      billed = bill.billed;
      charged +=
        BigInt(isPeriod ? minimum : 0) + bill.current.surcharge + bill.late.surcharge - bill.correction;
      model = recordReading(plan, model, { at: reading.at, total: BigInt(reading.total) }, now);
      expect(charged, `seed ${seed}, statement ${number}`).toBe(
        chargeUpTo(plan, model, Math.min(number, schedule.periods)),
      );
    }
  }
});

test("SC-4 ten years of missed daily periods are spread in four runs that add up to the usage", () => {
  const schedule = { start: Nanos.of(0n), periods: 3_660, endedAt: undefined };
  const [from, to] = [
    { at: Nanos.of(50n), total: 7 },
    { at: Nanos.of(365_950n), total: 1_000_000_000_000 },
  ];
  const runs = spreadUsage({ period: Duration.of(100n) }, schedule, from, to);
  expect(runs).toHaveLength(4);
  expect(runs.reduce((sum, it) => sum + it.count, 0)).toBe(3_660);
  expect(runs.reduce((sum, it) => sum + it.count * it.usage, 0)).toBe(to.total - from.total);
});
