import {
  assert,
  byteAt,
  concatBytes,
  decode,
  encode,
  integer,
  isRejection,
  type Schema,
} from "@touchmark/core";

const NUMBER_BYTES = 2;
const NUMBER_MAX = 0xffff;

/**
 * L-1: a keyspace is one kind of state entry. Its number prefixes every key in the store, and its schemas
 * encode the keys and values.
 */
export interface Keyspace<K, V> {
  readonly name: string;
  readonly number: number;
  readonly key: Schema<K>;
  readonly value: Schema<V>;
}

/** The number is permanent. The keyspace must also be listed in its module's manifest. */
export function keyspace<K, V>(
  name: string,
  number: number,
  key: Schema<K>,
  value: Schema<V>,
): Keyspace<K, V> {
  return { name, number, key, value };
}

/** The keyspace number (two bytes, big-endian) followed by the encoded key. */
export function storeKey<K>(space: Pick<Keyspace<K, unknown>, "number" | "key">, key: K): Uint8Array {
  return concatBytes(numberPrefix(space.number), encode(space.key, key));
}

export function numberPrefix(number: number): Uint8Array {
  assert(Number.isInteger(number) && number > 0 && number <= NUMBER_MAX, "a keyspace number must be a u16");
  return Uint8Array.of(number >> 8, number & 255);
}

export function numberOfKey(bytes: Uint8Array): number {
  assert(bytes.length > NUMBER_BYTES, "a store key must be longer than its keyspace number");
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
  return decodeStored(space.key, bytes.subarray(NUMBER_BYTES), `a key of ${space.name}`);
}

/** Typed read access to the state, provided by Context, Overlay and `viewOf`. */
export interface StateView {
  get<K, V>(space: Keyspace<K, V>, key: K): V | undefined;
}

/** The key of a keyspace that has a single entry. */
export const SINGLETON_SCHEMA = integer(0, 0);
export const SINGLETON_KEY = 0;
