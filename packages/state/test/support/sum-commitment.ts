import {
  bytesToHex,
  bytesToKey,
  concatBytes,
  type Digest,
  hexToBytes,
  must,
  toDigest,
  u32ToBytes,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { Write } from "../../src/store/store.ts";

const MODULUS = 1n << 256n;

function number(bytes: Uint8Array): bigint {
  return BigInt(`0x${bytesToHex(bytes)}`);
}

/**
 * A state root for tests: the sum of the entries' digests. It is independent of write order and shares no
 * code with the Merkle tree.
 */
export class SumCommitment {
  private sum = 0n;
  private readonly digests = new Map<string, bigint>();
  /** The digests that the last update replaced. 0 stands for an absent entry. */
  private replaced: (readonly [string, bigint])[] = [];

  get root(): Digest {
    return toDigest(must(hexToBytes(this.sum.toString(16).padStart(64, "0")), "32 bytes"));
  }

  update(writes: readonly Write[]): Digest {
    this.replaced = [];
    for (const { key, value } of writes) {
      const name = bytesToKey(key);
      const after =
        value === undefined
          ? 0n
          : number(nativeHasher.sha256(concatBytes(u32ToBytes(key.length), key, value)));
      this.replaced.push([name, this.replace(name, after)]);
    }
    return this.root;
  }

  undo(): void {
    for (const [name, digest] of this.replaced.splice(0)) this.replace(name, digest);
  }

  /** The sum has no salts. */
  resalt(): void {}

  private replace(name: string, after: bigint): bigint {
    const before = this.digests.get(name) ?? 0n;
    if (after === 0n) this.digests.delete(name);
    else this.digests.set(name, after);
    this.sum = (this.sum - before + after + MODULUS) % MODULUS;
    return before;
  }
}
