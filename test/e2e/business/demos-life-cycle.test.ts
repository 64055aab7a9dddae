import { EXIT } from "@touchmark/cli";
import { expect, test } from "vitest";
import { LIFE_CYCLE_DEMOS, runDemos } from "./support/demos.ts";

test(`the demos ${LIFE_CYCLE_DEMOS.join(", ")} succeed`, async () => {
  const { code, out, err } = await runDemos(LIFE_CYCLE_DEMOS);
  expect(code, `${out}${err}`).toBe(EXIT.ok);
});
