/** Opening and finding governance proposals, and counting their votes (G-1 to G-3). */

import { InputError, op } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { formatTimestamp, shortId } from "@touchmark/client/text";
import { Duration, equalBytes, type Id, idToText, portableHasher } from "@touchmark/core";
import {
  type Action,
  actionRuleOf,
  channelLink,
  isLimitRequest,
  isSameAction,
  isUpgradeAction,
  keys,
  nameKey,
  openProposals,
  type Proposal,
  participantNames,
  proposals,
  rivalKeysOf,
  SINGLETON_KEY,
  validatorSet,
  validators,
  votesNeeded,
} from "@touchmark/state";
import type { KeyRequestOf } from "../../fields/key-requests.ts";
import { type Found, participantName, resolve } from "../../records/names.ts";
import type { Deadline, TaskClient } from "../../runtime/client.ts";
import type { Run, StepOptions } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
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
  const { veto } = actionRuleOf(action);
  const withVote = (approves: boolean | undefined) =>
    voters.filter((voter) => votes.find((it) => equalBytes(it.participant, voter))?.approves === approves);
  const isChannel = (await client.get(channelLink, SINGLETON_KEY)) !== undefined;
  const needed = votesNeeded(action, { size, voters: voters.length, isChannel });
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
  if (after !== undefined) {
    client.warn(`Only ${all.length} proposals were read, but the node has more. Find the others by id.`);
  }
  return all.sort((a, b) => Number(b.record.openedAt - a.record.openedAt));
}

/** Finds a proposal by id, id prefix or subject. A subject means its pending proposal, or else its newest. */
export async function findProposal(client: TaskClient, text: string): Promise<Found<"prop", Proposal>> {
  if (text.startsWith("prop1")) return await resolve(client, proposals, text);

  // The name of a local key also means the participant that holds the key.
  const holder = await client.options.alias?.(text);
  const names = holder === undefined ? [text] : [text, await participantName(client, holder)];
  const subjects = new Set(names.map((it) => it.toLowerCase()));
  const isAbout = async ({ action }: Proposal) =>
    subjects.has((await subjectOf(client, action)).toLowerCase());

  const matches: Found<"prop", Proposal>[] = [];
  for (const { id, record: claimed } of await listProposals(client)) {
    const record = (await isAbout(claimed)) ? await client.require(proposals, id) : undefined;
    if (record !== undefined && (await isAbout(record))) matches.push({ id, record });
  }

  const pending = matches.filter((it) => isPendingProposal(it.record));
  const found = pending[0] ?? matches[0];
  if (found === undefined) {
    throw new InputError(`no proposal is about ${JSON.stringify(text)}`, "", "NOT_FOUND", {
      fix: suggest("governance.proposal.list"),
    });
  }
  if (pending.length <= 1) return found;

  const choices = await Promise.all(pending.map((it) => describeChoice(client, it)));
  throw new InputError(
    `${pending.length} pending proposals are about ${JSON.stringify(text)}`,
    `Use one of these ids instead:\n${choices.join("\n")}`,
    "AMBIGUOUS",
  );
}

async function describeChoice(client: TaskClient, { id, record }: Found<"prop", Proposal>): Promise<string> {
  const action = await describeAction(client, record.action);
  const proposer = await participantName(client, record.proposer);
  return `  ${shortId("prop", id)}  ${action} (by ${proposer}, closes ${formatTimestamp(record.closesAt)})`;
}

/** G-1: the pending proposals that compete with this action, including those for the same action. */
export async function rivalProposals(
  client: TaskClient,
  action: Action,
): Promise<readonly Found<"prop", Proposal>[]> {
  const lists = await Promise.all(rivalKeysOf(action).map((key) => client.get(openProposals, key)));
  const ids = lists.flatMap((it) => it ?? []);
  return await Promise.all(ids.map(async (id) => ({ id, record: await client.require(proposals, id) })));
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
      const me = await client.me();
      if (!isLimitRequest(action, me)) await requireVoter(client);

      const pending = (await rivalProposals(client, action)).find(
        ({ record }) => record.action.kind === action.kind && equalBytes(record.proposer, me),
      )?.id;
      if (pending !== undefined) {
        throw new InputError(
          "your proposal of this kind is already pending for this subject",
          `The validators must first decide on ${idToText("prop", pending)}.`,
          "DUPLICATE",
          { fix: suggest("governance.proposal.show", idToText("prop", pending)) },
        );
      }

      // The period stays below the limit, in case this clock is ahead of the validators' clocks.
      const longest = (await client.parameter("proposalTerm")) - (await client.parameter("skew"));
      const closesAt = client.after(votingPeriod ?? Duration.of(longest));
      const title = `Propose: ${await describeAction(client, action)}`;
      const outlook = await outlookOf(client, action);
      await client.confirm({ title, ...outlook });
      return op("proposal.open", { action, closesAt });
    },
    options,
  );
  return { proposal: receipt.event("proposal.opened").proposal };
}

function rivalNote(action: Action, { id, record }: Found<"prop", Proposal>): string {
  return isSameAction(record.action, action)
    ? `The pending proposal ${shortId("prop", id)} has the same action. Only one of them can take effect.`
    : `This competes with the pending proposal ${shortId("prop", id)}. An operator that approves one withdraws its approval of the other.`;
}

/** G-7: the ledger accepts a name that is in use. */
async function nameNotes(client: TaskClient, action: Action): Promise<readonly string[]> {
  if (action.kind !== "operator.add") return [];
  const { name, key } = action.operator;
  const holder = await client.get(participantNames, nameKey({ hasher: portableHasher }, name));
  if (holder === undefined || (await client.get(keys, key)) !== undefined) return [];
  return [
    `Another participant is already named ${JSON.stringify(name)}. Both will then have to be named by id.`,
  ];
}

/** G-1, N-375: what a validator should know before it supports an action. `id` is its proposal, if it has one. */
export async function outlookOf(client: TaskClient, action: Action, id?: ProposalId) {
  const rivals = (await rivalProposals(client, action)).filter(
    (it) => id === undefined || !equalBytes(it.id, id),
  );
  const notes = [...rivals.map((it) => rivalNote(action, it)), ...(await nameNotes(client, action))];
  if (!isUpgradeAction(action)) return { lines: [], notes };
  const { expected, support, warnings } = await activationOutlook(client, action);
  const lines = [
    { label: "Activation", value: expected },
    ...(support === undefined ? [] : [{ label: "Support", value: support }]),
  ];
  return { lines, notes: [...warnings, ...notes] };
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
