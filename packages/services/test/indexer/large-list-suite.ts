/** N-73: tests that count the rows that a query reads from large tables. They run on both databases. */

import { allItems } from "@touchmark/client";
import { type IdKind, idToText, must, Nanos } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { type DesignQuery, findDesigns } from "../../src/domains/designs/search.ts";
import { adjustCustodyCounts, countCustody } from "../../src/domains/files/custody.ts";
import { findSerialStock } from "../../src/domains/production/stock.ts";
import { insert, type Sql, textIn } from "../../src/indexer/database.ts";
import { eventRange } from "../../src/indexer/event-range.ts";
import { keyOfEntry, mergeLists } from "../../src/indexer/lists/merge.ts";
import { unitsOfLot } from "../../src/indexer/lot-units.ts";
import { findSupplierParts } from "../../src/indexer/mapped-parts.ts";
import type { NewRow } from "../../src/indexer/row-rule.ts";
import { writeTerms } from "../../src/indexer/terms.ts";
import { memberViewer } from "../api/member-viewer.ts";
import { ChainBuilder, genesisOf } from "../test-chain.ts";
import { FakeChainReader } from "./fake-chain-reader.ts";
import { createTables, type IndexSettings, openDatabase, openSqlite } from "./indexed-node.ts";
import { plantedId } from "./planted-designs.ts";

type NewDatabase = () => Promise<IndexSettings>;

/** A step of a PostgreSQL plan that reads a table. SQLite cannot count the rows of `design_terms` either. */
const TABLE_SCAN = /(?:Seq Scan|Heap Scan|using \w+) on (?!design_terms).* rows=([\d.]+) loops=(\d+)/g;

function textOf(kind: IdKind, number = 0): string {
  return idToText(kind, plantedId(kind, `${number}`));
}

function times<T>(length: number, item: (at: number) => T): readonly T[] {
  return Array.from({ length }, (_, at) => item(at));
}

/** A statement of the returned `sql` fails if it reads more than `rowsMax` rows. */
async function openWith(settings: IndexSettings, rowsMax: number, tables: Record<string, readonly NewRow[]>) {
  const database = settings.url === "" ? openSqlite(settings.path, rowsMax) : await openDatabase(settings);
  onTestFinished(() => database.close());
  const { writer, limitedReader } = database;
  await writer.query("BEGIN");
  await createTables(writer);
  for (const [table, rows] of Object.entries(tables)) await insert(writer, table, rows);
  await writer.query("COMMIT");
  if (writer.dialect === "sqlite") return { writer, sql: limitedReader };
  // These tables are small enough that PostgreSQL could prefer to read all of their rows.
  await writer.query(`ANALYZE ${Object.keys(tables)}`);
  await writer.query("SET enable_seqscan = off");
  const query: Sql["query"] = async (statement, parameters) => {
    const lines = await writer.query(`EXPLAIN (ANALYZE, TIMING OFF) ${statement}`, parameters);
    const plan = lines.map((it) => textIn(it, "QUERY PLAN")).join("\n");
    const counts = [...plan.matchAll(TABLE_SCAN)].map(([, rows, loops]) => Number(rows) * Number(loops));
    expect(
      counts.reduce((sum, it) => sum + it, 0),
      plan,
    ).toBeLessThanOrEqual(rowsMax);
    return await writer.query(statement, parameters);
  };
  return { writer, sql: { ...writer, query } };
}

function stockTests(database: NewDatabase): void {
  const owner = plantedId("acct", "0");

  test("a page of one part's serial numbers examines a bounded part of the stock", async () => {
    const row = { company: textOf("acct"), batch: "", depth: 0, series: "#", low: 0, high: 0 };
    const serials = times(3_000, (at) => ({
      ...row,
      record: `${at}`,
      version: `${at}`,
      stock_key: `${1_000 + at}`,
    }));
    const { sql } = await openWith(await database(), 100, { serials });
    const page = (start: string) => findSerialStock(sql, owner, { start, versions: ["20"], limit: 5 }, 20);
    expect(await page("")).toEqual({ rows: [], end: "1020" });
    expect(await page("1020")).toMatchObject({ rows: [{ record: "20" }], end: "1040" });
    expect(await page("3990")).toEqual({ rows: [], end: undefined });
  });

  test("attack: a rival's revisions of a part number add no work to a search for that number", async () => {
    const parts = times(3_000, (at) => ({
      ...{ id: `${at}`, label_key: `${at}`, sort_key: `${at}`, words: "" },
      ...{ owner: textOf("acct", at % 2), number_key: at % 2 ? "brg" : `${at}` },
    }));
    const { sql } = await openWith(await database(), 40, { parts });
    const { view: state } = new FakeChainReader(new ChainBuilder(genesisOf()).start.writes);
    const viewer = memberViewer(state, owner, Nanos.of(0n));
    expect(await findSupplierParts({ sql, state, viewer }, owner, "BRG")).toEqual([]);
  });
}

function periodTest(database: NewDatabase): void {
  test("each page of a period reads a few rows, also within a block, and a pruned date is refused", async () => {
    const positions = times(3_000, (at) => ({ height: 5 + 3 * Math.floor(at / 500), position: at % 500 }));
    const { sql } = await openWith(await database(), 40, {
      event_rows: positions.map((it, time) => ({ ...it, time, kind: 0, template: 0, rest: "" })),
      list_rows: positions.map((it, record) => ({ ...it, record, list: 1, name: "", words: "" })),
    });
    const range = await eventRange(sql, { first: 5 }, { since: 1_498, until: 1_502 });
    const lists = [{ number: 1, reader: "", kind: "", access: "", status: "", roles: [] }];
    const merge = { lists, range, sort: "newest", patterns: [], after: undefined } as const;
    const { rows } = await mergeLists(sql, merge, 3);
    const rest = await mergeLists(sql, { ...merge, after: keyOfEntry(must(rows.at(-1), "a row")) }, 3);
    expect([...rows, ...rest.rows].map((it) => keyOfEntry(it).record)).toEqual([
      1_502, 1_501, 1_500, 1_499, 1_498,
    ]);
    await expect(eventRange(sql, { first: 5 }, { since: -1 })).rejects.toMatchObject({
      code: "BLOCK_PRUNED",
    });
  });
}

export function largeListSuite(database: NewDatabase): void {
  periodTest(database);
  stockTests(database);

  test("the custody count reads one row for each set of custodians", async () => {
    const files = times(600, (at) => `file1${at}`);
    const { sql, writer } = await openWith(await database(), 2, {
      file_custody: files.map((file, at) => ({ file, threshold: 2, custodians: `a b${Math.min(at, 2)}` })),
    });
    await adjustCustodyCounts(writer, files, 1);
    await adjustCustodyCounts(writer, files.slice(1, 11), -1);
    const { view } = new FakeChainReader(new ChainBuilder(genesisOf()).start.writes);
    expect(await countCustody(sql, view, plantedId("acct", "0"))).toEqual({
      files: 590,
      atRisk: 590,
      unreadable: 590,
    });
  });

  test("a search for a common word by price examines a fixed number of designs for each page", async () => {
    const design = { version: textOf("vers"), owner: textOf("acct"), is_available: 1, policy: "" };
    const designs = times(15_200, (number) => ({
      number,
      id: textOf("dsgn", number),
      licence: `${number}`,
      currency: number < 15_197 ? "EUR" : "USD",
      price: number < 5_103 ? 0 : 20_000 - number,
      ...design,
    }));
    const { sql, writer } = await openWith(await database(), 1_000, {
      designs,
      versions: [{ id: design.version, design: "", seq: 1, meta_digest: "", is_available: 1, is_listed: 1 }],
      metadata: [{ digest: "", status: "ok", attempts: 0, retry_at: 0 }],
    });
    await writer.query("BEGIN");
    await writeTerms(writer, new Map(designs.slice(5_100).map((it) => [it.number, ["hub"]])));
    await writer.query("COMMIT");
    const threePages = async (query: Pick<DesignQuery, "sort" | "currency" | "maxPrice">) => {
      const pages: number[][] = [];
      let after: string | undefined;
      do {
        const { items, next } = await findDesigns(sql, { ...query, q: "hub", after, limit: 2 });
        pages.push(items.map((it) => Number(it.licence)));
        after = next;
      } while (after !== undefined && pages.length < 3);
      return pages;
    };
    expect(await threePages({ sort: "price" })).toEqual([[], [5_100, 5_101], [5_102, 15_196]]);
    expect((await threePages({ sort: "price-desc" })).flat()).toEqual([
      15_197, 15_198, 15_199, 5_103, 5_104, 5_105,
    ]);
    expect(await threePages({ sort: "price-desc", currency: "USD" })).toEqual([[15_197, 15_198], [15_199]]);
    expect(await threePages({ sort: "price", currency: "EUR", maxPrice: 0 })).toEqual([
      [],
      [5_100, 5_101],
      [5_102],
    ]);
  });

  test("only the first page of a trace reads the derived lots, and a new trace sees a new lot", async () => {
    const unit = { maker: "", serial: "", version: "" };
    const { sql, writer } = await openWith(await database(), 100, {
      records: [{ id: textOf("lot"), kind: "lot", first_height: 0, first_position: 0 }],
      lot_parents: times(3, (at) => ({ lot: textOf("lot", at + 1), parent: textOf("lot", at) })),
      job_lots: times(5, (at) => ({ job: textOf("job", at), lot: textOf("lot", at) })),
      units: times(5, (at) => ({ ...unit, id: textOf("unit", at), job: textOf("job", at) })),
    });
    const query = vi.fn(sql.query);
    const trace = () =>
      allItems((after) =>
        unitsOfLot(
          { ...sql, query },
          { lot: plantedId("lot", "0"), scope: undefined },
          { after, limit: 1 },
          (id) => id,
        ),
      );
    expect(await trace()).toHaveLength(4);
    expect(query.mock.calls.filter(([it]) => it.includes("lot_parents"))).toHaveLength(1);
    await insert(writer, "lot_parents", [{ lot: textOf("lot", 4), parent: textOf("lot") }]);
    expect(await trace()).toHaveLength(5);
  });
}
