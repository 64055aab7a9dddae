import { runStoryFile } from "@touchmark/state/testing";
import { expect, test } from "vitest";
import lending from "../src/index.ts";

test("a deposit returns to the borrower on time, and goes to the lender after the due date", () => {
  expect(() => runStoryFile(new URL("./lending.story", import.meta.url), lending)).not.toThrow();
});
