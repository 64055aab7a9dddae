import type { Proposal } from "@touchmark/state";
import type { NextStep } from "../declaration/next-step.ts";

/** Undefined once the proposal has ended. Validators can change their votes until it executes. */
export function nextProposalStep(proposal: Proposal): NextStep<"validators", "vote"> | undefined {
  const { status, closesAt, executesAt } = proposal;
  if (status === "OPEN") {
    const otherwise = "Without enough votes, the proposal is rejected.";
    return { by: "validators", action: "vote", until: closesAt, otherwise };
  }

  if (status !== "PASSED" || executesAt === undefined) return undefined;
  const otherwise = "The proposal takes effect only if it still has enough votes.";
  return { by: "validators", action: "vote", until: executesAt, otherwise };
}
