import type { Prng } from "@touchmark/core";
import type { PlannedSetChange } from "../world/world.ts";

/** The validators that can be replaced or removed during a run, by key index. */
export interface SetMembers {
  /** The size of the initial set. The joiner's key has this index. */
  readonly validators: number;
  readonly byzantine: readonly number[];
  /** S-3: the validators that lose their WAL and never sign again. */
  readonly wiped: readonly number[];
  /** The adversaries available for a Byzantine joiner. */
  readonly adversaries: readonly string[];
}

export interface SetPlan {
  readonly changes: readonly PlannedSetChange[];
  /** The joiner's adversary, if any. */
  readonly joiner: string | undefined;
}

const FIRST_CHANGE_AT = 4;
const SWAP_SHARE = 0.35;
const SHRINK_SHARE = 0.6;
const REMOVALS_MAX = 2;
const REMOVED_WITHIN = 14;
/** The smallest set that tolerates a fault. Some runs shrink below it. */
const SMALLEST = 4;
const BELOW_SHARE = 0.5;

export function maxFaulty(n: number): number {
  return Math.floor((n - 1) / 3);
}

/** E-1: adds or replaces one validator, sometimes followed by a suspension. */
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

/** Whether at most f validators are faulty, whichever of the changes have taken effect so far. */
function staysWithinFaultBound(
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
 * E-1: extends the changes from `drawSetChanges`. Some runs replace one Byzantine validator with another, and
 * some remove one or two validators.
 */
export function drawMoreSetChanges(
  prng: Prng,
  first: readonly PlannedSetChange[],
  members: SetMembers,
): SetPlan {
  const { validators, byzantine } = members;
  const swaps = prng.chance(SWAP_SHARE) && byzantine.length > 0 && members.adversaries.length > 0;
  const swapped = swaps ? prng.pick(byzantine) : undefined;
  const joiner = swaps ? prng.pick(members.adversaries) : undefined;
  const faulty = new Set([...byzantine, ...members.wiped, ...(swaps ? [validators] : [])]);
  const changes = first.map((it) => (swaps && it.joiner !== undefined ? { ...it, leaver: swapped } : it));
  const removals = prng.chance(SHRINK_SHARE) ? prng.between(1, REMOVALS_MAX) : 0;
  const smallest = prng.chance(BELOW_SHARE) ? SMALLEST - 1 : SMALLEST;
  for (let removal = 0; removal < removals; removal++) {
    const height = FIRST_CHANGE_AT + prng.below(REMOVED_WITHIN);
    const all = prng.shuffle(Array.from({ length: validators }, (_, key) => key));
    const candidates = prng.chance(0.5) ? [...all.filter((key) => byzantine.includes(key)), ...all] : all;
    const leavers = changes.map((it) => it.leaver);
    const leaver = candidates.find((key) => {
      const change = { height, joiner: undefined, leaver: key, suspends: false };
      return (
        !leavers.includes(key) && staysWithinFaultBound([...changes, change], validators, faulty, smallest)
      );
    });
    if (leaver !== undefined) changes.push({ height, joiner: undefined, leaver, suspends: false });
  }
  return { changes: changes.sort((a, b) => a.height - b.height), joiner };
}
