/** Inbox rules for core deposits and warranty claims. */

import type { Id } from "@touchmark/core";
import type { CoreDeposit, WarrantyClaim } from "@touchmark/state";
import { drawTasks } from "./draws.ts";
import { type InboxContext, isMe, type Task, task } from "./rule.ts";

const REFUNDED = "The buyer gets the deposit back.";

export function* coreTasks(ctx: InboxContext, deposit: CoreDeposit, id: Id<"core">): Iterable<Task> {
  yield* drawTasks(ctx, { kind: "core", id });
  const { status, buyer, seller, dispute, until } = deposit;
  if (status === "HELD" && isMe(ctx, buyer))
    yield task("core.return", until, "The seller keeps your deposit.");
  if (status === "RETURNED" && isMe(ctx, seller)) yield task("core.review", until, REFUNDED);
  if (status === "DISPUTED" && isMe(ctx, dispute?.arbiter)) yield task("core.rule", until, REFUNDED);
}

export function* warrantyTasks(ctx: InboxContext, claim: WarrantyClaim, id: Id<"wclm">): Iterable<Task> {
  yield* drawTasks(ctx, { kind: "warranty", id });
  const { status, claimant, warrantor, arbiters, until } = claim;
  if (status === "OPEN" && isMe(ctx, warrantor))
    yield task("warranty.answer", until, "Your warranty is publicly recorded as not honoured.");
  if (status === "ANSWERED" && isMe(ctx, claimant))
    yield task("warranty.review", until, "The answer stands.");
  if (status === "DISPUTED" && isMe(ctx, arbiters[0]))
    yield task(
      "warranty.rule",
      until,
      arbiters.length > 1 || claim.drawsBackup
        ? "The claim passes to the backup arbiter."
        : "The claim ends undecided.",
    );
}
