import { expect, test } from "vitest";
import { transferSample } from "./samples.ts";
import { Trial } from "./trial.ts";

test("L-9 the benchmark of costs can record and replay a transfer", () => {
  expect(new Trial(transferSample()).finish().code).toBe("ok");
});
