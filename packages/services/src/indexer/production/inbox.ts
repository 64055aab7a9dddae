/** Inbox rules for jobs, lots and machines. */

import type { Job, Lot, Machine } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe, OFFER_EXPIRES } from "../inbox-rule.ts";

export function* jobEntries(ctx: InboxContext, { maker, status, dueBy }: Job): Iterable<InboxEntry> {
  if (isMe(ctx, maker) && (status === "OPEN" || status === "RUNNING"))
    yield entry(status === "OPEN" ? "job.start" : "job.finish", dueBy, "The job ends unfinished.");
}

export function* lotEntries(ctx: InboxContext, { offer }: Lot): Iterable<InboxEntry> {
  if (isMe(ctx, offer?.to)) yield entry("lot.accept", offer?.until, OFFER_EXPIRES);
}

export function* machineEntries(ctx: InboxContext, { offer }: Machine): Iterable<InboxEntry> {
  if (isMe(ctx, offer)) yield entry("machine.accept", undefined, "The machine stays with its owner.");
}
