import { readFileSync, writeFileSync } from "node:fs";
import { expect } from "vitest";

/** `pnpm record` sets this to "replace", or to "add" once the vectors are released. */
const MODE = process.env["TOUCHMARK_RECORD_GOLDEN"];

/** Compares `actual` with one table of a golden.json. */
export function expectGolden(
  file: URL,
  table: string,
  actual: Readonly<Record<string, unknown>>,
  mode = MODE,
): void {
  const tables: Record<string, object> = JSON.parse(readFileSync(file, "utf8"));
  if (mode === "replace" || mode === "add") {
    tables[table] = mode === "replace" ? actual : { ...actual, ...tables[table] };
    writeFileSync(file, `${JSON.stringify(tables, undefined, 2)}\n`);
  }
  expect(actual, "`pnpm record` adds vectors, and replaces them only before the first release").toEqual(
    tables[table],
  );
}
