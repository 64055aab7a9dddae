import type { Id } from "@touchmark/core";
import { type CoreDeposit, coreDeposits } from "@touchmark/state";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { drawEntries } from "../governance/arbiter-draws.ts";

const REFUNDED = "The buyer gets the deposit back.";

function* coreEntries(ctx: InboxContext, deposit: CoreDeposit, id: Id<"core">): Iterable<InboxEntry> {
  yield* drawEntries(ctx, { kind: "core", id });
  const { status, buyer, seller, dispute, until } = deposit;
  if (status === "HELD" && isMe(ctx, buyer))
    yield entry("core.return", until, "The seller keeps your deposit.");
  if (status === "RETURNED" && isMe(ctx, seller)) yield entry("core.review", until, REFUNDED);
  if (status === "DISPUTED" && isMe(ctx, dispute?.arbiter)) yield entry("core.rule", until, REFUNDED);
}

export const REMANUFACTURE_INBOX: InboxStages = {
  async own(inbox) {
    const party = inbox.ctx.acting;
    await inbox.apply(
      "core",
      coreDeposits,
      { party, statuses: ["HELD", "RETURNED", "DISPUTED"] },
      coreEntries,
    );
  },
};
