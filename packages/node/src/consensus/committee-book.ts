import { Committee, type ValidatorKey } from "@touchmark/consensus";
import { bytesToKey, Epoch, equalBytes } from "@touchmark/core";
import type { ExecutedReport } from "./ports.ts";

/** Sets of so many past epochs can still be asked for: certificates of older ones are taken from nobody. */
const EPOCHS_KEPT = 130;

/** The sets of validators that this node knows, and to whom a broadcast goes. */
export class CommitteeBook {
  private readonly own: ValidatorKey;
  private readonly committees = new Map<number, Committee>();
  /** That of the newest executed height. */
  newest: Committee;
  /** Everyone else of the set and the joiners (E-1). */
  others: readonly ValidatorKey[] = [];
  /** Whether the own key is among these. */
  hasLane = false;

  constructor(own: ValidatorKey, validators: readonly ValidatorKey[]) {
    this.own = own;
    this.newest = this.learnSet(Epoch.of(0), validators);
    this.take(validators);
  }

  committeeOf(epoch: Epoch): Committee | undefined {
    return this.committees.get(epoch);
  }

  /** The sets of the epochs that are known, for whoever judges signatures elsewhere. */
  get known(): readonly Committee[] {
    return [...this.committees.values()];
  }

  learn({ epoch, validators, nextValidators, joiners }: ExecutedReport): void {
    this.newest = this.learnSet(epoch, validators);
    this.learnSet(Epoch.of(epoch + 1), nextValidators ?? validators);
    const all = new Map([...validators, ...joiners].map((key) => [bytesToKey(key), key]));
    this.take([...all.values()]);
  }

  learnSet(epoch: Epoch, validators: readonly ValidatorKey[]): Committee {
    const known = this.committees.get(epoch);
    if (known !== undefined && isSameSet(known.keys, validators)) return known;
    const learnt = new Committee(epoch, validators);
    this.committees.set(epoch, learnt);
    this.committees.delete(epoch - EPOCHS_KEPT);
    return learnt;
  }

  private take(keys: readonly ValidatorKey[]): void {
    this.others = keys.filter((key) => !equalBytes(key, this.own));
    this.hasLane = this.others.length < keys.length;
  }
}

function isSameSet(a: readonly ValidatorKey[], b: readonly ValidatorKey[]): boolean {
  return a.length === b.length && a.every((key, i) => equalBytes(key, b[i] ?? new Uint8Array()));
}
