import type { MemoryStore, SnapshotStore } from "@touchmark/engine";
import { MerkleChain, type MerkleChainOptions } from "@touchmark/engine/testing";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";

export type { EngineSettings } from "@touchmark/engine/testing";

/** The manufacturing domains on a store and a real Merkle tree. */
export class MerkleLedger<S extends SnapshotStore = MemoryStore> extends MerkleChain<S> {
  constructor(options: Omit<MerkleChainOptions<S>, "ledger">) {
    super({ ...options, ledger: manufacturingLedger });
  }
}
