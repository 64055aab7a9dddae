/** Finds the operations that would extend a recall. The index suggests them, and the state filters them. */

import { RECALL_STEPS_MAX, type RecallSteps } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import {
  isCountStale,
  isMarked,
  jobPeriods,
  machineRecallCovers,
  publicJobs,
  type Recall,
  type RecallLink,
  type StateView,
  targetOfLink,
} from "@touchmark/state";
import { queryEach, type Row, type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { toMilliseconds } from "../row-rule.ts";
import { type Level, rowsFrom, unitPage } from "../unit-pages.ts";

export interface IndexedRecall {
  readonly id: Id<"rcll">;
  readonly record: Recall;
}

/** By kind of marked record: its column in `units`, and the wider records under which a unit is listed instead. */
const UNITS_OF_MARK = [
  { prefix: "unit1", column: "u.id", wider: "u.job, u.version" },
  { prefix: "job1", column: "u.job", wider: "u.version" },
  { prefix: "vers1", column: "u.version", wider: "''" },
];

/** The units that a recall has reached. Each row has its `parent`, and its remedy or status as `outcome`. */
export function reachedUnits(sql: Sql, id: Id<"rcll">): readonly Level[] {
  const recall = idToText("rcll", id);
  const marks: Level = (_, from) =>
    rowsFrom(sql, ["SELECT subject AS id FROM recall_marks WHERE recall = ?", recall], "subject", from);
  const units: Level = (subject, from) => {
    const mark = UNITS_OF_MARK.find((it) => subject.startsWith(it.prefix));
    if (mark === undefined) return [];
    const select = `SELECT u.id, u.parent,
      (SELECT 1 FROM recall_marks WHERE recall = ? AND subject IN (${mark.wider}) LIMIT 1) AS is_skipped,
      COALESCE((SELECT kind FROM remedies WHERE unit = u.id AND recall = ?),
        (SELECT status FROM records WHERE id = u.id)) AS outcome
      FROM units u WHERE ${mark.column} = ?`;
    return rowsFrom(sql, [select, recall, recall, subject], "u.id", from);
  };
  return [marks, units];
}

/** Bounds each search for links. The next search continues once the links that it found are on the ledger. */
const EXAMINED_MAX = 4 * RECALL_STEPS_MAX;

function unmarked(column: string): string {
  return `NOT EXISTS (SELECT 1 FROM recall_marks t WHERE t.subject = ${column} AND t.recall = ?)`;
}

const EDGES = {
  lots: { table: "lot_parents", from: "parent", to: "lot" },
  jobs: { table: "job_lots", from: "lot", to: "job" },
} as const;
type Edge = (typeof EDGES)[keyof typeof EDGES];

function linkOf(row: Row): RecallLink {
  const [from, to] = [textIn(row, "source"), textIn(row, "target")];
  if (from.startsWith("unit1"))
    return { kind: "unitToLot", from: storedId("unit", from), to: storedId("lot", to) };
  return to.startsWith("job1")
    ? { kind: "lotToJob", from: storedId("lot", from), to: storedId("job", to) }
    : { kind: "lotToLot", from: storedId("lot", from), to: storedId("lot", to) };
}

/** The links from marked lots and reached units to records without a mark. */
async function frontierOf(sql: Sql, recall: string, limit: number): Promise<readonly Row[]> {
  const fromMarked = ({ table, from, to }: Edge) => `SELECT e.${from} AS source, e.${to} AS target
    FROM recall_marks m CROSS JOIN ${table} e WHERE e.${from} = m.subject AND m.recall = ?
    AND m.subject > 'lot1' AND m.subject < 'lot2' AND ${unmarked(`e.${to}`)}`;
  const recycled = `SELECT r.unit AS source, r.lot AS target FROM recycled_lots r CROSS JOIN units u
    WHERE u.id = r.unit AND EXISTS (SELECT 1 FROM recall_marks m WHERE m.recall = ? AND m.subject IN (u.id, u.job, u.version))
    AND ${unmarked("r.lot")}`;
  const queries = [fromMarked(EDGES.lots), fromMarked(EDGES.jobs), recycled];
  const rows = await Promise.all(queries.map((it) => sql.query(`${it} LIMIT ?`, [recall, recall, limit])));
  return rows.flat();
}

async function childrenOf(sql: Sql, lots: readonly string[]): Promise<readonly Row[]> {
  const select = ({ table, from, to }: Edge) =>
    queryEach(
      sql,
      `SELECT ${from} AS source, ${to} AS target FROM ${table} WHERE ${from} IN (?) LIMIT ${EXAMINED_MAX}`,
      lots,
    );
  return [...(await select(EDGES.lots)), ...(await select(EDGES.jobs))];
}

/** Searches breadth first, so that each link starts at a record that is marked or that an earlier link marks. */
async function materialLinks(sql: Sql, state: StateView, recall: Id<"rcll">, limit: number) {
  const links: RecallLink[] = [];
  const seen = new Set<string>();
  let rows = await frontierOf(sql, idToText("rcll", recall), limit);
  for (let examined = 0; rows.length > 0 && examined < EXAMINED_MAX; ) {
    examined += rows.length;
    const lots: string[] = [];
    for (const row of rows) {
      const target = textIn(row, "target");
      if (seen.has(target)) continue;
      seen.add(target);
      const link = linkOf(row);
      if (link.kind !== "lotToJob") lots.push(target);
      if (!isMarked(state, recall, targetOfLink(link)) && links.push(link) === limit) return links;
    }
    rows = await childrenOf(sql, lots);
  }
  return links;
}

async function machineLinks(sql: Sql, state: StateView, { id, record }: IndexedRecall, limit: number) {
  const { source } = record;
  const links: RecallLink[] = [];
  if (source.kind !== "machine") return links;
  const statement = `SELECT j.job FROM job_machines j WHERE j.machine = ? AND ${unmarked("j.job")}
    AND j.worked_until >= ? AND j.worked_from <= ? AND j.maker = COALESCE(?, j.maker) LIMIT ${EXAMINED_MAX}`;
  const ids = [idToText("mach", source.id), idToText("rcll", id)];
  const period = [source.from, source.to].map(toMilliseconds);
  const maker = record.as === "producer" ? accountText(record.issuer) : undefined;
  for (const row of await sql.query(statement, [...ids, ...period, maker])) {
    const to = storedId("job", textIn(row, "job"));
    const job = state.get(publicJobs, to);
    if (job === undefined || isMarked(state, id, { kind: "job", id: to })) continue;
    const isCovered = machineRecallCovers(record, job, state.get(jobPeriods, to));
    if (isCovered && links.push({ kind: "machineToJob", from: source.id, to }) === limit) break;
  }
  return links;
}

export async function findLinks(
  sql: Sql,
  state: StateView,
  recall: IndexedRecall,
  limit: number,
): Promise<readonly RecallLink[]> {
  if (recall.record.status !== "OPEN") return [];
  const links = await machineLinks(sql, state, recall, limit);
  return links.length > 0 ? links : await materialLinks(sql, state, recall.id, limit);
}

export async function findSteps(
  sql: Sql,
  state: StateView,
  recall: IndexedRecall,
  after: string | undefined,
): Promise<RecallSteps> {
  const limit = RECALL_STEPS_MAX;
  const links = after === undefined ? await findLinks(sql, state, recall, limit) : [];
  if (links.length > 0) return { links, parts: [], next: undefined };
  const { items, next } = await unitPage(reachedUnits(sql, recall.id), { after, limit }, (id, row) =>
    row["parent"] !== null && isCountStale(state, id) ? id : undefined,
  );
  return { links, parts: items, next };
}
