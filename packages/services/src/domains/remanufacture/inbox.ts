import { nextCoreStep } from "@touchmark/api/remanufacture";
import type { Id } from "@touchmark/core";
import { type CoreDeposit, coreDeposits } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { drawEntries } from "../governance/arbiter-draws.ts";

function* coreEntries(ctx: InboxContext, deposit: CoreDeposit, id: Id<"core">): Iterable<InboxEntry> {
  yield* drawEntries(ctx, { kind: "core", id });

  const step = nextCoreStep(deposit);
  const parties = { buyer: deposit.buyer, seller: deposit.seller, arbiter: deposit.dispute?.arbiter };
  if (step !== undefined && isMe(ctx, parties[step.by])) {
    yield entry(`core.${step.action}`, step.until, step.otherwise);
  }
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
