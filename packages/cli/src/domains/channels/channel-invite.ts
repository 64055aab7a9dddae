/** The part of `channel add` that needs the local node. */

import { join } from "node:path";
import { bytesToHex, fromJson, isRejection, type Json } from "@touchmark/core";
import { ledgerSecretsFromText } from "@touchmark/state";
import { peerList } from "@touchmark/tasks/internal";
import { type ChannelRequest, sealInvitation } from "@touchmark/tasks/internal/channels";
import { callAdmin } from "../../session/admin-call.ts";
import { SECRET_ROTATED } from "../../session/rotated-secret.ts";
import type { Session } from "../../session/session.ts";
import { usageError } from "../../terminal/errors.ts";
import { readText, writeJson } from "../../terminal/files.ts";
import { channelFileName } from "./channel-setup.ts";

const NODE_ADVICE = "Check the node's log, and repeat the command.";

/** The peers come from the running node, so they are current however the members have changed. */
async function invitationFor(session: Session, { channel, node }: ChannelRequest): Promise<Json> {
  const path = join(session.nodeHome, "config", "ledger.secret");
  const peers = fromJson(peerList, (await callAdmin(session, { kind: "addresses" }, NODE_ADVICE))["items"]);
  if (isRejection(peers)) {
    throw usageError(`the node reported invalid peer addresses (${peers})`, NODE_ADVICE);
  }
  const [secret, ...later] = ledgerSecretsFromText(await readText(session.io, path));
  if (secret === undefined) throw usageError(`${path} is corrupt`, "Ask another member to run this command.");
  if (later.length > 0) session.out.note(SECRET_ROTATED);
  const { genesis } = session.channels.get(channel);
  return await sealInvitation(genesis, { secret, peers }, node === undefined ? [] : [node.encryptionKey]);
}

/** Writes the invitation, and returns the name of its file. `replaces` is the key of a member's lost node. */
export async function invite(
  session: Session,
  request: ChannelRequest,
  replaces: Uint8Array | undefined,
  file = channelFileName("invitation", request),
): Promise<string> {
  if (replaces !== undefined && request.node !== undefined) {
    const keys = { key: bytesToHex(request.node.key), replaces: bytesToHex(replaces) };
    await callAdmin(session, { kind: "allowReplacement", ...keys }, NODE_ADVICE);
  }
  writeJson(file, await invitationFor(session, request));
  return file;
}
