/** `channel add`, which needs the local node to write the invitation. */

import { join } from "node:path";
import { bytesToHex, fromJson, idToText, isRejection, type Json } from "@touchmark/core";
import { ledgerSecretFromText } from "@touchmark/state";
import {
  addChannelMember,
  type ChannelRequest,
  channelPeers,
  reportVotes,
  sealInvitation,
} from "@touchmark/tasks/channels";
import type { Command } from "commander";
import { callAdmin } from "../session/admin-call.ts";
import { rethrowInChannel } from "../session/channel-hints.ts";
import { onMainChain } from "../session/find-channel.ts";
import {
  defineCommand,
  type Invocation,
  onWrite,
  type SigningFlags,
  withInvocation,
} from "../session/invocation.ts";
import type { Session, SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { usageError } from "../terminal/errors.ts";
import { readText } from "../terminal/files.ts";
import { group } from "../terminal/groups.ts";
import { channelFileName, readChannelRequest, writeJson } from "./channel-setup.ts";

const NODE_ADVICE = "Check the node's log, and repeat the command.";

interface AddFlags extends SigningFlags {
  readonly out?: string;
}

/** The peers come from the running node, so they are current however the members have changed. */
async function invitationFor(session: Session, { channel, node }: ChannelRequest): Promise<Json> {
  const path = join(session.nodeHome, "config", "ledger.secret");
  const peers = fromJson(
    channelPeers,
    (await callAdmin(session, { kind: "addresses" }, NODE_ADVICE))["items"],
  );
  if (isRejection(peers))
    throw usageError(`the node reported invalid peer addresses (${peers})`, NODE_ADVICE);
  const secret = ledgerSecretFromText(await readText(session.io, path));
  if (secret === undefined) throw usageError(`${path} is corrupt`, "Ask another member to run this command.");
  const { genesis } = session.channels.get(channel);
  return await sealInvitation(genesis, { secret, peers }, node === undefined ? [] : [node.encryptionKey]);
}

async function add(cli: Invocation, request: ChannelRequest, flags: AddFlags): Promise<void> {
  const { client, session } = cli;
  const change = await addChannelMember(client, request);
  if (change.kind === "voting") return await cli.report(await reportVotes(client, change));
  client.stopDryRunBefore("write the invitation");
  if (change.kind === "replacement" && request.node !== undefined) {
    const keys = { key: bytesToHex(request.node.key), replaces: bytesToHex(change.replaces) };
    await callAdmin(session, { kind: "allowReplacement", ...keys }, NODE_ADVICE);
  }
  const file = flags.out ?? channelFileName("invitation", request);
  writeJson(file, await invitationFor(session, request));
  const name = request.participant.name ?? idToText("acct", request.account);
  const outcome =
    change.kind === "done"
      ? `${name} is a member.`
      : `The new node of ${name} can connect until yours restarts.`;
  cli.done({
    message: `${outcome} Send it the invitation, for: touchmark channel join ${request.channel} --invitation ${shellQuote(file)}`,
    fields: { status: change.kind === "done" ? "ADDED" : "REPLACING", invitation: file },
  });
}

export function addChannelMemberCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "channel");
  const addCommand = defineCommand(noun, "add <name> <request-file>", {
    summary: "Vote to add a member, and write its invitation once it is added",
    details:
      "A quorum of the members must run this command with the same request. If the request is from a member that has lost its node, one member is enough.",
    examples: ["channel add supply supply-request-dana.json --as mia"],
  }).option("--out <file>", "File to write the invitation to");
  onWrite(addCommand, onMainChain(sessionOf), async (main, name: string, file: string, flags: AddFlags) => {
    const session = main.session.on(name);
    const request = await readChannelRequest(main, name, file);
    await withInvocation(session, flags, (cli) => add(cli, request, flags)).catch(rethrowInChannel(session));
  });
}
