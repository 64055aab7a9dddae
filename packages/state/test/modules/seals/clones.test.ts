import { Height, Prng, SECOND } from "@touchmark/core";
import { createRegistry, type Registry } from "@touchmark/engine";
import { expect, test } from "vitest";
import { prove } from "../../../src/modules/units/seals/proofs.ts";
import { seals } from "../../../src/records/seals.ts";
import { modulesWith } from "../../walk/planted-faults/planting.ts";
import { orderStubRegistry, orderStubs } from "../orders/stubs.ts";
import { TestChip } from "./chips.ts";
import { SealFixture } from "./seal-fixture.ts";

interface WalkResult {
  /** The seal's final status. */
  readonly status: string;
  /** The number of responses accepted, and the number produced. */
  readonly accepted: number;
  readonly produced: number;
}

/**
 * Collects responses from a chip, and optionally its clone, and submits them late, out of order and sometimes
 * twice.
 */
function walk(seed: number, hasClone: boolean, registry: Registry = orderStubRegistry): WalkResult {
  const prng = new Prng(seed).fork("answers");
  const fixture = new SealFixture({ registry });
  const { chip, seal } = fixture.sealedOrder();
  const clone = new TestChip("one");
  clone.counter = chip.counter;
  const waiting: ReturnType<SealFixture["proveOp"]>[] = [];
  let [accepted, produced] = [0, 0];
  for (let i = 0; i < 16; i++) {
    if (prng.chance(0.6)) {
      waiting.push(fixture.proveOp(hasClone && prng.chance(0.5) ? clone : chip, seal));
      produced++;
    }
    if (prng.chance(0.4)) fixture.ledger.wait(SECOND);
    const next = waiting.length === 0 ? undefined : prng.pick(waiting);
    if (next === undefined || prng.chance(0.3)) continue;
    if (prng.chance(0.8)) waiting.splice(waiting.indexOf(next), 1);
    if (fixture.code("Cy", next) === "ok") accepted++;
  }
  fixture.expectInvariants();
  return { status: fixture.seal(seal).status, accepted, produced };
}

const SEEDS = Array.from({ length: 12 }, (_, i) => i + 1);

test("SE-4 a genuine chip is never flagged as a clone and no response counts twice, in any order", () => {
  for (const seed of SEEDS) {
    const { status, accepted, produced } = walk(seed, false);
    expect(status, `seed ${seed}`).toBe("ACTIVE");
    expect(accepted, `seed ${seed}`).toBeLessThanOrEqual(produced);
  }
});

test("SE-4 a clone is detected when both chips are used", () => {
  const found = SEEDS.filter((seed) => walk(seed, true).status === "SUSPECT");
  expect(found.length).toBeGreaterThan(SEEDS.length / 3);
});

test("SE-4 the random walks detect a ledger that treats every late response as a clone", () => {
  const modules = modulesWith(prove, (ctx, fields) => {
    const seal = ctx.get(seals, fields.seal);
    // Makes every challenge look newer than the last accepted response.
    if (seal !== undefined) ctx.put(seals, fields.seal, { ...seal, counterHeight: Height.of(0) });
    prove.run(ctx, fields);
  });
  const registry = createRegistry([...modules, orderStubs]);
  expect(SEEDS.some((seed) => walk(seed, false, registry).status === "SUSPECT")).toBe(true);
});
