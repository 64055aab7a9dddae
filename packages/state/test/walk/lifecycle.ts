import { equalBytes } from "@touchmark/core";
import { decodeStored, type Keyspace } from "@touchmark/engine";

/** The allowed changes for one keyspace. */
export interface Lifecycle {
  readonly number: number;
  /** Describes an illegal change. `after` is undefined if the entry was deleted. */
  violationOf(before: Uint8Array, after: Uint8Array | undefined): string | undefined;
}

type Transitions<Status extends string> = Readonly<Record<Status, readonly Status[]>>;

/** An entity can make several transitions within one block. */
function isReachable<Status extends string>(
  transitions: Transitions<Status>,
  from: Status,
  to: Status,
): boolean {
  const seen = new Set<Status>([from]);
  for (const status of seen) for (const next of transitions[status]) seen.add(next);
  return seen.has(to);
}

interface Rule<V, Status extends string> {
  readonly statusOf: (value: V) => Status;
  readonly transitions: Transitions<Status>;
  readonly isDeletable?: boolean;
  /** Describes an illegal change to an immutable or monotonic field. */
  readonly fieldViolation?: (before: V, after: V) => string | undefined;
}

export function lifecycle<K, V, Status extends string>(
  space: Keyspace<K, V>,
  rule: Rule<V, Status>,
): Lifecycle {
  const read = (bytes: Uint8Array) => decodeStored(space.value, bytes, space.name);
  return {
    number: space.number,
    violationOf(before, after) {
      if (after === undefined)
        return rule.isDeletable === true ? undefined : `${space.name}: entry was deleted`;
      const [previous, current] = [read(before), read(after)];
      const [from, to] = [rule.statusOf(previous), rule.statusOf(current)];
      if (!isReachable(rule.transitions, from, to))
        return `${space.name}: illegal transition from ${from} to ${to}`;
      const fieldViolation = rule.fieldViolation?.(previous, current);
      return fieldViolation === undefined ? undefined : `${space.name}: ${fieldViolation}`;
    },
  };
}

/** An entry that is never deleted, and whose counters never decrease. */
export function permanent<K, V>(
  space: Keyspace<K, V>,
  countersOf: (value: V) => readonly (number | bigint)[],
): Lifecycle {
  return lifecycle(space, {
    statusOf: () => "stored",
    transitions: { stored: [] },
    fieldViolation: (previous, current) =>
      countersOf(current).every((it, i) => it >= (countersOf(previous)[i] ?? 0))
        ? undefined
        : "a counter decreased",
  });
}

export function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : equalBytes(a, b);
}
