import { describeWarning, readWarnings, warningsOf } from "@touchmark/tasks/internal";
import type { Row } from "../terminal/output.ts";
import type { Session } from "./session.ts";

/** Adds the warnings of each row's record. `columns` is empty unless a table has some to show. */
export async function withWarnings({ api, isCsv }: Session, rows: readonly Row[], ids: readonly string[]) {
  const all = await readWarnings(api, ids);
  const cellAt = (at: number) =>
    warningsOf(all, ids.slice(at, at + 1))
      .map(describeWarning)
      .join("; ");
  return {
    rows: rows.map((row, at): Row => ({ ...row, warnings: cellAt(at) || undefined })),
    columns: all.length === 0 || isCsv ? [] : ["warnings"],
  };
}
