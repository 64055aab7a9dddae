/** Votes of the devnet's operators. */
import { equalBytes, hexToBytes, type Id, must } from "@touchmark/core";
import { followerRoster, proposals, SINGLETON_KEY } from "@touchmark/state";
import {
  FACTORY_ALLOWANCE,
  proposeFollower,
  proposeLimits,
  voteOnProposal,
  waitForProposal,
} from "@touchmark/tasks/internal/governance";
import type { Actors } from "./actors.ts";
import { DevnetError } from "./errors.ts";

/** Passes a proposal of the first operator, and waits until it has been executed. */
export async function passProposal(actors: Actors, proposal: Id<"prop">): Promise<void> {
  const proposer = await actors.as("operator-0");
  for (let voter = 1; (await proposer.require(proposals, proposal)).status === "OPEN"; voter++) {
    await voteOnProposal(await actors.as(`operator-${voter}`), { proposal, approves: true });
  }
  const { status, action } = await waitForProposal(proposer, proposal);
  if (status !== "EXECUTED") {
    throw new DevnetError("DEMO_FAILED", `the proposal ${action.kind} is ${status}`, "Repeat the command.");
  }
}

/** G-8: admits the devnet's follower, unless an earlier run has. */
export async function admitFollower(actors: Actors): Promise<void> {
  const proposer = await actors.as("operator-0");
  const key = must(hexToBytes(actors.devnet.followerKey), "the follower's key");
  const roster = (await proposer.get(followerRoster, SINGLETON_KEY)) ?? [];
  if (roster.some((it) => equalBytes(it.key, key))) return;
  const { proposal } = await proposeFollower(proposer, { participant: actors.account("operator-0"), key });
  await passProposal(actors, proposal);
}

export async function grantFactoryAllowance(actors: Actors, name: string): Promise<void> {
  const input = { participant: actors.account(name), ...FACTORY_ALLOWANCE };
  const { proposal } = await proposeLimits(await actors.as("operator-0"), input);
  await passProposal(actors, proposal);
}
