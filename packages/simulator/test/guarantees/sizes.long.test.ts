import { VALIDATORS_MAX } from "@touchmark/consensus";
import { range } from "./plans.ts";
import { sizeTests } from "./sizes.ts";

sizeTests(range(VALIDATORS_MAX, 1));
