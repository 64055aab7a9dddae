/** The mailboxes on one validator: the ledger's rules, blocks, quotas and retention applied to its store. */
import { type Envelope, type MessageHeader, messageId, type SignedQuery, type Topic } from "@touchmark/api";
import { compareBytes, equalBytes, must } from "@touchmark/core";
import { isCustomer, orders, participants, payingCustomers } from "@touchmark/state";
import {
  type Arrival,
  checkMessage,
  checkQuery,
  isWithheld,
  nextReview,
  type Refusal,
  type RuleContext,
} from "./message-rules.ts";
import { type MessageFilter, type MessageStore, sizeOf, subjectOf } from "./message-store.ts";

const KIB = 1_024;
const MIB = 1_024 * KIB;

/** MS-6: in bytes. A message is refused if it would exceed a quota. No message ever displaces another. */
export const MESSAGE_QUOTAS = {
  /** What one author may hold in each pool, by its status. Anyone can register an unverified account. */
  author: { verified: 256 * MIB, admitted: 2 * MIB, unpaid: 64 * KIB, unverified: 16 * KIB },
  /** From one author to one recipient about one order. */
  orderConversation: 256 * KIB,
  /** The same to an arbiter. It has room for both sides of a full conversation, so a flood cannot hide evidence. */
  toArbiter: 1 * MIB,
  /** From one author to one recipient, without an order. */
  unsolicitedFromOne: 256 * KIB,
  /** To one recipient from all authors, for each kind of subject other than an order. */
  unsolicited: 32 * MIB,
  /** The number of address messages for one order. They count against no other quota. */
  addressesPerOrder: 4,
  /** The box of one address message. The longest address needs about half of it. */
  addressBox: 2 * KIB,
};

/** Each pool has its own quota, so that messages cannot use up the room for secrets. */
export const POOLS: readonly (readonly Topic["kind"][])[] = [
  ["order"],
  ["rfq", "application", "enquiry"],
  ["secret"],
  ["block", "orderKeys"],
];
/** Only the latest message of these topics is kept. */
const REPLACING: readonly Topic["kind"][] = ["secret", "block", "orderKeys"];
const REVIEW_BATCH = 256;
const NO_BOX = new Uint8Array(0);

function conversationOf({ topic, author, to }: MessageHeader): MessageFilter {
  return { kinds: [topic.kind], author, recipient: to, subject: subjectOf(topic) };
}

/** Selects the author's quota. */
function standingOf(
  state: RuleContext["state"],
  { author, from }: MessageHeader,
): keyof typeof MESSAGE_QUOTAS.author {
  const participant = state.get(participants, author);
  const isAdmitted =
    participant !== undefined && (isCustomer(participant) || participant.suspendedFrom === "ADMITTED");
  // `from` is the author, or the company for which it writes.
  const isPaying =
    state.get(payingCustomers, from) === true || state.get(participants, from)?.memberSince !== undefined;

  if (participant?.memberSince !== undefined) return "verified";
  if (!isAdmitted) return "unverified";
  return isPaying ? "admitted" : "unpaid";
}

export class Mailboxes {
  readonly store: MessageStore;
  private readonly context: () => RuleContext;
  private readonly quotas: typeof MESSAGE_QUOTAS;

  constructor(store: MessageStore, context: () => RuleContext, quotas = MESSAGE_QUOTAS) {
    this.store = store;
    this.context = context;
    this.quotas = quotas;
  }

  /**
   * Stores a message, or returns the reason for refusing it. It is synchronous, so concurrent messages cannot pass a
   * quota.
   */
  add(message: Envelope, arrival: Arrival): Refusal | undefined {
    const context = this.context();
    const { header } = message;
    const id = messageId(context, header);

    const isReply = () =>
      this.store.usage({ kinds: ["enquiry"], author: header.to, recipient: header.from }).count > 0;
    const isHeld = this.store.has(id);
    const refusal = checkMessage(context, message, isHeld ? "copied" : arrival, isReply);
    if (refusal !== undefined || isHeld) return refusal;
    const reviewAt = nextReview(context, header);
    if (reviewAt === undefined) return "MESSAGE_DENIED";
    if (this.isBlocked(header, arrival)) return "MESSAGE_BLOCKED";

    const replaced = REPLACING.includes(header.topic.kind)
      ? this.store.find(conversationOf(header))
      : undefined;
    if (replaced !== undefined) {
      const { header: earlier } = replaced.envelope;
      const order = Number(header.sentAt - earlier.sentAt) || compareBytes(id, messageId(context, earlier));
      if (order < 0) return "MESSAGE_OUTDATED";
    }

    const growth = sizeOf(message) - (replaced === undefined ? 0 : sizeOf(replaced.envelope));
    if (growth > 0 && !this.hasRoom(context, message, growth)) return "MESSAGE_QUOTA";

    this.store.add(id, message, reviewAt, replaced);
    return undefined;
  }

  list(signed: SignedQuery): readonly Envelope[] | Refusal {
    const context = this.context();
    const { query } = signed;
    const shown = (it: Envelope) =>
      query.withBoxes && !isWithheld(context.state, it.header, query.mailbox) ? it : { ...it, box: NO_BOX };
    return checkQuery(context, signed) ?? this.store.list(query).map(shown);
  }

  /** MS-13: deletes one batch of expired messages. True if more may be due. */
  expire(): boolean {
    const context = this.context();
    const due = this.store.dueForReview(context.now, REVIEW_BATCH);
    for (const { seq, envelope } of due) {
      const reviewAt = nextReview(context, envelope.header);
      if (reviewAt === undefined) this.store.remove(seq);
      else this.store.postponeReview(seq, reviewAt);
    }
    return due.length === REVIEW_BATCH;
  }

  /** MS-7: a maker cannot use a block to claim that an order had no address. */
  private isBlocked({ topic, from, to, sentAt }: MessageHeader, arrival: Arrival): boolean {
    if (topic.kind === "address" || REPLACING.includes(topic.kind)) return false;
    const block = this.store.find({ kinds: ["block"], author: to, recipient: to, subject: from })?.envelope
      .header;
    return (
      block?.topic.kind === "block" && block.topic.isBlocked && (arrival === "new" || sentAt > block.sentAt)
    );
  }

  private hasRoom({ state }: RuleContext, { header, box }: Envelope, bytes: number): boolean {
    const { quotas, store } = this;
    const { topic, author, to: recipient } = header;
    const fits = (filter: MessageFilter, quota: number) => store.usage(filter).bytes + bytes <= quota;

    const pool = POOLS.find((it) => it.includes(topic.kind));
    if (pool === undefined) {
      const { count } = store.usage({ kinds: ["address"], recipient, subject: subjectOf(topic) });
      return count < quotas.addressesPerOrder && box.length <= quotas.addressBox;
    }

    const standing = standingOf(state, header);
    if (store.total("author", author, pool) + bytes > quotas.author[standing]) return false;

    if (topic.kind === "order") {
      const { terms, dispute } = must(state.get(orders, topic.id), "a checked order");
      const isToArbiter = [terms.arbiter, dispute?.backup].some((it) => it && equalBytes(it, recipient));
      return fits(conversationOf(header), isToArbiter ? quotas.toArbiter : quotas.orderConversation);
    }

    return (
      REPLACING.includes(topic.kind) ||
      (fits({ kinds: pool, author, recipient }, quotas.unsolicitedFromOne) &&
        store.total("recipient", recipient, [topic.kind]) + bytes <= quotas.unsolicited)
    );
  }
}
