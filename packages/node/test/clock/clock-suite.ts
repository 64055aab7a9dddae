import { describe, expect, test } from "vitest";
import type { Clock } from "../../src/clock/clock.ts";

/** The tests that every `Clock` must pass. */
export function clockSuite(name: string, open: () => Clock): void {
  describe(`N-20 ${name}`, () => {
    test("N-20 never goes backwards", () => {
      const clock = open();
      let last = clock.now();
      for (let i = 0; i < 20_000; i++) {
        const now = clock.now();
        expect(now).toBeGreaterThanOrEqual(last);
        last = now;
      }
    });

    test("N-20 advances between readings and matches wall time", async () => {
      const clock = open();
      const before = clock.now();
      await new Promise((resolve) => setTimeout(resolve, 20));
      expect(clock.now() - before).toBeGreaterThan(10_000_000n);
      const [earliest, now, latest] = [Date.now(), Number(clock.now() / 1_000_000n), Date.now()];
      // A generous tolerance, because the system clock may be adjusted.
      expect(now).toBeGreaterThan(earliest - 1_000);
      expect(now).toBeLessThan(latest + 1_000);
    });
  });
}
