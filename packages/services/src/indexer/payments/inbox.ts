/** Inbox rules for holds. */
import type { Hold } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";

export function* holdEntries(ctx: InboxContext, { owner, until }: Hold): Iterable<InboxEntry> {
  if (owner.kind === "parties" && isMe(ctx, owner.releaser))
    yield entry("hold.post", until, "The money returns to the payer.");
  if (owner.kind === "redemption" && owner.lock === undefined && isMe(ctx, owner.issuer))
    yield entry("hold.honour", until, "The money returns to the holder.");
}
