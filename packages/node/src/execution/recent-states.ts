/**
 * N-453: a channel's node can return to the states of its last few heights. Members that withhold their FINAL votes
 * can leave it with executed blocks that have no certificate, and it must still prove its money (H-17).
 */
import { bytesToKey, equalBytes, Height } from "@touchmark/core";
import {
  allEntries,
  buildTree,
  proveEntry,
  type Reader,
  TreeCommitment,
  viewOf,
  type Write,
} from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import type { ChainGenesis } from "./chain-genesis.ts";
import type { ChainStore } from "./chain-store.ts";
import type { EntryProof } from "./prover.ts";
import { requireSaltSource } from "./secret-at-height.ts";

export class RecentStates {
  private readonly store: ChainStore;
  private readonly start: ChainGenesis;
  /** The tree of the latest state, salted with the secret that was in force before a rotation. */
  private oldSecretTree: TreeCommitment | undefined;

  constructor(store: ChainStore, start: ChainGenesis) {
    this.store = store;
    this.start = start;
  }

  /** Call when the latest state changes. */
  clear(): void {
    this.oldSecretTree = undefined;
  }

  /** Undefined if the node cannot return to this height. The tree must not include a speculative block. */
  prove(keys: readonly Uint8Array[], height: Height): readonly EntryProof[] | undefined {
    const previous = this.valuesAt(height);
    if (previous === undefined) return undefined;

    const { state, path } = this.store;
    const tree = this.treeSaltedAs(height);
    const reader: Pick<Reader, "get"> = {
      get(key) {
        const entry = previous.get(bytesToKey(key)) ?? { key, value: state.store.get(key) };
        tree.check(entry);
        return entry.value;
      },
    };

    const stateRoot = tree.update([...previous.values()]);
    try {
      if (!equalBytes(stateRoot, this.store.outcome(height).stateRoot)) {
        const detail = `cannot restore the state of height ${height}`;
        throw new NodeError("STORE_CORRUPT", { at: path, detail });
      }

      return keys.map((key) => ({ height, stateRoot, ...proveEntry(tree, reader, key) }));
    } finally {
      tree.undo();
    }
  }

  /** The values at this height of the entries that later blocks have changed. */
  private valuesAt(height: Height): ReadonlyMap<string, Write> | undefined {
    const { store } = this;
    if (height >= store.height || !store.hasOutcome(height)) return undefined;

    // The oldest record of a key has its value at `height`, so it comes last.
    const values = new Map<string, Write>();
    for (let later = store.height; later > height; later = Height.of(later - 1)) {
      const previous = store.replacedValues(later);
      if (previous === undefined) return undefined;

      for (const entry of previous) values.set(bytesToKey(entry.key), entry);
    }
    return values;
  }

  /** T-18: a rotation discards the tree of the old secret. Building it again reads every entry once. */
  private treeSaltedAs(height: Height): TreeCommitment {
    const { state } = this.store;
    const { chain, ledger } = this.start;
    const salts = requireSaltSource(chain, viewOf(state.store), height);
    const hasSameSecret = (tree: TreeCommitment) => equalBytes(tree.keying.secret, salts.secret);
    if (hasSameSecret(state.commitment)) return state.commitment;

    if (this.oldSecretTree === undefined || !hasSameSecret(this.oldSecretTree)) {
      const tree = buildTree(salts, allEntries(ledger.catalog, state.store));
      this.oldSecretTree = new TreeCommitment(salts, undefined, tree);
    }
    return this.oldSecretTree;
  }
}
