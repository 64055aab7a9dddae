import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { registry } from "../src/modules/all.ts";
import { operationsReference } from "./support/operations-reference.ts";

const PATH = join(import.meta.dirname, "../../../docs/reference/operations.md");

test("L-6 docs/reference/operations.md is up to date (regenerate it with TOUCHMARK_WRITE_SPEC=1)", () => {
  if (process.env["TOUCHMARK_WRITE_SPEC"] === "1") writeFileSync(PATH, operationsReference());
  expect(readFileSync(PATH, "utf8")).toBe(operationsReference());
});

test("L-6 the reference has a row for every operation, timer and event", () => {
  const reference = operationsReference();
  for (const { name, number } of [...registry.operations, ...registry.timers, ...registry.events])
    expect(reference).toContain(`\n| \`${name}\` | ${number} |`);
});
