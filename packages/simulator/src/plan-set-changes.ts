import type { Prng } from "@touchmark/core";
import type { PlannedSetChange } from "./world.ts";

/** Who there is when sets of validators change, by the numbers of their keys. */
export interface SetScene {
  /** The set of epoch 0: keys 0 to `validators` - 1. The one joiner's key stands behind them. */
  readonly validators: number;
  readonly hostile: readonly number[];
  /** S-3: those that lose their log for good, and sign nothing any more. */
  readonly wiped: readonly number[];
  /** What a hostile joiner can be. */
  readonly adversaries: readonly string[];
}

export interface SetPlan {
  readonly changes: readonly PlannedSetChange[];
  /** The adversary that runs the joiner. */
  readonly joiner: string | undefined;
}

const FIRST_CHANGE_AT = 4;
const SWAP_SHARE = 0.35;
const SHRINK_SHARE = 0.6;
const REMOVALS_MAX = 2;
const REMOVED_WITHIN = 14;
/** The smallest set that bears a fault; some runs leave it. */
const SMALLEST = 4;
const BELOW_SHARE = 0.5;

export function maxFaulty(n: number): number {
  return Math.floor((n - 1) / 3);
}

/** E-1: the set grows by one, or one validator is replaced, or one is suspended. */
export function drawSetChanges(prng: Prng, validators: number): readonly PlannedSetChange[] {
  const height = prng.between(FIRST_CHANGE_AT, FIRST_CHANGE_AT + 6);
  const leaver = prng.chance(0.5) ? prng.below(validators) : undefined;
  const join = { height, joiner: validators, leaver, suspends: false };
  const suspension = {
    height: height + prng.between(1, 12),
    joiner: undefined,
    leaver: undefined,
    suspends: true,
  };
  return prng.chance(0.3) ? [join, suspension] : [join];
}

/** Whether every set that can come of it bears those of it who are faulty: any of the changes may come last, or never. */
function areBearable(
  changes: readonly PlannedSetChange[],
  validators: number,
  faulty: ReadonlySet<number>,
  smallest: number,
): boolean {
  let sets: readonly (readonly number[])[] = [Array.from({ length: validators }, (_, key) => key)];
  for (const { leaver, joiner } of changes) {
    const next = sets.map((set) => {
      const staying = set.filter((key) => key !== leaver && key !== joiner);
      return joiner === undefined ? staying : [...staying, joiner];
    });
    sets = [...sets, ...next];
  }
  return sets.every((set) => {
    const count = set.filter((key) => faulty.has(key)).length;
    return set.length >= smallest && count <= maxFaulty(set.length);
  });
}

/**
 * E-1: what else happens to the set, whose first changes are drawn already: in some runs a hostile validator is
 * replaced by another hostile one, and in some one or two are removed, and nobody comes instead.
 */
export function drawMoreSetChanges(prng: Prng, first: readonly PlannedSetChange[], scene: SetScene): SetPlan {
  const { validators, hostile } = scene;
  const swaps = prng.chance(SWAP_SHARE) && hostile.length > 0 && scene.adversaries.length > 0;
  const swapped = swaps ? prng.pick(hostile) : undefined;
  const joiner = swaps ? prng.pick(scene.adversaries) : undefined;
  const faulty = new Set([...hostile, ...scene.wiped, ...(swaps ? [validators] : [])]);
  const changes = first.map((it) => (swaps && it.joiner !== undefined ? { ...it, leaver: swapped } : it));
  const removals = prng.chance(SHRINK_SHARE) ? prng.between(1, REMOVALS_MAX) : 0;
  const smallest = prng.chance(BELOW_SHARE) ? SMALLEST - 1 : SMALLEST;
  for (let removal = 0; removal < removals; removal++) {
    const height = FIRST_CHANGE_AT + prng.below(REMOVED_WITHIN);
    const all = prng.shuffle(Array.from({ length: validators }, (_, key) => key));
    const wanted = prng.chance(0.5) ? [...all.filter((key) => hostile.includes(key)), ...all] : all;
    const left = changes.map((it) => it.leaver);
    const leaver = wanted.find((key) => {
      const change = { height, joiner: undefined, leaver: key, suspends: false };
      return !left.includes(key) && areBearable([...changes, change], validators, faulty, smallest);
    });
    if (leaver !== undefined) changes.push({ height, joiner: undefined, leaver, suspends: false });
  }
  return { changes: changes.sort((a, b) => a.height - b.height), joiner };
}
