/** Opening and finding governance proposals, and counting their votes (G-1 to G-3). */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  ACTION_RULES,
  type Action,
  isLimitRequest,
  isReplaceable,
  isUpgradeAction,
  openProposalKey,
  openProposals,
  type Proposal,
  proposals,
  SINGLETON_KEY,
  validatorSet,
  validators,
  votesNeeded,
} from "@touchmark/state";
import type { KeyRequestOf } from "../fields/key-requests.ts";
import { type Found, participantName, resolve } from "../records/names.ts";
import type { Deadline, TaskClient } from "../runtime/client.ts";
import type { Run, StepOptions } from "../runtime/run.ts";
import { suggest } from "../runtime/task.ts";
import { activationOutlook } from "./activation.ts";
import { describeAction, subjectOf } from "./proposal-text.ts";

const PAGE_SIZE = 1_000;
/** Stops a malicious node from serving pages forever. */
const PAGES_MAX = 100;
const POLL_INTERVAL_MS = 250;

type ProposalId = Id<"prop">;

/** G-2: suspended validators count towards the size of the set, but cannot vote. */
async function electorate(client: TaskClient) {
  const { current = [] } = (await client.get(validatorSet, SINGLETON_KEY)) ?? {};
  const records = await Promise.all(current.map((key) => client.get(validators, key)));
  const voters = records.flatMap((it) =>
    it !== undefined && it.suspendedAt === undefined ? [it.participant] : [],
  );
  return { size: current.length, voters };
}

/** Whether the caller operates a validator, and can therefore open proposals. */
export async function isVoter(client: TaskClient): Promise<boolean> {
  const me = await client.me();
  return (await electorate(client)).voters.some((it) => equalBytes(it, me));
}

export async function requireVoter(client: TaskClient): Promise<void> {
  if (await isVoter(client)) return;
  const names = await Promise.all((await electorate(client)).voters.map((it) => participantName(client, it)));
  throw new InputError(
    "you do not operate a validator",
    `These participants do: ${names.join(", ")}.`,
    "NOT_A_VALIDATOR",
  );
}

export interface Tally {
  readonly needed: number;
  readonly inFavour: readonly Id<"acct">[];
  readonly against: readonly Id<"acct">[];
  readonly notVoted: readonly Id<"acct">[];
  /** G-3: whether the votes of members can veto the proposal. */
  readonly isVetoable: boolean;
}

/** Counts against the current validator set, as the ledger does. */
export async function tallyProposal(client: TaskClient, { action, votes }: Proposal): Promise<Tally> {
  const { size, voters } = await electorate(client);
  const { veto } = ACTION_RULES[action.kind];
  const withVote = (approves: boolean | undefined) =>
    voters.filter((voter) => votes.find((it) => equalBytes(it.participant, voter))?.approves === approves);
  const needed = votesNeeded(action, size, voters.length);
  return {
    needed,
    inFavour: withVote(true),
    against: withVote(false),
    notVoted: withVote(undefined),
    isVetoable: veto,
  };
}

export function isPendingProposal({ status }: Proposal): boolean {
  return status === "OPEN" || status === "PASSED";
}

/** All proposals, newest first, as the node reports them. */
export async function listProposals(client: TaskClient): Promise<readonly Found<"prop", Proposal>[]> {
  const all: Found<"prop", Proposal>[] = [];
  let after: string | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const page = await client.api.list(proposals, {
      limit: PAGE_SIZE,
      ...(after === undefined ? {} : { after }),
    });
    all.push(...page.items);
    after = page.next;
    if (after === undefined) break;
  }
  if (after !== undefined)
    client.warn(`Only ${all.length} proposals were read, but the node has more. Find the others by id.`);
  return all.sort((a, b) => Number(b.record.openedAt - a.record.openedAt));
}

/** Finds a proposal by id, id prefix or subject. A subject means its pending proposal, or else its newest. */
export async function findProposal(client: TaskClient, text: string): Promise<Found<"prop", Proposal>> {
  if (text.startsWith("prop1")) return await resolve(client, proposals, text);
  const isAbout = async ({ action }: Proposal) =>
    (await subjectOf(client, action)).toLowerCase() === text.toLowerCase();
  const matches: Found<"prop", Proposal>[] = [];
  for (const { id, record: claimed } of await listProposals(client)) {
    const record = (await isAbout(claimed)) ? await client.require(proposals, id) : undefined;
    if (record !== undefined && (await isAbout(record))) matches.push({ id, record });
  }
  const pending = matches.filter((it) => isPendingProposal(it.record));
  const [found] = [...pending, ...matches];
  if (found === undefined)
    throw new InputError(`no proposal is about ${JSON.stringify(text)}`, "", "NOT_FOUND", {
      fix: suggest("governance.proposal.list"),
    });
  if (pending.length <= 1) return found;
  const choices = await Promise.all(
    pending.map(
      async (it) => `  ${shortId("prop", it.id)}  ${await describeAction(client, it.record.action)}`,
    ),
  );
  throw new InputError(
    `${pending.length} pending proposals are about ${JSON.stringify(text)}`,
    `Use one of these ids instead:\n${choices.join("\n")}`,
    "AMBIGUOUS",
  );
}

export interface ProposalInput {
  readonly action: Action;
  /** The default is the longest period that the network allows. */
  readonly votingPeriod?: Deadline | undefined;
}

/** Opens a proposal for any action, such as a change of a channel's members. */
export function openProposal(
  client: TaskClient,
  input: ProposalInput,
): Promise<{ readonly proposal: ProposalId }> {
  return client.run("proposal.open", input, (run) =>
    submitProposal(client, run, () => input.action, input.votingPeriod),
  );
}

/** The proposal counts as the proposer's vote in favour. `actionOf` may depend on the time and on the ledger. */
export async function submitProposal(
  client: TaskClient,
  run: Run,
  actionOf: () => Action | Promise<Action>,
  votingPeriod: Deadline | undefined,
  options?: StepOptions,
): Promise<{ readonly proposal: ProposalId }> {
  const receipt = await run.submit(
    "open",
    async () => {
      const action = await actionOf();
      const isRequest = isLimitRequest(action, await client.me());
      if (!isRequest) await requireVoter(client);
      const pending = await client.get(openProposals, openProposalKey(action));
      const term = await client.parameter("proposalTerm");
      if (
        pending !== undefined &&
        (isRequest || !isReplaceable(await client.require(proposals, pending), term))
      )
        throw new InputError(
          "a proposal of this kind is already pending for this subject",
          `The validators must first decide on ${idToText("prop", pending)}.`,
          "DUPLICATE",
          { fix: suggest("governance.proposal.show", idToText("prop", pending)) },
        );
      // The period stays below the limit, in case this clock is ahead of the validators' clocks.
      const longest = term - (await client.parameter("skew"));
      const closesAt = client.after(votingPeriod ?? Duration.of(longest));
      const title = `Propose: ${await describeAction(client, action)}`;
      const { lines, notes } = await outlookOf(client, action);
      const replaces =
        pending === undefined ? [] : [`This replaces the open proposal ${shortId("prop", pending)}.`];
      await client.confirm({ title, lines, notes: [...notes, ...replaces] });
      return op("proposal.open", { action, closesAt });
    },
    options,
  );
  return { proposal: receipt.event("proposal.opened").proposal };
}

/** N-375: what a validator should know before it supports an activation. */
export async function outlookOf(client: TaskClient, action: Action) {
  if (!isUpgradeAction(action)) return { lines: [], notes: [] };
  const { expected, support, warnings } = await activationOutlook(client, action);
  const lines = [
    { label: "Activation", value: expected },
    ...(support === undefined ? [] : [{ label: "Support", value: support }]),
  ];
  return { lines, notes: warnings };
}

/** Waits until a proposal that has passed is executed, vetoed or fails. Returns at once if it has not passed. */
export async function waitForProposal(client: TaskClient, id: ProposalId): Promise<Proposal> {
  for (;;) {
    const record = await client.require(proposals, id);
    if (record.status !== "PASSED") return record;
    client.progress({ message: "Waiting for the proposal to execute" });
    await client.sleep(POLL_INTERVAL_MS);
  }
}

/** N-66: signs a request with a node's key, for an operator to propose. Nothing is sent. */
export async function requestValidator(
  client: TaskClient,
  { signer }: { readonly signer: AsyncSigner },
): Promise<KeyRequestOf<"validator">> {
  const participant = await client.me();
  const proof = await client.proofs.validatorKey(signer, participant);
  return { kind: "validator", participant, chainId: client.chainId, key: signer.publicKey, proof };
}
