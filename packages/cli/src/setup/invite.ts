import { bytesToHex, fromJson, idToText, isRejection } from "@touchmark/core";
import { SINGLETON_KEY, secretRotations } from "@touchmark/state";
import { peerList } from "@touchmark/tasks/internal";
import {
  admitOperator,
  currentPeers,
  parseOperatorRequest,
  sealNetworkFile,
} from "@touchmark/tasks/internal/governance";
import { command, KEY_FLAG } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { SECRET_ROTATED } from "../session/rotated-secret.ts";
import { usageError } from "../terminal/errors.ts";
import { readJson, writeJson } from "../terminal/files.ts";
import { collect, YES_FLAG } from "../terminal/flags.ts";
import { OperatorDirectory } from "./operator-directory.ts";
import { fileStemOf } from "./request.ts";

interface InviteFlags {
  readonly peer?: readonly string[];
}

function parsePeers(texts: readonly string[]) {
  const entries = texts.map((it) => it.split("@")).map(([key, ...addresses]) => ({ key, addresses }));
  const peers = fromJson(peerList, entries);
  if (!isRejection(peers)) return peers;
  throw usageError("invalid --peer", "Use KEY@ADDRESS, such as KEY@/dns4/node.example.com/tcp/7701.");
}

async function invite(cli: Invocation, file: string, flags: InviteFlags): Promise<void> {
  const { session, client } = cli;
  const directory = new OperatorDirectory(session);
  const network = directory.readNetwork();
  if (network?.chainId !== client.chainId) {
    throw usageError(
      `${session.root} was not set up for ${client.chainId}`,
      "Use the home in which you ran `touchmark node setup join`.",
    );
  }
  const known = [...network.peers, ...parsePeers(flags.peer ?? [])];
  const request = parseOperatorRequest(await readJson(session.io, file), file);
  const { name, country, legalId, address } = request;
  cli.print({
    title: `Request of ${name}`,
    lines: [
      { label: "Legal entity", value: `${legalId}, ${country}` },
      { label: "Address", value: address },
      { label: "Account key", value: bytesToHex(request.accountKey) },
    ],
    notes: [
      "Confirm the account key with the organisation by phone. Its node will receive the whole ledger.",
    ],
  });
  const change = await admitOperator(client, request);
  if (change.kind === "voting") {
    const { inFavour, needed } = change.tally;
    return cli.done({
      message: `${inFavour.length} of ${needed} votes. The other operators run the same command, and the last one gets the invitation.`,
      fields: { proposal: idToText("prop", change.proposal) },
    });
  }
  const peers = await currentPeers(client, known);
  if (peers.length === 0) {
    throw usageError(
      "no address of a current validator is known",
      "Repeat the command with --peer KEY@ADDRESS.",
    );
  }
  const secret = await directory.openSecret(network);
  const invitation = await sealNetworkFile({ genesis: network.genesisJson, peers, secret }, [request]);
  const saved = `${fileStemOf(name)}.invitation.json`;
  writeJson(saved, invitation.json);
  if ((await client.get(secretRotations, SINGLETON_KEY)) !== undefined) session.out.note(SECRET_ROTATED);
  cli.done({
    message: `${name} is admitted, and must start its node within a day. Send it the invitation, and confirm the fingerprint by phone.`,
    fields: { invitation: saved, fingerprint: invitation.fingerprint },
  });
}

export const addInviteCommand = command("node setup invite <request>", {
  summary: "Vote to admit a new validator, and write its invitation once the vote has passed",
  details:
    "Every operator runs the same command. After the vote, any of them can repeat it to get an invitation.",
  examples: ["node setup invite echo.request.json"],
  flags: [
    ["--peer <key@address>", "A validator's address, if it has moved since you joined (repeatable)", collect],
    KEY_FLAG,
    YES_FLAG,
  ],
}).onRead(invite);
