/** K-5: executes blocks in memory, on top of the stored state, because the manifest may omit them. */

import type { Block } from "@touchmark/consensus";
import { bytesToKey, type Height } from "@touchmark/core";
import { type BlockExecutor, inputOf, outcomeOf } from "@touchmark/node/execution/block-executor";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import { loadRules } from "@touchmark/node/execution/supported-version";
import type { OutcomeRecord } from "@touchmark/node/execution/tables";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { Engine, manufacturingLedger, viewOf, type Write } from "@touchmark/state";

/** Reads return the state before the recovery block. A preview changes the executor's tree, so it must be closed. */
export class PreviewState {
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
    const { store, commitment } = this.executor.store.state;
    const value = write === undefined ? store.get(key) : write.value;
    // T-17: the tree includes the previewed blocks, so it matches these reads until the recovery block.
    if (!this.hasRecoveryBlock) commitment.check({ key, value });
    return value;
  }

  execute(block: Block, bodies: readonly Uint8Array[]): OutcomeRecord {
    const { start, store, verifier } = this.executor;
    loadRules(nodeLedger, this, store.path, block);
    requireSaltSource(start.chain, viewOf(this), block.height);

    this.engine ??= new Engine({
      ledger: manufacturingLedger,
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
