import { ticketPrice } from "@touchmark/api/shop";
import { addNanos, DAY, Duration } from "@touchmark/core";
import { balances, type FileRecord, files } from "@touchmark/state";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

const CHECKOUT_REMINDER_TERM = Duration.of(30n * DAY);

function* ticketEntries(ctx: InboxContext, file: FileRecord): Iterable<InboxEntry> {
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

export const SHOP_INBOX: InboxStages = {
  async own(inbox) {
    const party = inbox.ctx.acting;
    await inbox.apply("file", files, { party, roles: ["owner"], statuses: ["LIVE"] }, ticketEntries);
  },
};
