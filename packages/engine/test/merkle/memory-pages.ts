import type { PageStore } from "@touchmark/engine";

/** A page store without checksums, which deletes each page as soon as it may. */
export class MemoryPages implements PageStore {
  readonly stored = new Map<number, Uint32Array>();
  /** Beyond 32 bits, as in a store that has run for an hour. */
  end: number = 2 ** 40;
  reads = 0;
  private readonly retained = new Set<readonly [from: number, end: number]>();

  append(page: Uint32Array): number {
    const address = this.end;
    this.stored.set(address, page.slice());
    this.end += page.byteLength;
    return address;
  }

  read(address: number): Uint32Array | undefined {
    this.reads++;
    return this.stored.get(address);
  }

  releaseBefore(address: number): void {
    for (const at of this.stored.keys()) {
      if (at >= address) return;
      if (![...this.retained].some(([from, end]) => from <= at && at < end)) this.stored.delete(at);
    }
  }

  retainFrom(address: number): () => void {
    const range = [address, this.end] as const;
    this.retained.add(range);
    return () => this.retained.delete(range);
  }

  damaged(part: string, detail: string): Error {
    return new Error(`damaged ${part}: ${detail}`);
  }
}
