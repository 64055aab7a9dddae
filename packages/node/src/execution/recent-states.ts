/**
 * N-453: a channel's node can return to the states of its last few heights. Members that withhold their FINAL votes
 * can leave it with executed blocks that have no certificate, and it must still prove its money (H-17).
 */
import { bytesToKey, equalBytes, type Height } from "@touchmark/core";
import {
  allEntries,
  buildTree,
  channelLink,
  proveEntry,
  type Reader,
  SINGLETON_KEY,
  TreeCommitment,
  viewOf,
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

  /**
   * Proves entries as they were at an earlier height of a channel. Returns undefined if the node cannot return to
   * that height. The tree must not include a speculative block.
   */
  prove(keys: readonly Uint8Array[], height: Height): readonly EntryProof[] | undefined {
    // On the main chain, any client could otherwise make a stalled node undo large blocks for each request.
    const isChannel = viewOf(this.store.state.store).get(channelLink, SINGLETON_KEY) !== undefined;
    const previous = isChannel ? this.store.valuesAt(height) : undefined;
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
