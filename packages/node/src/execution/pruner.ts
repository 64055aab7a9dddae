import { defaultParams } from "@touchmark/consensus";
import {
  DAY,
  DIGEST_BYTES,
  type Digest,
  Height,
  ID_BYTES,
  type Id,
  toDigest,
  toId,
  toTxid,
} from "@touchmark/core";
import type { ChainStore } from "./chain-store.ts";
import type { StateCopies } from "./state-copies.ts";
import { keyIn, tables } from "./tables.ts";

/** What stays in any case, and what the operator wants beside it. */
export interface Retention {
  /** Y-1: heights whose contents others may ask for. */
  readonly heights: number;
  /** Of consensus time. */
  readonly time: bigint;
}

/** N-49: what `storage.keep-days` asks for, beside what others may ask for; nothing keeps every block. */
export function retentionOf(days: number): { readonly retention?: Retention } {
  if (days === 0) return {};
  return { retention: { heights: defaultParams(1).keptHeights, time: BigInt(days) * DAY } };
}

/** Other work has the thread for so many times as long as a step took. */
const REST_SHARE = 4;
/** Tables whose keys are hashes are gone through in so many parts. */
const PARTS = 16;
const BYTE_VALUES = 256;

function digestFrom(byte: number): Digest {
  return toDigest(new Uint8Array(DIGEST_BYTES).fill(byte));
}

function unitFrom(byte: number): Id<"unit"> {
  return toId("unit", new Uint8Array(ID_BYTES).fill(byte));
}

/** What a height leaves in its own place, from this height on. */
const BY_HEIGHT: readonly ((height: Height) => Uint8Array)[] = [
  (height) => keyIn(tables.blocks, height),
  (height) => keyIn(tables.outcomes, height),
  (height) => keyIn(tables.contents, { height, chunk: 0 }),
  (height) => keyIn(tables.receipts, { height, chunk: 0 }),
  (height) => keyIn(tables.finalities, height),
  (height) => keyIn(tables.archived, height),
];

/** What it leaves all over a table, from this first byte on. */
const SCATTERED: readonly ((byte: number) => Uint8Array)[] = [
  (byte) => keyIn(tables.places, toTxid(digestFrom(byte))),
  (byte) => keyIn(tables.timestamps, { txid: toTxid(digestFrom(byte)), height: Height.least }),
  (byte) => keyIn(tables.batches, digestFrom(byte)),
  (byte) => keyIn(tables.threads, { unit: unitFrom(byte), height: Height.least, index: 0 }),
];

/**
 * N-49: takes old heights away, one at a time beside the executor's work, and then gives their room back.
 *
 * upon "no start needs what is below h": heights go from the first one on, up to h, as far as the operator wants it
 * upon the end of that: their room is given back, once no fixed state (N-46) holds it any more
 */
export class Pruner {
  private readonly store: ChainStore;
  private readonly copies: Pick<StateCopies, "oldestFixed">;
  private readonly retention: Retention;
  /** Heights from here on stay. */
  private end: Height = Height.least;
  /** What was taken away and holds its room still: below which height, and how far the chain was then. */
  private spent: { readonly below: Height; readonly at: Height } | undefined;
  /** Heights that were taken away since a scattered part was gone through. */
  private removed = 0;
  private part = 0;
  private isStopped = false;
  restMs = 0;

  constructor(store: ChainStore, copies: Pick<StateCopies, "oldestFixed">, retention: Retention) {
    this.store = store;
    this.copies = copies;
    this.retention = retention;
  }

  /** Y-1: no start asks for heights below this one any more. */
  settled(below: Height): void {
    const { store, retention } = this;
    const newest = store.horizon(store.height);
    if (newest === undefined) return;
    const most = Math.min(below, store.height - retention.heights);
    const oldest = newest - retention.time;
    let [first, end]: [number, number] = [store.first, Math.max(store.first, most)];
    // Horizons rise with the heights, so the first one that is young enough is found by halves.
    while (first < end) {
      const middle = Math.floor((first + end) / 2);
      const horizon = store.horizon(Height.of(middle));
      if (horizon === undefined || horizon < oldest) first = middle + 1;
      else end = middle;
    }
    this.end = Height.of(end);
  }

  get hasWork(): boolean {
    return this.store.first < this.end;
  }

  /** One height. */
  step(): void {
    const begun = performance.now();
    this.store.removeFirst();
    this.removed++;
    if (!this.hasWork) this.spent ??= { below: this.store.first, at: this.store.height };
    this.restMs = REST_SHARE * (performance.now() - begun);
  }

  stop(): void {
    this.isStopped = true;
  }

  /** What was taken away before the oldest fixed state. Ranges that hold nothing cost nothing, so each begins anew. */
  async giveBack(): Promise<void> {
    const { store, spent, copies } = this;
    if (spent === undefined || (copies.oldestFixed ?? store.height) < spent.at) return;
    this.spent = undefined;
    for (const keyAt of BY_HEIGHT) await this.compact(keyAt(Height.least), keyAt(spent.below));
    // As many parts as heights have gone of those that stay: so each is gone through once while all are replaced.
    const parts = Math.min(PARTS, Math.floor((PARTS * this.removed) / (store.height - store.first + 1)));
    if (parts > 0) this.removed = 0;
    for (let i = 0; i < parts; i++) {
      const from = (this.part * BYTE_VALUES) / PARTS;
      const before = Math.min(from + BYTE_VALUES / PARTS, BYTE_VALUES - 1);
      for (const keyAt of SCATTERED) await this.compact(keyAt(from), keyAt(before));
      this.part = (this.part + 1) % PARTS;
    }
  }

  /** A part at a time, so that whoever stops the node waits for one of them only. */
  private async compact(from: Uint8Array, before: Uint8Array): Promise<void> {
    if (!this.isStopped) await this.store.compact(from, before);
  }
}
