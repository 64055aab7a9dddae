import { idToText } from "@touchmark/core";
import { read } from "../reads/read.ts";
import { blockedSenders } from "./blocks.ts";
import { type ConversationSummary, listConversations } from "./conversations.ts";

function recordOf({ subject }: ConversationSummary): string | undefined {
  if (subject.kind === "order") return idToText("ordr", subject.id);
  return subject.kind === "rfq" ? idToText("rfq", subject.id) : undefined;
}

export const showConversations = read({
  name: "message.list",
  summary: "List your conversations, newest first",
  examples: ["--as mia"],
  isLocal: true,
  input: {},
  load: async (client) => ({
    items: await listConversations(client),
    blocked: client.options.for === undefined ? await blockedSenders(client) : [],
  }),
  isProven: false,
  proofNote: "Show a conversation to verify its signatures.",
  output: (out) => ({
    items: out.table(
      "Conversations",
      (it) => it.items,
      (row) => ({
        with: row.participant("With", (it) => it.peer),
        subject: row.text("Subject", (it) => it.subject.kind),
        record: row.anyReference("Record", recordOf).optional(),
        messages: row.integer("Messages", (it) => it.count),
        last: row.time("Last", (it) => it.lastAt),
      }),
      "No conversations yet.",
    ),
    blocked: out.list(
      (it) => it.blocked,
      (item) => item.participant("Blocked", (id) => id),
    ),
  }),
});
