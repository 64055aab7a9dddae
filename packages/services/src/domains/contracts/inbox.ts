/** Inbox rules for service contracts. */
import { contractDisputeDefault, nextContractStep } from "@touchmark/api/contracts";
import { dismissalOf } from "@touchmark/state";
import {
  type Contract,
  contractReadingOf,
  contracts,
  isContractRunning,
  periodEnd,
  rightsOfUse,
} from "@touchmark/state/contracts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

function* disputeEntries(ctx: InboxContext, contract: Contract): Iterable<InboxEntry> {
  const { terms, dispute } = contract;
  const otherwise = contractDisputeDefault(contract);
  if (otherwise === undefined) return;
  if (isMe(ctx, terms.provider, terms.customer)) {
    yield entry("contract.reviewDispute", dispute?.until, otherwise);
  }
  if (isMe(ctx, terms.arbiter) && dismissalOf(ctx) === undefined) {
    yield entry("contract.rule", dispute?.until, otherwise);
  }
}

function* contractEntries(ctx: InboxContext, contract: Contract): Iterable<InboxEntry> {
  const { terms, status, until, account } = contract;
  const step = nextContractStep(contract);
  // The arbiter's entry comes from the dispute, which can be open in any status.
  if (step !== undefined && step.by !== "arbiter" && isMe(ctx, terms[step.by])) {
    yield entry(`contract.${step.action}`, until, step.otherwise);
  }
  if (account === undefined || !isContractRunning(contract)) return;
  const { outageSince, terminationBy, settled, periods } = account;
  if (terminationBy !== undefined && isMe(ctx, terms.provider, terms.customer) && !isMe(ctx, terminationBy)) {
    yield entry("contract.terminate", until, "The request lapses, and the contract continues.");
  }
  if (outageSince !== undefined && isMe(ctx, terms.provider)) {
    yield entry("contract.restore", undefined, "The customer earns the availability credit.");
  }
  if (!isMe(ctx, terms.customer)) return;
  if (status === "ACTIVE" && settled + 1 < periods && ctx.get(rightsOfUse, terms.unit)?.until === until) {
    yield entry("contract.fund", until, "The right of use may be suspended.");
  }
  const reading = contractReadingOf(ctx, terms);
  if (
    terms.meter !== undefined &&
    settled > 0 &&
    (reading?.at ?? 0n) <= periodEnd(terms, account, settled - 1)
  ) {
    yield entry("contract.report", until, "The cap stays reserved for every period without readings.");
  }
}

function hasStarted({ status }: Contract): boolean {
  return status !== "OFFERED" && status !== "CLOSED" && status !== "CANCELLED";
}

function isDisputed(contract: Contract): boolean {
  return hasStarted(contract) && contract.dispute?.until !== undefined;
}

export const CONTRACT_INBOX: readonly InboxSource[] = [
  recordSource("ctrt", contracts, {
    name: "contract",
    parties: {
      ownSigned: (it) => (hasStarted(it) ? [it.terms.provider, it.terms.customer] : []),
      addressed: ({ status, terms }) => (status === "OFFERED" ? [terms.customer] : []),
    },
    deadline: (it) => it.until,
    entries: contractEntries,
  }),
  recordSource("ctrt", contracts, {
    name: "contractDispute",
    parties: {
      ownSigned: (it) => (isDisputed(it) ? [it.terms.provider, it.terms.customer] : []),
      disputes: (it) => (isDisputed(it) ? [it.terms.arbiter] : []),
    },
    deadline: (it) => it.dispute?.until,
    entries: disputeEntries,
  }),
];
