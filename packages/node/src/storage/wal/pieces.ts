import { bytesToKey, type Digest } from "@touchmark/core";

interface Naming {
  readonly place: number;
  readonly digests: readonly Digest[];
}

/** N-30: which checkpoints name which pieces. Each is stored once, and for as long as one of them names it. */
export class Chunks {
  private namings: Naming[] = [];
  private readonly uses = new Map<string, number>();
  private readonly idle = new Map<string, Digest>();

  /** A checkpoint at this place names these; gives those that aren't stored yet. */
  name(place: number, digests: readonly Digest[]): readonly Digest[] {
    this.namings.push({ place, digests });
    return digests.filter((digest) => {
      const key = bytesToKey(digest);
      const uses = this.uses.get(key) ?? 0;
      this.uses.set(key, uses + 1);
      this.idle.delete(key);
      return uses === 0;
    });
  }

  /** The checkpoints in front of this place are gone. */
  forgetBefore(place: number): void {
    const gone = this.namings.filter((it) => it.place < place);
    this.namings = this.namings.filter((it) => it.place >= place);
    for (const { digests } of gone) {
      for (const digest of digests) {
        const key = bytesToKey(digest);
        const uses = (this.uses.get(key) ?? 0) - 1;
        if (uses > 0) this.uses.set(key, uses);
        else {
          this.uses.delete(key);
          this.idle.set(key, digest);
        }
      }
    }
  }

  /** This one is stored; a start looks whether anybody names it. */
  found(digest: Digest): void {
    const key = bytesToKey(digest);
    if (!this.uses.has(key)) this.idle.set(key, digest);
  }

  get hasIdle(): boolean {
    return this.idle.size > 0;
  }

  /** So many of those that nobody names any more. */
  takeIdle(count: number): readonly Digest[] {
    const taken: Digest[] = [];
    for (const [key, digest] of this.idle) {
      if (taken.length === count) break;
      this.idle.delete(key);
      taken.push(digest);
    }
    return taken;
  }
}
