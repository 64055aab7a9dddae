import { bytesToKey } from "@touchmark/core";
import { type Allowance, allowanceOfSender, type StateView, storeKey } from "@touchmark/engine";

/** The cache is cleared once its results depend on this many entry reads. */
const DEPENDENCIES_MAX = 262_144;

/**
 * N-42: caches on the main thread whether the state allows a key to send transactions, and its budgets.
 * With each block, the executor reports the changed state entries, and the results that depend on them are
 * discarded. A miss costs up to ten database reads.
 */
export class SenderCache {
  private readonly view: StateView;
  private readonly results = new Map<string, Allowance | undefined>();
  /** For each entry key, the senders whose results depend on it. */
  private readonly dependents = new Map<string, Set<string>>();
  private dependencyCount = 0;

  constructor(view: StateView) {
    this.view = view;
  }

  /** Returns the sender's allowance, or undefined if the state does not accept the sender. Both are cached. */
  allowanceOf(sender: Uint8Array): Allowance | undefined {
    const name = bytesToKey(sender);
    const cached = this.results.get(name);
    if (cached !== undefined || this.results.has(name)) return cached;
    if (this.dependencyCount >= DEPENDENCIES_MAX) this.clear();
    const result = allowanceOfSender(this.trackingView(name), sender);
    this.results.set(name, result);
    return result;
  }

  invalidate(entryKeys: readonly Uint8Array[]): void {
    for (const key of entryKeys) {
      const name = bytesToKey(key);
      const senders = this.dependents.get(name) ?? [];
      for (const sender of senders) this.results.delete(sender);
      this.dependents.delete(name);
    }
  }

  /** Records each dependency before reading it, so that a concurrent change is not missed. */
  private trackingView(sender: string): StateView {
    return {
      get: (space, key) => {
        const entryKey = bytesToKey(storeKey(space, key));
        this.dependents.getOrInsertComputed(entryKey, () => new Set()).add(sender);
        this.dependencyCount++;
        return this.view.get(space, key);
      },
    };
  }

  private clear(): void {
    this.results.clear();
    this.dependents.clear();
    this.dependencyCount = 0;
  }
}
