/** The state of a proposal, as the tasks and the `show` command report it. */

import { timeToText } from "@touchmark/client/text";
import { bytesToHex, type Id, idToText, toJson } from "@touchmark/core";
import { type Proposal, proposals } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { describeCustodyImpact } from "../files/custodians.ts";
import { participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { suggest } from "../runtime/task.ts";
import { activationOutlook } from "./activation.ts";
import { describeAction } from "./proposal-text.ts";
import { isPendingProposal, tallyProposal, waitForProposal } from "./proposals.ts";

export async function proposalDetails(client: TaskClient, id: Id<"prop">, record: Proposal) {
  const { needed, inFavour, against, notVoted, isVetoable } = await tallyProposal(client, record);
  const names = async (ids: readonly Id<"acct">[]) =>
    (await Promise.all(ids.map((it) => participantName(client, it)))).sort().join(", ") || undefined;
  const { status, closesAt, executesAt, membersFor, membersAgainst } = record;
  const fields = {
    proposal: idToText("prop", id),
    action: await describeAction(client, record.action),
    status,
    files: await describeCustodyImpact(client, record),
    votes: `${inFavour.length} in favour, ${needed} needed`,
    inFavour: await names(inFavour),
    against: await names(against),
    notVoted: isPendingProposal(record) ? await names(notVoted) : undefined,
    documentDigest: record.action.kind === "fund.spend" ? bytesToHex(record.action.digest) : undefined,
    members: isVetoable ? `${membersFor} in favour, ${membersAgainst} against` : undefined,
    closes: status === "OPEN" ? timeToText(closesAt) : undefined,
    executes: status === "PASSED" && executesAt !== undefined ? timeToText(executesAt) : undefined,
    ...(await describeActivation(client, record)),
  };
  const idsOf = (ids: readonly Id<"acct">[]) => ids.map((it) => idToText("acct", it));
  const json = {
    votes: { inFavour: inFavour.length, needed },
    inFavour: idsOf(inFavour),
    against: idsOf(against),
    notVoted: isPendingProposal(record) ? idsOf(notVoted) : undefined,
    members: isVetoable ? { inFavour: membersFor, against: membersAgainst } : undefined,
    record: toJson(proposals.value, record),
  };
  return { fields, json };
}

/** N-375: shown until the version is active. */
async function describeActivation(client: TaskClient, record: Proposal) {
  const { action, status } = record;
  const isAhead = isPendingProposal(record) || status === "EXECUTED";
  if (action.kind !== "version.activate" || !isAhead) return {};
  if ((await client.ledgerVersions()).active >= action.version) return {};
  const { expected, support, warnings } = await activationOutlook(client, action, status !== "OPEN");
  return { activation: expected, support, warnings: warnings.length > 0 ? warnings : undefined };
}

/** Waiting does not change the request, so a retry may leave it out. */
export const WAIT_FIELD = field
  .parsed<boolean>("Wait", "If the proposal has passed, wait until it is executed", {
    control: { kind: "flag" },
    parse: (it) => it === "true",
    identify: () => undefined,
  })
  .default("false");

export async function reportProposal(client: TaskClient, id: Id<"prop">, shouldWait: boolean) {
  const record = await (shouldWait ? waitForProposal(client, id) : client.require(proposals, id));
  const text = idToText("prop", id);
  const next =
    record.status === "OPEN"
      ? suggest("governance.proposal.vote", text, { approves: "yes" })
      : suggest("governance.proposal.show", text);
  return {
    ...(await proposalDetails(client, id, record)),
    next: isPendingProposal(record) ? [next] : [],
  };
}
