import { mixedAdversaryTests, singleAdversaryTests } from "./byzantine.ts";
import { range } from "./plans.ts";

singleAdversaryTests([4, 7, 10], range(25));
mixedAdversaryTests([7, 10, 13], range(100, 100));
