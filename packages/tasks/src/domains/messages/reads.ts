import { formatTimestamp } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { orders, rfqs } from "@touchmark/state";
import type { Badges } from "../../declarations/output.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { participantName, resolve, resolveParticipant } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import {
  type AddressReading,
  type DeliveryAddress,
  readAddress,
} from "../../shared/messages/order-details.ts";
import { blockedSenders } from "./blocks.ts";
import {
  type ConversationEntry,
  type ConversationSummary,
  chosenSubject,
  listConversations,
  readConversation,
} from "./conversations.ts";
import { describeMessage } from "./describe.ts";

function recordOf({ subject }: ConversationSummary): string | undefined {
  if (subject.kind === "order") return idToText("ordr", subject.id);
  return subject.kind === "rfq" ? idToText("rfq", subject.id) : undefined;
}

export const showConversations = read({
  name: "participant.message.list",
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
        lastAt: row.time("Last", (it) => it.lastAt),
      }),
      "No conversations yet.",
    ),
    blocked: out.list(
      (it) => it.blocked,
      (item) => item.participant("Blocked", (id) => id),
    ),
  }),
});

/** `shownIn` is the message that presents this one as evidence. */
type ListedEntry = ConversationEntry & { readonly shownIn: string | undefined };

function flatten(entries: readonly ConversationEntry[], shownIn?: string): readonly ListedEntry[] {
  return entries.flatMap((it) => [{ ...it, shownIn }, ...flatten(it.shown, it.id)]);
}

/** Every line of a message is indented, so that a sender cannot imitate the heading of another message. */
async function entryLines(client: TaskClient, entry: ListedEntry): Promise<readonly string[]> {
  const { from, to, author, sentAt } = entry.header;
  const [sender, recipient, writer] = await Promise.all(
    [from, to, author].map((it) => participantName(client, it)),
  );
  const doubt = entry.isAuthorConfirmed ? "" : ", who claims without proof to write for it";
  const staff = equalBytes(author, from) ? "" : ` (written by ${writer}${doubt})`;
  const indent = entry.shownIn === undefined ? "" : "    ";
  return [
    `${indent}${formatTimestamp(sentAt)}  ${sender}${staff} to ${recipient}`,
    ...describeMessage(entry)
      .split("\n")
      .map((line) => `${indent}  | ${line}`),
  ];
}

export const showConversation = read({
  name: "participant.message.show",
  summary: "Show a conversation, with every signature verified",
  details: "Without an order, an RFQ or an application, it shows enquiries.",
  examples: ["--with mia --as cy", '--order "Wheel hub" --as cy'],
  isLocal: true,
  input: {
    order: field.text("Order", "The order's id or id prefix, or the title of its design").optional(),
    rfq: field.text("RFQ", "The RFQ's id or id prefix, or the title of its design").optional(),
    application: field.flag("Application", "Show the messages about applications"),
    with: field.text("With", "Show only the messages from and to this participant").optional(),
  },
  async load(client, input) {
    const subject = chosenSubject({
      order: input.order === undefined ? undefined : (await resolve(client, orders, input.order)).id,
      rfq: input.rfq === undefined ? undefined : (await resolve(client, rfqs, input.rfq)).id,
      isApplication: input.application,
    });
    const peer = input.with === undefined ? undefined : await resolveParticipant(client, input.with);
    const messages = flatten(await readConversation(client, subject, peer));
    const lines: string[] = [];
    for (const it of messages) lines.push(...(await entryLines(client, it)));
    return { messages, lines };
  },
  isProven: true,
  proofNote: "The node could leave out messages.",
  output: (out) => ({
    lines: out.notes("", ({ lines }) => (lines.length === 0 ? ["No messages yet."] : lines)).only("text"),
    messages: out
      .table(
        "Messages",
        (it) => it.messages,
        (row) => ({
          id: row.text("Id", (it) => it.id),
          from: row.participant("From", (it) => it.header.from),
          to: row.participant("To", (it) => it.header.to),
          author: row.participant("Author", (it) => it.header.author),
          isAuthorConfirmed: row.flag("Author confirmed", (it) => it.isAuthorConfirmed),
          sentAt: row.time("Sent", (it) => it.header.sentAt),
          text: row.text("Text", describeMessage),
          shownIn: row.text("Shown in", (it) => it.shownIn),
        }),
      )
      .only("json"),
  }),
});

const ADDRESS_STATUSES: Badges<"COMPLETE" | "WITHHELD" | "MISSING" | "MISMATCH"> = {
  COMPLETE: ["Complete", "success"],
  WITHHELD: ["Withheld until the order is accepted", "neutral"],
  MISSING: ["Not sent", "warning"],
  MISMATCH: ["Does not match the order", "danger"],
};
const STATUS_NAMES = {
  complete: "COMPLETE",
  withheld: "WITHHELD",
  missing: "MISSING",
  mismatch: "MISMATCH",
} as const;

/** Only an order from the shop has an address. @beta */
export const showAddress = read({
  name: "order.address",
  summary: "Show the delivery address of an order from the shop",
  details: "Until the maker accepts the order, it sees only the town and the country.",
  examples: ['"Wheel hub" --as mia'],
  input: { order: subjectField(orders, "The order's id or id prefix, or the title of its design") },
  async load(client, { order }): Promise<Pick<AddressReading, "status"> & Partial<DeliveryAddress>> {
    const reading = await readAddress(client, order);
    return reading.status === "complete" ? { status: reading.status, ...reading.address } : reading;
  },
  isProven: true,
  proofNote: "The node could leave out the address.",
  output: (out) => ({
    status: out.status(ADDRESS_STATUSES, (it) => STATUS_NAMES[it.status]),
    name: out.text("Name", (it) => it.name),
    street: out.text("Street", (it) => it.street),
    postcode: out.text("Postcode", (it) => it.postcode),
    town: out.text("Town", (it) => it.town),
    country: out.text("Country", (it) => it.country),
    phone: out.text("Phone", (it) => it.phone),
  }),
});
