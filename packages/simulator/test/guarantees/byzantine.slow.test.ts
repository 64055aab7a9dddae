import { sampleSize } from "../../../../test/support/sample-size.ts";
import { mixedAdversaryTests, singleAdversaryTests } from "./byzantine.ts";
import { range } from "./plans.ts";

singleAdversaryTests(sampleSize({ quick: [4], full: [4, 7, 10] }), sampleSize({ quick: 1, full: 6 }));
mixedAdversaryTests(
  sampleSize({ quick: [7], full: [7, 10, 13] }),
  range(sampleSize({ quick: 1, full: 20 }), 100),
);
