/** Mailboxes. Requests are signed with a message key, so they need no sign-in and work in both access modes. */
import { VALIDATORS_MAX } from "@touchmark/consensus";
import {
  binary,
  boolean,
  type Digest,
  digestSchema,
  encode,
  idSchema,
  integer,
  list,
  MINUTE,
  Nanos,
  optional,
  SIGNATURE_BYTES,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  type ChainHasher,
  chainDigest,
  choice,
  countSchema,
  type Delegation,
  registry,
  roleCovers,
  type StaffRole,
} from "@touchmark/state";
import { jsonBytesMax, schemaBody } from "../declaration/body.ts";
import { jsonResponse, post } from "../declaration/endpoint.ts";

export const MESSAGE_BOX_BYTES_MAX = 32_768;
export const MAILBOX_PAGE_MAX = 100;
/** How far the time in a new message or a query may be from the node's clock. */
export const MESSAGE_CLOCK_SKEW_MAX = 10n * MINUTE;

/** An upper bound on the fields of a header or a query. */
const FIELDS_MAX = 32;

const acct = idSchema("acct");
const signature = binary(SIGNATURE_BYTES);

/** What a message belongs to. Nodes read it to apply access rules, quotas and retention. */
const topic = variant({
  order: [1, { id: idSchema("ordr") }],
  rfq: [2, { id: idSchema("rfq") }],
  application: [3, {}],
  enquiry: [4, {}],
  /** MS-9: an order's full delivery address, or only its town and country. */
  address: [5, { id: idSchema("ordr"), isFull: boolean }],
  /** MS-11: one of the sender's own secrets. The slot is a keyed digest of its name. */
  secret: [6, { id: digestSchema }],
  /** MS-7: whether the sender accepts messages from this participant. */
  block: [7, { id: acct, isBlocked: boolean }],
  /** MS-12: the secrets of a company's order keys, for a member of its staff. A server gets those of the address keys. */
  orderKeys: [8, {}],
});
export type Topic = ValueOf<typeof topic>;

const TOPIC_KINDS = [
  "order",
  "rfq",
  "application",
  "enquiry",
  "address",
  "secret",
  "block",
  "orderKeys",
] as const satisfies readonly Topic["kind"][];

const messageHeader = tuple({
  topic,
  from: acct,
  to: acct,
  /** The participant that signed: `from`, or a member of its staff. */
  author: acct,
  /** Which of the author's message keys signed. */
  keyNumber: countSchema,
  sentAt: Nanos.schema,
  /** The digest of the salted plaintext. With it, a reader can prove the plaintext to a third party. */
  contentDigest: digestSchema,
  boxDigest: digestSchema,
});
export type MessageHeader = ValueOf<typeof messageHeader>;

export const signedHeaderFields = { header: messageHeader, signature } as const;

export const envelope = tuple({
  ...signedHeaderFields,
  /** The plaintext as an `age` file. In a list, it is empty if it was not requested or is withheld. */
  box: binary(0, MESSAGE_BOX_BYTES_MAX),
});
export type Envelope = ValueOf<typeof envelope>;

/** MS-3: the digest that the author signs. It is also the message's id. */
export function messageId(chain: ChainHasher, header: MessageHeader): Digest {
  return chainDigest(chain, "message", encode(messageHeader, header));
}

/** The topics whose conversations are encrypted to order keys, and are open to staff. */
export function isOrderTopic(kind: Topic["kind"]): boolean {
  return kind === "order" || kind === "address";
}

export function staffHandlesOrders(role: StaffRole | "auditor"): boolean {
  return role !== "auditor" && roleCovers([role], "order.note");
}

/** MS-12: whether the delegation opens the delegator's order conversations. */
export function coversOrderMessages({ ops, objects, staff }: Delegation): boolean {
  if (staff !== undefined) return staff.roles.some((it) => staffHandlesOrders(it));
  return objects === undefined && ops.includes(registry.operation("order.note").number);
}

/** MS-14: whether a managed account with this delegation may read delivery addresses. */
export function coversAddresses({ staff }: Delegation): boolean {
  return staff?.roles.includes("integration") === true;
}

export const storedCopies = tuple({
  /** The validators that have stored the message. */
  copies: integer(0, VALIDATORS_MAX),
  /** f + 1, so that at least one copy is on an honest validator. */
  required: integer(1, VALIDATORS_MAX),
});

export const storeMessage = post("/v1/messages", {
  visibility: "public",
  description:
    "Stores a signed and encrypted message in the mailboxes of its sender and its recipient, on the validators (MS-5). Repeat the request until `copies` reaches `required`.",
  body: schemaBody("The message.", envelope, jsonBytesMax(MESSAGE_BOX_BYTES_MAX, FIELDS_MAX)),
  response: jsonResponse("The number of durable copies.", storedCopies),
  problems: [
    "MESSAGE_SIGNATURE",
    "MESSAGE_TIME",
    "MESSAGE_DENIED",
    "MESSAGE_BLOCKED",
    "MESSAGE_OUTDATED",
    "MESSAGE_QUOTA",
    "MAILBOX_UNAVAILABLE",
  ],
  sendsToken: "ifRequired",
});

const mailboxQuery = tuple({
  mailbox: acct,
  /** The participant that signs the query: the owner of the mailbox, or a member of its staff. */
  reader: acct,
  signedAt: Nanos.schema,
  kinds: list(choice(TOPIC_KINDS), 1, TOPIC_KINDS.length),
  /** Only topics with this id. */
  id: optional(binary(1, 32)),
  /** Only messages from or to this participant. */
  peer: optional(acct),
  /** Only messages before this one, which is the last of the previous page. */
  before: optional(tuple({ sentAt: Nanos.schema, id: digestSchema })),
  withBoxes: boolean,
});
export type MailboxQuery = ValueOf<typeof mailboxQuery>;

export const signedQuery = tuple({ query: mailboxQuery, signature });
export type SignedQuery = ValueOf<typeof signedQuery>;

export function mailboxQueryDigest(chain: ChainHasher, query: MailboxQuery): Digest {
  return chainDigest(chain, "mailbox-query", encode(mailboxQuery, query));
}

/** Newest first. A page with fewer than `MAILBOX_PAGE_MAX` items is the last. */
export const mailboxPage = tuple({ items: list(envelope, 0, MAILBOX_PAGE_MAX) });

export const queryMailbox = post("/v1/messages/query", {
  visibility: "public",
  description:
    "Lists the messages that a participant has sent and received, newest first. The query must be signed with the reader's message key, also on a node in public mode (MS-8).",
  body: schemaBody("The signed query.", signedQuery, jsonBytesMax(512, FIELDS_MAX)),
  response: jsonResponse("Up to 100 messages.", mailboxPage),
  problems: ["MESSAGE_SIGNATURE", "MESSAGE_TIME", "MESSAGE_DENIED", "MAILBOX_UNAVAILABLE"],
  sendsToken: "ifRequired",
});
