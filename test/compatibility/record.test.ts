import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { expectGolden } from "../support/golden.ts";
import { LEDGER_VERSION_FILE, releasedFixtures } from "./releases.ts";

test.each([
  ["0.9", "0.9", 1, { vectors: false, chains: false, release: false }],
  ["1.0-rc", "1.0", 1, { vectors: false, chains: false, release: false }],
  ["1.0", "1.0", 1, { vectors: true, chains: true, release: true }],
  ["1.0", "1.1", 1, { vectors: true, chains: true, release: false }],
  ["1.0", "1.1-rc", 2, { vectors: true, chains: false, release: false }],
])("with %s recorded, release %s at ledger version %i keeps %j", (recorded, release, version, kept) => {
  const directory = temporaryDirectory();
  mkdirSync(join(directory, recorded));
  writeFileSync(join(directory, recorded, LEDGER_VERSION_FILE), "1\n");
  expect(releasedFixtures(directory, release, version)).toEqual(kept);
});

test("a changed golden vector is recorded only before a release, and a new one also after it", () => {
  const file = pathToFileURL(join(temporaryDirectory(), "golden.json"));
  writeFileSync(file, JSON.stringify({ table: { a: "00" } }));
  expect(() => expectGolden(file, "table", { a: "01" })).toThrow("pnpm record");
  expectGolden(file, "table", { a: "01" }, "replace");
  expect(() => expectGolden(file, "table", { a: "02", b: "03" }, "add")).toThrow("pnpm record");
  expect(JSON.parse(readFileSync(file, "utf8"))).toEqual({ table: { a: "01", b: "03" } });
});
