/** K-5: executes blocks in memory, on top of the stored state, because the manifest may omit them. */
import type { Block } from "@touchmark/consensus";
import { bytesToKey, type Height } from "@touchmark/core";
import { type BlockExecutor, inputOf, outcomeOf } from "@touchmark/node/execution/block-executor";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import { requireSupportedVersion } from "@touchmark/node/execution/supported-version";
import type { OutcomeRecord } from "@touchmark/node/execution/tables";
import {
  Engine,
  MemoryStore,
  type Reader,
  registry,
  type StoredEntry,
  viewOf,
  type Write,
} from "@touchmark/state";

/** Reads return the state before the recovery block. A preview changes the executor's tree, so it must be closed. */
export class PreviewState implements Reader {
  private readonly executor: BlockExecutor;
  private readonly writes = new Map<string, Write>();
  private readonly recentLists = new Map<Height, Uint8Array | undefined>();
  private engine: Engine | undefined;

  constructor(executor: BlockExecutor) {
    this.executor = executor;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const write = this.writes.get(bytesToKey(key));
    return write === undefined ? this.executor.store.state.store.get(key) : write.value;
  }

  entries(number: number): Iterable<StoredEntry> {
    const merged = new MemoryStore();
    merged.write([...this.executor.store.state.store.entries(number), ...this.writes.values()]);
    return merged.entries(number);
  }

  execute(block: Block, bodies: readonly Uint8Array[]): OutcomeRecord {
    const { start, store, verifier } = this.executor;
    requireSupportedVersion(this, block.height, store.path);
    requireSaltSource(start.chain, viewOf(this), block.height);
    this.engine ??= new Engine({
      registry,
      chain: { ...start.chain, verifier },
      reader: this,
      commitment: store.state.commitment,
      recentList: (height) => this.recentLists.get(height) ?? store.state.recentList(height),
      containsFaults: true,
    });
    const applied = this.engine.applyBlock(inputOf(block, bodies));
    if (block.keyChanges === undefined) {
      for (const write of applied.writes) this.writes.set(bytesToKey(write.key), write);
      this.recentLists.set(block.height, applied.recentList);
    }
    return outcomeOf(block, applied);
  }
}
