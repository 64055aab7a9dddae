/** What a lot's marks mean when a job uses it. */

import type { Id } from "@touchmark/core";
import { type Context, check, refuse } from "@touchmark/engine";
import { jobs } from "../../records/fabrication.ts";
import { jobAcknowledgements, recallCounts, refusalOfMarks } from "../../records/recalls.ts";
import { countsOf } from "./marks.ts";

export const MARKED_LOT_CODES = ["LOT_RECALLED", "LOT_BLOCKED", "RECALLS_PENDING"] as const;

/** RC-14: refuses a lot with a block, or with a recall that the job's maker has not acknowledged. */
export function requireUsableLot(ctx: Context, job: Id<"job">, lot: Id<"lot">): void {
  const counts = ctx.get(recallCounts, { kind: "lot", id: lot });
  const code = counts && refusalOfMarks(counts, ctx.get(jobAcknowledgements, { job, lot }));
  if (code !== undefined) refuse(code, { lot });
}

/** RC-14: no lot's count ever falls, so an equal total shows that no mark has arrived since the maker read them. */
export function acknowledgeMarks(ctx: Context, job: Id<"job">, acknowledged: number): void {
  let marks = 0;
  for (const { lot } of ctx.require(jobs, job).lots) {
    const { open, added } = countsOf(ctx, { kind: "lot", id: lot });
    if (open > 0) ctx.put(jobAcknowledgements, { job, lot }, added);
    marks += added;
  }
  check(acknowledged === marks, "LOT_RECALLED", { marks });
}
