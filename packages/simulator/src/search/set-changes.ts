import type { Prng } from "@touchmark/core";
import { TWINS } from "../adversaries/registry.ts";

interface Members {
  /** The size of the initial set. The joiner's key has this index. */
  readonly validators: number;
  /** The Byzantine validators, each with its adversary. */
  readonly adversaries: ReadonlyMap<number, string>;
  readonly hasJoiner: boolean;
}

interface Change {
  readonly joiner: number | undefined;
  readonly leaver: number | undefined;
}

/** The smallest set that tolerates a fault. Some runs shrink one below it. */
const SMALLEST = 4;

export function maxFaulty(n: number): number {
  return Math.floor((n - 1) / 3);
}

/** Whether at most f validators are faulty, whichever of the changes have taken effect so far. */
export function staysWithinFaultBound(
  changes: readonly Change[],
  validators: number,
  faulty: ReadonlySet<number>,
): boolean {
  let sets: readonly (readonly number[])[] = [Array.from({ length: validators }, (_, key) => key)];
  for (const { leaver, joiner } of changes) {
    const next = sets.map((set) => {
      const staying = set.filter((key) => key !== leaver && key !== joiner);
      return joiner === undefined ? staying : [...staying, joiner];
    });
    sets = [...sets, ...next];
  }
  const smallest = Math.min(validators, SMALLEST - 1);
  return sets.every(
    (set) => set.length >= smallest && set.filter((key) => faulty.has(key)).length <= maxFaulty(set.length),
  );
}

/** E-1: adds, replaces, removes or suspends validators. A Byzantine joiner replaces a Byzantine validator. */
export function* drawSetChanges(
  prng: Prng,
  { validators, adversaries, hasJoiner }: Members,
): Generator<string> {
  const height = () => prng.between(1, hasJoiner ? 12 : 4);
  const faulty = new Set(adversaries.keys());
  const changes: Change[] = [];
  if (hasJoiner) {
    const [swapped, adversary] = [...adversaries].find(([, it]) => it !== TWINS && prng.chance(0.35)) ?? [];
    const leaver = swapped ?? (prng.chance(0.5) ? prng.below(validators) : undefined);
    changes.push({ joiner: validators, leaver });
    yield `joins at height ${height()}${leaver === undefined ? "" : ` replacing ${leaver}`}`;
    if (adversary !== undefined) {
      faulty.add(validators);
      yield `byzantine ${validators} running ${adversary}`;
    }
  }
  for (let removals = prng.below(3); removals > 0; removals--) {
    const leaver =
      prng.chance(0.5) && adversaries.size > 0 ? prng.pick([...adversaries.keys()]) : prng.below(validators);
    const change = { joiner: undefined, leaver };
    if (
      changes.some((it) => it.leaver === leaver) ||
      !staysWithinFaultBound([...changes, change], validators, faulty)
    ) {
      continue;
    }
    changes.push(change);
    yield `remove ${leaver} at height ${height()}`;
  }
  if (prng.chance(0.2)) yield `suspension at height ${height()}`;
}
