/** The list `/v1/units?of=LOT`. */
import { hash } from "node:crypto";
import { type Page, Problem } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { firstIndex } from "@touchmark/node/storage/level-files/search";
import { type Condition, queryNamed, type Sql, textIn } from "./database.ts";
import { hasParty } from "./records.ts";
import type { Scope } from "./trading-partners.ts";
import { type Level, rowsFrom, type UnitRange, unitPage } from "./unit-pages.ts";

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

const JOBS = `SELECT j.job AS id,
  (SELECT string_agg(e.lot, ' ') FROM job_lots e WHERE e.job = j.job AND e.lot < j.lot) AS earlier_lots
  FROM job_lots j WHERE j.lot = ?`;

/** Whether one of the tests, each with a company as its parameter, holds for a company of the scope. */
function inScope(scope: Scope, ...tests: readonly string[]): Condition {
  if (scope === undefined) return ["1 = 1"];
  const alternatives = ["1 = 0", ...scope.flatMap(() => tests)];
  return [`(${alternatives.join(" OR ")})`, ...scope.flatMap((it) => tests.map(() => it))];
}

/** The lot and those derived from it. The search ends at each lot that the scope has never owned. */
async function readFamily(sql: Sql, { lot, scope }: Trace): Promise<Family> {
  const isSold = "(SELECT 1 FROM transfers WHERE record = p.lot AND seller = ? LIMIT 1) = 1";
  const isOwn = inScope(scope, hasParty("p.lot", ["owner"]), isSold);
  // Without an order, the recursion ends at the limit.
  const statement = `WITH RECURSIVE family (lot) AS (SELECT id FROM records WHERE id = :lot
    UNION SELECT p.lot FROM lot_parents p JOIN family ON p.parent = family.lot WHERE :isOwn)
    SELECT lot FROM family LIMIT :limit`;
  const rows = await queryNamed(sql, statement, {
    lot: idToText("lot", lot),
    isOwn,
    limit: FAMILY_LOTS_MAX + 1,
  });
  const ids = rows.map((it) => textIn(it, "lot")).sort();
  if (ids.length > FAMILY_LOTS_MAX) {
    throw new Problem(
      "QUERY_TOO_LARGE",
      `The lot has more than ${FAMILY_LOTS_MAX} derived lots. Trace one of those.`,
    );
  }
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
