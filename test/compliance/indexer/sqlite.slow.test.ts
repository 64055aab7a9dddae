import { writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { largeListSuite } from "../../../packages/services/test/indexer/large-list-suite.ts";
import { sampleSize } from "../../support/sample-size.ts";
import { catalogueSuite } from "./catalogue-suite.ts";
import { comparisonSuite } from "./comparison-suite.ts";
import { dashboardSuite } from "./dashboard-suite.ts";
import { inboxSuite } from "./inbox-suite.ts";
import { indexingSuite, startNode, story } from "./indexing-suite.ts";
import { listSuite } from "./list-suite.ts";
import { maintenanceSuite } from "./maintenance-suite.ts";
import { missingGoodsSuite } from "./missing-goods-suite.ts";
import { productionSuite } from "./production-suite.ts";
import { rebuildSuite } from "./rebuild-suite.ts";
import { RECALL_UNITS, recallSuite } from "./recall-suite.ts";
import { newSqlite } from "./sqlite-database.ts";
import { statementSuite } from "./statement-suite.ts";

describe("indexing", () => indexingSuite(newSqlite));
describe("the inbox during a rebuild", () => rebuildSuite(newSqlite));
describe("the catalogue", () => catalogueSuite(newSqlite));
describe("production", () => productionSuite(newSqlite));
describe("record search", () => listSuite(newSqlite));
describe("maintenance", () => maintenanceSuite(newSqlite));
describe("missing goods", () => missingGoodsSuite(newSqlite));
describe("RC-31 RC-32 recalls", () =>
  recallSuite(newSqlite, sampleSize({ quick: RECALL_UNITS, full: 10_000 })));
describe("large lists", () => largeListSuite(newSqlite));
describe("dashboards", () => dashboardSuite(newSqlite));
describe("the inbox", () => inboxSuite(newSqlite));
describe("statements", () => statementSuite(newSqlite));
describe("comparison with the ledger", () => comparisonSuite(newSqlite));

test("N-408 a corrupt file is replaced by a rebuild, with a warning", async () => {
  const settings = await newSqlite();
  writeFileSync(settings.path, "not a database".repeat(100));
  const node = startNode(story().chain(), settings);
  expect(await node.catchUp()).toBe("ready");
  expect(node.warnings.join()).toContain("not a database");
});
