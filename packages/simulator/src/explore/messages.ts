import { cutDigest, type Message, type SignedOnce, type Verified } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, isRejection } from "@touchmark/core";
import { fingerprint, hashKey } from "./fingerprint.ts";
import type { Fixture } from "./fixture.ts";

/**
 * A signed message from one sender. Messages that differ only in the signers of their certificates are
 * treated as equal.
 */
export interface SentMessage {
  readonly id: number;
  readonly sender: number;
  readonly message: SignedOnce;
  /** The message after signature and certificate verification (M-2). */
  readonly verified: Verified;
  /** M-1: the message's kind, height and view, together called its slot. See `slotOf`. */
  readonly slot: string;
  /** The signature, as a string. Two different signatures for one slot prove equivocation. */
  readonly signatureKey: string;
  /** Description for violation reports. */
  readonly text: string;
}

export function isSignedOnce(message: Message): message is SignedOnce {
  switch (message.kind) {
    case "preprepare":
    case "prepare":
    case "commit":
    case "final":
    case "viewChange":
    case "newView":
      return true;
    default:
      return false;
  }
}

/** M-1: names the slot for which a correct validator signs at most one message. */
export function slotOf(message: SignedOnce): string {
  switch (message.kind) {
    case "preprepare":
      return `preprepare ${message.cut.height}, view ${message.view}`;
    case "prepare":
    case "commit":
      return `${message.kind} ${message.height}, view ${message.view}`;
    case "final":
      return `final ${message.height}${message.view === undefined ? "" : `, view ${message.view}`}`;
    case "viewChange":
    case "newView":
      return `${message.kind}, view ${message.view}`;
  }
}

/** Keeps one `SentMessage` object for each distinct signed message that the model checker sees. */
export class MessageTable {
  private readonly fixture: Fixture;
  private readonly byText = new Map<string, SentMessage>();

  constructor(fixture: Fixture) {
    this.fixture = fixture;
  }

  /** Returns undefined for requests, responses and batches, which the model checker does not deliver. */
  find(sender: number, message: Message): SentMessage | undefined {
    return isSignedOnce(message) ? this.intern(sender, message) : undefined;
  }

  intern(sender: number, message: SignedOnce): SentMessage {
    const key = hashKey(`${sender}${fingerprint(message)}`);
    const known = this.byText.get(key);
    if (known !== undefined) return known;
    const verified = this.fixture.verifier.verify(message);
    if (isRejection(verified)) {
      throw new Error(`A message from replica ${sender} failed verification: ${verified.code}`);
    }
    const slot = slotOf(message);
    const signatureKey = bytesToKey(message.signature);
    const text = `${slot} by ${sender}: ${this.detailOf(message)}`;
    const sent: SentMessage = { id: this.byText.size, sender, message, verified, slot, signatureKey, text };
    this.byText.set(key, sent);
    return sent;
  }

  private detailOf(message: SignedOnce): string {
    switch (message.kind) {
      case "preprepare":
        return `cut ${shortOf(cutDigest(this.fixture.chain, message.epoch, message.cut))}`;
      case "prepare":
      case "commit":
      case "final":
        return `cut ${shortOf(message.digest)}`;
      case "viewChange": {
        const certificates = message.prepared.map(
          ({ certificate: it }) => `PC ${it.height} of view ${it.view} on ${shortOf(it.digest)}`,
        );
        const finality = message.finality === undefined ? [] : [`FC ${message.finality.height}`];
        return [...finality, ...certificates].join(", ") || "no certificates";
      }
      case "newView":
        return (
          message.chosen.map((it) => `${it.height} is ${shortOf(it.digest)}`).join(", ") || "nothing chosen"
        );
    }
  }
}

const NAME_LENGTH = 6;

function shortOf(digest: Uint8Array): string {
  return bytesToHex(digest).slice(0, NAME_LENGTH);
}
