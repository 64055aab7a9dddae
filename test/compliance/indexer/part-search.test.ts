import { join } from "node:path";
import { type Id, must } from "@touchmark/core";
import { findParts, partRow } from "@touchmark/services/domains/parts/search";
import { insert } from "@touchmark/services/indexer/database";
import { accountText, storedId } from "@touchmark/services/indexer/ids";
import { createTables } from "@touchmark/services/indexer/schema";
import { openSqlite } from "@touchmark/services/indexer/sqlite";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../packages/node/test/execution/threads.ts";
import { PartFixture } from "../../../packages/state/test/modules/designs/part-fixture.ts";

const FILLERS = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 49999)
  INSERT INTO parts SELECT i, ?, '', '', printf('%05d', i), 'screw' FROM n WHERE i % 10000 > 0`;

test("a search of 50,000 parts examines 10,000 for each page, and misses none at the end of a page", async () => {
  const database = openSqlite(join(temporaryDirectory(), "index.db"), 21_000);
  onTestFinished(() => database.close());
  const sql = database.writer;
  await createTables(sql);
  const fixture = new PartFixture();
  const owner = fixture.ledger.id("Mia");
  await sql.query(FILLERS, [accountText(owner)]);
  const numbers = ["10000", "20000", "30000", "40000", "50000"];
  for (const number of numbers) {
    const id = fixture.part("Mia", { number, name: "Valve" });
    await insert(sql, "parts", [partRow(fixture.ledger.view, id, must(fixture.version(id).part, "a part"))]);
  }
  const pages: string[] = [];
  let after: Id<"vers"> | undefined;
  do {
    const { items, next } = await findParts(database.limitedReader, fixture.ledger.view, owner, {
      q: "VALV",
      after,
      limit: 20,
    });
    pages.push(items.map((it) => it.part.number).join());
    after = next === undefined ? undefined : storedId("vers", next);
  } while (after !== undefined);
  expect(pages).toEqual([...numbers, ""]);
  const search = (q: string) =>
    findParts(database.limitedReader, fixture.ledger.view, owner, { q, after: undefined, limit: 20 });
  expect((await search("vlave")).items).toMatchObject([{ part: { number: "10000" } }]);
  expect((await search("vlave 10001")).items).toEqual([]);
  // Only the first four words can have a typo.
  expect((await search("vlave avlve vavle valev")).items).toHaveLength(1);
  expect((await search("vlave avlve vavle valev xalve")).items).toEqual([]);
});
