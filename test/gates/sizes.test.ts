import { expect, test } from "vitest";
import { checkSizes, LINES_MAX } from "../../scripts/tidy/sizes.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

function find(path: string, lines: number): readonly string[] {
  return messagesOf(checkSizes(treeOf({ [path]: "x\n".repeat(lines) })));
}

test("a source file at the line limit is accepted", () => {
  expect(find("packages/core/src/long.ts", LINES_MAX)).toEqual([]);
});

test("a source file over the line limit is reported", () => {
  expect(find("packages/core/src/long.ts", LINES_MAX + 1)).toEqual([expect.stringContaining("801 lines")]);
});

test("tests and documents have no line limit", () => {
  expect(find("packages/core/test/long.test.ts", LINES_MAX + 1)).toEqual([]);
  expect(find("docs/spec/wire.md", LINES_MAX + 1)).toEqual([]);
});
