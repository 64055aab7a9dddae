import { Duration, MILLISECOND, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { VerificationLimit } from "../../src/mempool/mempool.ts";

const VERIFY_TIMEOUT = Duration.of(100n * MILLISECOND);

/** Simulates unlimited load with a fixed verification time, and counts timely and late verifications. */
function flood(checkNanos: bigint): { readonly inTime: number; readonly tooLate: number } {
  const limit = new VerificationLimit({ verifyTimeout: VERIFY_TIMEOUT });
  const checking: bigint[] = [];
  const counts = { inTime: 0, tooLate: 0 };
  let now = 0n;
  while (now < 20n * SECOND) {
    while (limit.hasCapacity(checking.length)) checking.push(now);
    now += checkNanos;
    const duration = now - (checking.shift() ?? now);
    if (duration > VERIFY_TIMEOUT) counts.tooLate++;
    else counts.inTime++;
    limit.record(duration);
  }
  return counts;
}

test.each([20n, 50n, 100n, 500n])(
  "S-1 under a flood, every verification finishes in time when each takes %i µs",
  (micros) => {
    const { inTime, tooLate } = flood(micros * 1_000n);
    expect(tooLate).toBe(0);
    expect(inTime).toBeGreaterThan(Number((19n * SECOND) / (micros * 1_000n)));
  },
);
