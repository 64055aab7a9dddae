import { writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../support/sample-size.ts";
import { catalogueSuite } from "./catalogue-suite.ts";
import { comparisonSuite } from "./comparison-suite.ts";
import { indexingSuite, startNode, story } from "./indexing-suite.ts";
import { maintenanceSuite } from "./maintenance-suite.ts";
import { productionSuite } from "./production-suite.ts";
import { RECALL_UNITS, recallSuite } from "./recall-suite.ts";
import { newSqlite } from "./sqlite-database.ts";
import { statementSuite } from "./statement-suite.ts";

describe("N-200 N-201 N-202 N-204 indexing", () => indexingSuite(newSqlite));
describe("N-205 N-206 the catalogue", () => catalogueSuite(newSqlite));
describe("N-207 N-208 N-209 production", () => productionSuite(newSqlite));
describe("N-300 N-301 maintenance", () => maintenanceSuite(newSqlite));
describe("N-310 N-311 N-312 N-313 N-315 N-316 recalls", () =>
  recallSuite(newSqlite, sampleSize({ quick: RECALL_UNITS, full: 10_000 })));
describe("N-290 N-291 N-292 N-342 N-432 statements", () => statementSuite(newSqlite));
describe("comparison with the ledger", () => comparisonSuite(newSqlite));

test("N-203, N-408 a corrupt file is replaced by a rebuild, with a warning", async () => {
  const settings = await newSqlite();
  writeFileSync(settings.path, "not a database".repeat(100));
  const node = startNode(story().chain(), settings);
  expect(await node.catchUp()).toBe("ready");
  expect(node.warnings.join()).toContain("not a database");
});
