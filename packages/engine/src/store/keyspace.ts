import {
  assert,
  byteAt,
  type CodecCode,
  concatBytes,
  copyBytes,
  decode,
  encode,
  type Id,
  integer,
  isRejection,
  type Nanos,
  type Result,
  reject,
  type Schema,
} from "@touchmark/core";
import { BLINDED_MARKER, isBlindedKey, KEYSPACE_NUMBER_BYTES } from "../merkle/digest.ts";
import { encodePooled } from "./pooled-encoding.ts";

const NUMBER_MAX = 0xffff;

type Position = "plain" | "blinded";
type KeyFormat<K> = Pick<Keyspace<K, unknown>, "number" | "key" | "position">;

/**
 * L-1: a keyspace is one kind of state entry. Its number prefixes every key in the store, and its schemas
 * encode the keys and values.
 */
export interface Keyspace<K, V> {
  readonly name: string;
  readonly number: number;
  readonly key: Schema<K>;
  /** T-19: "blinded" hides from other proofs whether an entry exists, but its absence cannot be proven. */
  readonly position?: Position;
  readonly value: Schema<V>;
  readonly visibility: Visibility<Entry<K, V>>;
  readonly projections?: readonly Projection<V>[];
}

/** L-36: a second keyspace with the same keys, whose values the engine derives from this keyspace's values. */
export interface Projection<V> {
  readonly number: number;
  encode(value: V): Uint8Array;
}

/** A key with its value, which is undefined if the entry is absent. */
export interface Entry<K, V> {
  readonly key: K;
  readonly value: V | undefined;
}

/**
 * L-37: who may read a state entry or an event through a node in members mode. `public` needs no sign-in.
 * `label` needs only the entry's unguessable key, which no list or feed reveals.
 * `members` are verified businesses and their staff, and `operator` needs an API key. It never affects execution.
 */
export type Visibility<Subject> = Audience | Parties<Subject> | "operator";

/** Readers that need not be parties. */
export type Audience = "public" | "label" | "members";

/** Restricts a subject to some participants and the node's operator. */
export interface Parties<Subject> {
  /** The parties in prose, for docs/reference/visibility.md. */
  readonly who: string;
  /** A pure function. It must not throw if the subject refers to a record that does not exist. */
  includes(member: Member, subject: Subject): boolean;
  /** The other readers of some subjects. `when` says which subjects, as in "if it is published", or is empty for all. */
  readonly shared?: {
    readonly when: Readonly<Partial<Record<Audience, string>>>;
    audience(state: StateView, subject: Subject): Audience | undefined;
  };
}

/** A signed-in participant, with the state and the time at which its access is decided. */
export interface Member {
  readonly id: Id<"acct">;
  readonly state: StateView;
  readonly now: Nanos;
  /** Set for a verified business and its staff. Any other account reads only public data and its own records. */
  readonly isBusiness?: boolean;
}

/** The number and position are permanent. The keyspace must also be listed in its module's manifest. */
export function keyspace<K, V>(
  name: string,
  number: number,
  key: Schema<K>,
  value: Schema<V>,
  visibility: NoInfer<Visibility<Entry<K, V>>>,
  position: Position = "plain",
): Keyspace<K, V> {
  return { name, number, key, value, visibility, position };
}

/** L-36: publishes part of each record in `target`. Modules must not read or write `target` themselves. */
export function withProjection<K, V, P>(
  space: Keyspace<K, V>,
  target: Keyspace<K, P>,
  project: (value: V) => NoInfer<P>,
): Keyspace<K, V> {
  assert(target.position !== "blinded", `the projection ${target.name} must not be blinded`);
  assert(space.key === target.key, `${target.name} must have the key schema of ${space.name}`);
  const projection = {
    number: target.number,
    encode: (value: V) => encodePooled(target.value, project(value)),
  };
  return { ...space, projections: [...(space.projections ?? []), projection] };
}

/** The key of the projection's entry for the record with this store key. */
export function projectedKey({ number }: Pick<Projection<unknown>, "number">, key: Uint8Array): Uint8Array {
  // A projection is never blinded, so the copy is shorter by the marker. The new number replaces its first bytes.
  const projected = copyBytes(key, Number(isBlindedKey(key)), key.length);
  projected[0] = number >> 8;
  projected[1] = number & 255;
  return projected;
}

export function storeKey<K>(space: KeyFormat<K>, key: K): Uint8Array {
  return concatBytes(storeKeyPrefix(space), encode(space.key, key));
}

/** The keyspace number (two bytes, big-endian), and the marker if the keyspace is blinded. */
export function storeKeyPrefix({ number, position }: KeyFormat<unknown>): Uint8Array {
  const prefix = numberPrefix(number);
  return position === "blinded" ? Uint8Array.of(...prefix, BLINDED_MARKER) : prefix;
}

function encodedKeyOf(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(KEYSPACE_NUMBER_BYTES + Number(isBlindedKey(bytes)));
}

/** For an untrusted store key. Without its marker, the key of an existing entry would be provably absent. */
export function decodeStoreKey<K>(space: KeyFormat<K>, bytes: Uint8Array): Result<K, CodecCode> {
  if (isBlindedKey(bytes) !== (space.position === "blinded")) return reject("CODEC_TYPE");
  return decode(space.key, encodedKeyOf(bytes));
}

export function numberPrefix(number: number): Uint8Array {
  assert(Number.isInteger(number) && number > 0 && number <= NUMBER_MAX, "a keyspace number must be a u16");
  return Uint8Array.of(number >> 8, number & 255);
}

export function numberOfKey(bytes: Uint8Array): number {
  assert(bytes.length > KEYSPACE_NUMBER_BYTES, "a store key must be longer than its keyspace number");
  return byteAt(bytes, 0) * 256 + byteAt(bytes, 1);
}

/** Decodes bytes that the ledger wrote itself. A failure means disk corruption or a bug. */
export function decodeStored<T>(schema: Schema<T>, bytes: Uint8Array, label: string): T {
  const value = decode(schema, bytes);
  assert(!isRejection(value), `${label} in the store does not decode`);
  return value;
}

export function keyOf<K>(space: Keyspace<K, unknown>, bytes: Uint8Array): K {
  assert(numberOfKey(bytes) === space.number, `a key of ${space.name} must start with its number`);
  return decodeStored(space.key, encodedKeyOf(bytes), `a key of ${space.name}`);
}

/** Typed read access to the state, provided by Context, Overlay and `viewOf`. */
export interface StateView {
  get<K, V>(space: Keyspace<K, V>, key: K): V | undefined;
}

/** The key of a keyspace that has a single entry. */
export const SINGLETON_SCHEMA = integer(0, 0);
export const SINGLETON_KEY = 0;
