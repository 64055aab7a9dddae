/** Pages of the links that a recall lacks. The index suggests them, and the state filters them. */
import { RECALL_STEPS_MAX } from "@touchmark/api";
import { type Id, idToText, must } from "@touchmark/core";
import {
  isMarked,
  jobPeriods,
  machineRecallCovers,
  publicJobs,
  type Recall,
  type RecallLink,
  type StateView,
  targetOfLink,
} from "@touchmark/state";
import { marks, numberIn, queryEach, type Row, type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { toMilliseconds } from "../row-rule.ts";
import { shortened } from "../unit-pages.ts";

export interface IndexedRecall {
  readonly id: Id<"rcll">;
  readonly record: Recall;
}

/** A page reads this many batches. It can therefore be empty and still have a `next`. */
const BATCHES_MAX = 32;
const BATCH_SOURCES_MAX = 500;
const BATCH_ROWS_MAX = 1_000;
/** The rows that a page examines below the lots that it found. */
const DESCENDANTS_MAX = 4 * RECALL_STEPS_MAX;

/** The ways in which a recall spreads from one `kind` of record. Each table has an index on (`from`, `to`). */
const EDGES = [
  { kind: "mach", table: "job_machines", from: "machine", to: "job" },
  { kind: "lot", table: "lot_parents", from: "parent", to: "lot" },
  { kind: "lot", table: "job_lots", from: "lot", to: "job" },
  { kind: "unit", table: "recycled_lots", from: "unit", to: "lot" },
  { kind: "job", table: "recycled_lots", from: "job", to: "lot" },
  { kind: "vers", table: "recycled_lots", from: "version", to: "lot" },
] as const;

/** The next row to examine: an index into EDGES, and the starts of the ids of its source and target. */
type Position = readonly [edge: number, ...ids: string[]];

/** A position. It starts with `found` once any page has had a link. */
const LINK_CURSOR = /^(none|found)-(\d)\b-?(.*)$/;

/** The pages of a recall's units follow those of its links. Returns `after` if it belongs to the units. */
export function unitCursor(after: string | undefined): string | undefined {
  return LINK_CURSOR.test(after ?? "") ? undefined : after;
}

function positionOf(edge: number, row: Row): Position {
  return [edge, ...shortened([textIn(row, "source"), textIn(row, "target")])];
}

function linkOf(row: Row): RecallLink {
  const [from, to] = [textIn(row, "unit") || textIn(row, "source"), textIn(row, "target")];
  if (from.startsWith("mach1"))
    return { kind: "machineToJob", from: storedId("mach", from), to: storedId("job", to) };
  if (from.startsWith("unit1"))
    return { kind: "unitToLot", from: storedId("unit", from), to: storedId("lot", to) };
  return to.startsWith("job1")
    ? { kind: "lotToJob", from: storedId("lot", from), to: storedId("job", to) }
    : { kind: "lotToLot", from: storedId("lot", from), to: storedId("lot", to) };
}

const MARKED = `SELECT subject AS source FROM recall_marks WHERE recall = ? AND subject > ? AND subject < ?
  ORDER BY subject LIMIT ?`;

async function readBatch(
  sql: Sql,
  { id, record }: IndexedRecall,
  [edge, source = "", target = ""]: Position,
): Promise<{ readonly rows: readonly Row[]; readonly next: Position }> {
  const { kind, table, from, to } = must(EDGES[edge], "an edge");
  const recall = idToText("rcll", id);
  // The lower bound on the target applies only to the first source.
  const count = target === "" ? BATCH_SOURCES_MAX : 1;
  const start = source.startsWith(`${kind}1`) ? source : `${kind}1`;
  const machines = record.source.kind === "machine" ? [{ source: idToText("mach", record.source.id) }] : [];
  const sources =
    kind === "mach" ? machines : await sql.query(MARKED, [recall, start, `${kind}2`, count + 1]);
  const ids = sources.slice(0, count).map((it) => textIn(it, "source"));
  if (ids.length === 0) return { rows: [], next: [edge + 1] };
  const rows = await sql.query(
    `SELECT e.*, ${from} AS source, ${to} AS target,
      (SELECT 1 FROM recall_marks WHERE subject = e.${to} AND recall = ?) AS mark
      FROM ${table} e WHERE ${from} IN (${marks(ids)}) AND ${to} > ? ORDER BY ${from}, ${to} LIMIT ?`,
    [recall, ...ids, target, BATCH_ROWS_MAX + 1],
  );
  const following = rows[BATCH_ROWS_MAX] ?? sources[count];
  return { rows: rows.slice(0, BATCH_ROWS_MAX), next: following ? positionOf(edge, following) : [edge + 1] };
}

function coversJob(state: StateView, recall: Recall, row: Row): boolean {
  const { source } = recall;
  // The row rules out most jobs of the machine without a read of the state.
  const isCandidate =
    source.kind === "machine" &&
    numberIn(row, "worked_until") >= toMilliseconds(source.from) &&
    numberIn(row, "worked_from") <= toMilliseconds(source.to) &&
    (recall.as !== "producer" || row["maker"] === accountText(recall.issuer));
  if (!isCandidate) return false;
  const id = storedId("job", textIn(row, "job"));
  const job = state.get(publicJobs, id);
  return job !== undefined && machineRecallCovers(recall, job, state.get(jobPeriods, id));
}

/** Up to `limit` rows that lead from a marked record, or from the recalled machine, to a record without a mark. */
async function frontierOf(sql: Sql, state: StateView, recall: IndexedRecall, start: Position, limit: number) {
  const rows: Row[] = [];
  let next = start;
  for (let batches = 0; next[0] < EDGES.length; batches++) {
    if (batches === BATCHES_MAX) return { rows, next };
    const batch = await readBatch(sql, recall, next);
    for (const row of batch.rows) {
      if (row["mark"] !== null || ("machine" in row && !coversJob(state, recall.record, row))) continue;
      if (rows.length === limit) return { rows, next: positionOf(next[0], row) };
      rows.push(row);
    }
    next = batch.next;
  }
  return { rows, next: undefined };
}

async function childrenOf(sql: Sql, lots: readonly string[]): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const { table, from, to } of EDGES.filter((it) => it.kind === "lot")) {
    const select = `SELECT ${from} AS source, ${to} AS target FROM ${table} WHERE ${from} IN (?)`;
    rows.push(...(await queryEach(sql, `${select} LIMIT ${DESCENDANTS_MAX}`, lots)));
  }
  return rows;
}

/** Searches breadth first, so that each link starts at a record that is marked or that an earlier link marks. */
async function linksFrom(
  sql: Sql,
  state: StateView,
  recall: Id<"rcll">,
  frontier: readonly Row[],
  limit: number,
) {
  const links: RecallLink[] = [];
  const seen = new Set<string>();
  for (let [rows, examined] = [frontier, 0]; rows.length > 0 && examined < DESCENDANTS_MAX; ) {
    examined += rows.length;
    const lots: string[] = [];
    for (const row of rows) {
      const target = textIn(row, "target");
      if (seen.has(target)) continue;
      seen.add(target);
      const link = linkOf(row);
      if (target.startsWith("lot1")) lots.push(target);
      if (!isMarked(state, recall, targetOfLink(link)) && links.push(link) === limit) return links;
    }
    rows = await childrenOf(sql, lots);
  }
  return links;
}

/** A link can mark a record before the cursor, so a recall is complete only if no page of a search has a link. */
export async function findLinks(
  sql: Sql,
  state: StateView,
  recall: IndexedRecall,
  { after, limit }: { readonly after?: string | undefined; readonly limit: number },
): Promise<{
  readonly links: readonly RecallLink[];
  readonly hasFound: boolean;
  readonly next: string | undefined;
}> {
  if (recall.record.status !== "OPEN" || unitCursor(after) !== undefined)
    return { links: [], hasFound: false, next: undefined };
  const [, earlier, edge = 0, ids = ""] = LINK_CURSOR.exec(after ?? "") ?? [];
  const start: Position = [Number(edge), ...shortened(ids.split("-"))];
  const { rows, next } = await frontierOf(sql, state, recall, start, limit);
  const links = await linksFrom(sql, state, recall.id, rows, limit);
  const hasFound = earlier === "found" || links.length > 0;
  return { links, hasFound, next: next && [hasFound ? "found" : "none", ...next].join("-") };
}
