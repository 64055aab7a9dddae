/** Inbox rules for holds. */
import { equalBytes } from "@touchmark/core";
import { type Hold, holds } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

function* holdEntries(ctx: InboxContext, { owner, until }: Hold): Iterable<InboxEntry> {
  if (owner.kind === "parties" && isMe(ctx, owner.releaser)) {
    yield entry("hold.post", until, "The money returns to the payer.");
  }
  if (owner.kind === "redemption" && owner.lock === undefined && isMe(ctx, owner.issuer)) {
    yield entry("hold.honour", until, "The money returns to the holder.");
  }
}

export const PAYMENT_INBOX: readonly InboxSource[] = [
  recordSource("hold", holds, {
    name: "hold",
    parties: {
      ownSigned: ({ owner, payer }) =>
        owner.kind === "parties" && equalBytes(owner.releaser, payer) ? [payer] : [],
      ownUnsigned({ owner }) {
        if (owner.kind === "parties") return [owner.releaser];
        return owner.kind === "redemption" ? [owner.issuer] : [];
      },
    },
    deadline: (it) => it.until,
    entries: holdEntries,
  }),
];
