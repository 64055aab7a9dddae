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
import { decodeTransaction, type Envelope } from "../../src/engine/transaction.ts";

/** Bytes that nobody's encoder makes, and whether they could by chance be somebody's transaction all the same. */
interface Mangled {
  readonly bytes: Uint8Array;
  readonly mayBeGood: boolean;
}

/** MessagePack writes numbers up to 127 in one byte; this one in two is the same number, and not canonical. */
const UINT8 = 0xcc;
const SMALL_MAX = 0x7f;

function flipped(prng: Prng, bytes: Uint8Array): Mangled {
  const copy = bytes.slice();
  const at = prng.below(copy.length);
  copy[at] = (copy[at] ?? 0) ^ (1 << prng.below(8));
  return { bytes: copy, mayBeGood: true };
}

/** Some small number in two bytes instead of one. */
function longInteger(prng: Prng, bytes: Uint8Array): Mangled {
  const small = [...bytes.keys()].filter((place) => (bytes[place] ?? UINT8) <= SMALL_MAX);
  const at = prng.pick(small);
  const longer = concatBytes(bytes.subarray(0, at), Uint8Array.of(UINT8), bytes.subarray(at));
  // Inside of a key or digest the byte is no number: then a length is wrong further on.
  return { bytes: longer, mayBeGood: false };
}

function mangle(prng: Prng, bytes: Uint8Array): Mangled {
  switch (prng.below(5)) {
    case 0:
      return { bytes: bytes.slice(0, prng.below(bytes.length)), mayBeGood: false };
    case 1:
      return { bytes: concatBytes(bytes, prng.bytes(prng.between(1, 4))), mayBeGood: false };
    case 2:
      return longInteger(prng, bytes);
    case 3:
      return { bytes: prng.bytes(prng.between(1, 200)), mayBeGood: false };
    default:
      return flipped(prng, bytes);
  }
}

export interface MalformedOutcome {
  /** The code of the refusal; none where the bytes are a transaction after all, and then these are they. */
  readonly code: string | undefined;
  readonly bytes: Uint8Array;
  readonly violation: string | undefined;
}

/**
 * L-2: what isn't the one encoding of a transaction is refused before anything is ordered, so it can change nothing.
 * Where a flipped bit makes another transaction, that has one encoding too.
 */
export function tryMalformed(
  prng: Prng,
  schema: Schema<Envelope>,
  hasher: Hasher,
  good: Uint8Array,
): MalformedOutcome {
  const { bytes, mayBeGood } = mangle(prng, good);
  const decoded = decodeTransaction(schema, hasher, bytes);
  if (isRejection(decoded)) return { code: decoded.code, bytes, violation: undefined };
  const isCanonical = equalBytes(encode(schema, decoded), bytes);
  const isFair = mayBeGood && isCanonical;
  return {
    code: undefined,
    bytes,
    violation: isFair ? undefined : `these bytes decode: ${bytesToHex(bytes)}`,
  };
}
