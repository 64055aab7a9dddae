/** Adds and removes a channel's members. Every member makes the same call, in the channel. */

import { InputError } from "@touchmark/client";
import { bytesToHex, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type ChannelLink,
  channelLink,
  channels,
  keys,
  participants,
  SINGLETON_KEY,
  validatorSet,
  validators,
} from "@touchmark/state";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";
import { type MembershipChange, supportAction } from "../governance/admission.ts";
import { channelClientOf, channelField, mainChainOf, memberField } from "./channel-field.ts";
import { FAULT_TOLERANT_MEMBERS_MIN } from "./join.ts";
import { type ChannelRequest, memberRequestOf, readChannelRequest } from "./request.ts";

/** The request is from a member that has a new node, which is to replace the validator with this key. */
export interface NodeReplacement {
  readonly kind: "replacement";
  readonly replaces: Uint8Array;
}

async function requireMembers(channel: TaskClient): Promise<ChannelLink["members"]> {
  const link = await channel.get(channelLink, SINGLETON_KEY);
  if (link !== undefined) return link.members;
  throw new InputError(`${channel.chainId} is not a channel`, "", "CHANNEL_ONLY", {
    fix: suggest("channel.list"),
  });
}

/** `request` is from `verifyChannelRequest`. Invite the organisation only if the result is not `voting`. */
export async function voteToAddMember(
  channel: TaskClient,
  request: ChannelRequest,
): Promise<MembershipChange | NodeReplacement> {
  const { node, account } = request;
  if (node === undefined) {
    throw new InputError(
      "this is a guest's request, and guests can be added only when a channel is created",
      "A registrar of the channel can register the guest as a participant.",
    );
  }

  const member = (await requireMembers(channel)).find(
    (it) => equalBytes(it.account, account) && !it.isRemoved,
  );
  const validator = await channel.get(validators, node.key);
  const isAdmitted = member && validator && equalBytes(validator.participant, member.participant);
  if (isAdmitted && validator.status !== "LEAVING") return { kind: "done" };

  if ((await channel.get(keys, node.key)) !== undefined) {
    throw new InputError(
      "the node key in this request has been used in the channel before",
      `The organisation must give its node a new key, and send a new request.`,
      "KEY_USED",
    );
  }

  if (member !== undefined) {
    await requireChannelKey(channel, member.participant, request);
    return await confirmReplacement(channel, member.participant, node.key);
  }

  const { memberProof: proof, validatorProof } = node;
  return await supportAction(channel, {
    kind: "member.add",
    request: memberRequestOf(request, node),
    proof,
    validatorProof,
  });
}

/** No vote follows, so control of the main-chain account alone must not give access to the ledger. */
async function requireChannelKey(
  channel: TaskClient,
  participant: Id<"acct">,
  request: ChannelRequest,
): Promise<void> {
  const { key, status } = await channel.require(participants, participant);
  const name = await participantName(channel, participant);
  if (!equalBytes(key, request.participant.key)) {
    throw new InputError(
      `the request is not signed with the key that ${name} has in the channel`,
      `If ${name} has replaced its key on the main chain, it must first rotate its key in the channel too.`,
      "KEY_MISMATCH",
    );
  }
  if (status !== "VERIFIED") {
    throw new InputError(
      `${name} is ${status} in the channel`,
      "Repeat the command after it has been reinstated.",
      "WRONG_STATUS",
    );
  }
}

async function confirmReplacement(
  channel: TaskClient,
  participant: Id<"acct">,
  newKey: Uint8Array,
): Promise<NodeReplacement> {
  const name = await participantName(channel, participant);
  for (const key of (await channel.get(validatorSet, SINGLETON_KEY))?.current ?? []) {
    const record = await channel.get(validators, key);
    if (record?.status !== "ACTIVE" || !equalBytes(record.participant, participant)) continue;
    await channel.confirm({
      title: `Let a new node of the member ${name} connect to yours`,
      lines: [{ label: "New key", value: bytesToHex(newKey) }],
      notes: ["The new node receives the whole ledger. No vote is needed."],
    });
    return { kind: "replacement", replaces: key };
  }
  throw new InputError(
    `${name} is a member, but has no active validator to replace`,
    "Remove the member, and add it again.",
    "WRONG_STATUS",
  );
}

/** Tells a member how many more must vote. */
interface ChangeReport extends TaskReport {
  /** The members' names, which only the channel's own client can read. */
  readonly notVoted?: string;
}

async function reportVotes(
  channel: TaskClient,
  { tally }: Extract<MembershipChange, { kind: "voting" }>,
): Promise<ChangeReport> {
  const missing = tally.needed - tally.inFavour.length;
  const names = await Promise.all(tally.notVoted.map((it) => participantName(channel, it)));
  return {
    message: `Recorded your vote. ${missing} more ${missing === 1 ? "member" : "members"} must make the same request.`,
    notVoted: names.toSorted((a, b) => a.localeCompare(b)).join(", "),
  };
}

const openChannel = channelField(["OPEN"]);

export const addChannelMember = task({
  name: "channel.add",
  localReason: "channel",
  operations: ["proposal.open"],
  title: "Add a member",
  summary: "Vote to add a member, and write its invitation once it is added",
  details:
    "A quorum of the members must send the same request. If the request is from a member that has lost its node, one member is enough. Only the command line writes the invitation, because that needs your node.",
  examples: ["supply supply-request-dana.json --as mia"],
  input: {
    channel: openChannel,
    request: field
      .textFile("Request", "The organisation's request to join", async (text, file, context) => {
        const main = await mainChainOf(context.client);
        const { name } = await main.require(channels, await context.valueOf(openChannel));
        return await readChannelRequest(main, name, file, text);
      })
      .flag("request-file")
      .positional(),
  },
  signsOn: (client, { channel }) => channelClientOf(client, channel),
  execute: async (channel, { request }) => ({ request, change: await voteToAddMember(channel, request) }),
  async report({ client, input, result: { request, change } }) {
    if (change.kind === "voting") {
      return await reportVotes(await channelClientOf(client, input.channel), change);
    }
    const name = request.participant.name ?? idToText("acct", request.account);
    return change.kind === "done"
      ? { message: `${name} is a member.` }
      : { message: `The new node of ${name} needs an invitation.` };
  },
  output: (out) => changeOutput(out, (it) => it.result.change, "ADDED"),
});

export const removeChannelMember = task({
  name: "channel.remove",
  localReason: "channel",
  operations: ["proposal.open"],
  title: "Remove a member",
  summary: "Vote to remove a member",
  details:
    "A quorum of the members must make this request. The member loses access, and its free balances are withdrawn to its main-chain account.",
  examples: ["supply sue --as mia"],
  input: {
    channel: openChannel,
    member: memberField("Member", "The member's name or id", async (context) =>
      channelClientOf(context.client, await context.valueOf(openChannel)),
    ).positional(),
  },
  signsOn: (client, { channel }) => channelClientOf(client, channel),
  // The proposal and the vote have their own runs. A repeat reads from the ledger which of them is still needed.
  async execute(channel, { member: id }): Promise<MembershipChange> {
    const members = await requireMembers(channel);
    const member = members.find((it) => equalBytes(it.participant, id) || equalBytes(it.account, id));
    if (member === undefined) {
      const message = `${await participantName(channel, id)} is not a member of the channel`;
      throw new InputError(message, "The channel's details list the members.", "NOT_A_MEMBER");
    }
    if (member.isRemoved) return { kind: "done" };
    if (members.filter((it) => !it.isRemoved).length === FAULT_TOLERANT_MEMBERS_MIN) {
      channel.warn(
        "With three members, the channel stops while any node is down, and for good if one loses its disk.",
      );
    }
    return await supportAction(channel, { kind: "member.remove", participant: member.participant });
  },
  report: async ({ client, input, shown, result }) =>
    result.kind === "voting"
      ? await reportVotes(await channelClientOf(client, input.channel), result)
      : {
          message: `Removed ${shown.member}. The relayer pays its balances out on the main chain.`,
        },
  output: (out) => changeOutput(out, (it) => it.result, "REMOVED"),
});

function changeOutput<T extends { readonly report: ChangeReport }>(
  out: ResultKinds<T>,
  changeOf: (data: T) => MembershipChange | NodeReplacement,
  done: string,
) {
  const voteOf = (data: T) => {
    const change = changeOf(data);
    return change.kind === "voting" ? change : undefined;
  };
  return {
    status: out.text(
      "Status",
      (it) => ({ done, voting: "VOTING", replacement: "REPLACING" })[changeOf(it).kind],
    ),
    proposal: out.optional.id("Proposal", "prop", (it) => voteOf(it)?.proposal),
    notVoted: out.optional.ids("Not voted", "acct", (it) => voteOf(it)?.tally.notVoted).only("json"),
    notVotedNames: out.optional.text("Not voted", (it) => it.report.notVoted).only("text"),
  };
}
