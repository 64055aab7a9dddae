/**
 * Remembers recent key hashes. A block reads an entry before it writes it, and a blinded key takes two hashes (T-19).
 * Each key has one slot, so a sender who picks colliding keys only causes those hashes to be computed again.
 */
import { byteAt, DIGEST_BYTES } from "@touchmark/core";
import { type KeyHash, toKeyHash } from "./digest.ts";

/** The slots take 1.5 MiB. */
const SLOT_BITS = 14;
/** Longer keys are rare, and are not cached. */
const CACHED_KEY_BYTES_MAX = 63;
/** A slot has the key hash, the key's length and the key. The length of an unused slot is zero. */
const LENGTH_AT = DIGEST_BYTES;
const KEY_AT = DIGEST_BYTES + 1;
const SLOT_BYTES = KEY_AT + CACHED_KEY_BYTES_MAX;
/** 2³² divided by the golden ratio. Multiplying by it mixes every bit into the high bits. */
const MIXER = 0x9e37_79b1;

type KeyHasher = (key: Uint8Array, spare: Uint8Array) => KeyHash;

function slotOf(key: Uint8Array): number {
  let mixed = 0;
  for (let i = 0; i < key.length; i++) mixed = Math.imul(mixed ^ byteAt(key, i), MIXER);
  return mixed >>> (32 - SLOT_BITS);
}

export class PositionCache {
  readonly #compute: KeyHasher;
  readonly #slots = new Uint8Array(SLOT_BYTES << SLOT_BITS);
  readonly #result = new Uint8Array(DIGEST_BYTES);

  constructor(compute: KeyHasher) {
    this.#compute = compute;
  }

  /** The next call may overwrite the result. */
  get(key: Uint8Array): KeyHash {
    const slots = this.#slots;
    const result = this.#result;
    if (key.length === 0 || key.length > CACHED_KEY_BYTES_MAX) return this.#compute(key, result);
    const at = slotOf(key) * SLOT_BYTES;
    if (this.#hasKey(at, key)) {
      for (let i = 0; i < DIGEST_BYTES; i++) result[i] = slots[at + i] ?? 0;
      return toKeyHash(result);
    }
    const position = this.#compute(key, result);
    slots.set(position, at);
    slots[at + LENGTH_AT] = key.length;
    slots.set(key, at + KEY_AT);
    return position;
  }

  #hasKey(at: number, key: Uint8Array): boolean {
    const slots = this.#slots;
    if (slots[at + LENGTH_AT] !== key.length) return false;
    for (let i = 0; i < key.length; i++) if (slots[at + KEY_AT + i] !== key[i]) return false;
    return true;
  }
}
