/** Inbox rules for service contracts. */
import { nextContractStep } from "@touchmark/api";
import { dismissalOf } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";
import { type Contract, contractReadingOf, periodEnd, rightsOfUse } from "@touchmark/state/contracts";

const ACTIONS: Readonly<Partial<Record<Contract["status"], InboxEntry["action"]>>> = {
  OFFERED: "contract.accept",
  SUSPENDED: "contract.fund",
  ENDED: "contract.return",
  RETURNED: "contract.close",
  DISPUTED: "contract.rule",
};

export function* contractEntries(ctx: InboxContext, contract: Contract): Iterable<InboxEntry> {
  const { terms, status, until, account } = contract;
  const [step, action] = [nextContractStep(contract), ACTIONS[status]];
  const isDismissed = action === "contract.rule" && dismissalOf(ctx) !== undefined;
  if (step !== undefined && action !== undefined && !isDismissed && isMe(ctx, terms[step.by]))
    yield entry(action, until, step.otherwise);
  if (account === undefined || (status !== "ACTIVE" && status !== "SUSPENDED")) return;
  const { outageSince, terminationBy, settled, periods } = account;
  if (terminationBy !== undefined && isMe(ctx, terms.provider, terms.customer) && !isMe(ctx, terminationBy))
    yield entry("contract.terminate", until, "The request lapses, and the contract continues.");
  if (outageSince !== undefined && isMe(ctx, terms.provider))
    yield entry("contract.restore", undefined, "The customer earns the availability credit.");
  if (!isMe(ctx, terms.customer)) return;
  if (status === "ACTIVE" && settled + 1 < periods && ctx.get(rightsOfUse, terms.unit)?.until === until)
    yield entry("contract.fund", until, "The right of use may be suspended.");
  const reading = contractReadingOf(ctx, terms);
  if (
    terms.meter !== undefined &&
    settled > 0 &&
    (reading?.at ?? 0n) <= periodEnd(terms, account, settled - 1)
  )
    yield entry("contract.report", until, "The cap stays reserved for every period without readings.");
}
