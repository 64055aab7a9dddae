import { Height, Prng, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { createRegistry, type Registry } from "../../../src/engine/registry.ts";
import { prove } from "../../../src/modules/seals/proofs.ts";
import { seals } from "../../../src/modules/seals/records.ts";
import { machinesWith } from "../../walk/flaws/flaws.ts";
import { WORKSHOP, workshop } from "../orders/workshop.ts";
import { TestChip } from "./chips.ts";
import { Workbench } from "./workbench.ts";

interface Walked {
  /** What the ledger said of the chip. */
  readonly status: string;
  /** How many answers counted, of how many that were given. */
  readonly counted: number;
  readonly given: number;
}

/** Answers of one chip, and perhaps of its clone, that are kept for a while and sent in any order, some of them twice. */
function walk(seed: number, hasClone: boolean, registry: Registry = WORKSHOP): Walked {
  const prng = new Prng(seed).fork("answers");
  const bench = new Workbench({ registry });
  const { chip, seal } = bench.sealedOrder();
  const clone = new TestChip("one");
  clone.counter = chip.counter;
  const waiting: ReturnType<Workbench["proveOf"]>[] = [];
  let [counted, given] = [0, 0];
  for (let i = 0; i < 16; i++) {
    if (prng.chance(0.6)) {
      waiting.push(bench.proveOf(hasClone && prng.chance(0.5) ? clone : chip, seal));
      given++;
    }
    if (prng.chance(0.4)) bench.ledger.wait(SECOND);
    const next = waiting.length === 0 ? undefined : prng.pick(waiting);
    if (next === undefined || prng.chance(0.3)) continue;
    if (prng.chance(0.8)) waiting.splice(waiting.indexOf(next), 1);
    if (bench.code("Cy", next) === "ok") counted++;
  }
  bench.expectSound();
  return { status: bench.seal(seal).status, counted, given };
}

const SEEDS = Array.from({ length: 12 }, (_, i) => i + 1);

test("SE-4 a genuine chip is never called a clone, in whatever order its answers come, and none counts twice", () => {
  for (const seed of SEEDS) {
    const { status, counted, given } = walk(seed, false);
    expect(status, `seed ${seed}`).toBe("ACTIVE");
    expect(counted, `seed ${seed}`).toBeLessThanOrEqual(given);
  }
});

test("SE-4 two chips with one key are found out when both are used", () => {
  const found = SEEDS.filter((seed) => walk(seed, true).status === "SUSPECT");
  expect(found.length).toBeGreaterThan(SEEDS.length / 3);
});

test("SE-4 these walks find a ledger that calls every late answer a clone's", () => {
  const machines = machinesWith(prove, (ctx, fields) => {
    const seal = ctx.get(seals, fields.seal);
    // As if the last answer had been taken in before the chip was asked at all.
    if (seal !== undefined) ctx.put(seals, fields.seal, { ...seal, shownAt: Height.of(0) });
    prove.run(ctx, fields);
  });
  const registry = createRegistry([...machines, workshop]);
  expect(SEEDS.some((seed) => walk(seed, false, registry).status === "SUSPECT")).toBe(true);
});
