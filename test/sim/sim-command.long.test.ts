import { test } from "vitest";
import { expectSeedsPass } from "./run-sim.ts";

test("150 seeds violate no property and exercise every fault and adversary", () => expectSeedsPass(150));
