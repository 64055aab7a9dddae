import { mixedAdversaryTests, singleAdversaryTests } from "./byzantine.ts";
import { range } from "./plans.ts";

singleAdversaryTests([4], range(2));
mixedAdversaryTests([7, 10], range(3, 100));
