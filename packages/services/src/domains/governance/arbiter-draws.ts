/** The inbox rule for a drawn arbiter. */
import { type ArbitrationCase, arbiterDraws } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

export function* drawEntries(ctx: InboxContext, key: ArbitrationCase): Iterable<InboxEntry> {
  const draw = ctx.get(arbiterDraws, key);
  if (draw?.candidate !== undefined && !draw.isRejected && isMe(ctx, draw.respondent)) {
    yield entry("arbiter.reject", draw.until, "The drawn arbiter is appointed.");
  }
}
