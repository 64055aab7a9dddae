import { VALIDATORS_MAX } from "@touchmark/consensus";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { range } from "./plans.ts";
import { sizeTests } from "./sizes.ts";

sizeTests(sampleSize({ quick: [1, 2, 3, 4, 5, 6, 7, 10], full: range(VALIDATORS_MAX, 1) }));
