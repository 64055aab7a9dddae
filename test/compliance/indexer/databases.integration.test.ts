import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { openDatabase } from "../../../packages/services/test/indexer/indexed-node.ts";
import { largeListSuite } from "../../../packages/services/test/indexer/large-list-suite.ts";
import { claimPorts } from "../../support/ports.ts";
import { PostgresServer } from "../../support/postgres.ts";
import { catalogueSuite } from "./catalogue-suite.ts";
import { comparisonSuite } from "./comparison-suite.ts";
import { dashboardSuite } from "./dashboard-suite.ts";
import { inboxSuite } from "./inbox-suite.ts";
import {
  caughtUp,
  EVENTUALLY,
  expectSameAsScan,
  indexingSuite,
  type NewDatabase,
  STORY,
  startNode,
  story,
} from "./indexing-suite.ts";
import { listSuite } from "./list-suite.ts";
import { maintenanceSuite } from "./maintenance-suite.ts";
import { missingGoodsSuite } from "./missing-goods-suite.ts";
import { productionSuite } from "./production-suite.ts";
import { rebuildSuite } from "./rebuild-suite.ts";
import { recallSuite } from "./recall-suite.ts";
import { newSqlite } from "./sqlite-database.ts";
import { statementSuite } from "./statement-suite.ts";
import { eventCountsIn, PlayedStory, stateRowsIn } from "./stories.ts";

const KILLED_WRITER = fileURLToPath(new URL("./killed-writer.ts", import.meta.url));

let server: PostgresServer;
const newPostgres: NewDatabase = () =>
  Promise.resolve({ path: "", url: server.createDatabase(), chainId: "test" });

beforeAll(async () => {
  // The first port of a range marks it as claimed.
  server = new PostgresServer((await claimPorts()) + 1);
});
afterAll(() => server?.remove());

test.each([
  ["SQLite", newSqlite],
  ["PostgreSQL", newPostgres],
])(
  "after kill -9 in the middle of a block, %s has none of it and then applies it once",
  async (_, database) => {
    const settings = await database();
    const height =
      1 +
      story().ledger.blocks.findIndex(({ receipts }) =>
        receipts.some((it) => it.events.some((event) => event.kind === "order.placed")),
      );
    const child = spawn(process.execPath, [KILLED_WRITER, JSON.stringify(settings), STORY, `${height}`], {
      stdio: "inherit",
    });
    expect(await once(child, "exit")).toEqual([null, "SIGKILL"]);
    // PostgreSQL releases the writer's lock once it notices the closed connection.
    const opened = await vi.waitFor(() => openDatabase(settings), EVENTUALLY);
    const [stored] = await opened.reader.query("SELECT height FROM index_state");
    expect(Number(stored?.["height"])).toBe(height - 1);
    expect(await eventCountsIn(opened.reader)).not.toHaveProperty(["order.placed"]);
    await opened.close();
    const { indexer } = await caughtUp(story().chain(), settings);
    expect(await eventCountsIn(indexer)).toEqual(story().eventCounts);
    expect(await stateRowsIn(indexer)).toEqual(
      await stateRowsIn((await caughtUp(story().chain(), await newSqlite())).indexer),
    );
  },
);

describe("PostgreSQL", () => {
  indexingSuite(newPostgres);
  rebuildSuite(newPostgres);
  catalogueSuite(newPostgres);
  comparisonSuite(newPostgres);
  productionSuite(newPostgres);
  listSuite(newPostgres);
  maintenanceSuite(newPostgres);
  missingGoodsSuite(newPostgres);
  recallSuite(newPostgres);
  largeListSuite(newPostgres);
  dashboardSuite(newPostgres);
  inboxSuite(newPostgres);
  statementSuite(newPostgres);

  test("CO-18 the index has a renamed part's new name", async () => {
    await expectSameAsScan(new PlayedStory("parts.story"), newPostgres);
  });

  test("a second node cannot write to the database", async () => {
    const settings = await newPostgres();
    const first = await caughtUp(story().chain(), settings);
    const second = startNode(story().chain(3), settings);
    expect(await second.catchUp()).toBe("failed");
    expect(second.warnings.join()).toContain("another node writes to this database");
    expect(await eventCountsIn(first.indexer)).toEqual(story().eventCounts);
  });

  test("queries fail while the server is down, and the index then continues by itself", async () => {
    const node = await caughtUp(story().chain(5), await newPostgres());
    server.crash();
    for (const block of story().ledger.blocks.slice(5)) node.chain.append(block);
    const whileDown = await node.get("/v1/search/designs");
    server.start();
    expect(whileDown).toMatchObject({ code: "INDEX_UNAVAILABLE" });
    await expect.poll(() => node.catchUp(), EVENTUALLY).toBe("ready");
    expect(await eventCountsIn(node.indexer)).toEqual(story().eventCounts);
  });
});
