import { test } from "vitest";
import { expectRecallToCrossCompanies } from "./supply-chain.ts";

test("RC-3 RC-12 one transaction recalls 10,000 lots of four companies within the timer budget", () => {
  expectRecallToCrossCompanies(10_000);
});
