/** QU-5: the lots whose decisions wait for a laboratory. */
import type { Id } from "@touchmark/core";
import {
  assessors,
  type Lot,
  lots,
  marksOf,
  qualitySources,
  recallCounts,
  type StateView,
  sharesLabels,
} from "@touchmark/state";
import { textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { type Collector, INBOX_CANDIDATES_MAX } from "../../indexer/inbox-collector.ts";
import { entry } from "../../indexer/inbox-rule.ts";
import { rowRule } from "../../indexer/row-rule.ts";

const WAITING = "SELECT lot, owner FROM lot_resolutions WHERE laboratory = ? ORDER BY lot LIMIT ?";
const RESOLVE = entry("lot.resolve", undefined, "The lot's failure stays unresolved.");

function awaitedLaboratories(state: StateView, id: Id<"lot">, lot: Lot): readonly string[] {
  const all = marksOf(state, { kind: "lot", id }).flatMap(({ recall, decision }) => {
    if (decision !== "useAsIs" && (decision !== "rework" || sharesLabels(lot))) return [];
    const source = state.get(qualitySources, recall);
    return source?.standard === undefined ? [] : [accountText(source.originator)];
  });
  return [...new Set(all)];
}

export const RESOLUTION_ROWS = rowRule("lot", lots, (lot, { state, id, text }) => {
  if (state.get(recallCounts, { kind: "lot", id }) === undefined) return {};
  const rows = (lot.left > 0 ? awaitedLaboratories(state, id, lot) : []).map((laboratory) => ({
    lot: text,
    laboratory,
    owner: accountText(lot.owner),
  }));
  return { details: { lot_resolutions: rows } };
});

export async function collectResolutions(inbox: Collector): Promise<void> {
  const { sql, ctx } = inbox;
  const rows = await sql.query(WAITING, [accountText(ctx.acting), INBOX_CANDIDATES_MAX]);
  if (rows.length === INBOX_CANDIDATES_MAX) inbox.isComplete = false;
  for (const row of rows) {
    // A supplier's laboratory must not learn the lots of that supplier's customers.
    const appointment = ctx.get(assessors, {
      company: storedId("acct", textIn(row, "owner")),
      assessor: ctx.acting,
    });
    if (appointment !== undefined && appointment.dismissedAt === undefined)
      inbox.add("lot", storedId("lot", textIn(row, "lot")), [RESOLVE]);
  }
}
