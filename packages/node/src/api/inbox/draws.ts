/** The inbox rule for a drawn arbiter. */
import { type ArbitrationCase, arbiterDraws } from "@touchmark/state";
import { type InboxContext, isMe, type Task, task } from "./rule.ts";

export function* drawTasks(ctx: InboxContext, key: ArbitrationCase): Iterable<Task> {
  const draw = ctx.get(arbiterDraws, key);
  if (draw?.candidate !== undefined && !draw.isRejected && isMe(ctx, draw.respondent))
    yield task("arbiter.reject", draw.until, "The drawn arbiter is appointed.");
}
