import { bytesToHex, isRejection } from "@touchmark/core";
import {
  type AppliedBlock,
  type BlockInput,
  Engine,
  registry,
  type SnapshotStore,
  StateStore,
} from "@touchmark/state";
import { CHAIN, START } from "../../packages/state/test/walk/history.ts";

export { CHAIN, type History, makeHistory } from "../../packages/state/test/walk/history.ts";

/** An engine connected to a store, as in a node. */
export class Ledger {
  readonly state: StateStore;
  readonly engine: Engine;

  private constructor(state: StateStore, cacheSize: number) {
    this.state = state;
    const { store: reader, commitment, recentList } = state;
    this.engine = new Engine({
      registry,
      chain: CHAIN,
      reader,
      commitment,
      recentList,
      cacheSize,
    });
  }

  static create(store: SnapshotStore, cacheSize: number): Ledger {
    return new Ledger(StateStore.create(CHAIN, store, START.writes), cacheSize);
  }

  /** Opens a store that already has a state, as after a restart. */
  static open(store: SnapshotStore, cacheSize: number): Ledger {
    const state = StateStore.open(CHAIN, store);
    if (isRejection(state)) throw new Error(state.toString());
    return new Ledger(state, cacheSize);
  }

  get root(): string {
    return bytesToHex(this.state.head.root);
  }

  apply(block: BlockInput): AppliedBlock {
    const applied = this.engine.applyBlock(block);
    this.state.write(applied);
    return applied;
  }
}
