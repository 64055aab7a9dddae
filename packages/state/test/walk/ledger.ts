import { type Digest, type Epoch, Height, isRejection, type Nanos, type Txid } from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import type { AppliedBlock, BlockInput, Engine, EngineOptions } from "../../src/engine/engine.ts";
import { type GenesisBody, type InitialState, initialStateOf } from "../../src/engine/genesis.ts";
import type { Chain } from "../../src/engine/module.ts";
import type { Registry } from "../../src/engine/registry.ts";
import { envelopeSchema } from "../../src/engine/transaction.ts";
import { ChangeList } from "../../src/merkle/changes.ts";
import { keyHashOf, type StateRoot, valueHashOf } from "../../src/merkle/digest.ts";
import { entrySalt } from "../../src/merkle/entry-hasher.ts";
import { StateTree } from "../../src/merkle/tree.ts";
import { TreeCommitment } from "../../src/store/commitment.ts";
import { referenceCertificates } from "../support/certificates.ts";
import { genesisBytesOf, genesisName, LATER_SECRETS, SECRET } from "../support/genesis.ts";
import { digestOf } from "../support/parties.ts";
import type { Change } from "./lifecycles.ts";
import { secretAt } from "./secrets.ts";
import { WalkStore } from "./store.ts";

export interface LedgerSettings {
  readonly genesis: Partial<GenesisBody>;
  readonly registry: Registry;
  readonly createEngine: (options: EngineOptions) => Engine;
  readonly cacheSize: number | undefined;
  readonly blockTimersMax: number | undefined;
}

/** A transaction with its consensus timestamp. */
export interface OrderedTransaction {
  readonly txid: Txid;
  readonly time: Nanos;
  readonly bytes: Uint8Array;
}

export const PORTS = {
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
  certificates: referenceCertificates,
};

const initialStates = new Map<string, InitialState>();

/** Cached, because building a genesis takes forty signatures. */
export function cachedInitialState(genesis: Partial<GenesisBody>): InitialState {
  const name = genesisName(genesis);
  const state = initialStates.get(name) ?? initialStateOf(PORTS, genesisBytesOf(genesis));
  if (isRejection(state)) throw new Error(`invalid genesis: ${state.code}`);
  initialStates.set(name, state);
  return state;
}

/**
 * Runs the engine as a node does: transactions arrive as bytes and the state root comes from a real Merkle
 * tree. A restart creates a new engine from the stored data alone.
 */
export class WalkLedger {
  readonly store = new WalkStore();
  readonly chain: Chain;
  readonly envelope: ReturnType<typeof envelopeSchema>;
  now: Nanos;
  private readonly settings: LedgerSettings;
  private readonly recentLists = new Map<number, Uint8Array>();
  private readonly commitment = new TreeCommitment({ hasher: nativeHasher, secret: SECRET });
  private engine: Engine;

  constructor(settings: LedgerSettings) {
    const { chainId, writes, time } = cachedInitialState(settings.genesis);
    this.settings = settings;
    this.chain = { ...PORTS, chainId, secret: SECRET, laterSecrets: LATER_SECRETS };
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
      recentList: (height) => this.recentLists.get(height),
      // L-24: enable preverification as a node does, so that walks check that it does not affect results.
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
    ordered: readonly OrderedTransaction[],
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
    if (applied.recentList !== undefined) this.recentLists.set(height, applied.recentList);
    for (const expired of applied.expiredRecent) this.recentLists.delete(expired);
    this.now = timersUntil;
    return { block, applied, changes };
  }

  /** T-3: the state root, computed by building a new tree from all stored entries. */
  freshRoot(): StateRoot {
    const changes = new ChangeList();
    const keying = { hasher: nativeHasher, secret: secretAt(this.chain.chainId, this.store, this.height) };
    for (const { key, value } of this.store.allEntries())
      changes.put(
        keyHashOf(nativeHasher, key),
        valueHashOf(nativeHasher, entrySalt(keying, key, value), value),
      );
    return StateTree.fromLeaves(nativeHasher, changes).root;
  }
}
