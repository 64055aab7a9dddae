/** K-5: executes blocks in memory, on top of the stored state, because the manifest may omit them. */
import type { Block } from "@touchmark/consensus";
import { bytesToKey, compareBytes, type Height } from "@touchmark/core";
import { type BlockExecutor, inputOf, outcomeOf } from "@touchmark/node/execution/block-executor";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import { requireSupportedVersion } from "@touchmark/node/execution/supported-version";
import type { OutcomeRecord } from "@touchmark/node/execution/tables";
import {
  Engine,
  numberOfKey,
  type Reader,
  registry,
  type StoredEntry,
  viewOf,
  type Write,
} from "@touchmark/state";

/** Applies writes with distinct keys to sorted entries. It is lazy, because a keyspace may not fit in memory. */
export function* withWrites(stored: Iterable<StoredEntry>, writes: readonly Write[]): Iterable<StoredEntry> {
  const written = new Set(writes.map((it) => bytesToKey(it.key)));
  const added = writes.flatMap(({ key, value }) => (value === undefined ? [] : { key, value }));
  const sorted = added.sort((a, b) => compareBytes(a.key, b.key)).values();
  let next = sorted.next();
  for (const entry of stored) {
    for (; !next.done && compareBytes(next.value.key, entry.key) < 0; next = sorted.next()) yield next.value;
    if (!written.has(bytesToKey(entry.key))) yield entry;
  }
  for (; !next.done; next = sorted.next()) yield next.value;
}

/** Reads return the state before the recovery block. A preview changes the executor's tree, so it must be closed. */
export class PreviewState implements Reader {
  private readonly executor: BlockExecutor;
  private readonly writes = new Map<string, Write>();
  private readonly recentLists = new Map<Height, Uint8Array | undefined>();
  private engine: Engine | undefined;
  private hasRecoveryBlock = false;

  constructor(executor: BlockExecutor) {
    this.executor = executor;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const write = this.writes.get(bytesToKey(key));
    const value = write === undefined ? this.executor.store.state.store.get(key) : write.value;
    return this.checked({ key, value }).value;
  }

  *entries(number: number, from?: Uint8Array): Iterable<StoredEntry> {
    const writes = [...this.writes.values()].filter(
      ({ key }) => numberOfKey(key) === number && compareBytes(key, from ?? key) >= 0,
    );
    const stored = this.executor.store.state.store.entries(number, from);
    for (const entry of withWrites(stored, writes)) yield this.checked(entry);
  }

  /** T-17: the tree includes the previewed blocks, so it matches these reads until the recovery block. */
  private checked<T extends Write>(entry: T): T {
    if (!this.hasRecoveryBlock) this.executor.store.state.commitment.check(entry);
    return entry;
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
    this.hasRecoveryBlock = block.keyChanges !== undefined;
    if (!this.hasRecoveryBlock) {
      for (const write of applied.writes) this.writes.set(bytesToKey(write.key), write);
      this.recentLists.set(block.height, applied.recentList);
    }
    return outcomeOf(block, applied);
  }
}
