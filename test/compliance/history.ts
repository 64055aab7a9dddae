import type { SnapshotStore } from "@touchmark/state";
import { MerkleLedger } from "../../packages/state/test/support/merkle-ledger.ts";
import { CHAIN, START } from "../../packages/state/test/walk/history.ts";

export { CHAIN, type History, makeHistory } from "../../packages/state/test/walk/history.ts";

export type Ledger = MerkleLedger<SnapshotStore>;

/** A ledger at the genesis of every history. */
export function createLedger(store: SnapshotStore, cacheSize: number): Ledger {
  return new MerkleLedger({ chain: CHAIN, store, writes: START.writes, cacheSize });
}

/** Opens a store that already has a state, as after a restart. */
export function openLedger(store: SnapshotStore, cacheSize: number): Ledger {
  return new MerkleLedger({ chain: CHAIN, store, cacheSize });
}
