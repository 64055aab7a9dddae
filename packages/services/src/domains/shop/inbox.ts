import { ticketPrice } from "@touchmark/api/shop";
import { addNanos, DAY, Duration, type Nanos } from "@touchmark/core";
import { balances, type FileRecord, files } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

const CHECKOUT_REMINDER_TERM = Duration.of(30n * DAY);

function reminderEnd({ registeredAt }: FileRecord): Nanos {
  return addNanos(registeredAt, CHECKOUT_REMINDER_TERM);
}

function* ticketEntries(ctx: InboxContext, file: FileRecord): Iterable<InboxEntry> {
  const price = ticketPrice(file.mediaType);
  if (price === undefined || file.status !== "LIVE" || !isMe(ctx, file.registrant)) return;
  const free = ctx.get(balances, { account: ctx.acting, currency: price.currency })?.free ?? 0;
  if (free >= price.amount) {
    yield entry(
      "shop.checkout",
      reminderEnd(file),
      "This reminder ends. The money stays in your balance until you order in the web app.",
    );
  }
}

export const SHOP_INBOX: readonly InboxSource[] = [
  recordSource("file", files, {
    name: "checkout",
    parties: {
      ownSigned: ({ status, mediaType, registrant }) =>
        status === "LIVE" && ticketPrice(mediaType) !== undefined ? [registrant] : [],
    },
    deadline: reminderEnd,
    entries: ticketEntries,
  }),
];
