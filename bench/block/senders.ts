import { type Prng, SECRET_KEY_BYTES, type Signer, secretKeyFromSeed } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";

/**
 * Whoever sends, as seeds in one piece of memory. A node has none of its clients' signers: a hundred thousand of them
 * would be a third of the heap whose cleaning is measured.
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
