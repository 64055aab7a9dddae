/** MS-3, MS-4: signs and encrypts messages, and verifies and decrypts them. */
import {
  type Envelope,
  MESSAGE_CLOCK_SKEW_MAX,
  type MessageHeader,
  messageId,
  type Topic,
} from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { decryptBytes, type EncryptionKeyPair, encryptBytes } from "@touchmark/client/files";
import {
  bytesToHex,
  decode,
  encode,
  equalBytes,
  type Id,
  isRejection,
  type Nanos,
  portableVerifier,
  validate,
} from "@touchmark/core";
import { employers, type MessageKey, messageKeys, participants, replacedMessageKeys } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import {
  type MessageBody,
  messageBody,
  messageContent,
  SALT_BYTES,
  type SignedPlaintext,
} from "./content.ts";
import { keyPairFor, managedAccountOf, requireKeyring, requireMessageKey } from "./keys.ts";

export interface Draft {
  readonly topic: Topic;
  /** The default is the acting participant. */
  readonly from?: Id<"acct">;
  readonly to: Id<"acct">;
  /** The encryption keys of a recipient that has no message key. */
  readonly deviceKeys?: readonly Uint8Array[];
  readonly body: MessageBody;
  /** The default is now. */
  readonly sentAt?: Nanos;
}

/** A message whose signature has been verified. */
export interface Message extends SignedPlaintext {
  /** In hex. */
  readonly id: string;
  readonly body: MessageBody;
}

/** Throws if a field is empty, too long or malformed. The error names the field but not its value. */
export function requireValidBody(body: MessageBody): void {
  const checked = validate(messageBody, body);
  if (isRejection(checked)) {
    throw new InputError(`the ${body.kind} is invalid: ${checked}`, "Check for empty and very long fields.");
  }
}

/** MS-9: a managed account can send only an address, which it signs with its device's key. */
async function loadAuthor(client: TaskClient, { kind }: Topic) {
  const managed = kind === "address" ? await managedAccountOf(client) : undefined;
  if (managed !== undefined) return { author: managed, keyNumber: 0, signer: await client.signer() };
  const { owner, number, current } = await requireKeyring(client);
  const ownKey = keyPairFor(current, kind).publicKey;
  return { author: owner, keyNumber: number, signer: current.signer, ownKey };
}

export async function sealMessage(client: TaskClient, draft: Draft): Promise<Envelope> {
  const { topic, from = await client.me(), to, deviceKeys = [], body, sentAt = client.now() } = draft;
  requireValidBody(body);
  const { author, keyNumber, signer, ownKey } = await loadAuthor(client, topic);
  const readers = await Promise.all(
    (equalBytes(from, to) || deviceKeys.length > 0 ? [from] : [from, to]).map(async (reader) => {
      if (ownKey !== undefined && equalBytes(reader, author)) return ownKey;
      const key = await requireMessageKey(client, reader);
      if (topic.kind === "address") return key.addressKey;
      return topic.kind === "order" ? key.orderKey : key.encryptionKey;
    }),
  );

  const plaintext = encode(messageContent, {
    salt: crypto.getRandomValues(new Uint8Array(SALT_BYTES)),
    body,
  });
  const box = await encryptBytes(plaintext, ...readers, ...deviceKeys);

  const digests = { contentDigest: client.hasher.sha256(plaintext), boxDigest: client.hasher.sha256(box) };
  const header = { topic, from, to, author, keyNumber, sentAt, ...digests };
  return { header, signature: await signer.sign(messageId(client, header)), box };
}

/** Whether a message's author is its sender, or is listed on the ledger as the sender's staff or delegate. */
export async function isAuthorConfirmed(
  client: TaskClient,
  { author, from }: MessageHeader,
): Promise<boolean> {
  if (equalBytes(author, from)) return true;
  const { delegates = [], staffGeneration } = (await client.get(participants, from)) ?? {};
  if (delegates.some((it) => equalBytes(it, author))) return true;
  const companies = (await client.get(employers, author)) ?? [];
  return companies.some((it) => equalBytes(it.company, from) && it.generation === staffGeneration);
}

export async function decryptBox(
  { box }: Envelope,
  keys: readonly EncryptionKeyPair[],
): Promise<Uint8Array | undefined> {
  for (const key of keys) {
    const plaintext = await decryptBytes(box, key);
    if (plaintext !== undefined) return plaintext;
  }
  return undefined;
}

/** Verifies the messages of one read. It reads each author's key once. */
export class MessageVerifier {
  private readonly client: TaskClient;
  private readonly keys = new Map<string, Promise<MessageKey | undefined>>();

  constructor(client: TaskClient) {
    this.client = client;
  }

  /** Whether the author signed the header, with a key that had not been replaced at the header's time. */
  async isSigned({ header, signature }: Omit<Envelope, "box">): Promise<boolean> {
    const key = await this.keyOf(header);
    if (key === undefined) return false;
    if (key.replacedAt !== undefined && header.sentAt > key.replacedAt + MESSAGE_CLOCK_SKEW_MAX) return false;
    const verifier = this.client.options.crypto?.verifier ?? portableVerifier;
    const message = messageId(this.client, header);
    return verifier.verify({ algorithm: "ed25519", publicKey: key.signingKey, message, signature });
  }

  /** Verifies and decodes a message. Undefined unless the author signed exactly this plaintext. */
  async verify({ header, signature, plaintext }: SignedPlaintext): Promise<Message | undefined> {
    const content = decode(messageContent, plaintext);
    const isIntact = equalBytes(this.client.hasher.sha256(plaintext), header.contentDigest);
    if (isRejection(content) || !isIntact || !(await this.isSigned({ header, signature }))) return undefined;
    return {
      id: bytesToHex(messageId(this.client, header)),
      header,
      signature,
      plaintext,
      body: content.body,
    };
  }

  /** Decrypts and verifies a message. Undefined if none of the keys opens the box, or the message is not authentic. */
  async open(sealed: Envelope, keys: readonly EncryptionKeyPair[]): Promise<Message | undefined> {
    const plaintext = await decryptBox(sealed, keys);
    return plaintext && (await this.verify({ ...sealed, plaintext }));
  }

  private keyOf({ author: participant, keyNumber: number }: MessageHeader): Promise<MessageKey | undefined> {
    const read = async () => {
      const latest = await this.client.get(messageKeys, participant);
      return latest?.number === number
        ? latest
        : await this.client.get(replacedMessageKeys, { participant, number });
    };
    const name = `${bytesToHex(participant)} ${number}`;
    const key = this.keys.get(name) ?? read();
    this.keys.set(name, key);
    return key;
  }
}
