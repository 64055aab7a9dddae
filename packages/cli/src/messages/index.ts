import { timeToText } from "@touchmark/client/text";
import { equalBytes, idToText, type Json } from "@touchmark/core";
import { orders, rfqs } from "@touchmark/state";
import { participantName, resolve, resolveParticipant } from "@touchmark/tasks";
import {
  type ConversationEntry,
  chosenSubject,
  describeMessage,
  readConversation,
} from "@touchmark/tasks/messages";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";

interface ShowFlags {
  readonly order?: string;
  readonly rfq?: string;
  readonly application?: boolean;
  readonly with?: string;
}

function entryJson(entry: ConversationEntry): Json {
  const { id, header, isAuthorConfirmed, shown } = entry;
  return {
    id,
    from: idToText("acct", header.from),
    to: idToText("acct", header.to),
    author: idToText("acct", header.author),
    isAuthorConfirmed,
    sentAt: timeToText(header.sentAt),
    text: describeMessage(entry),
    shown: shown.map(entryJson),
  };
}

/** Every line of a text is indented, so that a sender cannot imitate the heading of another message. */
async function printEntry(cli: Invocation, entry: ConversationEntry, indent = ""): Promise<void> {
  const { client, out } = cli;
  const { from, to, author, sentAt } = entry.header;
  const [sender, recipient, writer] = await Promise.all(
    [from, to, author].map((it) => participantName(client, it)),
  );
  const doubt = entry.isAuthorConfirmed ? "" : ", who claims without proof to write for it";
  const staff = equalBytes(author, from) ? "" : ` (written by ${writer}${doubt})`;
  out.note(`${indent}${out.time(sentAt)}  ${sender}${staff} to ${recipient}`);
  for (const line of describeMessage(entry).split("\n")) out.note(`${indent}  | ${line}`);
  for (const it of entry.shown) await printEntry(cli, it, "    ");
}

export const addCommands = command("message show", {
  summary: "Show a conversation, with every signature verified",
  details: "Without an order, an RFQ or an application, it shows enquiries.",
  examples: ['message show --order "Wheel hub" --as cy', "message show --with cy --as mia"],
  flags: [
    ["--order <order>", "The order's id or id prefix, or the title of its design"],
    ["--rfq <rfq>", "The RFQ's id or id prefix, or the title of its design"],
    ["--application", "Show the messages about applications"],
    ["--with <participant>", "Show only the messages from and to this participant"],
  ],
}).onRead(async (cli, flags: ShowFlags) => {
  const { client, out } = cli;
  const subject = chosenSubject({
    order: flags.order === undefined ? undefined : (await resolve(client, orders, flags.order)).id,
    rfq: flags.rfq === undefined ? undefined : (await resolve(client, rfqs, flags.rfq)).id,
    isApplication: flags.application,
  });
  const peer = flags.with === undefined ? undefined : await resolveParticipant(client, flags.with);
  const entries = await readConversation(client, subject, peer);
  if (cli.session.isJson) return out.record({ messages: entries.map(entryJson) });
  if (entries.length === 0) out.note("No messages yet.");
  for (const it of entries) await printEntry(cli, it);
});
