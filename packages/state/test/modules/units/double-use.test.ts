import { addNanos, type Id, must, Nanos } from "@touchmark/core";
import fc from "fast-check";
import { expect, test } from "vitest";
import type { Named } from "../../../src/engine/registry.ts";
import { licences } from "../../../src/modules/licences/records.ts";
import { lots } from "../../../src/modules/materials/records.ts";
import { amount, free } from "../../support/money.ts";
import { Factory } from "../fabrication/factory.ts";

interface Claim {
  readonly by: string;
  readonly op: Named;
}

/** In one block, in this order, a nanosecond apart or all at once; gives the codes in the order of the claims. */
function race(
  world: Factory,
  claims: readonly Claim[],
  order: readonly number[],
  gap: bigint,
): readonly string[] {
  const { ledger } = world;
  const sent = order.map((which, place) => {
    const time = addNanos(ledger.now, Nanos.of(1n + gap * BigInt(place)));
    const { by, op } = must(claims[which], "a claim");
    // Stamps of one sender are apart, else the second is a replay (L-4).
    return { by, ops: [op], time, at: addNanos(ledger.now, Nanos.of(BigInt(which))) };
  });
  const codes = ledger
    .block(sent)
    .receipts.filter((it) => it.kind === "transaction")
    .map((it) => it.refusal?.code ?? "ok");
  return claims.map((_, which) => must(codes[order.indexOf(which)], "a code"));
}

/** Two to five claims in any order. */
const races = fc.integer({ min: 2, max: 5 }).chain((count) =>
  fc.record({
    order: fc.shuffledSubarray([...Array(count).keys()], { minLength: count }),
    gap: fc.constantFrom(0n, 1n),
  }),
);

function winnersOf(codes: readonly string[]): number {
  return codes.filter((it) => it === "ok").length;
}

const RUNS = { numRuns: 12 };

test("J-1 of jobs that want the same material exactly one gets it, in whatever order they come", () => {
  const world = new Factory();
  fc.assert(
    fc.property(races, ({ order, gap }) => {
      const lot = world.give("Mia", 20);
      const op = world.openingOf(world.stock(), { lot, reserve: 11 });
      const codes = race(
        world,
        order.map(() => ({ by: "Mia", op })),
        order,
        gap,
      );
      expect(winnersOf(codes)).toBe(1);
      expect(world.view.get(lots, lot)).toMatchObject({ left: 20, reserved: 11 });
    }),
    RUNS,
  );
  world.expectSound();
});

test("J-1 of jobs that want the same licensed unit exactly one gets it", () => {
  const world = new Factory();
  world.plantVersion({ policy: "licensed" });
  fc.assert(
    fc.property(races, ({ order, gap }) => {
      const licence = world.plantLicence({ quota: 1 });
      const claims = order.map(() => {
        return { by: "Mia", op: world.openingOf(world.stock(licence), { qty: 1 }) };
      });
      expect(winnersOf(race(world, claims, order, gap))).toBe(1);
      expect(world.view.get(licences, licence)).toMatchObject({ used: 0, reserved: 1 });
    }),
    RUNS,
  );
  world.expectSound();
});

test("J-4 of units with the same serial exactly one comes into the world", () => {
  const world = new Factory();
  fc.assert(
    fc.property(races, ({ order, gap }) => {
      const serial = world.serial();
      const jobs = order.map(() => world.running(world.stock(), { qty: 1 }));
      const claims = jobs.map((job) => ({ by: "printer", op: world.produceOf(job, 1, 0, [serial]) }));
      expect(winnersOf(race(world, claims, order, gap))).toBe(1);
      expect(jobs.filter((it) => world.job(it).made === 1)).toHaveLength(1);
    }),
    RUNS,
  );
  world.expectSound();
});

test("U-2 of buyers of the same unit exactly one gets it, and only that one pays", () => {
  const world = new Factory();
  const buyers = ["Cy", "Max", "Moe", "Otto", "Ben"];
  for (const name of buyers.slice(1)) {
    const to = world.ledger.id(name);
    world.done("Cy", { kind: "pay.transfer", to, currency: "EUR", amount: amount(1_000) });
  }
  const price = { currency: "EUR", amount: amount(10) };
  const offerTo = (unit: Id<"unit">, name: string) => {
    return { by: "Mia", op: world.offerOf(unit, { to: world.ledger.id(name), price }) };
  };
  fc.assert(
    fc.property(races, ({ order, gap }) => {
      const unit = world.one();
      const rivals = buyers.slice(0, order.length);
      const before = free(world.ledger, "Mia");
      const offers = rivals.map((name) => offerTo(unit, name));
      expect(winnersOf(race(world, offers, order, gap))).toBe(1);
      const words = rivals.map((by) => ({ by, op: world.acceptOf(unit, { price }) }));
      expect(winnersOf(race(world, words, order, gap))).toBe(1);
      expect(
        winnersOf(
          race(world, [...offers, ...words], [...order, ...order.map((it) => it + order.length)], gap),
        ),
      ).toBe(0);
      expect(free(world.ledger, "Mia")).toBe(before + 10);
    }),
    RUNS,
  );
  world.expectSound();
});
