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
import type { Chain } from "../../src/engine/module.ts";
import type { Op } from "../../src/modules/all.ts";
import { hasRole } from "../../src/modules/identity/guards.ts";
import { possessionDigest } from "../../src/modules/identity/key-registry.ts";
import { type Participant, participants, type Role } from "../../src/records/identity.ts";
import {
  type ParameterName,
  type ParameterValue,
  parameterOf,
  parameters,
} from "../../src/records/parameters.ts";
import { currencies } from "../../src/records/payments.ts";
import type { Keyspace } from "../../src/store/keyspace.ts";
import { signerOf } from "./keys.ts";
import type { WalkStore } from "./store.ts";

type Acct = Id<"acct">;
export type Entry<K, V> = readonly [key: K, value: V];

/** An operation, and the key that sends it. */
export interface Deed {
  readonly sender: Uint8Array;
  readonly op: Op;
}

/** Draws a deed that mostly goes through; nothing where the world has nothing to do it to. */
type Draw = (world: World) => Deed | undefined;

export interface SealedQuote {
  readonly unitPrice: Amount;
  readonly dueAt: Nanos;
  readonly salt: Uint8Array;
}

/** How often a machine's operations are drawn, and how: every operation has its line. */
export type Deeds<Kind extends Op["kind"]> = Readonly<Record<Kind, readonly [weight: number, draw: Draw]>>;

/** A point of small order: no key is that (W-26). */
const UNFIT_KEY = Uint8Array.of(1, ...new Uint8Array(31));

/**
 * What a walk knows of its ledger while it draws: the state as of the last block, everybody's keys, and the time of
 * the transaction that is being made. All chance comes from here.
 */
export class World {
  readonly prng: Prng;
  readonly store: WalkStore;
  readonly chain: Chain;
  now: Nanos;
  /** The height of the block that is being made, and its epoch. */
  height = 1;
  epoch = 0;
  /** What the walk is mostly about. */
  theme = 0;
  /** What only bidders know, by the digest that everybody sees. */
  readonly sealedQuotes = new Map<string, SealedQuote>();
  private made = 0;

  constructor(prng: Prng, store: WalkStore, chain: Chain, now: Nanos) {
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

  /** Some leaf of which this holds, if there is one. */
  some<K, V>(space: Keyspace<K, V>, holds: (value: V, key: K) => boolean): Entry<K, V> | undefined {
    const found = this.all(space).filter(([key, value]) => holds(value, key));
    return found.length === 0 ? undefined : this.pick(found);
  }

  /** Mostly one of which this holds; now and then any. */
  mostly<K, V>(space: Keyspace<K, V>, holds: (value: V, key: K) => boolean): Entry<K, V> | undefined {
    const all = this.all(space);
    const found = this.chance(0.1) ? all : all.filter(([key, value]) => holds(value, key));
    return found.length === 0 ? undefined : this.pick(found);
  }

  // Who there is.

  participant(id: Acct): Participant {
    return must(this.find(participants, id), "a participant");
  }

  /** The present key. */
  keyOf(id: Acct): Uint8Array {
    return this.participant(id).key;
  }

  /** Anybody; mostly one that may act. */
  anybody(): Acct {
    return must(
      this.mostly(participants, ({ status }) => status === "VERIFIED"),
      "a participant",
    )[0];
  }

  otherThan(id: Acct): Acct {
    const other = this.anybody();
    return equalBytes(other, id) && this.chance(0.95) ? this.otherThan(id) : other;
  }

  /** Mostly one with this role. */
  withRole(role: Role): Acct {
    const found = this.mostly(participants, (it) => it.status === "VERIFIED" && hasRole(it, role, this.now));
    return found === undefined ? this.anybody() : found[0];
  }

  /** By the present key of this participant. */
  by(id: Acct, op: Op): Deed {
    return { sender: this.keyOf(id), op };
  }

  // Values.

  /** Mostly new; now and then one that was used before, or one that nobody may have. */
  newKey(): Signer {
    if (this.chance(0.03) && this.made > 0) return signerOf(`walk ${this.prng.below(this.made)}`);
    this.made++;
    const signer = signerOf(`walk ${this.made - 1}`);
    return this.chance(0.01) ? { ...signer, publicKey: UNFIT_KEY } : signer;
  }

  /** I-2: a key and the proof that it is held, to serve this. */
  newKeyFor(
    owner: "participant" | "machine" | "session" | "validator",
    serves: Uint8Array,
  ): { readonly key: Uint8Array; readonly proof: Uint8Array } {
    const signer = this.newKey();
    return this.proven(signer, owner, serves);
  }

  proven(
    signer: Signer,
    owner: "participant" | "machine" | "session" | "validator",
    serves: Uint8Array,
  ): { readonly key: Uint8Array; readonly proof: Uint8Array } {
    const key = signer.publicKey;
    return { key, proof: signer.sign(possessionDigest(this.chain, owner, key, serves)) };
  }

  digest(): Digest {
    return toDigest(this.prng.bytes(32));
  }

  /** An id that nothing has. */
  noId<Kind extends IdKind>(kind: Kind): Id<Kind> {
    return toId(kind, this.prng.bytes(ID_BYTES));
  }

  /** A number beside one at which something ends, or some part of it. */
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

  /** Of so many minor units at most. */
  amountTo(most: number): Amount {
    return Amount.of(this.prng.between(1, most));
  }

  currency(): string {
    return this.pick(this.all(currencies))[0];
  }

  parameter<Name extends ParameterName>(name: Name): ParameterValue<Name> {
    const { number, defaultValue: standard } = parameterOf(name);
    const stored = this.find(parameters, number)?.value ?? standard;
    return stored as ParameterValue<Name>;
  }

  after(duration: bigint): Nanos {
    const time = this.now + duration;
    return Nanos.of(time < 0n ? 0n : time);
  }

  /** A deadline from a nanosecond to so long ahead; now and then just at a bound, or past it. */
  deadline(longest: bigint): Nanos {
    if (this.chance(0.1)) return this.after(this.pick([0n, 1n, -1n, longest, longest + 1n]));
    const scales = [SECOND, MINUTE, HOUR, DAY, 10n * DAY, 10n * DAY, 100n * DAY, 100n * DAY].filter(
      (it) => it < longest,
    );
    const scale = scales.length === 0 ? longest : this.pick(scales);
    const drawn = (scale * BigInt(this.prng.between(1, 999))) / 100n;
    return this.after(drawn > longest ? longest : drawn);
  }
}

export function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && equalBytes(a, b);
}
