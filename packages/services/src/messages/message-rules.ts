/** Who may write to and read a mailbox, and for how long a message is kept. These rules read only the ledger. */
import {
  coversAddresses,
  coversOrderMessages,
  type Envelope,
  isOrderTopic,
  type MailboxQuery,
  MESSAGE_CLOCK_SKEW_MAX,
  type MessageHeader,
  mailboxQueryDigest,
  messageId,
  type SignedQuery,
} from "@touchmark/api";
import {
  addNanos,
  DAY,
  type Duration,
  equalBytes,
  ID_BYTES,
  type Id,
  type Nanos,
  toId,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import {
  allows,
  type ChainHasher,
  currentDelegation,
  hasRole,
  isCustomer,
  isMessageKeyActive,
  type MessageKey,
  managedAccounts,
  messageKeyAt,
  messageKeys,
  namedParties,
  orderOutcomes,
  orders,
  participants,
  type Role,
  rfqs,
  type StateView,
} from "@touchmark/state";

export const REFUSALS = [
  "MESSAGE_SIGNATURE",
  "MESSAGE_TIME",
  "MESSAGE_DENIED",
  "MESSAGE_BLOCKED",
  "MESSAGE_OUTDATED",
  "MESSAGE_QUOTA",
  "MAILBOX_UNAVAILABLE",
] as const;
export type Refusal = (typeof REFUSALS)[number];

/** `copied` is a message that another validator accepted, possibly long ago. */
export type Arrival = "new" | "copied";

export interface RuleContext extends ChainHasher {
  readonly state: StateView;
  readonly now: Nanos;
  readonly retention: Duration;
}

/** How often a message without an expiry is checked for one. */
const REVIEW_INTERVAL = DAY;

function isCurrentTime({ now }: RuleContext, time: Nanos): boolean {
  return time <= now + MESSAGE_CLOCK_SKEW_MAX && time >= now - MESSAGE_CLOCK_SKEW_MAX;
}

function activeKey({ state }: RuleContext, id: Id<"acct">): MessageKey | undefined {
  const key = state.get(messageKeys, id);
  const participant = state.get(participants, id);
  return key && participant && isMessageKeyActive(key, participant) ? key : undefined;
}

function isSignedBy(
  key: Pick<MessageKey, "signingKey"> | undefined,
  message: Uint8Array,
  signature: Uint8Array,
): boolean {
  return (
    key !== undefined &&
    nativeVerifier.verify({ algorithm: "ed25519", publicKey: key.signingKey, message, signature })
  );
}

/** MS-12: whether `to` may handle the order messages of `from` now, under an accepted delegation. */
function handlesOrders({ state, now }: RuleContext, from: Id<"acct">, to: Id<"acct">): boolean {
  const scope = currentDelegation(state, from, to);
  const isSuspended = state.get(participants, to)?.status === "SUSPENDED";
  return scope?.accepted === true && now <= scope.until && coversOrderMessages(scope) && !isSuspended;
}

function signingKeyOf(context: RuleContext, header: MessageHeader, arrival: Arrival): MessageKey | undefined {
  const { author, keyNumber, sentAt } = header;
  const key = arrival === "new" ? activeKey(context, author) : messageKeyAt(context.state, author, keyNumber);
  const isReplaced = key?.replacedAt !== undefined && sentAt > key.replacedAt + MESSAGE_CLOCK_SKEW_MAX;
  return key?.number === keyNumber && !isReplaced ? key : undefined;
}

/** MS-9: a managed account has no message key, so it signs an address with the key of a current device. */
function isSignedByAuthor(
  context: RuleContext,
  header: MessageHeader,
  signature: Uint8Array,
  arrival: Arrival,
): boolean {
  const id = messageId(context, header);
  return (
    isSignedBy(signingKeyOf(context, header, arrival), id, signature) ||
    (header.topic.kind === "address" && isSignedByDevice(context, header.author, id, signature))
  );
}

function isSignedByDevice(
  { state, now }: RuleContext,
  account: Id<"acct">,
  message: Uint8Array,
  signature: Uint8Array,
): boolean {
  const devices = state.get(managedAccounts, account)?.devices ?? [];
  return devices.some((it) => now <= it.until && isSignedBy({ signingKey: it.key }, message, signature));
}

/**
 * These rules also hold for copies. The only party that can change is a backup arbiter that was dismissed (AR-5),
 * and its messages need no further copies.
 */
function fitsTopic({ state }: RuleContext, { topic, from, to, author }: MessageHeader): boolean {
  const isToSelf = equalBytes(from, to);
  if (!equalBytes(author, from) && !isOrderTopic(topic.kind)) return false;
  if (topic.kind === "secret" || topic.kind === "block") return isToSelf;

  const employer = state.get(managedAccounts, to)?.company;
  if (employer !== undefined) return topic.kind === "orderKeys" && equalBytes(employer, from);
  if (isToSelf || state.get(participants, to) === undefined) return false;

  if (topic.kind === "rfq") {
    const buyer = state.get(rfqs, topic.id)?.buyer;
    return buyer !== undefined && [from, to].some((it) => equalBytes(it, buyer));
  }

  if (topic.kind !== "order" && topic.kind !== "address") return true;
  const order = state.get(orders, topic.id);
  if (order === undefined) return false;
  if (topic.kind === "address") {
    return equalBytes(from, order.terms.buyer) && equalBytes(to, order.terms.maker);
  }
  return [from, to].every((id) => namedParties(order).some((it) => equalBytes(it, id)));
}

/** Roles, statuses and delegations change, so only the validators that receive a new message check them. */
function isAllowedNow(context: RuleContext, header: MessageHeader, isReply: () => boolean): boolean {
  const { state, now } = context;
  const { topic, from, to, author } = header;
  const has = (id: Id<"acct">, role: Role) => {
    const participant = state.get(participants, id);
    return participant !== undefined && hasRole(participant, role, now);
  };

  const sender = state.get(participants, from);
  if (sender === undefined || state.get(participants, to)?.status === "CLOSED") return false;

  switch (topic.kind) {
    case "order":
    case "address":
      return equalBytes(author, from) || handlesOrders(context, from, author);
    case "secret":
    case "block":
      return true;
    case "orderKeys":
      return currentDelegation(state, from, to) !== undefined;
    case "application":
      return sender.status !== "SUSPENDED" && (has(to, "registrar") || has(from, "registrar"));
    case "enquiry":
      return isCustomer(sender) && (has(to, "maker") || isReply());
    case "rfq": {
      const subject = { key: topic.id, value: state.get(rfqs, topic.id) };
      const mayRead = (id: Id<"acct">) => allows(rfqs.visibility, { id, state, now }, subject);
      return isCustomer(sender) && mayRead(from) && mayRead(to);
    }
  }
}

/** MS-13: the time after which a message is deleted. Undefined while that is not known. */
function expiryOf({ state, now, retention }: RuleContext, header: MessageHeader): Nanos | undefined {
  const { topic, from, to, sentAt } = header;
  switch (topic.kind) {
    case "order":
    case "address": {
      const endedAt = state.get(orderOutcomes, topic.id)?.at;
      return endedAt && addNanos(endedAt, retention);
    }
    case "rfq":
      return addNanos(state.get(rfqs, topic.id)?.decidedBy ?? sentAt, retention);
    case "application":
    case "enquiry":
      return addNanos(sentAt, retention);
    case "orderKeys":
      return currentDelegation(state, from, to) === undefined ? now : undefined;
    case "secret":
    case "block":
      return state.get(participants, from)?.status === "CLOSED" ? now : undefined;
  }
}

/** When the message must be looked at again. Undefined if it has expired. */
export function nextReview(context: RuleContext, header: MessageHeader): Nanos | undefined {
  const at = expiryOf(context, header) ?? addNanos(context.now, REVIEW_INTERVAL);
  return at > context.now ? at : undefined;
}

/** MS-3, MS-6. `isReply` says whether the recipient has sent the sender an enquiry. */
export function checkMessage(
  context: RuleContext,
  { header, signature, box }: Envelope,
  arrival: Arrival,
  isReply: () => boolean,
): Refusal | undefined {
  const isIntact = box.length > 0 && equalBytes(context.hasher.sha256(box), header.boxDigest);
  if (!isIntact || !isSignedByAuthor(context, header, signature, arrival)) return "MESSAGE_SIGNATURE";
  const isEarlier = arrival === "copied" && header.sentAt < context.now;
  if (!isEarlier && !isCurrentTime(context, header.sentAt)) return "MESSAGE_TIME";
  // An address counts against its order and not its author, so a third party's copy would use up the buyer's quota.
  const needsPermission =
    arrival === "new" || (header.topic.kind === "address" && !equalBytes(header.author, header.from));
  const isAllowed =
    fitsTopic(context, header) && (!needsPermission || isAllowedNow(context, header, isReply));
  return isAllowed ? undefined : "MESSAGE_DENIED";
}

/** MS-14: a stolen server key must not open conversations, or the addresses of past customers. */
function mayServerRead(
  { state, now }: RuleContext,
  company: Id<"acct">,
  { mailbox, reader, kinds, id }: MailboxQuery,
): boolean {
  const scope = currentDelegation(state, company, reader);
  if (scope === undefined || now > scope.until || !coversAddresses(scope)) return false;
  if (equalBytes(mailbox, reader)) return kinds.every((it) => it === "orderKeys");
  if (!equalBytes(mailbox, company) || id?.length !== ID_BYTES) return false;
  const order = toId("ordr", id);
  const terms = state.get(orders, order)?.terms;
  // Otherwise the answer would show whether another company's order has ended.
  const isParty = terms !== undefined && [terms.buyer, terms.maker].some((it) => equalBytes(it, company));
  return isParty && kinds.every((it) => it === "address") && state.get(orderOutcomes, order) === undefined;
}

/** MS-8: checks that a query is signed, current and by a permitted reader. Returns the refusal, if any. */
export function checkQuery(context: RuleContext, { query, signature }: SignedQuery): Refusal | undefined {
  const { mailbox, reader, kinds, signedAt } = query;
  const digest = mailboxQueryDigest(context, query);
  if (
    !isSignedBy(activeKey(context, reader), digest, signature) &&
    !isSignedByDevice(context, reader, digest, signature)
  ) {
    return "MESSAGE_SIGNATURE";
  }
  if (!isCurrentTime(context, signedAt)) return "MESSAGE_TIME";
  const company = context.state.get(managedAccounts, reader)?.company;
  if (company !== undefined) return mayServerRead(context, company, query) ? undefined : "MESSAGE_DENIED";
  const mayRead =
    equalBytes(reader, mailbox) || (kinds.every(isOrderTopic) && handlesOrders(context, mailbox, reader));
  return mayRead ? undefined : "MESSAGE_DENIED";
}

/** MS-9: the maker gets the full address only once it has accepted the order. */
export function isWithheld(state: StateView, { topic, from }: MessageHeader, mailbox: Id<"acct">): boolean {
  if (topic.kind !== "address" || !topic.isFull || equalBytes(from, mailbox)) return false;
  return state.get(orders, topic.id)?.committedAt === undefined;
}
