import { catchUpTests, wipeTests } from "./catch-up.ts";
import { range } from "./plans.ts";

// The long test also runs the slower cases.
catchUpTests(200, 1);
// Regression: seed 79 once sent a FINAL that was in the restored WAL but had never been sent before.
wipeTests([...range(5), 79]);
