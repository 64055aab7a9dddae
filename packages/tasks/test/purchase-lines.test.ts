import { PURCHASE_LINES_MAX } from "@touchmark/state";
import { expect, test } from "vitest";
import { linesField } from "../src/domains/purchasing/purchase-fields.ts";
import type { FieldContext } from "../src/runtime/field.ts";

test("more lines than an order can have are refused before any is looked up", async () => {
  const { kind } = linesField("", () => Promise.reject(new Error("a line was looked up")));
  const parse = (count: number) => kind.parse(new Array(count).fill("PIN=1"), {} as FieldContext);
  await expect(parse(PURCHASE_LINES_MAX)).rejects.toThrow("a line was looked up");
  await expect(parse(PURCHASE_LINES_MAX + 1)).rejects.toThrow('"Lines" has 257 values');
});
