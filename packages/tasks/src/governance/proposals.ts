/** Opening governance proposals, voting on them and reading their tally (G-1 to G-3). */

import { InputError, op } from "@touchmark/client";
import { digestOfSource, type FileInput } from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import { shortId } from "@touchmark/client/text";
import { type Amount, Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  ACTION_RULES,
  type Action,
  majorityOf,
  openProposalKey,
  openProposals,
  type Proposal,
  proposals,
  quorumOf,
  SINGLETON_KEY,
  validatorSet,
  validators,
} from "@touchmark/state";
import { storeFile } from "../files/store-file.ts";
import { type KeyRequestOf, parseKeyRequest, verifyKeyRequest } from "../identity/key-requests.ts";
import { type Found, participantName, resolve } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { activationOutlook, checkActivation } from "./activation.ts";
import { describeAction, subjectOf } from "./proposal-text.ts";

const PAGE_SIZE = 1_000;
/** Stops a malicious node from serving pages forever. */
const PAGES_MAX = 100;
const POLL_INTERVAL_MS = 250;

type ProposalId = Id<"prop">;

/** G-2: suspended validators count towards the size of the set, but cannot vote. */
async function electorate(client: WorkflowClient) {
  const { current = [] } = (await client.get(validatorSet, SINGLETON_KEY)) ?? {};
  const records = await Promise.all(current.map((key) => client.get(validators, key)));
  const voters = records.flatMap((it) =>
    it !== undefined && it.suspendedAt === undefined ? [it.participant] : [],
  );
  return { size: current.length, voters };
}

/** Whether the caller operates a validator, and can therefore open proposals. */
export async function isVoter(client: WorkflowClient): Promise<boolean> {
  const me = await client.me();
  return (await electorate(client)).voters.some((it) => equalBytes(it, me));
}

async function requireVoter(client: WorkflowClient): Promise<void> {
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
export async function tallyProposal(client: WorkflowClient, { action, votes }: Proposal): Promise<Tally> {
  const { size, voters } = await electorate(client);
  const { threshold, veto } = ACTION_RULES[action.kind];
  const withVote = (approves: boolean | undefined) =>
    voters.filter((voter) => votes.find((it) => equalBytes(it.participant, voter))?.approves === approves);
  const needed = threshold === "quorum" ? quorumOf(size) : majorityOf(size);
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
export async function listProposals(client: WorkflowClient): Promise<readonly Found<"prop", Proposal>[]> {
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
  return all.sort((a, b) => Number(b.record.openedAt - a.record.openedAt));
}

/** Finds a proposal by id, id prefix or subject. A subject means its pending proposal, or else its newest. */
export async function findProposal(client: WorkflowClient, text: string): Promise<Found<"prop", Proposal>> {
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
    throw new InputError(
      `no proposal is about ${JSON.stringify(text)}`,
      "See `touchmark proposal list`.",
      "NOT_FOUND",
    );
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

type RoleGrant = Extract<Action, { kind: "role.grant" }>;

export interface ProposalInput {
  /** A role's expiry is given as a duration from now. */
  readonly action:
    | Exclude<Action, RoleGrant>
    | (Omit<RoleGrant, "until"> & { readonly validFor?: Duration | undefined });
  /** The default is the longest period that the network allows. */
  readonly votingPeriod?: Duration | undefined;
}

/** Opens a proposal, which counts as the proposer's vote in favour. */
export function openProposal(
  client: WorkflowClient,
  input: ProposalInput,
): Promise<{ readonly proposal: ProposalId }> {
  return client.run("proposal.open", input, (run) => submitProposal(client, run, input));
}

export interface SpendingInput extends Omit<ProposalInput, "action"> {
  readonly to: Id<"acct">;
  readonly amount: Amount;
  readonly currency: string;
  /** The justification. It is stored unencrypted, because every member can vote on the proposal. */
  readonly document: FileInput;
}

/** Proposes a payment from the community fund. */
export async function proposeSpending(
  client: WorkflowClient,
  { document, votingPeriod, ...payment }: SpendingInput,
): Promise<{ readonly proposal: ProposalId; readonly file: Id<"file"> }> {
  await requireVoter(client);
  const digest = await digestOfSource(document.source, client.hasher);
  const input = { action: { kind: "fund.spend", ...payment, digest }, votingPeriod } as const;
  return await client.run("proposal.open", input, async (run) => {
    // The proposal comes first, so that a cancelled or refused one publishes nothing.
    const opened = await submitProposal(client, run, input);
    return { ...opened, file: (await storeFile(client, { ...document, digest, isPublic: true }, run)).id };
  });
}

async function submitProposal(
  client: WorkflowClient,
  run: Run,
  { action: planned, votingPeriod }: ProposalInput,
) {
  const receipt = await run.submit("open", async () => {
    await requireVoter(client);
    const action = withExpiry(client, planned);
    const pending = await client.get(openProposals, openProposalKey(action));
    if (pending !== undefined)
      throw new InputError(
        "a proposal of this kind is already pending for this subject",
        `Vote on ${idToText("prop", pending)}, or wait until it has ended.`,
        "DUPLICATE",
      );
    // Short of the limit, in case this clock is ahead of the validators' clocks.
    const longest = (await client.parameter("proposalTerm")) - (await client.parameter("skew"));
    const closesAt = client.after(votingPeriod ?? Duration.of(longest));
    if (action.kind === "version.activate") await checkActivation(client, action);
    const title = `Propose: ${await describeAction(client, action)}`;
    await client.confirm({ title, ...(await outlookOf(client, action)) });
    return op("proposal.open", { action, closesAt });
  });
  return { proposal: receipt.id("prop", "proposal.opened", "proposal") };
}

/** N-375: what a validator should know before it supports an activation. */
async function outlookOf(client: WorkflowClient, action: Action, isPassed = false) {
  if (action.kind !== "version.activate") return { lines: [], notes: [] };
  const { expected, support, warnings } = await activationOutlook(client, action, isPassed);
  const lines = [
    { label: "Activation", value: expected },
    { label: "Support", value: support },
  ];
  return { lines, notes: warnings };
}

function withExpiry(client: WorkflowClient, action: ProposalInput["action"]): Action {
  if (action.kind !== "role.grant") return action;
  const { validFor, ...grant } = action;
  return { ...grant, until: validFor === undefined ? undefined : client.after(validFor) };
}

export interface VoteInput {
  readonly proposal: ProposalId;
  readonly approves: boolean;
  /** Makes an operator cast its vote as a member (G-3). Other participants can only vote as members. */
  readonly asMember?: boolean | undefined;
}

export async function voteOnProposal(client: WorkflowClient, input: VoteInput): Promise<void> {
  const { proposal, approves } = input;
  await client.submit("proposal.vote", input, async () => {
    const record = await client.require(proposals, proposal);
    if (!isPendingProposal(record))
      throw new InputError(
        `the proposal is ${record.status}, so voting has ended`,
        "A validator's operator can open a new proposal.",
        "WRONG_STATUS",
      );
    if (!ACTION_RULES[record.action.kind].veto) await requireVoter(client);
    const isMemberVote = input.asMember === true || !(await isVoter(client));
    const title = `Vote ${approves ? "for" : "against"}: ${await describeAction(client, record.action)}`;
    const { lines, notes } = await outlookOf(client, record.action, record.status === "PASSED");
    const memberNotes = isMemberVote ? ["You vote as a member. This vote cannot be changed."] : [];
    await client.confirm({ title, lines, notes: [...notes, ...memberNotes] });
    return op(isMemberVote ? "proposal.memberVote" : "proposal.vote", { proposal, approves });
  });
}

/** Waits until a proposal that has passed is executed, vetoed or fails. Returns at once if it has not passed. */
export async function waitForProposal(client: WorkflowClient, id: ProposalId): Promise<Proposal> {
  for (;;) {
    const record = await client.require(proposals, id);
    if (record.status !== "PASSED") return record;
    client.progress({ message: "Waiting for the proposal to execute" });
    await client.sleep(POLL_INTERVAL_MS);
  }
}

/** N-66: signs a request with a node's key, for an operator to propose. Nothing is sent. */
export async function requestValidator(
  client: WorkflowClient,
  { signer }: { readonly signer: AsyncSigner },
): Promise<KeyRequestOf<"validator">> {
  const participant = await client.me();
  const proof = await client.proofs.validatorKey(signer, participant);
  return { kind: "validator", participant, chainId: client.chainId, key: signer.publicKey, proof };
}

/** The action that adds the validator of a request. Throws unless the request is genuine. */
export function validatorAction(client: WorkflowClient, json: unknown): Action {
  const request = parseKeyRequest("validator", json);
  verifyKeyRequest(client, request);
  const { participant, key, proof } = request;
  return { kind: "validator.add", participant, key, proof };
}
