import { MILLISECOND, Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { CheckingPace } from "../../src/mempool/checking-pace.ts";

const HOLD = Nanos.of(100n * MILLISECOND);

/** What is checked within the hold, and what wasn't, where everybody has always more, and each check takes so long. */
function flood(checkNanos: bigint): { readonly inTime: number; readonly tooLate: number } {
  const pace = new CheckingPace({ verifyHold: HOLD });
  const checking: bigint[] = [];
  const counts = { inTime: 0, tooLate: 0 };
  let now = 0n;
  while (now < 20n * SECOND) {
    while (pace.mayRead(checking.length)) checking.push(now);
    now += checkNanos;
    const took = now - (checking.shift() ?? now);
    if (took > HOLD) counts.tooLate++;
    else counts.inTime++;
    pace.checked(took);
  }
  return counts;
}

test.each([20n, 50n, 100n, 500n])("S-1 a flood is checked in time, where one check takes %i µs", (micros) => {
  const { inTime, tooLate } = flood(micros * 1_000n);
  expect(tooLate).toBe(0);
  expect(inTime).toBeGreaterThan(Number((19n * SECOND) / (micros * 1_000n)));
});
