import { expect, test } from "vitest";
import { checkSizes } from "../../scripts/tidy/sizes.ts";
import { messagesOf, treeOf } from "./fixtures.ts";

function find(directory: string, count: number): readonly string[] {
  const files = Array.from({ length: count }, (_, index) => [`${directory}/file-${index}.ts`, ""]);
  return messagesOf(checkSizes(treeOf(Object.fromEntries(files))));
}

test("a source directory may have 35 files, and a test directory any number", () => {
  expect(find("packages/core/src", 35)).toEqual([]);
  expect(find("packages/core/src", 36)).toEqual([expect.stringContaining("has 36 files")]);
  expect(find("packages/core/test", 36)).toEqual([]);
});
