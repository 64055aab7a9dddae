import { Committee, type Params, type ValidatorKey } from "@touchmark/consensus";
import { bytesToKey, Epoch, equalBytes } from "@touchmark/core";
import type { OutcomeRecord } from "../../execution/tables.ts";

/** E-1: lanes beside the set's, from a height on. */
interface Joiners {
  readonly from: number;
  readonly keys: readonly ValidatorKey[];
}

/** A lane of a height, in the order of the cut's tips. */
export interface RosterLane {
  readonly key: ValidatorKey;
  /** E-1: false for a joiner's, and for a dead one. */
  readonly counts: boolean;
}

/** E-1: the set and the lanes of each height, as they follow from what the heights before it came to. */
export class LaneRoster {
  private readonly params: Pick<Params, "window" | "epochHeights">;
  private set: Committee;
  private epochEnd: number;
  private joiners: readonly Joiners[] = [];
  /** Lanes that were ever admitted. */
  private readonly admitted = new Set<string>();
  private readonly dead = new Set<string>();

  constructor(params: Pick<Params, "window" | "epochHeights">, validators: readonly ValidatorKey[]) {
    this.params = params;
    this.set = new Committee(Epoch.of(0), validators);
    this.epochEnd = params.epochHeights;
    this.admit(validators);
  }

  get committee(): Committee {
    return this.set;
  }

  lanesAt(height: number): readonly RosterLane[] {
    const joiners = this.joiners.findLast((it) => it.from <= height)?.keys ?? [];
    const ofSet = this.set.keys.map((key) => ({ key, counts: !this.dead.has(bytesToKey(key)) }));
    return [...ofSet, ...joiners.map((key) => ({ key, counts: false }))];
  }

  /** The set that votes behind a height. */
  nextSet({ height, nextValidators }: OutcomeRecord): readonly ValidatorKey[] {
    return (height === this.epochEnd ? nextValidators : undefined) ?? this.set.keys;
  }

  /** The next height came to this. */
  executed(outcome: OutcomeRecord): void {
    const { height, nextValidators, suspends, joiners } = outcome;
    // W heights after a change of the set is due, or at the fixed end.
    const isDue = suspends || nextValidators !== undefined;
    if (isDue) this.epochEnd = Math.min(this.epochEnd, height + this.params.window);
    this.admit(joiners);
    this.join(height, joiners);
    if (height === this.epochEnd) this.turn(outcome);
  }

  private admit(keys: readonly ValidatorKey[]): void {
    for (const key of keys) this.admitted.add(bytesToKey(key));
  }

  private join(height: number, keys: readonly ValidatorKey[]): void {
    const outside = this.outside(keys);
    const last = this.joiners.at(-1)?.keys ?? [];
    if (last.length === outside.length && outside.every((key, i) => equalBytes(last[i] ?? key, key))) return;
    this.joiners = [...this.joiners, { from: height + this.params.window, keys: outside }];
  }

  private outside(keys: readonly ValidatorKey[]): readonly ValidatorKey[] {
    return keys.filter((key) => this.set.indexOf(key) === undefined);
  }

  private turn({ height, nextValidators, suspended }: OutcomeRecord): void {
    const keys = nextValidators ?? this.set.keys;
    this.admit(keys);
    for (const key of suspended) if (this.admitted.has(bytesToKey(key))) this.dead.add(bytesToKey(key));
    this.set = new Committee(Epoch.of(this.set.epoch + 1), keys);
    this.epochEnd = height + this.params.epochHeights;
    // Who joins across the end of an epoch keeps its lane.
    const joining = this.outside(this.joiners.at(-1)?.keys ?? []);
    this.joiners = joining.length === 0 ? [] : [{ from: 0, keys: joining }];
  }
}
