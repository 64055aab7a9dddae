/**
 * Reduces a replica's state to a string, so that the model checker can merge equivalent states. The checker
 * runs short *schedules*: sequences of *phases*, each of which delivers one round of messages.
 */
import { OrderEngine, TransactionTable } from "@touchmark/consensus";
import {
  Archive,
  Ballot,
  Complaints,
  FinalBallot,
  Inclusion,
  Instance,
  Lane,
  OpenChain,
  Outbox,
  Pacemaker,
  PeerClocks,
  ReplicaState,
  Requests,
  Resend,
  Sightings,
  Stragglers,
  TransactionRecord,
  ViewChanger,
  WalRecovery,
} from "@touchmark/consensus/internal";
import { bytesToKey, type Digest, utf8ToBytes } from "@touchmark/core";
import { simHasher } from "../world/crypto.ts";

/**
 * Replica components that are ignored when comparing states, because they cannot affect a vote or certificate
 * in the explored schedules. Replaying sampled schedules tests this assumption.
 *
 * - Vote tallies and signer lists: a quorum's result is stored elsewhere, and no later phase adds votes.
 * - Sending, requesting and archiving: those messages are not delivered here.
 * - Order and bodies: they follow from the cuts and lanes, which are compared.
 * - Recovery state: the WAL itself is compared whenever a restart is possible.
 * - Censorship and slow-leader checks (V-2, P-8): schedules are too short to trigger them.
 * - View deadlines (P-5): every running timer fires before the next view.
 */
const IGNORED_CLASSES = [
  Archive,
  Ballot,
  Complaints,
  Inclusion,
  OrderEngine,
  Outbox,
  PeerClocks,
  Requests,
  Resend,
  WalRecovery,
  Sightings,
  Stragglers,
  TransactionTable,
] as const;
const IGNORED_FIELDS: ReadonlySet<string> = new Set([
  "baseRules",
  "body",
  "chain",
  "config",
  "snapshotFetch",
  "members",
  "now",
  "ownFinals",
  "params",
  "persisted",
  "rules",
  "signature",
  "signer",
  "signers",
  "start",
  "wakeAt",
]);
/**
 * Fields that hold view change messages. The messages all arrive in one phase. Afterwards only the outcome of
 * the view change matters, so these fields are ignored.
 */
const IGNORED_VIEW_FIELDS: ReadonlySet<string> = new Set([
  "accepted",
  "claims",
  "ownNewView",
  "ownViewChange",
]);

function isIgnored(value: object): boolean {
  return IGNORED_CLASSES.some((kind) => value instanceof kind);
}

/** Serializes a value canonically. Empty parts produce no output. */
class Serializer {
  private readonly seen = new Set<object>();
  /** The replica's current view. Set when its `ReplicaState` is visited, which happens first. */
  private view = 0;

  text(value: unknown): string {
    switch (typeof value) {
      case "undefined":
      case "function":
        return "";
      case "object":
        return value === null ? "" : this.objectText(value);
      case "string":
        return `'${value}`;
      case "bigint":
        return `${value}n`;
      default:
        return String(value);
    }
  }

  /**
   * The text of an object within the fingerprint. Some classes are reduced to a few fields, so that more
   * states merge.
   */
  private objectText(value: object): string {
    if (value instanceof Uint8Array) return `x${bytesToKey(value)}`;
    if (value instanceof TransactionRecord) return `t${bytesToKey(value.txid)}`;
    if (value instanceof Lane) return `l${bytesToKey(value.key)}${value.settled.key}${value.newest.key}`;
    if (value instanceof Pacemaker) return value.deadlineAt === undefined ? "" : "runs";
    // P-11: the views of the FINAL votes decide whether the replica sends a plain one.
    if (value instanceof FinalBallot) {
      return this.listText(value.signedByAtLeast(1).map((it) => `${it.view}`));
    }

    if (isIgnored(value)) return "";
    if (value instanceof Map) return this.mapText([...value]);
    if (value instanceof Set) return this.listText([...value].map((it) => this.text(it)));
    if (Array.isArray(value)) return value.length === 0 ? "" : `[${value.map((it) => this.text(it)).join()}]`;

    // Class instances refer to each other, so each is written only once. Plain data is written wherever it
    // occurs.
    if (Object.getPrototypeOf(value) !== Object.prototype) {
      if (this.seen.has(value)) return "";
      this.seen.add(value);
      if (value instanceof ReplicaState) this.view = value.view;
    }
    return value instanceof OpenChain ? this.openText(value) : this.fieldsText(value);
  }

  /** Sorted, because insertion order affects only the order of sends. */
  private listText(parts: readonly string[]): string {
    const filled = parts.filter((it) => it !== "").sort();
    return filled.length === 0 ? "" : `{${filled.join()}}`;
  }

  /** Visits primitive keys in sorted order, so that the output does not depend on insertion order. */
  private mapText(entries: readonly (readonly [unknown, unknown])[]): string {
    const sorted = entries
      .map(([key, value]) => ({ key, value, name: typeof key === "object" ? "" : String(key) }))
      .sort((a, b) => {
        if (a.name === b.name) return 0;
        return a.name < b.name ? -1 : 1;
      });
    return this.listText(sorted.map(({ key, value }) => this.entryText(key, value)));
  }

  private entryText(key: unknown, value: unknown): string {
    const text = this.text(value);
    return text === "" ? "" : `${this.text(key)}:${text}`;
  }

  private fieldsText(value: object): string {
    const parts: string[] = [];
    for (const [name, field] of Object.entries<unknown>({ ...value })) {
      const text = this.fieldText(value, name, field);
      if (text !== "") parts.push(`${name}=${text}`);
    }
    return parts.length === 0 ? "" : `(${parts.join()})`;
  }

  private fieldText(owner: object, name: string, field: unknown): string {
    if (IGNORED_FIELDS.has(name)) return "";
    if (owner instanceof Instance) return this.instanceText(name, field);
    if (owner instanceof ViewChanger && IGNORED_VIEW_FIELDS.has(name)) return "";
    return this.text(field);
  }

  /** P-1: proposals and votes of earlier views no longer matter. Their certificates are stored separately. */
  private instanceText(name: string, field: unknown): string {
    // Omit the height, which is already the map key, so that a height without votes produces no output.
    if (name === "height") return "";
    if (name === "preparedIn" || name === "committedIn") return field === this.view ? name : "";
    if (name !== "proposals" || !(field instanceof Map)) return this.text(field);
    return this.listText([...field.values()].map((it) => (this.isOfView(it) ? this.text(it) : "")));
  }

  private isOfView(proposal: unknown): boolean {
    if (typeof proposal !== "object" || proposal === null || !("message" in proposal)) return false;
    const { message } = proposal;
    return (
      typeof message === "object" &&
      message !== null &&
      "view" in message &&
      Number(message.view) >= this.view
    );
  }

  /** Writes only the digests of the cuts that are not final yet, because a digest determines its cut. */
  private openText(open: OpenChain): string {
    const cuts: string[] = [];
    for (const [name, field] of Object.entries<unknown>({ ...open })) {
      if (name === "cuts" && field instanceof Map) cuts.push(...[...field.keys()].map(String));
    }
    return this.listText(cuts);
  }
}

/** A canonical string. Values with equal fingerprints are equal apart from the ignored parts. */
export function fingerprint(value: unknown): string {
  return new Serializer().text(value);
}

/** Hashes a fingerprint into a short map key. */
export function hashKey(text: string): string {
  const digest: Digest = simHasher.sha256(utf8ToBytes(text));
  return bytesToKey(digest);
}
