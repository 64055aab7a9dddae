/** Inbox rules for jobs, lots and machines. */

import { type Job, jobs, type Lot, lots, type Machine, machines } from "@touchmark/state";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isMe, OFFER_EXPIRES } from "../../indexer/inbox-rule.ts";

function* jobEntries(ctx: InboxContext, { maker, status, dueBy }: Job): Iterable<InboxEntry> {
  if (isMe(ctx, maker) && (status === "OPEN" || status === "RUNNING"))
    yield entry(status === "OPEN" ? "job.start" : "job.finish", dueBy, "The job ends unfinished.");
}

function* lotEntries(ctx: InboxContext, { offer }: Lot): Iterable<InboxEntry> {
  if (isMe(ctx, offer?.to)) yield entry("lot.accept", offer?.until, OFFER_EXPIRES);
}

function* machineEntries(ctx: InboxContext, { offer }: Machine): Iterable<InboxEntry> {
  if (isMe(ctx, offer)) yield entry("machine.accept", undefined, "The machine stays with its owner.");
}

export const PRODUCTION_INBOX: InboxStages = {
  async own(inbox) {
    const party = inbox.ctx.acting;
    await inbox.apply("job", jobs, { party, roles: ["maker"], statuses: ["OPEN", "RUNNING"] }, jobEntries);
    await inbox.apply("lot", lots, { party, roles: ["offer"] }, lotEntries);
    await inbox.apply("mach", machines, { party, roles: ["offer"] }, machineEntries);
  },
};
