/** Finds the operations that would extend a recall. */

import { RECALL_STEPS_MAX, type RecallSteps } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { isCountStale, type StateView } from "@touchmark/state";
import type { Sql } from "../database.ts";
import { type Level, rowsFrom, unitPage } from "../unit-pages.ts";
import { findLinks, type IndexedRecall, unitCursor } from "./links.ts";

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

export async function findSteps(
  sql: Sql,
  state: StateView,
  recall: IndexedRecall,
  after: string | undefined,
): Promise<RecallSteps> {
  const limit = RECALL_STEPS_MAX;
  const { links, hasFound, next: moreLinks } = await findLinks(sql, state, recall, { after, limit });
  if (hasFound || moreLinks !== undefined) return { links, parts: [], next: moreLinks };
  const range = { after: unitCursor(after), limit };
  const { items, next } = await unitPage(reachedUnits(sql, recall.id), range, (id, row) =>
    row["parent"] !== null && isCountStale(state, id) ? id : undefined,
  );
  return { links, parts: items, next };
}
