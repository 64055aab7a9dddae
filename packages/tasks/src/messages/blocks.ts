/** MS-7: blocking a sender. A block is a message to oneself, so it is replicated like any other. */
import { InputError } from "@touchmark/client";
import { bytesToHex, equalBytes, type Id } from "@touchmark/core";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { ensureMessageKey } from "./keys.ts";
import { postMessage, readHeaders, timeAfter } from "./mailbox.ts";

export async function blockedSenders(client: TaskClient): Promise<readonly Id<"acct">[]> {
  const me = await client.me();
  const blocked = new Map<string, Id<"acct">>();
  for (const { topic, author } of await readHeaders(client, { kinds: ["block"] })) {
    if (topic.kind !== "block" || !equalBytes(author, me)) continue;
    if (topic.isBlocked) blocked.set(bytesToHex(topic.id), topic.id);
    else blocked.delete(bytesToHex(topic.id));
  }
  return [...blocked.values()];
}

async function setBlocked(client: TaskClient, run: Run, id: Id<"acct">, isBlocked: boolean): Promise<void> {
  const me = await client.me();
  if (equalBytes(id, me)) throw new InputError("you cannot block yourself", "Name another participant.");
  await ensureMessageKey(client, run);
  const sentAt = timeAfter(client, (await readHeaders(client, { kinds: ["block"], id })).at(-1));
  await postMessage(client, {
    topic: { kind: "block", id, isBlocked },
    to: me,
    body: { kind: "none" },
    sentAt,
  });
}

export const blockSender = task({
  name: "participant.message.block",
  localReason: "messages",
  operations: [],
  audience: ["participant"],
  title: "Block a sender",
  summary: "Refuse further messages from a participant",
  details: "The delivery address of an order still arrives.",
  examples: ["cy --as mia"],
  input: { sender: field.participant("Sender").positional() },
  execute: (client, { sender }, run) => setBlocked(client, run, sender, true),
  report: ({ shown }) => `Blocked messages from ${shown.sender}.`,
});

export const unblockSender = task({
  name: "participant.message.unblock",
  localReason: "messages",
  operations: [],
  audience: ["participant"],
  title: "Unblock a sender",
  summary: "Accept messages from a blocked participant again",
  examples: ["cy --as mia"],
  input: { sender: field.participant("Sender").positional() },
  execute: (client, { sender }, run) => setBlocked(client, run, sender, false),
  report: ({ shown }) => `${shown.sender} can send you messages again.`,
});
