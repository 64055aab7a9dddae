import { BRIEF_CASES, explore } from "@touchmark/simulator";
import { expect, test } from "vitest";

export function take<T>(from: ReadonlyMap<string, T>, name: string): T {
  const found = from.get(name);
  if (found === undefined) throw new Error(`unknown name ${name}`);
  return found;
}

/**
 * Explores each case exhaustively. The counts are pinned so that coverage cannot shrink unnoticed. State counts
 * also depend on the replica's fields.
 */
export function explorationTests(cases: readonly [name: string, states: number, schedules: string][]): void {
  test.each(cases)(
    "P-1, P-4, P-7 no schedule of case %s violates agreement (%i states)",
    (name, states, schedules) => {
      const found = explore(take(BRIEF_CASES, name), undefined, 5);
      expect(found.violation).toBeUndefined();
      expect(found.healed).toBe(5);
      expect(found.schedules.toPrecision(6)).toBe(schedules);
      expect(found.states).toBe(states);
    },
  );
}
