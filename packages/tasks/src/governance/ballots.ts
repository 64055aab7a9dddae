/** How a participant has voted on a proposal, and may still vote (G-1, G-3). */
import { equalBytes, type Id } from "@touchmark/core";
import { memberVotes, type Proposal, participants } from "@touchmark/state";
import type { WorkflowClient } from "../runtime/client.ts";
import type { Tally } from "./proposals.ts";

export type MemberBallot = "open" | "for" | "against" | "notVerified" | "tooNew";

export interface Ballots {
  /** Undefined unless the caller operates a validator that may vote. An operator can change its vote. */
  readonly operator: "open" | "for" | "against" | undefined;
  /** Undefined unless members can veto the proposal. A legal entity votes once. */
  readonly member: MemberBallot | undefined;
}

async function memberBallot(
  client: WorkflowClient,
  id: Id<"prop">,
  { openedAt }: Proposal,
): Promise<MemberBallot> {
  const { legalDigest, memberSince } = await client.require(participants, await client.me());
  if (memberSince === undefined) return "notVerified";
  const approves = await client.get(memberVotes, { proposal: id, legalDigest });
  if (approves !== undefined) return approves ? "for" : "against";
  return memberSince < openedAt ? "open" : "tooNew";
}

export async function ballotsOf(
  client: WorkflowClient,
  { id, record }: { readonly id: Id<"prop">; readonly record: Proposal },
  tally: Tally,
): Promise<Ballots> {
  const me = await client.me();
  const voters = { for: tally.inFavour, against: tally.against, open: tally.notVoted };
  return {
    operator: (["for", "against", "open"] as const).find((it) =>
      voters[it].some((voter) => equalBytes(voter, me)),
    ),
    member: tally.isVetoable ? await memberBallot(client, id, record) : undefined,
  };
}
