import { type Digest, type Epoch, Height, isRejection, type Nanos, type Txid } from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import type { AppliedBlock, BlockInput, Engine, EngineOptions } from "../../src/engine/engine.ts";
import { type GenesisBody, type InitialState, initialStateOf } from "../../src/engine/genesis.ts";
import type { Chain } from "../../src/engine/module.ts";
import type { Registry } from "../../src/engine/registry.ts";
import { envelopeSchema } from "../../src/engine/transaction.ts";
import { ChangeList } from "../../src/merkle/changes.ts";
import { keyHashOf, type StateRoot, valueHashOf } from "../../src/merkle/digest.ts";
import { StateTree } from "../../src/merkle/tree.ts";
import { TreeCommitment } from "../../src/store/commitment.ts";
import { genesisBytesOf } from "../support/genesis.ts";
import { digestOf } from "../support/parties.ts";
import type { Change } from "./lifecycles.ts";
import { WalkStore } from "./store.ts";

export interface LedgerSettings {
  readonly genesis: Partial<GenesisBody>;
  readonly registry: Registry;
  readonly createEngine: (options: EngineOptions) => Engine;
  readonly cacheSize: number | undefined;
  readonly blockTimersMax: number | undefined;
}

/** A transaction as it was ordered. */
export interface Ordered {
  readonly txid: Txid;
  readonly time: Nanos;
  readonly bytes: Uint8Array;
}

export const PORTS = {
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
};

const initial = new Map<string, InitialState>();

/** Genesis costs forty signatures by portable code, so equal ones are made once. */
export function initialOf(genesis: Partial<GenesisBody>): InitialState {
  const name = JSON.stringify(genesis, (_, value) => (typeof value === "bigint" ? `${value}` : value));
  const made = initial.get(name) ?? initialStateOf(PORTS, genesisBytesOf(genesis));
  if (isRejection(made)) throw new Error(`genesis: ${made.code}`);
  initial.set(name, made);
  return made;
}

/**
 * A ledger as a node has it: transactions come as bytes, the root is the tree's, and what a node keeps between blocks
 * is kept. A restart makes a new engine of what is stored, and nothing else.
 */
export class WalkLedger {
  readonly store = new WalkStore();
  readonly chain: Chain;
  readonly envelope: ReturnType<typeof envelopeSchema>;
  now: Nanos;
  private readonly settings: LedgerSettings;
  private readonly lists = new Map<number, Uint8Array>();
  private readonly commitment = new TreeCommitment(nativeHasher);
  private engine: Engine;

  constructor(settings: LedgerSettings) {
    const { chainId, writes, time } = initialOf(settings.genesis);
    this.settings = settings;
    this.chain = { ...PORTS, chainId };
    this.envelope = envelopeSchema(settings.registry);
    this.store.write(writes);
    this.commitment.update(writes);
    this.now = time;
    this.engine = this.open();
  }

  private open(): Engine {
    const { registry, createEngine, cacheSize, blockTimersMax } = this.settings;
    return createEngine({
      registry,
      chain: this.chain,
      reader: this.store,
      commitment: this.commitment,
      recentList: (height) => this.lists.get(height),
      // L-24: as a node does, so that every walk shows that it changes nothing.
      preverify: () => undefined,
      ...(cacheSize === undefined ? {} : { cacheSize }),
      ...(blockTimersMax === undefined ? {} : { blockTimersMax }),
    });
  }

  restart(): void {
    this.engine = this.open();
  }

  get height(): Height {
    return this.engine.height;
  }

  get root(): Digest {
    return this.commitment.root;
  }

  block(
    epoch: Epoch,
    ordered: readonly Ordered[],
    timersUntil: Nanos,
  ): {
    readonly block: BlockInput;
    readonly applied: AppliedBlock;
    readonly changes: readonly Change[];
  } {
    const height = Height.of(this.height + 1);
    const block = {
      height,
      epoch,
      blockHash: digestOf(`block ${height}`),
      timersUntil,
      transactions: ordered.map(({ txid, time, bytes }) => ({ txid, time, body: bytes })),
    };
    const applied = this.engine.applyBlock(block);
    const changes = applied.writes.map((write) => ({ write, before: this.store.get(write.key) }));
    this.store.write(applied.writes);
    if (applied.recentList !== undefined) this.lists.set(height, applied.recentList);
    for (const over of applied.expiredRecent) this.lists.delete(over);
    this.now = timersUntil;
    return { block, applied, changes };
  }

  /** T-3: the root of all leaves as they are stored, by a tree that is built anew. */
  freshRoot(): StateRoot {
    const changes = new ChangeList();
    for (const { key, value } of this.store.leaves())
      changes.put(keyHashOf(nativeHasher, key), valueHashOf(nativeHasher, value));
    return StateTree.fromLeaves(nativeHasher, changes).root;
  }
}
