import { hash } from "node:crypto";
import { bytesToKey, type Digest, hexToBytes, must, toDigest, u32ToBytes } from "@touchmark/core";
import type { Write } from "@touchmark/engine";

const SUM_BITS = 256;

function digestOf({ key, value }: Write): bigint {
  if (value === undefined) return 0n;
  return BigInt(`0x${hash("sha256", Buffer.concat([u32ToBytes(key.length), key, value]))}`);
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
    return toDigest(
      must(hexToBytes(BigInt.asUintN(SUM_BITS, this.sum).toString(16).padStart(64, "0")), "32 bytes"),
    );
  }

  update(writes: readonly Write[]): Digest {
    this.replaced = [];
    for (const write of writes) {
      const name = bytesToKey(write.key);
      this.replaced.push([name, this.replace(name, digestOf(write))]);
    }
    return this.root;
  }

  copy(): SumCommitment {
    const copy = new SumCommitment();
    copy.sum = this.sum;
    for (const [name, digest] of this.digests) copy.digests.set(name, digest);
    return copy;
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
    this.sum += after - before;
    return before;
  }
}
