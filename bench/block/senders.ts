import { type Prng, SECRET_KEY_BYTES, type Signer, secretKeyFromSeed } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";

/**
 * Sender keys, stored as seeds in one buffer. A node does not hold its clients' signers, and 100,000 signer
 * objects would make up a third of the heap and distort garbage collection.
 */
export class Senders {
  readonly length: number;
  private readonly seeds: Uint8Array;

  constructor(prng: Prng, length: number) {
    this.length = length;
    this.seeds = prng.bytes(length * SECRET_KEY_BYTES);
  }

  at(index: number): Signer | undefined {
    if (index >= this.length) return undefined;
    const seed = this.seeds.slice(index * SECRET_KEY_BYTES, (index + 1) * SECRET_KEY_BYTES);
    return nativeSigner(secretKeyFromSeed("ed25519", seed));
  }
}
