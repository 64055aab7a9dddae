import { addNanos, Duration, type Id, must } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { licences } from "../../../src/records/licences.ts";
import { lots } from "../../../src/records/materials.ts";
import { amount, free } from "../../support/money.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

interface Attempt {
  readonly by: string;
  readonly op: Named;
}

/**
 * Runs the attempts in one block in the given order, `gap` nanoseconds apart. Returns their codes in the
 * original order.
 */
function race(
  fixture: FabricationFixture,
  attempts: readonly Attempt[],
  order: readonly number[],
  gap: bigint,
): readonly string[] {
  const { ledger } = fixture;
  const sent = order.map((index, position) => {
    const time = addNanos(ledger.now, Duration.of(1n + gap * BigInt(position)));
    const { by, op } = must(attempts[index], "an attempt");
    // One sender's transactions need distinct timestamps, or the second is a replay (L-4).
    return { by, ops: [op], time, at: addNanos(ledger.now, Duration.of(BigInt(index))) };
  });
  const codes = ledger
    .block(sent)
    .receipts.filter((it) => it.kind === "transaction")
    .map((it) => it.refusal?.code ?? "ok");
  return attempts.map((_, index) => must(codes[order.indexOf(index)], "a code"));
}

/** Two to five attempts in random order. */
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

test("J-1 exactly one of several jobs competing for the same material succeeds, in any order", async () => {
  const fixture = new FabricationFixture();
  await fc.assert(
    fc.property(races, ({ order, gap }) => {
      const lot = fixture.giveLot("Mia", 20);
      const op = fixture.openOp(fixture.stock(), { lot, reserve: 11 });
      const codes = race(
        fixture,
        order.map(() => ({ by: "Mia", op })),
        order,
        gap,
      );
      expect(winnersOf(codes)).toBe(1);
      expect(fixture.view.get(lots, lot)).toMatchObject({ left: 20, reserved: 11 });
    }),
    RUNS,
  );
  fixture.expectInvariants();
});

test("J-1 exactly one of several jobs competing for the last licensed unit succeeds", async () => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({ policy: "licensed" });
  await fc.assert(
    fc.property(races, ({ order, gap }) => {
      const licence = fixture.plantLicence({ quota: 1 });
      const attempts = order.map(() => {
        return { by: "Mia", op: fixture.openOp(fixture.stock(licence), { quantity: 1 }) };
      });
      expect(winnersOf(race(fixture, attempts, order, gap))).toBe(1);
      expect(fixture.view.get(licences, licence)).toMatchObject({ used: 0, reserved: 1 });
    }),
    RUNS,
  );
  fixture.expectInvariants();
});

test("J-4 exactly one of several units with the same serial is created", async () => {
  const fixture = new FabricationFixture();
  await fc.assert(
    fc.property(races, ({ order, gap }) => {
      const serial = fixture.serial();
      const jobs = order.map(() => fixture.running(fixture.stock(), { quantity: 1 }));
      const attempts = jobs.map((job) => ({ by: "printer", op: fixture.produceOp(job, 1, 0, [serial]) }));
      expect(winnersOf(race(fixture, attempts, order, gap))).toBe(1);
      expect(jobs.filter((it) => fixture.job(it).made === 1)).toHaveLength(1);
    }),
    RUNS,
  );
  fixture.expectInvariants();
});

test("U-2 exactly one of several buyers of the same unit gets it and pays", async () => {
  const fixture = new FabricationFixture();
  const buyers = ["Cy", "Max", "Moe", "Otto", "Ben"];
  for (const name of buyers.slice(1)) {
    const to = fixture.ledger.id(name);
    fixture.mustSend("Cy", { kind: "pay.transfer", to, currency: "EUR", amount: amount(1_000) });
  }
  const price = { currency: "EUR", amount: amount(10) };
  const offerTo = (unit: Id<"unit">, name: string) => {
    return { by: "Mia", op: fixture.offerOp(unit, { to: fixture.ledger.id(name), price }) };
  };
  await fc.assert(
    fc.property(races, ({ order, gap }) => {
      const unit = fixture.liveUnit();
      const rivals = buyers.slice(0, order.length);
      const before = free(fixture.ledger, "Mia");
      const offers = rivals.map((name) => offerTo(unit, name));
      expect(winnersOf(race(fixture, offers, order, gap))).toBe(1);
      const acceptances = rivals.map((by) => ({ by, op: fixture.acceptOp(unit, { price }) }));
      expect(winnersOf(race(fixture, acceptances, order, gap))).toBe(1);
      expect(
        winnersOf(
          race(
            fixture,
            [...offers, ...acceptances],
            [...order, ...order.map((it) => it + order.length)],
            gap,
          ),
        ),
      ).toBe(0);
      expect(free(fixture.ledger, "Mia")).toBe(before + 10);
    }),
    RUNS,
  );
  fixture.expectInvariants();
});
