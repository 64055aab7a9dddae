import { bytesToKey } from "@touchmark/core";
import { acceptsSender, type StateView, storeKey } from "@touchmark/state";

/** Verdicts are forgotten all at once when they have been drawn from so many leaves. */
const LEAVES_MAX = 65_536;

/**
 * N-42: verdicts over senders in the loop's thread. Each is remembered until a leaf changes from which it followed: the
 * executor names those that count with every block. So nearly every transaction finds its sender's verdict, and what
 * has none costs two or three reads of 8 µs.
 */
export class SenderVerdicts {
  private readonly view: StateView;
  private readonly verdicts = new Map<string, boolean>();
  /** By leaf: the senders whose verdicts followed from it. */
  private readonly sendersOf = new Map<string, Set<string>>();
  private leaves = 0;

  constructor(view: StateView) {
    this.view = view;
  }

  accepts(sender: Uint8Array): boolean {
    const text = bytesToKey(sender);
    const known = this.verdicts.get(text);
    if (known !== undefined) return known;
    if (this.leaves >= LEAVES_MAX) this.clear();
    const verdict = acceptsSender(this.noting(text), sender);
    this.verdicts.set(text, verdict);
    return verdict;
  }

  changed(leafKeys: readonly Uint8Array[]): void {
    for (const key of leafKeys) {
      const text = bytesToKey(key);
      const senders = this.sendersOf.get(text) ?? [];
      for (const sender of senders) this.verdicts.delete(sender);
      this.sendersOf.delete(text);
    }
  }

  /** Notes what is looked at, before it is: a leaf that changes meanwhile is named later. */
  private noting(sender: string): StateView {
    return {
      get: (space, key) => {
        const leaf = bytesToKey(storeKey(space, key));
        const senders = this.sendersOf.get(leaf) ?? new Set();
        this.sendersOf.set(leaf, senders.add(sender));
        this.leaves++;
        return this.view.get(space, key);
      },
    };
  }

  private clear(): void {
    this.verdicts.clear();
    this.sendersOf.clear();
    this.leaves = 0;
  }
}
