/** Inbox rules for holds. */
import { type Hold, holds } from "@touchmark/state";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

function* holdEntries(ctx: InboxContext, { owner, until }: Hold): Iterable<InboxEntry> {
  if (owner.kind === "parties" && isMe(ctx, owner.releaser))
    yield entry("hold.post", until, "The money returns to the payer.");
  if (owner.kind === "redemption" && owner.lock === undefined && isMe(ctx, owner.issuer))
    yield entry("hold.honour", until, "The money returns to the holder.");
}

export const PAYMENT_INBOX: InboxStages = {
  async own(inbox) {
    const party = inbox.ctx.acting;
    await inbox.apply("hold", holds, { party, roles: ["owner"] }, holdEntries);
  },
};
