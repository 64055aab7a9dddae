/** Declares the task for one kind of proposal. */

import type { Id } from "@touchmark/core";
import type { Action } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Field, Fields, Values } from "../../runtime/field.ts";
import type { AnyTask, Task } from "../../runtime/task-runner.ts";
import { submitProposal } from "./proposals.ts";
import { proposalOutput, reportProposal, WAIT_FIELD } from "./reads.ts";

export const VOTING_FIELDS = {
  votingPeriod: field
    .deadline(
      "Voting period",
      "How long validators can vote. The default is the longest period that the network allows",
    )
    .optional()
    .under("Voting"),
  wait: WAIT_FIELD.under("Voting"),
};

interface ProposalKind<F extends Fields> extends Pick<AnyTask, "title" | "summary"> {
  /** The last word of the task's name. */
  readonly verb: string;
  /** The arguments of the help example. */
  readonly example: string;
  readonly input: F;
  /** Runs just before signing, so it may depend on the time and on the ledger. */
  action(input: Values<F>, client: TaskClient): Action | Promise<Action>;
}

export function proposalTask<const F extends Fields>(
  kind: ProposalKind<F>,
): Task<F & typeof VOTING_FIELDS, { readonly proposal: Id<"prop"> }>;
export function proposalTask(kind: ProposalKind<Record<string, Field<unknown, boolean>>>): AnyTask {
  return task({
    name: `governance.proposal.create.${kind.verb}`,
    operations: ["proposal.open"],
    audience: ["operator"],
    title: kind.title,
    summary: kind.summary,
    details: "This opens a proposal, which counts as your vote in favour. You must operate a validator.",
    examples: [`${kind.example} --as operator-0`.trim()],
    input: { ...kind.input, ...VOTING_FIELDS },
    execute: (client, input, run) =>
      submitProposal(client, run, () => kind.action(input, client), input.votingPeriod, { isLast: true }),
    report: async ({ client, input, result }) => ({
      message: "Opened the proposal.",
      ...(await reportProposal(client, result.proposal, input.wait)),
    }),
    output: (out) => proposalOutput(out),
  });
}
