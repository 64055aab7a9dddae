import { sampleSize } from "../../../../test/support/sample-size.ts";
import { recoveryTests } from "./recovery.ts";

// View timeouts reach their cap after 61 s.
recoveryTests(sampleSize({ quick: 1.5, full: 30 }), sampleSize({ quick: 4, full: 7 }));
