import { sampleSize } from "../../../../test/support/sample-size.ts";
import { catchUpTests, wipeTests } from "./catch-up.ts";
import { range } from "./plans.ts";

catchUpTests(
  sampleSize({ quick: 80, full: 1_000 }),
  sampleSize({ quick: 1, full: Number.POSITIVE_INFINITY }),
);
// Regression: seed 79 once sent a FINAL that was in the restored WAL but had never been sent before.
wipeTests([...range(sampleSize({ quick: 0, full: 79 })), 79]);
