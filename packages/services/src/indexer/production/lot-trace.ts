import { hash } from "node:crypto";
import { type Page, Problem, TRACE_LOTS_MAX } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { firstIndex } from "@touchmark/node/storage/level-files/search";
import { type Condition, type Sql, textIn } from "../database.ts";
import { hasParty } from "../records.ts";
import { type Level, rowsFrom, type UnitRange, unitPage } from "../unit-pages.ts";
import type { Scope } from "./trading-partners.ts";

/** A trace holds the ids of all derived lots in memory. */
const FAMILY_LOTS_MAX = 100_000;
const CACHED_FAMILIES_MAX = 64;
/** About 15 MB. */
const CACHED_LOTS_MAX = 2 * FAMILY_LOTS_MAX;
const DIGEST_HEX_DIGITS = 14;

/** Records outside the scope affect neither the pages nor their cursors, which would otherwise count them. */
interface Trace {
  readonly lot: Id<"lot">;
  readonly scope: Scope;
}

interface Family {
  /** Ascending. */
  readonly ids: readonly string[];
  readonly digest: string;
}

/**
 * The families of unfinished traces, least recently used first. The key includes the digest from the cursor, so a
 * page never uses an older family than the page before it.
 */
const families = new Map<string, Family>();

/** The columns of `lot_parents` that one step of a search leads from and to. */
const DIRECTIONS = { derived: ["parent", "lot"], origins: ["lot", "parent"] } as const;

const JOBS = `SELECT j.job AS id,
  (SELECT string_agg(e.lot, ' ') FROM job_lots e WHERE e.job = j.job AND e.lot < j.lot) AS earlier_lots
  FROM job_lots j WHERE j.lot = ?`;

/** Whether one of the tests, each with a company as its parameter, holds for a company of the scope. */
function inScope(scope: Scope, ...tests: readonly string[]): Condition {
  if (scope === undefined) return ["1 = 1"];
  const alternatives = ["1 = 0", ...scope.flatMap(() => tests)];
  return [`(${alternatives.join(" OR ")})`, ...scope.flatMap((it) => tests.map(() => it))];
}

/** The lot and its relatives, ascending. The search ends at each lot that the scope has never owned. */
async function familyOf(
  sql: Sql,
  { lot, scope }: Trace,
  direction: keyof typeof DIRECTIONS,
  limit: number,
): Promise<readonly string[]> {
  const [from, to] = DIRECTIONS[direction];
  const isSold = `(SELECT 1 FROM transfers WHERE record = p.${to} AND seller = ? LIMIT 1) = 1`;
  const [isOwn, ...companies] = inScope(scope, hasParty(`p.${to}`, ["owner"]), isSold);
  // Without an order, the recursion ends at the limit.
  const statement = `WITH RECURSIVE family (lot) AS (SELECT id FROM records WHERE id = ?
    UNION SELECT p.${to} FROM lot_parents p JOIN family ON p.${from} = family.lot WHERE ${isOwn})
    SELECT lot FROM family LIMIT ?`;
  const rows = await sql.query(statement, [idToText("lot", lot), ...companies, limit]);
  return rows.map((it) => textIn(it, "lot")).sort();
}

/** The lot, the lots that its material came from, and those that contain its material. */
export async function relatedLots(sql: Sql, trace: Trace): Promise<readonly string[]> {
  const origins = await familyOf(sql, trace, "origins", TRACE_LOTS_MAX / 2);
  const derived = await familyOf(sql, trace, "derived", TRACE_LOTS_MAX - origins.length);
  return [...new Set([...origins, ...derived])];
}

async function readFamily(sql: Sql, trace: Trace): Promise<Family> {
  const ids = await familyOf(sql, trace, "derived", FAMILY_LOTS_MAX + 1);
  if (ids.length > FAMILY_LOTS_MAX)
    throw new Problem(
      "QUERY_TOO_LARGE",
      `The lot has more than ${FAMILY_LOTS_MAX} derived lots. Trace one of those.`,
    );
  return { ids, digest: hash("sha256", ids.join()).slice(0, DIGEST_HEX_DIGITS) };
}

function cacheFamily(key: string, family: Family): void {
  families.delete(key);
  families.set(key, family);
  let total = [...families.values()].reduce((sum, it) => sum + it.ids.length, 0);
  for (const [oldest, { ids }] of families) {
    if (total <= CACHED_LOTS_MAX && families.size <= CACHED_FAMILIES_MAX) return;
    families.delete(oldest);
    total -= ids.length;
  }
}

/** The index of the first id that is at least `from`. */
function lowerBound(ids: readonly string[], from: string): number {
  return firstIndex(ids.length, (at) => (ids[at] ?? "") >= from);
}

/** One page of the units of every job that reserved material from the lot or from a lot derived from it. */
export async function unitsOfLot<T>(
  sql: Sql,
  trace: Trace,
  range: UnitRange,
  pick: (id: Id<"unit">) => T | undefined,
): Promise<Page<T>> {
  const root = `${idToText("lot", trace.lot)} ${trace.scope}`;
  const [isOwn, ...companies] = inScope(trace.scope, hasParty("j.job"));
  const [digest, ...path] = (range.after ?? "").split("-");
  const family = families.get(`${root} ${digest}`) ?? (await readFamily(sql, trace));
  const { ids } = family;
  const lots: Level = function* (_, from) {
    for (let at = lowerBound(ids, from); at < ids.length; at++) yield { id: ids[at] };
  };
  // A job that reserved several of the lots is listed under the first.
  const jobs: Level = async function* (parent, from) {
    for await (const row of rowsFrom(sql, [`${JOBS} AND ${isOwn}`, parent, ...companies], "j.job", from)) {
      const earlier = textIn(row, "earlier_lots").split(" ");
      yield { ...row, is_skipped: Number(earlier.some((it) => ids[lowerBound(ids, it)] === it)) };
    }
  };
  const units: Level = (job, from) => rowsFrom(sql, ["SELECT id FROM units WHERE job = ?", job], "id", from);
  const { items, next } = await unitPage([lots, jobs, units], { ...range, after: path.join("-") }, pick);
  if (next !== undefined) cacheFamily(`${root} ${family.digest}`, family);
  return { items, next: next && `${family.digest}-${next}` };
}
