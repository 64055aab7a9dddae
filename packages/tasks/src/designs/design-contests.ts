/** D-8: contesting a version's authorship, deciding the contest, and appealing the ruling. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { durationInWords, shortId, timeToText } from "@touchmark/client/text";
import { Amount, equalBytes, type Id, must } from "@touchmark/core";
import {
  type Contest,
  contests,
  designs,
  designVersions,
  isIndependent,
  lapsedContests,
  minContestBond,
} from "@touchmark/state";
import { submitWithDocument } from "../files/documents.ts";
import { requireActingAs } from "../records/checks.ts";
import { quotedTitle } from "../records/design-lookup.ts";
import { participantName } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";

export interface ContestDesignInput {
  readonly version: Id<"vers">;
  /** Encrypted, and readable by the arbiter and the design's owner. */
  readonly evidence: FileInput;
}

/** Deposits the smallest bond that the ledger accepts. The ledger shares the evidence with the arbiter (AR-3). */
export async function contestDesign(
  client: WorkflowClient,
  { version, evidence: document }: ContestDesignInput,
): Promise<{ readonly evidence: Id<"file"> }> {
  const request = { version, document };
  const { file } = await submitWithDocument(client, "design.contest", request, async (reason) => {
    const owner = await ownerOf(client, version);
    const bond = await confirmContest(client, version, owner);
    return { readers: [owner], ops: op("design.contest", { version, bond, reason }) };
  });
  return { evidence: must(file, "the stored evidence") };
}

async function ownerOf(client: WorkflowClient, id: Id<"vers">): Promise<Id<"acct">> {
  return (await client.require(designs, (await client.require(designVersions, id)).design)).owner;
}

async function confirmContest(client: WorkflowClient, id: Id<"vers">, owner: Id<"acct">) {
  const contester = await client.me();
  const { status, dismissals, currency } = await client.require(designVersions, id);
  const title = await quotedTitle(client, id);
  if (status === "CONTESTED")
    throw new InputError(
      `${title} is already contested`,
      "Wait until the arbiter has decided.",
      "WRONG_STATUS",
    );
  if (!(await withProvenState(client, (state) => isIndependent(state, contester, owner, client.now()))))
    throw new InputError(
      `you are not independent of the owner of ${title}`,
      "Only a participant that is unrelated to the owner can contest a design.",
      "NOT_INDEPENDENT",
    );
  const lapses = (await client.get(lapsedContests, { version: id, contester })) ?? 0;
  const bond = Amount.of(minContestBond(await client.parameter("contestBond"), dismissals + lapses));
  await client.confirm({
    title: `Contest the authorship of ${title}, owned by ${await participantName(client, owner)}`,
    lines: [{ label: "Your bond", value: await client.money(bond, currency) }],
    notes: [
      "You lose the bond if the arbiter dismisses the contest. The arbiter and the owner can read your evidence.",
    ],
  });
  return bond;
}

export interface ResolveContestInput {
  readonly version: Id<"vers">;
  readonly upheld: boolean;
  /** The arbiter's reasons. Encrypted, and readable by the contester, the design's owner and the authors. */
  readonly reasons: FileInput;
}

export async function resolveContest(
  client: WorkflowClient,
  input: ResolveContestInput,
): Promise<{ readonly reasons: Id<"file"> }> {
  const { version, upheld, reasons: document } = input;
  const request = { version, upheld, document };
  const { file } = await submitWithDocument(client, "design.resolve", request, async (reason) => {
    const contest = await requireOwnContest(client, version);
    await confirmDecision(client, version, contest, upheld);
    return {
      readers: [contest.contester, await ownerOf(client, version), ...(await payeesOf(client, version))],
      ops: op("design.resolve", { version, upheld, reason }),
    };
  });
  return { reasons: must(file, "the stored reasons") };
}

async function payeesOf(client: WorkflowClient, id: Id<"vers">): Promise<readonly Id<"acct">[]> {
  return (await client.require(designVersions, id)).authors.map((it) => it.payee);
}

async function requireContest(client: WorkflowClient, id: Id<"vers">): Promise<Contest> {
  const contest = await client.get(contests, id);
  if (contest !== undefined) return contest;
  throw new InputError(
    `${await quotedTitle(client, id)} is not contested`,
    `Run \`touchmark design show ${shortId("vers", id)}\`.`,
    "WRONG_STATUS",
  );
}

/** The state of a contest, as the end of a sentence that starts with "Contested". */
export async function describeContest(client: WorkflowClient, contest: Contest): Promise<string> {
  const { arbiter, ruling, appeal } = contest;
  const name = (id: Id<"acct">) => participantName(client, id);
  const time = timeToText(contest.until);
  const parts = [`by ${await name(contest.contester)}`];
  if (ruling !== undefined)
    parts.push(`${ruling.upheld ? "upheld" : "dismissed"} by ${await name(ruling.by)}`);
  if (appeal !== undefined) parts.push(`appealed by ${await name(appeal.by)}`);
  if (arbiter !== undefined) parts.push(`and ${await name(arbiter)} decides by ${time}`);
  else if (ruling !== undefined && appeal === undefined) parts.push(`and open to an appeal until ${time}`);
  else parts.push(`and waiting for an arbiter until at least ${time}`);
  return parts.join(", ");
}

async function requireOwnContest(client: WorkflowClient, id: Id<"vers">): Promise<Contest> {
  const contest = await requireContest(client, id);
  if (contest.arbiter !== undefined && equalBytes(contest.arbiter, await client.me())) return contest;
  throw new InputError(
    `${await quotedTitle(client, id)} is contested ${await describeContest(client, contest)}`,
    "Only its current arbiter can decide the contest.",
    "NOT_YOURS",
  );
}

async function confirmDecision(client: WorkflowClient, id: Id<"vers">, contest: Contest, upheld: boolean) {
  const contester = await participantName(client, contest.contester);
  const term = durationInWords(await client.parameter("appealTerm"));
  await client.confirm({
    title: `${upheld ? "Uphold" : "Dismiss"} ${contester}'s contest of ${await quotedTitle(client, id)}`,
    lines: [
      { label: "The bond goes to", value: upheld ? contester : "the community fund" },
      { label: "Withheld royalties go to", value: upheld ? contester : "the authors" },
    ],
    notes: [
      ...(upheld
        ? [`The version is retired, and ${contester} becomes its only author. Its files keep their owner.`]
        : []),
      contest.appeal === undefined
        ? `The ruling takes effect after ${term}, unless it is appealed.`
        : "The ruling is final.",
    ],
  });
}

export interface AppealContestInput {
  readonly version: Id<"vers">;
  /**
   * Encrypted, and readable by the contester, the design's owner and the second arbiter. Optional, because a
   * participant that is suspended or has no storage quota left cannot store a file.
   */
  readonly reasons?: FileInput | undefined;
}

export async function appealContest(
  client: WorkflowClient,
  { version, reasons: document }: AppealContestInput,
): Promise<{ readonly reasons: Id<"file"> | undefined }> {
  const request = { version, document };
  const { file } = await submitWithDocument(client, "design.appeal", request, async (reason) => {
    const contest = await requireContest(client, version);
    const { contester, ruling, appeal } = contest;
    if (ruling === undefined || appeal !== undefined)
      throw new InputError(
        `${await quotedTitle(client, version)} is contested ${await describeContest(client, contest)}`,
        "Only the first ruling can be appealed, and only once.",
        "WRONG_STATUS",
      );
    const owner = await ownerOf(client, version);
    const losers = ruling.upheld ? [owner, ...(await payeesOf(client, version))] : [contester];
    await requireActingAs(client, losers, "appeal this ruling");
    return { readers: [contester, owner], ops: op("design.appeal", { version, reason }) };
  });
  return { reasons: file };
}
