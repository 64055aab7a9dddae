import type { Id } from "@touchmark/core";
import { type CoreDeposit, coreDeposits } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { drawEntries } from "../governance/arbiter-draws.ts";

const REFUNDED = "The buyer gets the deposit back.";

function* coreEntries(ctx: InboxContext, deposit: CoreDeposit, id: Id<"core">): Iterable<InboxEntry> {
  yield* drawEntries(ctx, { kind: "core", id });
  const { status, buyer, seller, dispute, until } = deposit;
  if (status === "HELD" && isMe(ctx, buyer)) {
    yield entry("core.return", until, "The seller keeps your deposit.");
  }
  if (status === "RETURNED" && isMe(ctx, seller)) yield entry("core.review", until, REFUNDED);
  if (status === "DISPUTED" && isMe(ctx, dispute?.arbiter)) yield entry("core.rule", until, REFUNDED);
}

export const REMANUFACTURE_INBOX: readonly InboxSource[] = [
  recordSource("core", coreDeposits, {
    name: "core",
    parties: {
      ownSigned({ status, buyer, seller }) {
        if (status === "HELD") return [buyer];
        if (status === "RETURNED") return [seller];
        return status === "DISPUTED" ? [buyer, seller] : [];
      },
      disputes: ({ status, dispute }) => (status === "DISPUTED" ? [dispute?.arbiter] : []),
    },
    deadline: (it) => it.until,
    entries: coreEntries,
  }),
];
