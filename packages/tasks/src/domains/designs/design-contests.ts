/** D-8: contesting a version's authorship, deciding the contest, and appealing the ruling. */

import { nextContestStep } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import { durationInWords, formatTimestamp } from "@touchmark/client/text";
import { Amount, type Id, idToText, must } from "@touchmark/core";
import {
  type Contest,
  contests,
  designVersions,
  isIndependent,
  lapsedContests,
  minContestBond,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { ownerOf, quotedTitle } from "../../records/design-lookup.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument } from "../../shared/files/documents.ts";
import { REASON_FIELDS, reasonDocument, rulingFields } from "../../shared/files/notes.ts";
import { designField, isOwner, versionReport } from "./design-fields.ts";

export const createContest = task({
  name: "dispute.create.design",
  operations: ["design.contest"],
  audience: ["designer", "maker"],
  title: "Contest the authorship",
  summary: "Claim that you are the real author of a design",
  details: "You deposit a bond. The design's royalties are withheld until an arbiter decides.",
  examples: ['"Wheel hub" --evidence drawings.pdf --as ben'],
  input: {
    version: designField(async (it, viewer) => it.status !== "CONTESTED" && !(await isOwner(it, viewer))),
    ...REASON_FIELDS,
  },
  async execute(client, { version, ...reasons }, run) {
    const { file } = await submitWithDocument(client, run, reasonDocument(reasons), async (reason) => {
      const owner = await ownerOf(client, version);
      const bond = await confirmContest(client, version, owner);
      // AR-3: the ledger shares the evidence with the arbiter.
      return { readers: [owner], ops: op("design.contest", { version, bond, reason }) };
    });
    return { evidence: must(file, "the stored evidence") };
  },
  report: ({ input, shown }) => ({
    ...versionReport(input.version, `Contested ${shown.version}. An arbiter will be drawn.`),
  }),
  output: (out) => ({ evidence: out.id("Evidence", "file", (it) => it.result.evidence) }),
});

async function confirmContest(client: TaskClient, id: Id<"vers">, owner: Id<"acct">) {
  const contester = await client.me();
  const { dismissals, currency } = await client.require(designVersions, id);
  const title = await quotedTitle(client, id);

  const mayContest = await withProvenState(
    client,
    (state) => isIndependent(state, contester, owner, client.now()),
    { isDenialAbsent: true },
  );
  if (!mayContest) {
    throw new InputError(
      `you are not independent of the owner of ${title}`,
      "Only a participant that is unrelated to the owner can contest a design.",
      "NOT_INDEPENDENT",
    );
  }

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

function contestedField(
  where: (contest: Contest, viewer: Viewer, id: Id<"vers">) => boolean | Promise<boolean>,
) {
  return designField(async ({ status }, viewer, id) => {
    const contest = status === "CONTESTED" ? await getIfReadable(viewer.client, contests, id) : undefined;
    return contest !== undefined && (await where(contest, viewer, id));
  });
}

export const ruleOnContest = task({
  name: "dispute.rule.design",
  operations: ["design.resolve"],
  audience: ["arbiter"],
  title: "Rule on the contest",
  summary: "Decide a contest, as its arbiter",
  details:
    "The design's page names the evidence, which you can download. Ask the owner for a grant of the design file. You may rule against an owner who refuses.",
  examples: ['"Wheel hub" --dismiss --evidence decision.pdf --as arbiter'],
  input: {
    version: contestedField((it, { isMe }) => isMe(it.arbiter)),
    ...rulingFields("the contester is the real author", "the owner keeps the design"),
  },
  inbox: ["contest.resolve"],
  fixes: { NOT_YOURS: "design.show" },
  async execute(client, { version, decision, ...reasons }, run) {
    const upheld = decision === "uphold";
    const { file } = await submitWithDocument(client, run, reasonDocument(reasons), async (reason) => {
      const contest = await requireContest(client, version);
      await confirmDecision(client, version, contest, upheld);
      return {
        readers: [contest.contester, await ownerOf(client, version), ...(await payeesOf(client, version))],
        ops: op("design.resolve", { version, upheld, reason }),
      };
    });
    return { reasons: must(file, "the stored reasons") };
  },
  report: ({ input, shown }) => ({
    ...versionReport(
      input.version,
      `${input.decision === "uphold" ? "Upheld" : "Dismissed"} the contest of ${shown.version}.`,
    ),
  }),
  output: (out) => ({ reasons: out.id("Reasons", "file", (it) => it.result.reasons) }),
});

async function payeesOf(client: TaskClient, id: Id<"vers">): Promise<readonly Id<"acct">[]> {
  return (await client.require(designVersions, id)).authors.map((it) => it.payee);
}

async function requireContest(client: TaskClient, id: Id<"vers">): Promise<Contest> {
  const contest = await client.get(contests, id);
  if (contest !== undefined) return contest;
  throw new InputError(`${await quotedTitle(client, id)} is not contested`, "", "WRONG_STATUS", {
    fix: suggest("design.show", idToText("vers", id)),
  });
}

/** The state of a contest, as the end of a sentence that starts with "Contested". */
export async function describeContest(client: TaskClient, contest: Contest): Promise<string> {
  const { arbiter, ruling, appeal } = contest;
  const name = (id: Id<"acct">) => participantName(client, id);
  const step = nextContestStep(contest);
  const time = formatTimestamp(step.until);
  const parts = [`by ${await name(contest.contester)}`];
  if (ruling !== undefined) {
    parts.push(`${ruling.upheld ? "upheld" : "dismissed"} by ${await name(ruling.by)}`);
  }
  if (appeal !== undefined) parts.push(`appealed by ${await name(appeal.by)}`);
  if (step.by === "loser") parts.push(`and open to an appeal until ${time}`);
  else if (arbiter !== undefined) parts.push(`and ${await name(arbiter)} decides by ${time}`);
  else parts.push(`and waiting for an arbiter until at least ${time}`);
  return parts.join(", ");
}

async function confirmDecision(client: TaskClient, id: Id<"vers">, contest: Contest, upheld: boolean) {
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

/** The participants that lost the first ruling. */
async function losersOf(client: TaskClient, id: Id<"vers">, { ruling, contester }: Contest) {
  if (ruling === undefined) return [];
  return ruling.upheld ? [await ownerOf(client, id), ...(await payeesOf(client, id))] : [contester];
}

export const appealContest = task({
  name: "dispute.create.appeal",
  operations: ["design.appeal"],
  audience: ["designer", "maker"],
  title: "Appeal",
  summary: "Take the ruling on a contest to a second arbiter",
  details:
    "The side that lost can appeal once, before the ruling takes effect. If no second arbiter decides, the first ruling stands. Leave out the reasons if you cannot store a file, for example while you are suspended.",
  examples: ['"Wheel hub" --evidence appeal.pdf --as ada'],
  input: {
    version: contestedField(
      async (it, { client, isMe }, id) =>
        it.appeal === undefined && (await losersOf(client, id, it)).some(isMe),
    ),
    ...REASON_FIELDS,
  },
  inbox: ["contest.appeal"],
  fixes: { NOT_YOURS: "design.show", WRONG_STATUS: "design.show" },
  async execute(client, { version, ...reasons }, run) {
    const document = (reasons.reason ?? reasons.evidence) === undefined ? undefined : reasonDocument(reasons);
    const { file } = await submitWithDocument(client, run, document, async (reason) => {
      const { contester } = await requireContest(client, version);
      return {
        readers: [contester, await ownerOf(client, version)],
        ops: op("design.appeal", { version, reason }),
      };
    });
    return { reasons: file };
  },
  report: ({ input }) => ({
    message: "Appealed the ruling. It stands unless a second arbiter reverses it.",
    next: [suggest("governance.arbiter.show", idToText("vers", input.version))],
  }),
});
