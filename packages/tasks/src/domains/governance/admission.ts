/** Admission by vote, in which every operator makes the same call with the applicant's request. */

import { InputError } from "@touchmark/client";
import { equalBytes, HOUR, type Id, idToText, must } from "@touchmark/core";
import {
  type Action,
  isApprovedBy,
  isSameAction,
  keys,
  participants,
  SINGLETON_KEY,
  validatorSet,
  validators,
} from "@touchmark/state";
import type { PeerList } from "../../records/node-access.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { type OperatorRequest, operatorActionOf } from "./operator-request.ts";
import { openProposal, rivalProposals, type Tally, tallyProposal, waitForProposal } from "./proposals.ts";
import { voteOnProposal } from "./votes.ts";

export type MembershipChange =
  | { readonly kind: "done" }
  | { readonly kind: "voting"; readonly proposal: Id<"prop">; readonly tally: Tally };

/** Enough time for the other operators to notice a proposal and to vote. */
const VOTING_TIME_MIN = 12n * HOUR;

/**
 * Votes for each pending proposal with this action, so that a copy cannot split the votes. Opens one unless another
 * leaves enough time for the remaining votes. Waits for the execution of a proposal that has passed.
 */
export async function supportAction(client: TaskClient, action: Action): Promise<MembershipChange> {
  const me = await client.me();
  const halfTerm = (await client.parameter("proposalTerm")) / 2n;
  let lasting: MembershipChange | undefined;
  for (const { id, record } of await rivalProposals(client, action)) {
    if (!isSameAction(record.action, action)) continue;
    // Its proposer could have timed it to close before the vote arrives.
    const period = record.closesAt - record.openedAt;
    const isOwn = equalBytes(record.proposer, me);
    if (!isOwn && period < VOTING_TIME_MIN && period < halfTerm) continue;
    const { needed, inFavour } = await tallyProposal(client, record);
    const lacksVotes = record.status === "OPEN" || inFavour.length < needed;
    if (lacksVotes && !isApprovedBy(record, me)) {
      await voteOnProposal(client, { proposal: id, approves: true });
    }
    const outcome = await readOutcome(client, id);
    if (outcome.kind === "done") return outcome;
    if (isOwn || record.closesAt - client.now() >= halfTerm) lasting ??= outcome;
  }
  if (lasting !== undefined) return lasting;

  const opened = await openProposal(client, { action });
  return await readOutcome(client, opened.proposal);
}

async function readOutcome(client: TaskClient, proposal: Id<"prop">): Promise<MembershipChange> {
  const record = await waitForProposal(client, proposal);
  if (record.status === "EXECUTED") return { kind: "done" };
  if (record.status === "OPEN") {
    return { kind: "voting", proposal, tally: await tallyProposal(client, record) };
  }
  const message = `the proposal ${idToText("prop", proposal)} is ${record.status}`;
  throw new InputError(message, "Repeat the command to open a new proposal.", "WRONG_STATUS");
}

/** N-514: invite the organisation only if the result is `done`, because the invitation holds the ledger secret. */
export async function admitOperator(client: TaskClient, request: OperatorRequest): Promise<MembershipChange> {
  if (request.network !== client.chainId) {
    throw new InputError(
      `the request is for the network ${request.network}, not ${client.chainId}`,
      `Ask ${request.name} for a new request that names the chain id ${client.chainId}.`,
      "WRONG_CHAIN",
    );
  }
  const validator = await client.get(validators, request.validatorKey);
  if (validator !== undefined && validator.status !== "LEAVING" && validator.suspendedAt === undefined) {
    const { key } = await client.require(participants, validator.participant);
    if (equalBytes(key, request.accountKey)) return { kind: "done" };
  }
  return await supportAction(client, operatorActionOf(request));
}

/** Gives each known address the current key of its operator, and drops the operators that have left. */
export async function currentPeers(client: TaskClient, known: PeerList): Promise<PeerList> {
  const { current = [] } = (await client.get(validatorSet, SINGLETON_KEY)) ?? {};
  const operators = await Promise.all(known.map(async (it) => (await client.get(keys, it.key))?.id));
  const peers = await Promise.all(
    current.map(async (key) => {
      const { participant } = must(await client.get(validators, key), "L-19: a current validator");
      const at = operators.findLastIndex((it) => it !== undefined && equalBytes(it, participant));
      const addresses = known[at]?.addresses;
      return addresses === undefined ? [] : [{ key, addresses }];
    }),
  );
  return peers.flat();
}
