import { catchUpTests, wipeTests } from "./catch-up.ts";
import { range } from "./plans.ts";

catchUpTests(1_000);
wipeTests(range(500));
