import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { compareBytes, Height } from "@touchmark/core";
import { type Chain, copySnapshot, type FixedReader, Snapshot, type SnapshotStore } from "@touchmark/state";
import { LevelStore } from "../storage/level-store.ts";
import { BEGINNINGS_MAX, type StateAnswer, type StateAsk } from "../sync/state-wire.ts";

/** Y-1: as many as consensus serves checkpoints of. */
const HEIGHTS_KEPT = 2;
/** A copy that somebody reads outlives its checkpoint by so long. */
const READER_GONE_MS = 60_000;

interface Copy {
  readonly store: LevelStore;
  readonly snapshot: Snapshot;
  askedAt: number;
}

/**
 * N-46: the states that others may fetch. At each height of a checkpoint the store is fixed, which costs next to
 * nothing; only when somebody asks for that height is it copied (T-11), in steps between blocks.
 *
 * upon a block at such a height: the store is fixed, and the oldest is let go
 * upon the first question for a fixed height: its copy is begun; until it is whole the answer is "making"
 * upon a copy that nobody reads any more and whose checkpoint is old: it is deleted
 */
export class StateCopies {
  private readonly chain: Pick<Chain, "hasher" | "chainId">;
  private readonly source: SnapshotStore;
  private readonly directory: string;
  private readonly every: number;
  private readonly fixed = new Map<Height, FixedReader>();
  private readonly copies = new Map<Height, Copy>();
  private making: Height | undefined;
  private isOpen = true;

  constructor(
    chain: Pick<Chain, "hasher" | "chainId">,
    source: SnapshotStore,
    options: { readonly directory: string; readonly every: number },
  ) {
    this.chain = chain;
    this.source = source;
    this.directory = options.directory;
    this.every = options.every;
  }

  /** Copies that an earlier run has made serve on; what isn't whole is thrown away. */
  async restore(): Promise<void> {
    const names = existsSync(this.directory) ? readdirSync(this.directory) : [];
    for (const name of names) {
      const height = Number(name);
      const store = Height.is(height) ? await this.open(height) : undefined;
      const snapshot = store && Snapshot.open(store);
      if (store !== undefined && snapshot !== undefined && Height.is(height))
        this.copies.set(height, { store, snapshot, askedAt: performance.now() });
      else {
        await store?.close();
        this.remove(name);
      }
    }
    await this.tidy();
  }

  /** The block's leaves are in the store. */
  written(height: Height): void {
    if (height % this.every !== 0) return;
    this.fixed.set(height, this.source.fix());
    for (const [old, reader] of this.fixed) {
      if (this.fixed.size <= HEIGHTS_KEPT) break;
      this.fixed.delete(old);
      reader.release();
    }
    void this.tidy();
  }

  /** What is overwritten or deleted behind this height keeps its room on the disk. */
  get oldestFixed(): Height | undefined {
    const heights = [...this.fixed.keys(), ...(this.making === undefined ? [] : [this.making])];
    return heights.length === 0 ? undefined : Height.of(Math.min(...heights));
  }

  answer(ask: StateAsk): StateAnswer {
    const copy = this.copies.get(ask.height);
    if (copy !== undefined) {
      copy.askedAt = performance.now();
      return answerOf(copy.snapshot, ask);
    }
    const fixed = this.fixed.get(ask.height);
    if (fixed === undefined) return { kind: ask.height === this.making ? "making" : "unknown" };
    // One at a time: each takes what the state takes of the disk.
    if (this.making === undefined) {
      this.making = ask.height;
      this.fixed.delete(ask.height);
      void this.make(ask.height, fixed);
    }
    return { kind: "making" };
  }

  async close(): Promise<void> {
    this.isOpen = false;
    for (const reader of this.fixed.values()) reader.release();
    this.fixed.clear();
    while (this.making !== undefined) await nextTurn();
    for (const { store } of this.copies.values()) await store.close();
  }

  /** A disk that is full, say, costs the others a copy, and this node nothing. */
  private async make(height: Height, from: FixedReader): Promise<void> {
    let store: LevelStore | undefined;
    try {
      this.remove(`${height}`);
      store = await this.open(height);
      for (const _ of copySnapshot(this.chain, from, store)) {
        if (!this.isOpen) break;
        await nextTurn();
      }
      const snapshot = Snapshot.open(store);
      if (snapshot !== undefined) this.copies.set(height, { store, snapshot, askedAt: performance.now() });
    } catch {
      // What is there of it has no end, and is removed below.
    }
    if (!this.copies.has(height)) {
      await store?.close();
      this.remove(`${height}`);
    }
    this.making = undefined;
  }

  private open(height: Height): Promise<LevelStore> {
    // Whatever is lost of a copy in a crash makes it none.
    return LevelStore.open({ path: join(this.directory, `${height}`), sync: false });
  }

  private async tidy(): Promise<void> {
    const heights = [...this.copies.keys()].sort((a, b) => b - a);
    for (const height of heights.slice(HEIGHTS_KEPT)) {
      const copy = this.copies.get(height);
      if (copy === undefined || performance.now() < copy.askedAt + READER_GONE_MS) continue;
      this.copies.delete(height);
      await copy.store.close();
      this.remove(`${height}`);
    }
  }

  private remove(name: string): void {
    rmSync(join(this.directory, name), { recursive: true, force: true });
  }
}

function answerOf(snapshot: Snapshot, ask: StateAsk): StateAnswer {
  if (ask.kind === "beginnings") {
    const all = [...snapshot.beginnings()];
    return {
      kind: "beginnings",
      at: all.filter((it) => compareBytes(it, ask.from) >= 0).slice(0, BEGINNINGS_MAX),
    };
  }
  const bytes = ask.kind === "chunk" ? snapshot.chunk(ask.at) : snapshot.list(ask.of);
  return bytes === undefined ? { kind: "unknown" } : { kind: "chunk", bytes };
}
