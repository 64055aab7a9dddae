/** D-4, L-21: an independent bigint implementation of the royalty split. Ties are broken by version name. */
import { must } from "@touchmark/core";

export interface Ancestor {
  readonly name: string;
  readonly bps: bigint;
  /** The minimum that this parent receives, regardless of its share. */
  readonly minimum: bigint;
  /** The share of the price that this parent receives, however distant the priced version is. */
  readonly remixBps: bigint;
}

/** Looks up a version's parents by name. */
export type Parents = (name: string) => readonly Ancestor[];

const WHOLE = 10_000n;

/** Splits by the largest remainder method. Ties go to the earlier weight. */
function splitByWeight(amount: bigint, weights: readonly bigint[]): readonly bigint[] {
  const shares = weights.map((weight) => (amount * weight) / WHOLE);
  const rest = weights.map((weight) => (amount * weight) % WHOLE);
  let left = amount - shares.reduce((sum, it) => sum + it, 0n);
  while (left > 0n) {
    const largest = rest.reduce((max, it) => (it > max ? it : max), -1n);
    const index = rest.indexOf(largest);
    shares[index] = must(shares[index], "a share") + 1n;
    rest[index] = -1n;
    left--;
  }
  return shares;
}

function lineageOf(parentsOf: Parents, name: string): ReadonlySet<string> {
  const ancestors = parentsOf(name).flatMap((it) => [...lineageOf(parentsOf, it.name)]);
  return new Set([name, ...ancestors]);
}

/** Each ancestor's share of a version's price. Undefined if any share would be negative. */
export function payoutsOf(
  parentsOf: Parents,
  name: string,
  price: bigint,
): ReadonlyMap<string, bigint> | undefined {
  const pending = new Set(lineageOf(parentsOf, name));
  const amounts = new Map([...pending].map((it) => [it, it === name ? price : 0n]));
  const ancestors = [...pending].flatMap(parentsOf);
  while (pending.size > 0) {
    // Process a version only after all its descendants, when its income is final.
    const blocked = [...pending].flatMap((it) => parentsOf(it).map((parent) => parent.name));
    const next = must(
      [...pending].find((it) => !blocked.includes(it)),
      "a version with no unprocessed children",
    );
    pending.delete(next);
    const share = (price * (ancestors.find((it) => it.name === next)?.remixBps ?? 0n)) / WHOLE;
    const shortfall = share - must(amounts.get(next), next);
    if (shortfall > 0n) {
      amounts.set(next, share);
      amounts.set(name, must(amounts.get(name), name) - shortfall);
    }
    const parents = [...parentsOf(next)].sort((a, b) => (a.name < b.name ? -1 : 1));
    const own = WHOLE - parents.reduce((sum, it) => sum + it.bps, 0n);
    const [, ...quotas] = splitByWeight(must(amounts.get(next), next), [own, ...parents.map((it) => it.bps)]);
    for (const [i, quota] of quotas.entries()) {
      const parent = must(parents[i], "a parent");
      const payment = quota > parent.minimum ? quota : parent.minimum;
      amounts.set(parent.name, must(amounts.get(parent.name), parent.name) + payment);
      amounts.set(next, must(amounts.get(next), next) - payment);
    }
    if (must(amounts.get(next), next) < 0n) return undefined;
  }
  return must(amounts.get(name), name) < 0n ? undefined : amounts;
}
