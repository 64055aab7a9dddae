/** Inbox rules for jobs, lots and machines. */

import type { Id } from "@touchmark/core";
import {
  describeDecision,
  isResolved,
  type Job,
  jobs,
  type Lot,
  lots,
  type Machine,
  machines,
  marksOf,
  recallCounts,
  recalls,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { RESOLUTION_SOURCE } from "./resolutions.ts";

function* jobEntries(ctx: InboxContext, { maker, status, dueBy }: Job): Iterable<InboxEntry> {
  if (isMe(ctx, maker) && (status === "OPEN" || status === "RUNNING")) {
    yield entry(status === "OPEN" ? "job.start" : "job.finish", dueBy, "The job ends unfinished.");
  }
}

/** QU-3: the next step for a lot in quarantine that has an unresolved failure. */
function* failureEntries(ctx: InboxContext, { owner }: Lot, id: Id<"lot">): Iterable<InboxEntry> {
  if (!isMe(ctx, owner)) return;
  const failures = marksOf(ctx, { kind: "lot", id })
    .map(({ recall, decision }) => ({ decision, ...ctx.require(recalls, recall) }))
    .filter((it) => it.cause === "failure" && !isResolved(it.decision));
  const next = failures.find((it) => it.decision === undefined) ?? failures[0];
  if (next === undefined) return;
  const action = next.decision === "rework" && next.as !== "laboratory" ? "lot.inspect" : "lot.decide";
  const decided = next.decision === undefined ? "" : ` ${describeDecision(next, next.decision)}.`;
  yield entry(action, undefined, `The lot stays in quarantine.${decided}`);
}

function* machineEntries(ctx: InboxContext, { offer }: Machine): Iterable<InboxEntry> {
  if (isMe(ctx, offer)) yield entry("machine.accept", undefined, "The machine stays with its owner.");
}

export const PRODUCTION_INBOX: readonly InboxSource[] = [
  recordSource("job", jobs, {
    name: "job",
    parties: { ownSigned: ({ status, maker }) => (status === "OPEN" || status === "RUNNING" ? [maker] : []) },
    deadline: (it) => it.dueBy,
    entries: jobEntries,
  }),
  recordSource("mach", machines, {
    name: "machineOffer",
    parties: { addressed: (it) => [it.offer] },
    entries: machineEntries,
  }),
  recordSource("lot", lots, {
    name: "failedLot",
    parties: {
      // Many lots are in quarantine as a routine, and have no mark.
      ownSigned: ({ status, owner }, { state, id }) =>
        status === "QUARANTINED" && state.get(recallCounts, { kind: "lot", id })?.open ? [owner] : [],
    },
    entries: failureEntries,
  }),
  RESOLUTION_SOURCE,
];
