import { DAY, Duration, type Id, must, Prng, toId } from "@touchmark/core";
import { expect, test } from "vitest";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { OrderFixture } from "./order-fixture.ts";

const PARTIES = ["Cy", "Mia", "Fund", "Ada", "Ben", "Otto", "Ivo", "Arb"] as const;
const digest = digestOf("why");

/** Plants a version with 32 ancestors, authored alternately by Ada and Ben, with random payouts. */
function plantLineage(fixture: OrderFixture, random: Prng) {
  const rows = Array.from({ length: 33 }, (_, i) => ({
    version: toId("vers", digestOf(`ancestor ${i}`).slice(0, 20)),
    amount: random.below(40),
    author: i % 2 === 0 ? "Ada" : "Ben",
  }));
  for (const [i, { version, author }] of rows.entries())
    fixture.plantVersion(version, author, rows, { depth: Math.min(i, 8) });
  const [version, kitFee] = [must(rows[0], "a version").version, random.below(90)];
  fixture.plantKit({ version, fee: amount(kitFee) });
  const royaltyOf = (name: string) => rows.reduce((sum, it) => sum + (it.author === name ? it.amount : 0), 0);
  return { version, dues: [royaltyOf("Ada"), royaltyOf("Ben"), kitFee] };
}

/** Settles with a random outcome, which an arbiter rules or the parties agree. Returns the number of paid units. */
function settle(fixture: OrderFixture, order: Id<"ordr">, isRuled: boolean, random: Prng): number {
  const { units } = fixture.order(order);
  const bps = () => random.pick([0, 10_000, random.below(10_001)]);
  const voidUnits = units.slice(0, random.below(units.length + 1));
  const ruling = { voidUnits, buyerBps: bps(), feeOnBuyerBps: bps(), bondBps: bps(), waivedBps: bps() };
  const outcome = { kind: "settle", ruling } as const;
  const proposal = isRuled ? outcome : fixture.withFacts(order, outcome);
  if (isRuled) {
    fixture.mustSend("Cy", { kind: "order.dispute", order, digest });
    fixture.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling,
      digest,
      ...seenUnits(fixture.order(order)),
    });
  } else fixture.mustSend("Cy", { kind: "order.propose", order, proposal });
  fixture.mustSend("Mia", { kind: "order.approve", order, proposal });
  return units.length - voidUnits.length;
}

test.each([1, 2, 3, 4])(
  "A-9 penalties and rulings never reduce the pay of third parties, or cost a side more than it agreed, seed %i",
  (seed) => {
    const random = new Prng(seed);
    const fixture = new OrderFixture({ buyerCash: 900_000, makerCash: 50_000 });
    const { version, dues } = plantLineage(fixture, random);
    for (let round = 0; round < 9; round++) {
      const before = fixture.free(...PARTIES);
      const [price, inspectionFee] = [random.between(1_450, 9_999), random.below(500)];
      const [arbiterFee, compensation] = [random.below(700), random.below(500)];
      const order = fixture.ready({
        version,
        quantity: random.between(1, 4),
        unitPrice: amount(price),
        inspectionFee: amount(inspectionFee),
        lateMax: Duration.of(60n * DAY),
        lateBpsPerDay: random.below(2_500),
        lateCapBps: random.below(10_001),
        arbiterFee: amount(arbiterFee),
        bond: amount(arbiterFee + compensation),
      });
      fixture.ledger.wait(BigInt(random.between(9, 22)) * DAY);
      fixture.mustSend("Mia", { kind: "order.ship", order });
      const isRuled = random.pick([false, true]);
      const paid = settle(fixture, order, isRuled, random);

      const gains = fixture.free(...PARTIES).map((it, i) => it - (before[i] ?? 0));
      const [buyer = 0, maker = 0, fund = 0, ...others] = gains;
      const fee = isRuled ? arbiterFee : 0;
      expect(others).toEqual([...dues.map((it) => it * paid), inspectionFee, fee]);
      expect(Math.abs(1_000 * fund - 15 * price * paid)).toBeLessThanOrEqual(500);
      expect(-buyer).toBeLessThanOrEqual(price * paid + inspectionFee + fee);
      expect(-maker).toBeLessThanOrEqual(compensation + fee);
      expect(gains.reduce((sum, it) => sum + it, 0)).toBe(0);
      fixture.expectInvariants();
    }
  },
);
