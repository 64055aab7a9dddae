/** Proposals that the devnet's operators pass. */
import type { Id } from "@touchmark/core";
import { proposals } from "@touchmark/state";
import { proposeLimits, voteOnProposal, waitForProposal } from "@touchmark/tasks/governance";
import type { Actors } from "./actors.ts";

/** The values of docs/guide/series-production.md. */
export const FACTORY_ALLOWANCE = { dailyBudgetMiB: 16_384, quotaOps: 200_000, openObjectsMax: 100_000 };

/** Votes for a proposal of `operator-0` until it passes, and returns its final status. */
export async function passProposal(actors: Actors, proposal: Id<"prop">): Promise<string> {
  const proposer = await actors.as("operator-0");
  for (let voter = 1; (await proposer.require(proposals, proposal)).status === "OPEN"; voter++) {
    const operator = await actors.as(`operator-${voter}`);
    await voteOnProposal(operator, { proposal, approves: true });
  }
  return (await waitForProposal(proposer, proposal)).status;
}

export async function grantFactoryAllowance(actors: Actors, name: string): Promise<void> {
  const input = { participant: actors.account(name), ...FACTORY_ALLOWANCE };
  const { proposal } = await proposeLimits(await actors.as("operator-0"), input);
  const status = await passProposal(actors, proposal);
  if (status !== "EXECUTED") throw new Error(`the proposal to raise the limits of ${name} is ${status}`);
}
