/** Voting on a proposal, as an operator or as a member (G-1, G-3). */

import { InputError, ignoreDenial, op } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { actionRuleOf, memberVotes, type Proposal, participants, proposals } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { describeAction } from "./proposal-text.ts";
import {
  findProposal,
  isPendingProposal,
  isVoter,
  outlookOf,
  requireVoter,
  type Tally,
} from "./proposals.ts";
import { PROPOSAL_HINT, proposalOutput, reportProposal, WAIT_FIELD } from "./reads.ts";

export type MemberBallot = "open" | "for" | "against" | "notVerified" | "tooNew";

export interface Ballots {
  /** Undefined unless the caller operates a validator that may vote. An operator can change its vote. */
  readonly operator: "open" | "for" | "against" | undefined;
  /** Undefined unless members can veto the proposal. A legal entity votes once. */
  readonly member: MemberBallot | undefined;
}

async function memberBallot(
  client: TaskClient,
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
  client: TaskClient,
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

async function requireNewVote(
  client: TaskClient,
  id: Id<"prop">,
  record: Proposal,
  { approves, isMemberVote }: { readonly approves: boolean; readonly isMemberVote: boolean },
): Promise<void> {
  if (isMemberVote) {
    const ballot = await memberBallot(client, id, record).catch(ignoreDenial);
    if (ballot !== "for" && ballot !== "against") return;
    const message = `your legal entity has already voted ${ballot} this proposal`;
    throw new InputError(message, "A member's vote cannot be changed.", "DUPLICATE");
  }
  const me = await client.me();
  if (record.votes.some((it) => equalBytes(it.participant, me) && it.approves === approves)) {
    throw new InputError(
      `you have already voted ${approves ? "for" : "against"} this proposal`,
      approves
        ? "Opening a proposal also counts as a vote. To change it, vote no."
        : "To change it, vote yes.",
      "DUPLICATE",
    );
  }
}

export const voteOnProposal = task({
  name: "governance.proposal.vote",
  operations: ["proposal.vote", "proposal.memberVote"],
  audience: ["verified"],
  title: "Vote",
  summary: "Vote on a proposal",
  details:
    "The validators' operators decide. Other participants vote as members, and can veto proposals about the community fund and the list of arbiters.",
  examples: ["holdMax yes --as operator-1"],
  input: {
    proposal: field
      .record(proposals, {
        hint: PROPOSAL_HINT,
        where: async (it, { client }) =>
          isPendingProposal(it) && (actionRuleOf(it.action).veto || (await isVoter(client))),
        find: (text, { client }) => findProposal(client, text),
      })
      .positional(),
    approves: field
      .parsed<boolean>("In favour", "Whether you are in favour", {
        control: { kind: "choice", choices: ["yes", "no"], isFlags: false },
        parse(text) {
          if (text === "yes" || text === "no") return text === "yes";
          throw new InputError(`invalid vote ${JSON.stringify(text)}`, "Choose yes or no.");
        },
      })
      .flag("vote")
      .positional(),
    asMember: field
      .flag("Vote as a member", "Cast your vote as a member, even though you operate a validator")
      .flag("member"),
    wait: WAIT_FIELD,
  },
  inbox: ["proposal.vote", "proposal.limitRequest", "proposal.memberVote"],
  execute: (client, { proposal, approves, asMember }, run) =>
    run.submitOnly(async () => {
      const record = await client.require(proposals, proposal);
      if (!isPendingProposal(record)) {
        throw new InputError(
          `the proposal is ${record.status}, so voting has ended`,
          "A validator's operator can open a new proposal.",
          "WRONG_STATUS",
        );
      }

      if (!actionRuleOf(record.action).veto) await requireVoter(client);
      const isMemberVote = asMember || !(await isVoter(client));
      await requireNewVote(client, proposal, record, { approves, isMemberVote });

      const title = `Vote ${approves ? "for" : "against"}: ${await describeAction(client, record.action)}`;
      const { lines, notes } = await outlookOf(client, record.action, proposal);
      const memberNotes = isMemberVote ? ["You vote as a member. This vote cannot be changed."] : [];
      await client.confirm({ title, lines, notes: [...notes, ...memberNotes] });
      return op(isMemberVote ? "proposal.memberVote" : "proposal.vote", { proposal, approves });
    }),
  report: async ({ client, input }) => ({
    message: `Voted ${input.approves ? "yes" : "no"}.`,
    ...(await reportProposal(client, input.proposal, input.wait)),
  }),
  output: (out) => proposalOutput(out),
});
