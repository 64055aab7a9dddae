/** Text search over the catalogue. Everything that it returns is public. */

import { DESIGN_CURSOR, type DesignSort, type FoundDesign, type Page, Problem } from "@touchmark/api";
import { Amount, type Id } from "@touchmark/core";
import { tagsIn } from "../../indexer/catalogue/catalogue.ts";
import {
  allOf,
  type Condition,
  numberIn,
  queryEach,
  queryNamed,
  type Row,
  type Sql,
  textIn,
  unionOf,
} from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { hasTerms, labelTerm, nameKey, type Term, titleTerm, wordsOf } from "../../indexer/terms.ts";
import { spellingsOf } from "./spellings.ts";

export interface DesignQuery {
  readonly q?: string | undefined;
  /** Separated by commas. */
  readonly tags?: string | undefined;
  readonly designer?: Id<"acct"> | undefined;
  readonly policy?: string | undefined;
  readonly licence?: string | undefined;
  readonly format?: string | undefined;
  readonly currency?: string | undefined;
  readonly maxPrice?: number | undefined;
  readonly sort: DesignSort;
  readonly after?: string | undefined;
  readonly limit: number;
}

/** Bounds the cost of a query. */
const TERMS_MAX = 32;
const SUMMARY_CHARACTERS = 200;
/** A search by price sorts this many matches. If there are more, it examines the designs in order of price. */
const SORTED_MAX = 10_000;
/** The work of one page, in designs times terms. It can therefore be short or empty and still have a `next`. */
const WORK_MAX = 5_000;
const BATCH_DESIGNS = 250;

/** One rank of results: the designs with all of `terms` but not all of `unless`, that meet the conditions. */
interface Rank {
  readonly terms: readonly Term[];
  readonly unless?: readonly Term[];
  readonly conditions: readonly Condition[];
}

interface Cursor {
  readonly rank: number;
  readonly number: number;
  readonly price: number;
  readonly currency: string;
}

function parseCursor(after: string | undefined): Cursor | undefined {
  const [, rank, number, price, currency] = DESIGN_CURSOR.exec(after ?? "") ?? [];
  if (currency === undefined) return undefined;
  return { rank: Number(rank), number: Number(number), price: Number(price), currency };
}

/**
 * Relevance has three ranks: the exact title, every word in the title, and the rest. Unlike a score, a rank
 * can be read newest first and abandoned after one page, however many designs match.
 */
async function findRanks(sql: Sql, query: DesignQuery): Promise<readonly Rank[]> {
  const { q = "", tags, designer, policy, licence, format, sort } = query;
  const words = wordsOf(q);
  const labels = [
    ...(tags?.split(",") ?? []).map((it) => labelTerm("tag", it.trim())),
    designer && labelTerm("owner", accountText(designer)),
    policy && labelTerm("policy", policy),
    licence && labelTerm("licence", licence),
    format && labelTerm("format", format),
  ].filter((it) => it !== undefined);
  if (words.length + labels.length > TERMS_MAX) {
    throw new Problem("PARAMETER_INVALID", `A search can have at most ${TERMS_MAX} words and filters.`);
  }

  // A search by price tests each term against each design, so it does not complete a whole word.
  const spellings = (await spellingsOf(sql, words)).map((ofWord, at) =>
    orderOf(query).byPrice && ofWord[0] === words[at] ? ofWord.slice(0, 1) : ofWord,
  );
  const terms = [...spellings, ...labels];

  const title = nameKey(q.trim());
  const exact: Condition = ["d.title_key = ?", title];
  if (words.length === 0) return [{ terms, conditions: title === "" ? [] : [exact] }];
  if (sort !== "relevance") return [{ terms, conditions: [] }];

  const inTitle = spellings.map((it) => it.map(titleTerm));
  return [
    { terms: labels.length === 0 ? [] : [...inTitle, ...labels], conditions: [exact] },
    { terms: [...inTitle, ...labels], conditions: [["d.title_key <> ?", title]] },
    { terms, unless: inTitle, conditions: [] },
  ];
}

function priceFilters({ currency, maxPrice }: DesignQuery): readonly Condition[] {
  const conditions: Condition[] = [];
  if (currency !== undefined) conditions.push(["d.currency = ?", currency]);
  if (maxPrice !== undefined) conditions.push(["d.price <= ?", maxPrice]);
  return conditions;
}

function orderOf({ sort }: DesignQuery) {
  const [direction, comparison] = sort === "price" ? ["ASC", ">"] : ["DESC", "<"];
  return { byPrice: sort === "price" || sort === "price-desc", direction, comparison };
}

function cursorOf(rank: number, row: Row): Cursor {
  return {
    rank,
    number: numberIn(row, "number"),
    price: numberIn(row, "price"),
    currency: textIn(row, "currency"),
  };
}

function readRank(sql: Sql, query: DesignQuery, rank: Rank, after: Cursor | undefined, limit: number) {
  const { byPrice, direction, comparison } = orderOf(query);
  const hasText = rank.terms.length > 0;
  const number = hasText ? "design_terms.rowid" : "d.number";

  const conditions: Condition[] = [...rank.conditions, ...priceFilters(query)];
  if (hasText) {
    conditions.push(["d.number = design_terms.rowid"], hasTerms(sql.dialect, rank.terms, rank.unless));
  } else {
    conditions.push(["d.is_available = 1"]);
  }

  const columns = byPrice ? ["d.currency", "d.price", "d.number"] : [number];
  if (after !== undefined) {
    conditions.push(
      byPrice
        ? [`(${columns.join(", ")}) ${comparison} (?, ?, ?)`, after.currency, after.price, after.number]
        : [`${number} < ?`, after.number],
    );
  }

  const [where, ...parameters] = allOf(conditions);
  // CROSS JOIN makes SQLite start from the terms.
  return sql.query(
    `SELECT d.number, d.price, d.currency FROM ${hasText ? "design_terms CROSS JOIN " : ""}designs d
     WHERE ${where}
     ORDER BY ${columns.map((it) => `${it} ${direction}`).join(", ")} LIMIT ?`,
    [...parameters, limit],
  );
}

/** With one comparison of all three columns, SQLite would start at the first design of the same price. */
function priceRangesAfter({ currency, price, number }: Cursor, comparison: string): readonly Condition[] {
  return [
    [`currency = ? AND price = ? AND number ${comparison} ?`, currency, price, number],
    [`currency = ? AND price ${comparison} ?`, currency, price],
    [`currency ${comparison} ?`, currency],
  ];
}

/** The next designs in order of price, each with `is_match`. */
function readByPrice(sql: Sql, query: DesignQuery, { terms }: Rank, after: Cursor | undefined) {
  const { direction, comparison } = orderOf(query);
  const first = `ORDER BY currency ${direction}, price ${direction}, number ${direction} LIMIT ${BATCH_DESIGNS}`;
  const filter = allOf(priceFilters(query));

  const ranges = after === undefined ? [filter] : priceRangesAfter(after, comparison);
  const candidates = unionOf(
    ranges.map(([range, ...values]) => [
      `SELECT number, price, currency FROM designs d WHERE ${range} ${first}`,
      ...values,
    ]),
  );

  return queryNamed(
    sql,
    `SELECT b.*, (SELECT 1 FROM design_terms WHERE design_terms.rowid = b.number AND :matches) AS is_match
     FROM (SELECT * FROM (:candidates) d WHERE :filter ${first}) b ${first}`,
    { matches: hasTerms(sql.dialect, terms), candidates, filter },
  );
}

interface Matches {
  /** More than the query's limit if further matches are known. */
  readonly found: readonly Cursor[];
  /** The last design examined, if the search stopped early. */
  readonly end?: Cursor | undefined;
}

async function scanByPrice(
  sql: Sql,
  query: DesignQuery,
  rank: Rank,
  after: Cursor | undefined,
): Promise<Matches> {
  const found: Cursor[] = [];
  let end = after;
  for (
    let work = 0;
    work < WORK_MAX && found.length <= query.limit;
    work += BATCH_DESIGNS * rank.terms.flat().length
  ) {
    const rows = await readByPrice(sql, query, rank, end);
    found.push(...rows.filter((it) => it["is_match"] !== null).map((it) => cursorOf(0, it)));
    const last = rows[BATCH_DESIGNS - 1];
    if (last === undefined) return { found };
    end = cursorOf(0, last);
  }
  return { found, end };
}

async function hasManyMatches(sql: Sql, { terms, conditions }: Rank): Promise<boolean> {
  if (terms.length === 0 || conditions.length > 0) return false;
  const [matches, ...words] = hasTerms(sql.dialect, terms);
  const rows = await sql.query(
    `SELECT 1 FROM design_terms WHERE ${matches} LIMIT 1 OFFSET ${SORTED_MAX}`,
    words,
  );
  return rows.length > 0;
}

async function findMatches(sql: Sql, query: DesignQuery, after: Cursor | undefined): Promise<Matches> {
  const found: Cursor[] = [];
  for (const [at, rank] of (await findRanks(sql, query)).entries()) {
    const wanted = query.limit + 1 - found.length;
    if (at < (after?.rank ?? 0) || wanted === 0) continue;
    // A search by price has only one rank.
    if (orderOf(query).byPrice && (await hasManyMatches(sql, rank))) {
      return await scanByPrice(sql, query, rank, after);
    }
    const rows = await readRank(sql, query, rank, at === after?.rank ? after : undefined, wanted);
    found.push(...rows.map((it) => cursorOf(at, it)));
  }
  return { found };
}

export async function findDesigns(sql: Sql, query: DesignQuery): Promise<Page<FoundDesign>> {
  if (query.maxPrice !== undefined && query.currency === undefined) {
    throw new Problem("PARAMETER_INVALID", "maxPrice needs a currency.");
  }
  const { found, end } = await findMatches(sql, query, parseCursor(query.after));
  const numbers = found.slice(0, query.limit).map((it) => it.number);
  const rows = new Map((await queryEach(sql, DETAILS, numbers)).map((it) => [numberIn(it, "number"), it]));
  const last = found.length > query.limit ? found[query.limit - 1] : end;
  return {
    items: numbers.flatMap((it) => {
      const row = rows.get(it);
      return row === undefined ? [] : [toDesign(row)];
    }),
    next: last && [last.rank, last.number, last.price, last.currency].join("_"),
  };
}

const DETAILS = `SELECT d.*, m.title, m.tags, substr(m.description, 1, ${SUMMARY_CHARACTERS}) AS summary, p.name
  FROM designs d JOIN versions v ON v.id = d.version JOIN metadata m ON m.digest = v.meta_digest
  LEFT JOIN records p ON p.id = d.owner WHERE d.number IN (?)`;

function toDesign(row: Row): FoundDesign {
  return {
    design: storedId("dsgn", textIn(row, "id")),
    version: storedId("vers", textIn(row, "version")),
    title: textIn(row, "title") || undefined,
    summary: textIn(row, "summary"),
    tags: tagsIn(row),
    designer: storedId("acct", textIn(row, "owner")),
    designerName: textIn(row, "name") || undefined,
    policy: textIn(row, "policy"),
    licence: textIn(row, "licence"),
    currency: textIn(row, "currency"),
    price: Amount.of(numberIn(row, "price")),
  };
}
