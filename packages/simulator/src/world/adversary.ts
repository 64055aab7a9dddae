import type {
  Chain,
  Committee,
  DigestSigner,
  Effect,
  Genesis,
  Input,
  Message,
  Params,
  ValidatorKey,
} from "@touchmark/consensus";
import type { Epoch, Nanos, Prng } from "@touchmark/core";
import type { SimTime } from "./time.ts";
import type { SimTransaction, TransactionRegistry } from "./transactions.ts";

/**
 * M-5: an adversary may sign for an ended epoch with all of its keys, as if every epoch had other validators.
 * Each ended epoch therefore has a retired quorum.
 */
interface RetiredKeys {
  readonly prng: Prng;
  /** The committees of the ended epochs, oldest first. */
  committees(): readonly Committee[];
  /** Whether the key is missing from the committee that follows them. */
  hasLeft(key: ValidatorKey): boolean;
  signerOf(key: ValidatorKey): DigestSigner;
  /** Reaches only correct hosts that have passed the end of the epoch. Nothing can protect the others. */
  send(to: readonly ValidatorKey[], forgery: Message, epoch: Epoch): void;
}

/** The capabilities of an adversary: its own key, its host's links and what it shares with colluders. */
export interface AdversaryContext {
  readonly chain: Chain;
  readonly params: Params;
  readonly genesis: Genesis;
  readonly key: ValidatorKey;
  readonly signer: DigestSigner;
  readonly prng: Prng;
  readonly retired: RetiredKeys;
  readonly pool: TransactionRegistry;
  /** 0, or 1 for a twin (a second host that runs the same key). */
  readonly twinIndex: number;
  /** Memory shared by all hosts that run this key. */
  readonly shared: Map<string, string>;
  committee(): Committee;
  /** All other validators and joiners. */
  peers(): readonly ValidatorKey[];
  /** Records an attack in the run's events. */
  reportAttack(description: string): void;
  /** Performs the effects after a delay. */
  later(delay: SimTime, effects: readonly Effect[]): void;
  /** The keys of all Byzantine hosts, including this one. */
  readonly colluders: readonly ValidatorKey[];
  /** Transactions created by any Byzantine host in this run, oldest first. */
  readonly colluderTransactions: readonly SimTransaction[];
  /** Creates a transaction as a client would and shares it with the colluders. */
  createTransaction(sender: Uint8Array, validUntil: Nanos, bytes: number): SimTransaction;
  /** Sends a transaction body to peers as if a client had submitted it here. */
  sendBody(transaction: SimTransaction, to: readonly ValidatorKey[]): void;
}

/**
 * A Byzantine strategy that wraps a real replica and may drop, alter or add to its effects. The resulting
 * effects still go through the host's disk and links.
 */
export interface Adversary {
  intercept(input: Input, effects: readonly Effect[]): readonly Effect[];
  /** Whether the host sends this transaction's body to the peer. */
  sendsBody?(transaction: SimTransaction, to: ValidatorKey): boolean;
}

export type CreateAdversary = (world: AdversaryContext) => Adversary;

export type Outgoing = Extract<Effect, { readonly kind: "send" | "broadcast" }>;

export function isOutgoing(effect: Effect): effect is Outgoing {
  return effect.kind === "send" || effect.kind === "broadcast";
}

/** The copy of a broadcast that is delivered to the sender. */
export function toSelf(world: AdversaryContext, message: Message): Effect {
  return { kind: "send", to: world.key, message };
}

export function toEach(peers: readonly ValidatorKey[], message: Message): Effect[] {
  return peers.map((to): Effect => ({ kind: "send", to, message }));
}

/** Splits the peers at random into two groups. Both are non-empty if there are at least two peers. */
export function splitPeers(world: AdversaryContext): {
  readonly first: readonly ValidatorKey[];
  readonly second: readonly ValidatorKey[];
} {
  const shuffled = world.prng.shuffle(world.peers());
  const size = Math.max(1, world.prng.below(Math.max(1, shuffled.length)));
  return { first: shuffled.slice(0, size), second: shuffled.slice(size) };
}
