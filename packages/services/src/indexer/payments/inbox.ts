/** Inbox rules for holds and saved checkouts. */
import { ticketPrice } from "@touchmark/api/shop";
import { addNanos, DAY, Duration } from "@touchmark/core";
import { balances, type FileRecord, type Hold } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";

export function* holdEntries(ctx: InboxContext, { owner, until }: Hold): Iterable<InboxEntry> {
  if (owner.kind === "parties" && isMe(ctx, owner.releaser))
    yield entry("hold.post", until, "The money returns to the payer.");
  if (owner.kind === "redemption" && owner.lock === undefined && isMe(ctx, owner.issuer))
    yield entry("hold.honour", until, "The money returns to the holder.");
}

const CHECKOUT_REMINDER_TERM = Duration.of(30n * DAY);

export function* ticketEntries(ctx: InboxContext, file: FileRecord): Iterable<InboxEntry> {
  const price = ticketPrice(file.mediaType);
  if (price === undefined || file.status !== "LIVE" || !isMe(ctx, file.registrant)) return;
  const free = ctx.get(balances, { account: ctx.acting, currency: price.currency })?.free ?? 0;
  if (free >= price.amount)
    yield entry(
      "shop.checkout",
      addNanos(file.registeredAt, CHECKOUT_REMINDER_TERM),
      "This reminder ends. The money stays in your balance until you order in the web app.",
    );
}
