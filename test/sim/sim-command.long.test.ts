import { test } from "vitest";
import { expectSeedsPass } from "./run-sim.ts";

test("300 seeds violate no property and exercise every fault and adversary", () => expectSeedsPass(300));
