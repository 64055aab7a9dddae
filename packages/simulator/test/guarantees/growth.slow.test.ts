import { sampleSize } from "../../../../test/support/sample-size.ts";
import { growthTests } from "./growth.ts";
import { range } from "./plans.ts";

growthTests(range(sampleSize({ quick: 1, full: 8 }), 1));
