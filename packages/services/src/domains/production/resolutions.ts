/** QU-5: the lots whose decisions wait for a laboratory. */
import type { Id } from "@touchmark/core";
import {
  assessors,
  type Lot,
  lots,
  marksOf,
  qualitySources,
  type StateView,
  sharesLabels,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { recordSource } from "../../indexer/inbox-source.ts";

function awaitedLaboratories(state: StateView, id: Id<"lot">, lot: Lot): readonly Id<"acct">[] {
  if (lot.left === 0) return [];

  return marksOf(state, { kind: "lot", id }).flatMap(({ recall, decision }) => {
    if (decision !== "useAsIs" && (decision !== "rework" || sharesLabels(lot))) return [];
    const source = state.get(qualitySources, recall);
    return source?.standard === undefined ? [] : [source.originator];
  });
}

function* resolutionEntries(ctx: InboxContext, lot: Lot, id: Id<"lot">): Iterable<InboxEntry> {
  // A supplier's laboratory must not learn the lots of that supplier's customers.
  const appointment = ctx.get(assessors, { company: lot.owner, assessor: ctx.acting });
  if (appointment === undefined || appointment.dismissedAt !== undefined) return;

  if (isMe(ctx, ...awaitedLaboratories(ctx, id, lot))) {
    yield entry("lot.resolve", undefined, "The lot's failure stays unresolved.");
  }
}

export const RESOLUTION_SOURCE = recordSource("lot", lots, {
  name: "resolution",
  parties: { addressed: (lot, { state, id }) => awaitedLaboratories(state, id, lot) },
  entries: resolutionEntries,
});
