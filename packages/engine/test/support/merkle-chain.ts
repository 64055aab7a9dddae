import { bytesToHex, type Height, isRejection } from "@touchmark/core";
import {
  type AppliedBlock,
  type BlockInput,
  type Chain,
  Engine,
  type EngineOptions,
  type Ledger,
  type MemoryStore,
  type Registry,
  type SnapshotStore,
  StateStore,
  type Write,
} from "@touchmark/engine";

export interface EngineSettings {
  readonly registry?: Registry | undefined;
  readonly createEngine?: (options: EngineOptions) => Engine;
  readonly cacheSize?: number | undefined;
  readonly blockTimersMax?: number | undefined;
}

export interface MerkleChainOptions<S> extends EngineSettings {
  readonly ledger: Ledger;
  readonly chain: Chain;
  readonly store: S;
  /** The genesis state. Without it, the store must already have a state. */
  readonly writes?: readonly Write[];
}

/** The engine on a store and a real Merkle tree, as in a node. Every test chain in memory that needs both uses it. */
export class MerkleChain<S extends SnapshotStore = MemoryStore> {
  readonly chain: Chain;
  readonly store: S;
  readonly state: StateStore;
  engine: Engine;
  private readonly ledger: Ledger;
  private readonly settings: EngineSettings;

  constructor({ ledger, chain, store, writes, ...settings }: MerkleChainOptions<S>) {
    const state =
      writes === undefined
        ? StateStore.open(ledger.catalog, chain, store)
        : StateStore.create(ledger.catalog, chain, store, writes);
    if (isRejection(state)) throw new Error(state.toString());
    this.ledger = ledger;
    this.chain = chain;
    this.store = store;
    this.state = state;
    this.settings = settings;
    this.engine = this.newEngine();
  }

  get height(): Height {
    return this.engine.height;
  }

  /** The state root in hexadecimal. */
  get root(): string {
    return bytesToHex(this.state.head.root);
  }

  apply(block: BlockInput): AppliedBlock {
    const applied = this.engine.applyBlock(block);
    this.state.write(applied);
    return applied;
  }

  /** Replaces the engine with one that knows only the stored data. */
  restart(): void {
    this.engine = this.newEngine();
  }

  private newEngine(): Engine {
    const { createEngine = (options) => new Engine(options), cacheSize, blockTimersMax } = this.settings;
    const { store: reader, commitment, recentList } = this.state;
    return createEngine({
      ledger: { ...this.ledger, registry: this.settings.registry ?? this.ledger.registry },
      chain: this.chain,
      reader,
      commitment,
      recentList,
      // L-24: enabled as in a node, so that tests check that preverification does not affect results.
      preverify: () => undefined,
      ...(cacheSize !== undefined && { cacheSize }),
      ...(blockTimersMax !== undefined && { blockTimersMax }),
    });
  }
}
