/** D-8: contesting a version's authorship, and deciding the contest. */
import { Amount, equalBytes, type Id, must } from "@touchmark/core";
import {
  contests,
  designs,
  designVersions,
  isIndependent,
  lapsedContests,
  minContestBond,
} from "@touchmark/state";
import { InputError } from "../errors.ts";
import { op } from "../transaction.ts";
import { digestOfSource } from "../transfer/file-source.ts";
import type { WorkflowClient } from "./client.ts";
import { quotedTitle } from "./design-lookup.ts";
import { storeDocument, submitWithDocument } from "./documents.ts";
import { shortId } from "./ids.ts";
import { participantName } from "./names.ts";
import { withProvenState } from "./proven-state.ts";
import { type FileInput, grantAccess } from "./store-file.ts";

export interface ContestDesignInput {
  readonly version: Id<"vers">;
  /** Encrypted, and readable by the arbiter and the design's owner. */
  readonly evidence: FileInput;
}

export interface OpenedContest {
  readonly arbiter: Id<"acct">;
  readonly evidence: Id<"file">;
}

/** Deposits the smallest bond that the ledger accepts. */
export async function contestDesign(
  client: WorkflowClient,
  input: ContestDesignInput,
): Promise<OpenedContest> {
  const { version: id, evidence } = input;
  const reason = await digestOfSource(evidence.source, client.hasher);
  return await client.run("design.contest", [id, reason], async (run) => {
    const receipt = await run.submit("contest", async () => {
      const owner = await ownerOf(client, id);
      const bond = await confirmContest(client, id, owner);
      await storeDocument(client, run, evidence, [owner]);
      return op("design.contest", { version: id, bond, reason });
    });
    const file = must(await storeDocument(client, run, evidence, []), "the stored evidence");
    // The ledger draws the arbiter, so it can be granted access only now.
    const arbiter = receipt.id("acct", "design.contested", "arbiter");
    await grantAccess(client, run, file, [arbiter]);
    return { arbiter, evidence: file };
  });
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
  /** The arbiter's reasons. Encrypted, and readable by the contester and the design's owner. */
  readonly reasons: FileInput;
}

export async function resolveContest(
  client: WorkflowClient,
  input: ResolveContestInput,
): Promise<{ readonly reasons: Id<"file"> }> {
  const { version, upheld, reasons: document } = input;
  const request = { version, upheld, document };
  const { file } = await submitWithDocument(client, "design.resolve", request, async (reason) => {
    const { contester } = await requireOwnContest(client, version);
    await confirmDecision(client, version, contester, upheld);
    return {
      readers: [contester, await ownerOf(client, version)],
      ops: op("design.resolve", { version, upheld, reason }),
    };
  });
  return { reasons: must(file, "the stored reasons") };
}

async function requireOwnContest(client: WorkflowClient, id: Id<"vers">) {
  const contest = await client.get(contests, id);
  if (contest !== undefined && equalBytes(contest.arbiter, await client.me())) return contest;
  const title = await quotedTitle(client, id);
  if (contest === undefined)
    throw new InputError(
      `${title} is not contested`,
      `Run \`touchmark design show ${shortId("vers", id)}\`.`,
      "WRONG_STATUS",
    );
  throw new InputError(
    `the contest of ${title} is assigned to ${await participantName(client, contest.arbiter)}`,
    "Only that arbiter can decide it.",
    "NOT_YOURS",
  );
}

async function confirmDecision(client: WorkflowClient, id: Id<"vers">, by: Id<"acct">, upheld: boolean) {
  const contester = await participantName(client, by);
  await client.confirm({
    title: `${upheld ? "Uphold" : "Dismiss"} ${contester}'s contest of ${await quotedTitle(client, id)}`,
    lines: [
      { label: "The bond goes to", value: upheld ? contester : "the community fund" },
      { label: "Withheld royalties go to", value: upheld ? contester : "the authors" },
    ],
    notes: upheld ? [`The version is retired, and ${contester} becomes its only author.`] : [],
  });
}
