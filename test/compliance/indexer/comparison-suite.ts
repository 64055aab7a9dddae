/** Tests of the comparison of an index with the ledger. They run on both databases. */
import { Height } from "@touchmark/core";
import { expect, test } from "vitest";
import { FakeChainReader } from "../../../packages/services/test/indexer/fake-chain-reader.ts";
import { plantDesign, plantedDesigner } from "../../../packages/services/test/indexer/planted-designs.ts";
import { differenceIn, withWriter } from "./difference.ts";
import { caughtUp, EVENTUALLY, type NewDatabase, story } from "./indexing-suite.ts";

/** More than the comparison reads at once. */
const MANY_DESIGNERS = 5_100;

export function comparisonSuite(database: NewDatabase): void {
  /** Indexes the chain, stops the indexer and runs the statements on its database. */
  async function indexWith(
    chain: FakeChainReader,
    statements: readonly string[],
    files = new Map<string, Uint8Array>(),
  ) {
    const settings = await database();
    const { indexer } = await caughtUp(chain, settings, files);
    const unread = "SELECT 1 FROM metadata WHERE retry_at = 0 AND status = 'missing'";
    await expect.poll(() => indexer.query(unread), EVENTUALLY).toEqual([]);
    await indexer.close();
    for (const it of statements) await withWriter(settings, (sql) => sql.query(it));
    return settings;
  }

  test.each([
    ["UPDATE earnings SET amount = amount + 1", /^table earnings .* unexpected row .* lacks the row/],
    [
      "INSERT INTO earnings SELECT * FROM earnings LIMIT 1",
      /^table earnings .* has the unexpected row [^ ]*$/,
    ],
    ["UPDATE event_rows SET id1 = id1 + 1", /^table events .* unexpected row/],
    [
      "DELETE FROM party_rows WHERE role = (SELECT number FROM strings WHERE value = 'buyer')",
      /^table parties \([^)]*\) lacks the row/,
    ],
    ["UPDATE index_state SET height = height + 1000", /its position does not match the ledger/],
    ["UPDATE index_state SET state_root = '00'", /its position does not match the ledger/],
  ])("the comparison reports the result of: %s", async (statement, expected) => {
    const settings = await indexWith(story().chain(), [statement]);
    expect(await differenceIn(settings, story().chain())).toMatch(expected);
  });

  test("the comparison reports a changed row beyond the first page of a table", async () => {
    const designers = Array.from({ length: MANY_DESIGNERS }, (_, at) => plantedDesigner(`Designer ${at}`));
    const chain = new FakeChainReader(designers);
    const change = "UPDATE records SET name = 'Eve' WHERE id = (SELECT MAX(id) FROM records)";
    expect(await differenceIn(await indexWith(chain, [change]), chain)).toMatch(/^table records .*"Eve"/);
  });

  test("the comparison reports a changed title and lost search terms, and accepts a file that the node lacks", async () => {
    const files = new Map<string, Uint8Array>();
    const chain = new FakeChainReader(
      [plantedDesigner("Ada")],
      [plantDesign({ key: "hub", title: "Wheel hub" }, files)],
    );
    const settings = await indexWith(chain, [], files);
    expect(await differenceIn(settings, chain, files)).toBeUndefined();
    expect(await differenceIn(settings, chain)).toBeUndefined();
    await withWriter(settings, (sql) => sql.query("DELETE FROM design_terms"));
    expect(await differenceIn(settings, chain, files)).toMatch(/^table search_terms .* lacks the row/);
    await withWriter(settings, (sql) => sql.query("UPDATE metadata SET title = 'Wheel cap'"));
    expect(await differenceIn(settings, chain, files)).toMatch(/^table metadata .*Wheel cap/);
  });

  test("the comparison accepts an index that lags behind a pruned chain, and does not change it", async () => {
    const chain = story().chain();
    const indexed = chain.height - 2;
    const settings = await indexWith(story().chain(indexed), []);
    chain.first = Height.of(indexed - 1);
    expect(await differenceIn(settings, chain)).toBeUndefined();
    const [state] = await withWriter(settings, (sql) => sql.query("SELECT height FROM index_state"));
    expect(Number(state?.["height"])).toBe(indexed);
  });
}
