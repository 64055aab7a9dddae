import { bytesToKey, type Digest, keyToBytes, type Txid } from "@touchmark/core";

/** A checksum over the set of bodies that are stored once a commit is durable. */
export interface BodiesChecksum {
  readonly count: number;
  /** The XOR of the first four bytes of each txid. */
  readonly xor: number;
}

/** A txid is a digest, so any four of its bytes are uniformly distributed. */
function txidPrefix(txid: Uint8Array): number {
  const [a = 0, b = 0, c = 0, d = 0] = txid;
  return (a << 24) | (b << 16) | (c << 8) | d;
}

/** N-31: the set of stored bodies. They have no positions, so only the checksum reveals a missing one. */
export class StoredBodies {
  private readonly keys: Set<string>;
  private xor = 0;

  constructor(keys: Iterable<string> = []) {
    this.keys = new Set(keys);
    for (const key of this.keys) this.xor ^= txidPrefix(keyToBytes(key));
  }

  get checksum(): BodiesChecksum {
    return { count: this.keys.size, xor: this.xor >>> 0 };
  }

  has(key: string): boolean {
    return this.keys.has(key);
  }

  add(key: string, txid: Txid): void {
    if (this.keys.has(key)) return;
    this.keys.add(key);
    this.xor ^= txidPrefix(txid);
  }

  /** Returns whether the body was in the set. */
  delete(key: string, txid: Txid): boolean {
    if (!this.keys.delete(key)) return false;
    this.xor ^= txidPrefix(txid);
    return true;
  }
}

interface CheckpointRefs {
  readonly position: number;
  readonly digests: readonly Digest[];
}

/** N-30: reference counts of checkpoint chunks, so that each chunk is stored only once. */
export class ChunkRefCounts {
  private checkpoints: CheckpointRefs[] = [];
  private readonly counts = new Map<string, number>();
  private readonly unreferenced = new Map<string, Digest>();

  /** Adds the references of the checkpoint at this position. Returns the chunks that must be stored. */
  retain(position: number, digests: readonly Digest[]): readonly Digest[] {
    this.checkpoints.push({ position, digests });
    return digests.filter((digest) => {
      const key = bytesToKey(digest);
      const counts = this.counts.get(key) ?? 0;
      this.counts.set(key, counts + 1);
      this.unreferenced.delete(key);
      return counts === 0;
    });
  }

  /** Removes the references of the checkpoints before this position. */
  releaseBefore(position: number): void {
    const released = this.checkpoints.filter((it) => it.position < position);
    this.checkpoints = this.checkpoints.filter((it) => it.position >= position);
    for (const { digests } of released) {
      for (const digest of digests) {
        const key = bytesToKey(digest);
        const counts = (this.counts.get(key) ?? 0) - 1;
        if (counts > 0) this.counts.set(key, counts);
        else {
          this.counts.delete(key);
          this.unreferenced.set(key, digest);
        }
      }
    }
  }

  /** Registers a chunk found during recovery, so that it is deleted if nothing refers to it. */
  registerStored(digest: Digest): void {
    const key = bytesToKey(digest);
    if (!this.counts.has(key)) this.unreferenced.set(key, digest);
  }

  get hasUnreferenced(): boolean {
    return this.unreferenced.size > 0;
  }

  /** Removes and returns up to `count` unreferenced chunks. */
  takeUnreferenced(count: number): readonly Digest[] {
    const taken: Digest[] = [];
    for (const [key, digest] of this.unreferenced) {
      if (taken.length === count) break;
      this.unreferenced.delete(key);
      taken.push(digest);
    }
    return taken;
  }
}
