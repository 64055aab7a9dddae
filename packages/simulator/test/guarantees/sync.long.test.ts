import { test } from "vitest";
import { expectBlockSync } from "./sync.ts";

test("Y-1 a validator that was down for 1,000 heights catches up through block sync and votes again", () => {
  expectBlockSync(1_000);
});
