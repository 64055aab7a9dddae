/** Field schemas that several modules use. */
import {
  assert,
  binary,
  byteAt,
  bytesToHex,
  Duration,
  integer,
  must,
  Nanos,
  type Schema,
  text,
  tuple,
  type ValueOf,
  where,
} from "@touchmark/core";

/**
 * An enum, encoded as the 1-based position of the name. Positions are part of the wire format: append new
 * names and never reorder them.
 */
export function choice<const Name extends string>(names: readonly Name[]): Schema<Name> {
  assert(
    names.length > 0 && new Set(names).size === names.length,
    "a choice must have at least one name and no duplicates",
  );
  const position = integer(1, names.length);
  const positions = new Map<unknown, number>(names.map((name, i) => [name, i + 1]));
  return {
    maxBytes: position.maxBytes,
    shape: { kind: "choice", names },
    read: (reader) => must(names[position.read(reader) - 1], "the name of a choice"),
    // An unknown name maps to 0, which the integer bounds reject.
    write: (writer, value) => position.write(writer, positions.get(value) ?? 0),
  };
}

/** The basis points of a whole. */
export const BPS = 10_000;

/** A currency code has 1 to 12 uppercase letters and digits, with dots and hyphens allowed inside. */
const CODE = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;
const CODE_BYTES_MAX = 12;

/** A payment encodes its currency code several times, and the pattern takes longer than the encoding. */
let lastValidCode: string | undefined;

export function isCurrencyCode(code: string): boolean {
  if (code === lastValidCode) return true;
  const isValid = CODE.test(code);
  if (isValid) lastValidCode = code;
  return isValid;
}

export const currencyCode = where(text(1, CODE_BYTES_MAX), isCurrencyCode);

/** An ISO 3166-1 alpha-2 code. */
export const countryCode = where(text(2, 2), (code) => /^[A-Z]{2}$/.test(code));

const CHAIN_NAME = /^[a-z][a-z0-9-]{1,30}[a-z0-9]$/;
export const chainName = where(text(3, 32), (name) => CHAIN_NAME.test(name));

export const countSchema = integer(0, Number.MAX_SAFE_INTEGER);

/** A measured value, which may be negative. */
export const measureSchema = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);

/** An X25519 public key. It encrypts and never signs. */
export const encryptionKeySchema = binary(32);

/** Every encoding of an X25519 point of small order, with the unused top bit cleared (RFC 7748). */
const SMALL_ORDER_KEYS: readonly string[] = [
  "0000000000000000000000000000000000000000000000000000000000000000",
  "0100000000000000000000000000000000000000000000000000000000000000",
  "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
  "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
  "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
];

/** F-4: false for a key whose shared secret is always zero. Encryption libraries reject such keys. */
export function isUsableEncryptionKey(key: Uint8Array): boolean {
  return !SMALL_ORDER_KEYS.includes(bytesToHex(key.with(31, byteAt(key, 31) & 0x7f)));
}

// L-55, I-16: a leaky bucket whose level is measured in time. A charge adds the time that the rate needs to earn
// it, and the level then falls by one second per second.

/** The level just after the latest charge, with the time and the rate of that charge. */
export const rateUsage = tuple({ level: Duration.schema, at: Nanos.schema, rate: countSchema });
export type RateUsage = ValueOf<typeof rateUsage>;

/**
 * A raised rate earns the earlier charges sooner, so it lowers the level at once. A lowered rate does not raise
 * the level, because that would block a participant for charges that were within its limit.
 */
export function levelAt(usage: RateUsage | undefined, rate: number, now: bigint): bigint {
  if (usage === undefined) return 0n;
  const charged = rate > usage.rate ? (usage.level * BigInt(usage.rate)) / BigInt(rate) : usage.level;
  const elapsed = now > usage.at ? now - usage.at : 0n;
  return charged > elapsed ? charged - elapsed : 0n;
}

export function withCharge(
  usage: RateUsage | undefined,
  rate: number,
  charge: bigint,
  now: Nanos,
): RateUsage {
  const level = levelAt(usage, rate, now) + charge;
  return { level: level < Duration.max ? Duration.of(level) : Duration.max, at: now, rate };
}

/** The longest name of a unit of measure. */
export const UNIT_NAME_BYTES_MAX = 16;
