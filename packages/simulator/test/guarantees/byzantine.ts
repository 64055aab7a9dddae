import { must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { ADVERSARIES } from "../../src/adversaries/registry.ts";
import type { Fault, Plan } from "../../src/plan/plan.ts";
import type { RunResult } from "../../src/run/run.ts";
import { MILLIS, SECONDS } from "../../src/world/time.ts";
import { byzantinePlan, range, runChecked } from "./plans.ts";

const KINDS: readonly string[] = [...ADVERSARIES.keys()];
const TRANSACTIONS = 30;
const HEIGHTS = 15;
const CRASH_AT = 600 * MILLIS;
const BACK_AT = 1_600 * MILLIS;

/** The Byzantine hosts: the first leaders for even seeds, and random hosts otherwise. */
function faultyOf(seed: number, validators: number): readonly number[] {
  const f = Math.floor((validators - 1) / 3);
  const hosts = range(validators);
  return seed % 2 === 0 ? hosts.slice(0, f) : new Prng(seed).shuffle(hosts).slice(0, f);
}

/** f Byzantine validators. In every third run, a correct validator also crashes for one second. */
function planOf(seed: number, validators: number, kindOf: (index: number) => string): Plan {
  const faulty = faultyOf(seed, validators);
  const adversaries = new Map(faulty.map((host, index) => [host, kindOf(index)]));
  const plan = byzantinePlan({ seed, validators, adversaries, transactions: TRANSACTIONS });
  const correct = range(validators).filter((host) => !faulty.includes(host));
  const victims = [must(correct[seed % correct.length], "a correct host")];
  const faults: readonly Fault[] =
    seed % 3 !== 0
      ? []
      : [
          { kind: "crash", hosts: victims, at: CRASH_AT },
          { kind: "restart", hosts: victims, at: BACK_AT },
        ];
  return { ...plan, faults, healedAt: BACK_AT, targetHeight: HEIGHTS, deadline: BACK_AT + 60 * SECONDS };
}

function expectGood({ violations, counts }: RunResult): void {
  expect(violations).toEqual([]);
  expect(counts.heights).toBeGreaterThanOrEqual(HEIGHTS);
  expect(counts.transactions).toBeGreaterThanOrEqual(TRANSACTIONS / 2);
}

/** All f Byzantine validators run the same adversary. */
export function singleAdversaryTests(sizes: readonly number[], seeds: number): void {
  const cases = sizes.flatMap((validators) => KINDS.map((kind) => ({ validators, kind })));
  test.each(cases)(
    "with f of $validators validators running $kind, all properties hold and the chain advances",
    ({ validators, kind }) => {
      let attacks = 0;
      // Some adversaries do not attack while they lead, and need the next seed.
      for (let seed = 0; seed < seeds + (attacks === 0 ? 1 : 0); seed++) {
        const result = runChecked(planOf(seed, validators, () => kind));
        expectGood(result);
        attacks += result.counts.attacks.get(kind) ?? 0;
      }
      expect(attacks).toBeGreaterThan(0);
    },
  );
}

/** Each Byzantine validator runs a different adversary. */
export function mixedAdversaryTests(sizes: readonly number[], seeds: readonly number[]): void {
  test.each(sizes)(
    "with f different adversaries among %i validators, all properties hold and the chain advances",
    (validators) => {
      for (const seed of seeds) {
        const kinds = new Prng(seed).fork("kinds").shuffle(KINDS);
        expectGood(
          runChecked(planOf(seed, validators, (index) => must(kinds[index % kinds.length], "a kind"))),
        );
      }
    },
  );
}
