import {
  bytesToHex,
  concatBytes,
  encode,
  equalBytes,
  type Hasher,
  isRejection,
  type Prng,
  type Schema,
} from "@touchmark/core";
import { decodeTransaction, type Envelope } from "@touchmark/engine";

/** Corrupted bytes, and whether they could still be a valid transaction. */
interface Mangled {
  readonly bytes: Uint8Array;
  readonly mayBeValid: boolean;
}

/** MessagePack encodes integers up to 127 in one byte. The two-byte uint8 form is not canonical. */
const UINT8 = 0xcc;
const SMALL_MAX = 0x7f;

function flipBit(prng: Prng, bytes: Uint8Array): Mangled {
  const copy = bytes.slice();
  const at = prng.below(copy.length);
  copy[at] = (copy[at] ?? 0) ^ (1 << prng.below(8));
  return { bytes: copy, mayBeValid: true };
}

/** Encodes a small integer in two bytes. */
function longInteger(prng: Prng, bytes: Uint8Array): Mangled {
  const small = [...bytes.keys()].filter((index) => (bytes[index] ?? UINT8) <= SMALL_MAX);
  const at = prng.pick(small);
  const longer = concatBytes(bytes.subarray(0, at), Uint8Array.of(UINT8), bytes.subarray(at));
  // If the byte was part of a key or digest, the insertion breaks a length instead.
  return { bytes: longer, mayBeValid: false };
}

function mangle(prng: Prng, bytes: Uint8Array): Mangled {
  switch (prng.below(5)) {
    case 0:
      return { bytes: bytes.slice(0, prng.below(bytes.length)), mayBeValid: false };
    case 1:
      return { bytes: concatBytes(bytes, prng.bytes(prng.between(1, 4))), mayBeValid: false };
    case 2:
      return longInteger(prng, bytes);
    case 3:
      return { bytes: prng.bytes(prng.between(1, 200)), mayBeValid: false };
    default:
      return flipBit(prng, bytes);
  }
}

export interface MalformedOutcome {
  /** The rejection code, or undefined if `bytes` decoded as a transaction. */
  readonly code: string | undefined;
  readonly bytes: Uint8Array;
  readonly violation: string | undefined;
}

/**
 * L-2: corrupts a transaction and checks that the decoder rejects it. A flipped bit may produce another valid
 * transaction, whose encoding must then be canonical.
 */
export function tryMalformed(
  prng: Prng,
  schema: Schema<Envelope>,
  hasher: Hasher,
  valid: Uint8Array,
): MalformedOutcome {
  const { bytes, mayBeValid } = mangle(prng, valid);
  const decoded = decodeTransaction(schema, hasher, bytes);
  if (isRejection(decoded)) return { code: decoded.code, bytes, violation: undefined };
  const isCanonical = equalBytes(encode(schema, decoded), bytes);
  const isAcceptable = mayBeValid && isCanonical;
  return {
    code: undefined,
    bytes,
    violation: isAcceptable ? undefined : `malformed bytes were decoded: ${bytesToHex(bytes)}`,
  };
}
