/** PC-1: sets of positions in a batch, as sorted ranges that neither overlap nor touch. */
import type { Positions } from "../../records/materials.ts";

export function countPositions(positions: Positions): number {
  return positions.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

export function hasPosition(positions: Positions, position: number): boolean {
  return positions.some(({ first, last }) => first <= position && position <= last);
}

export function listPositions(positions: Positions): readonly number[] {
  return positions.flatMap(({ first, last }) =>
    Array.from({ length: last - first + 1 }, (_, at) => first + at),
  );
}

export function toPositions(positions: readonly number[]): Positions {
  return unitePositions(positions.map((it) => ({ first: it, last: it })));
}

/** Accepts ranges in any order. Drops reversed ones. */
export function unitePositions(...sets: readonly Positions[]): Positions {
  const united: { first: number; last: number }[] = [];
  for (const { first, last } of sets.flat().sort((a, b) => a.first - b.first)) {
    const previous = united.at(-1);
    if (first > last) continue;
    if (previous === undefined || first > previous.last + 1) united.push({ first, last });
    else previous.last = Math.max(previous.last, last);
  }
  return united;
}

export function subtractPositions(positions: Positions, removed: Positions): Positions {
  const left: Positions[number][] = [];
  let next = 0;
  for (const range of positions) {
    let { first } = range;
    for (let gap = removed[next]; gap !== undefined && gap.first <= range.last; gap = removed[++next]) {
      if (gap.first > first) left.push({ first, last: gap.first - 1 });
      first = Math.max(first, gap.last + 1);
      // This gap may also cover the next range.
      if (gap.last > range.last) break;
    }
    if (first <= range.last) left.push({ first, last: range.last });
  }
  return left;
}

export function lowestPositions(positions: Positions, count: number): Positions {
  const lowest: Positions[number][] = [];
  let missing = count;
  for (const { first, last } of positions) {
    if (missing <= 0) break;
    lowest.push({ first, last: Math.min(last, first + missing - 1) });
    missing -= last - first + 1;
  }
  return lowest;
}
