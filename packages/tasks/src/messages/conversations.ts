/** Conversations between two participants, about an order, an RFQ, an application or an enquiry. */
import type { MessageHeader, Topic } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { bytesToHex, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { orders, participants, rfqs } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { isAuthorConfirmed, type Message, MessageVerifier } from "./envelopes.ts";
import { readHeaders, readMessages } from "./mailbox.ts";
import { matchesOrder } from "./order-details.ts";

const SUBJECT_KINDS = ["order", "rfq", "application", "enquiry"] as const;
export type Subject = Extract<Topic, { readonly kind: (typeof SUBJECT_KINDS)[number] }>;

/** The overview covers this many pages of the newest messages. */
const OVERVIEW_PAGES_MAX = 5;

export interface ConversationSummary {
  /** Identifies the conversation among those of one participant. */
  readonly key: string;
  readonly subject: Subject;
  readonly peer: Id<"acct">;
  readonly count: number;
  readonly lastAt: Nanos;
  /** The time of the peer's latest message. */
  readonly lastReceivedAt: Nanos | undefined;
}

export interface ConversationEntry extends Message {
  /** False if the author signed for a company that does not list it as a delegate now. */
  readonly isAuthorConfirmed: boolean;
  /** For an address: whether the order commits to it. */
  readonly isOrderAddress: boolean;
  /** MS-10: for evidence, the authentic messages of the same order in it. */
  readonly shown: readonly ConversationEntry[];
  /** The number of items in the evidence that failed verification. */
  readonly rejected: number;
}

function isSubject(topic: Topic): topic is Subject {
  return SUBJECT_KINDS.some((it) => it === topic.kind);
}

export function conversationKey(subject: Subject, peer: Id<"acct">): string {
  return [subject.kind, "id" in subject ? bytesToHex(subject.id) : "", bytesToHex(peer)].join(" ");
}

export function peerOf({ from, to }: MessageHeader, me: Id<"acct">): Id<"acct"> {
  return equalBytes(from, me) ? to : from;
}

/** The acting participant's recent conversations, newest first. Nothing is decrypted. */
export async function listConversations(client: TaskClient): Promise<readonly ConversationSummary[]> {
  const me = await client.me();
  const kinds = client.options.for === undefined ? SUBJECT_KINDS : (["order"] as const);
  const found = new Map<string, ConversationSummary>();
  for (const header of await readHeaders(client, { kinds, pagesMax: OVERVIEW_PAGES_MAX })) {
    const { topic: subject, sentAt: lastAt } = header;
    if (!isSubject(subject)) continue;
    const peer = peerOf(header, me);
    const key = conversationKey(subject, peer);
    const earlier = found.get(key);
    const lastReceivedAt = equalBytes(header.from, me) ? earlier?.lastReceivedAt : lastAt;
    found.set(key, { key, subject, peer, count: (earlier?.count ?? 0) + 1, lastAt, lastReceivedAt });
  }
  return [...found.values()].sort((a, b) => Number(b.lastAt - a.lastAt));
}

async function entryOf(client: TaskClient, message: Message, subject: Subject): Promise<ConversationEntry> {
  const { header, body } = message;
  const entry = {
    ...message,
    isAuthorConfirmed: await isAuthorConfirmed(client, header),
    isOrderAddress: false,
    shown: [],
    rejected: 0,
  };
  if (subject.kind !== "order") return entry;
  if (body.kind === "address" || body.kind === "destination") {
    return { ...entry, isOrderAddress: matchesOrder(body, await client.require(orders, subject.id)) };
  }
  if (body.kind !== "evidence") return entry;
  const verifier = new MessageVerifier(client);
  const shown = new Map<string, ConversationEntry>();
  const { buyer, maker } = (await client.require(orders, subject.id)).terms;
  for (const item of body.items) {
    const { topic, from, to } = item.header;
    const isBetweenParties = [buyer, maker].every((it) => equalBytes(it, from) || equalBytes(it, to));
    const isOfOrder =
      (topic.kind === "order" || topic.kind === "address") && equalBytes(topic.id, subject.id);
    const verified = isOfOrder && isBetweenParties ? await verifier.verify(item) : undefined;
    if (verified !== undefined && verified.body.kind !== "evidence") {
      shown.set(verified.id, await entryOf(client, verified, subject));
    }
  }
  const inOrder = [...shown.values()].sort((a, b) => Number(a.header.sentAt - b.header.sentAt));
  return { ...entry, shown: inOrder, rejected: body.items.length - shown.size };
}

/** The verified messages about a subject, oldest first. Without `peer`, those with all participants. */
export async function readConversation(
  client: TaskClient,
  subject: Subject,
  peer?: Id<"acct">,
): Promise<readonly ConversationEntry[]> {
  const id = "id" in subject ? subject.id : undefined;
  const messages = await readMessages(client, { kinds: [subject.kind], id, peer });
  return await Promise.all(messages.map((it) => entryOf(client, it, subject)));
}

/** The other party of an order, or the buyer of another's RFQ. Undefined if the user must choose. */
export async function defaultRecipient(
  client: TaskClient,
  subject: Subject,
): Promise<Id<"acct"> | undefined> {
  const me = await client.me();
  if (subject.kind === "order") {
    const { buyer, maker } = (await client.require(orders, subject.id)).terms;
    return equalBytes(me, buyer) ? maker : equalBytes(me, maker) ? buyer : undefined;
  }
  if (subject.kind === "application") return (await client.require(participants, me)).registrar;
  const buyer = subject.kind === "rfq" ? (await client.require(rfqs, subject.id)).buyer : undefined;
  return buyer !== undefined && !equalBytes(buyer, me) ? buyer : undefined;
}

interface SubjectChoice {
  readonly order?: Id<"ordr"> | undefined;
  readonly rfq?: Id<"rfq"> | undefined;
  readonly isApplication?: boolean | undefined;
}

/** With none of the three, the subject is an enquiry. */
export function chosenSubject({ order, rfq, isApplication = false }: SubjectChoice): Subject {
  if ([order !== undefined, rfq !== undefined, isApplication].filter(Boolean).length > 1) {
    throw new InputError("a message has only one subject", "Choose an order, an RFQ or an application.");
  }
  if (order !== undefined) return { kind: "order", id: order };
  return rfq === undefined ? { kind: isApplication ? "application" : "enquiry" } : { kind: "rfq", id: rfq };
}
