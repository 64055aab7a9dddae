/** The keys with which participants sign and encrypt messages. The messages are outside the ledger. */
import { binary, equalBytes, type Id, Nanos, optional, tuple, type ValueOf } from "@touchmark/core";
import {
  acct,
  countSchema,
  encryptionKeySchema,
  keyspace,
  type Manifest,
  type Participant,
  publicKey,
  type StateView,
} from "@touchmark/engine";

/** An `age` file for one recipient that holds 32 bytes has 232 bytes. */
const PREVIOUS_SECRET_BYTES_MAX = 256;

export const messageKeyFields = {
  signingKey: publicKey,
  encryptionKey: encryptionKeySchema,
  /** Encrypts the conversations of orders. A company shares its secret with its staff. */
  orderKey: encryptionKeySchema,
  /** For delivery addresses. An integration server gets only this secret. */
  addressKey: encryptionKeySchema,
  /** The secret of the keys that these replace, encrypted to `encryptionKey`. Absent if it was lost. */
  previousSecret: optional(binary(1, PREVIOUS_SECRET_BYTES_MAX)),
} as const;

const messageKey = tuple({
  /** Counts the participant's message keys from 0. */
  number: countSchema,
  /** The participant's key when these keys were registered. */
  participantKey: publicKey,
  ...messageKeyFields,
  replacedAt: optional(Nanos.schema),
});
export type MessageKey = ValueOf<typeof messageKey>;

/** MS-1: each participant's latest message keys. */
export const messageKeys = keyspace("messageKeys", 720, acct, messageKey, "public");

/** MS-1: entries are never removed, so a participant cannot disown a message by replacing its keys. */
export const replacedMessageKeys = keyspace(
  "replacedMessageKeys",
  721,
  tuple({ participant: acct, number: countSchema }),
  messageKey,
  "public",
);

/** MS-2: message keys derive from the participant's key, so they are out of use once that key is replaced. */
export function isMessageKeyActive(key: MessageKey, participant: Participant): boolean {
  return participant.status !== "CLOSED" && equalBytes(key.participantKey, participant.key);
}

export function messageKeyAt(
  state: StateView,
  participant: Id<"acct">,
  number: number,
): MessageKey | undefined {
  const latest = state.get(messageKeys, participant);
  return latest?.number === number ? latest : state.get(replacedMessageKeys, { participant, number });
}

export const messagesManifest = {
  name: "messages",
  keyspaces: [messageKeys, replacedMessageKeys],
  commands: {},
  refusals: {},
} as const satisfies Manifest;
