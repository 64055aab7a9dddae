import {
  Amount,
  DAY,
  type Digest,
  equalBytes,
  HOUR,
  ID_BYTES,
  type Id,
  type IdKind,
  MINUTE,
  must,
  Nanos,
  type Prng,
  Quantity,
  SECOND,
  type Signer,
  toDigest,
  toId,
} from "@touchmark/core";
import {
  type Chain,
  currencies,
  hasRole,
  type Keyspace,
  type ParameterName,
  type ParameterValue,
  type Participant,
  parameters,
  participants,
  possessionDigest,
  type Role,
} from "@touchmark/engine";
import type { DecodedStore } from "@touchmark/engine/testing";
import type { Op } from "../../src/ledger/ledger.ts";
import { parameterOf } from "../../src/records/all.ts";
import type { PieceTree } from "../../src/shared/stock/piece-tokens.ts";
import { signerOf } from "./keys.ts";
import type { ActionPicker } from "./themes/picker.ts";

type Acct = Id<"acct">;
export type Entry<K, V> = readonly [key: K, value: V];

/** An operation and the key that sends it. */
export interface WalkAction {
  readonly sender: Uint8Array;
  readonly op: Op;
}

/** Draws an action that usually succeeds. Returns undefined if the state has nothing to apply it to. */
type Draw = (world: World) => WalkAction | undefined;

export interface SealedQuote {
  readonly unitPrice: Amount;
  readonly dueAt: Nanos;
  readonly salt: Uint8Array;
}

/** The relative weight and the generator of each operation. */
export type ActionTable<Kind extends Op["kind"]> = Readonly<
  Record<Kind, readonly [weight: number, draw: Draw]>
>;

/** A small-order point, which must be refused as a key (W-26). */
const INVALID_KEY = Uint8Array.of(1, ...new Uint8Array(31));

/**
 * What action generators work with: the state after the last block, the signing keys, the time of the
 * transaction being generated, and the source of randomness.
 */
export class World {
  readonly prng: Prng;
  readonly store: DecodedStore;
  readonly chain: Chain;
  now: Nanos;
  /** The height and epoch of the block being generated. */
  height = 1;
  epoch = 0;
  /** Selects the modules that the walk concentrates on. */
  theme = 0;
  /** If set, the walk draws only these actions. */
  focus: ActionPicker | undefined;
  /** Sealed quotes by commitment, saved for the reveal. */
  readonly sealedQuotes = new Map<string, SealedQuote>();
  /** The trees of serialised batches by seed, saved for conversions. */
  readonly pieceTrees = new Map<string, PieceTree>();
  private keyCount = 0;

  constructor(prng: Prng, store: DecodedStore, chain: Chain, now: Nanos) {
    this.prng = prng;
    this.store = store;
    this.chain = chain;
    this.now = now;
  }

  all<K, V>(space: Keyspace<K, V>): readonly Entry<K, V>[] {
    return this.store.all(space);
  }

  find<K, V>(space: Keyspace<K, V>, key: K): V | undefined {
    return this.store.find(space, key);
  }

  chance(probability: number): boolean {
    return this.prng.chance(probability);
  }

  pick<T>(items: readonly T[]): T {
    return this.prng.pick(items);
  }

  /** Picks a random matching entry, if there is one. */
  pickMatching<K, V>(space: Keyspace<K, V>, matches: (value: V, key: K) => boolean): Entry<K, V> | undefined {
    const found = this.all(space).filter(([key, value]) => matches(value, key));
    return found.length === 0 ? undefined : this.pick(found);
  }

  /** Like `pickMatching`, but one time in ten ignores the predicate, to provoke refusals. */
  pickLikely<K, V>(space: Keyspace<K, V>, matches: (value: V, key: K) => boolean): Entry<K, V> | undefined {
    const all = this.all(space);
    const found = this.chance(0.1) ? all : all.filter(([key, value]) => matches(value, key));
    return found.length === 0 ? undefined : this.pick(found);
  }

  // Participants

  participant(id: Acct): Participant {
    return must(this.find(participants, id), "a participant");
  }

  /** The participant's current signing key. */
  keyOf(id: Acct): Uint8Array {
    return this.participant(id).key;
  }

  /** Picks a participant, usually a verified one. */
  anyParticipant(): Acct {
    return must(
      this.pickLikely(participants, ({ status }) => status === "VERIFIED"),
      "a participant",
    )[0];
  }

  otherThan(id: Acct): Acct {
    const other = this.anyParticipant();
    return equalBytes(other, id) && this.chance(0.95) ? this.otherThan(id) : other;
  }

  /** Picks a participant, usually a verified one with this role. */
  withRole(role: Role): Acct {
    const found = this.pickLikely(
      participants,
      (it) => it.status === "VERIFIED" && hasRole(it, role, this.now),
    );
    return found === undefined ? this.anyParticipant() : found[0];
  }

  /** Sends the operation with the participant's current key. */
  by(id: Acct, op: Op): WalkAction {
    return { sender: this.keyOf(id), op };
  }

  // Values

  /** Usually a new key. Sometimes a used or invalid one. */
  newKey(): Signer {
    if (this.chance(0.03) && this.keyCount > 0) return signerOf(`walk ${this.prng.below(this.keyCount)}`);
    this.keyCount++;
    const signer = signerOf(`walk ${this.keyCount - 1}`);
    return this.chance(0.01) ? { ...signer, publicKey: INVALID_KEY } : signer;
  }

  /** I-2: a new key and its proof of possession for this binding. */
  newKeyFor(
    owner: "participant" | "machine" | "session" | "validator" | "device",
    binding: Uint8Array,
  ): { readonly key: Uint8Array; readonly proof: Uint8Array } {
    const signer = this.newKey();
    return this.provePossession(signer, owner, binding);
  }

  provePossession(
    signer: Signer,
    owner: "participant" | "machine" | "session" | "validator" | "device",
    binding: Uint8Array,
  ): { readonly key: Uint8Array; readonly proof: Uint8Array } {
    const key = signer.publicKey;
    return { key, proof: signer.sign(possessionDigest(this.chain, owner, key, binding)) };
  }

  digest(): Digest {
    return toDigest(this.prng.bytes(32));
  }

  /** A random id that no entity has. */
  unknownId<Kind extends IdKind>(kind: Kind): Id<Kind> {
    return toId(kind, this.prng.bytes(ID_BYTES));
  }

  /** Usually the limit `value` or a fraction of it. Sometimes 0, off by one, or the largest safe integer. */
  near(value: number): number {
    const near = [value, value, Math.ceil(value / 2), Math.ceil(value / 3), 1];
    const far = [0, value + 1, value - 1, Number.MAX_SAFE_INTEGER];
    const drawn = this.pick(this.chance(0.85) ? near : far);
    return Math.min(Math.max(drawn, 0), Number.MAX_SAFE_INTEGER);
  }

  amountNear(value: number): Amount {
    return Amount.of(this.near(value));
  }

  quantityNear(value: number): Quantity {
    return Quantity.of(this.near(value));
  }

  /** An amount from 1 to `max`. */
  amountUpTo(max: number): Amount {
    return Amount.of(this.prng.between(1, max));
  }

  currency(): string {
    return this.pick(this.all(currencies))[0];
  }

  parameter<Name extends ParameterName>(name: Name): ParameterValue<Name> {
    const { number, defaultValue } = parameterOf(name);
    const stored = this.find(parameters, number)?.value ?? defaultValue;
    return stored as ParameterValue<Name>;
  }

  after(duration: bigint): Nanos {
    const time = this.now + duration;
    return Nanos.of(time < 0n ? 0n : time);
  }

  /** A deadline up to `maxTerm` from now. Sometimes at a limit or just past it. */
  deadline(maxTerm: bigint): Nanos {
    if (this.chance(0.1)) return this.after(this.pick([0n, 1n, -1n, maxTerm, maxTerm + 1n]));
    const scales = [SECOND, MINUTE, HOUR, DAY, 10n * DAY, 10n * DAY, 100n * DAY, 100n * DAY].filter(
      (it) => it < maxTerm,
    );
    const scale = scales.length === 0 ? maxTerm : this.pick(scales);
    const drawn = (scale * BigInt(this.prng.between(1, 999))) / 100n;
    return this.after(drawn > maxTerm ? maxTerm : drawn);
  }
}

export function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && equalBytes(a, b);
}
