import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { expectGolden } from "../support/golden.ts";

test("a changed golden vector is recorded only before a release, and a new one also after it", () => {
  const file = pathToFileURL(join(temporaryDirectory(), "golden.json"));
  writeFileSync(file, JSON.stringify({ table: { a: "00" } }));
  expect(() => expectGolden(file, "table", { a: "01" })).toThrow("pnpm record");
  expectGolden(file, "table", { a: "01" }, "replace");
  expect(() => expectGolden(file, "table", { a: "02", b: "03" }, "add")).toThrow("pnpm record");
  expect(JSON.parse(readFileSync(file, "utf8"))).toEqual({ table: { a: "01", b: "03" } });
});
