import { DAY, Duration, type Id, must, Nanos, Prng, toId } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Order, Ruling } from "../../../src/records/orders.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { OrderFixture } from "./order-fixture.ts";
import { settlement } from "./reference-settlement.ts";

const PARTIES = ["Cy", "Mia", "Ada", "Ben", "Otto", "Fund", "Ivo", "Arb", "Sue"] as const;
const digest = digestOf("why");
const PAY_IN_FULL: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

function versionOf(name: string): Id<"vers"> {
  return toId("vers", digestOf(name).slice(0, 20));
}

/** Plants a version with 32 ancestors, authored alternately by Ada and Ben, with random payouts. */
function plantLineage(fixture: OrderFixture, random: Prng): Id<"vers"> {
  const rows = Array.from({ length: 33 }, (_, i) => ({
    version: versionOf(`ancestor ${i}`),
    amount: random.below(40),
  }));
  for (const [i, { version }] of rows.entries())
    fixture.plantVersion(version, i % 2 === 0 ? "Ada" : "Ben", rows, { depth: Math.min(i, 8) });
  fixture.plantKit({ version: must(rows[0], "a version").version, fee: amount(random.below(90)) });
  return must(rows[0], "a version").version;
}

function randomRuling({ units }: Order, random: Prng): Ruling {
  const bps = () => random.below(10_001);
  const voidUnits = units.slice(0, random.below(units.length + 1));
  return { voidUnits, buyerBps: bps(), feeOnBuyerBps: bps(), bondBps: bps() };
}

/** The balance change of each party from placement to settlement, according to the reference model. */
function expectedGains(order: Order, ruling: Ruling, isRuled: boolean, endedAt: bigint): readonly bigint[] {
  const { terms, tendered, units } = order;
  const big = (value: number | bigint) => BigInt(value);
  const deal = {
    unitPrice: big(terms.unitPrice),
    fundBps: big(terms.fundBps),
    table: terms.table.map((it) => big(it.amount)),
    fee: big(terms.fee),
    dueAt: terms.dueAt,
    lateBpsPerDay: big(terms.lateBpsPerDay),
    lateCapBps: big(terms.lateCapBps),
    arbiterFee: big(terms.arbiterFee),
    bond: big(terms.bond),
  };
  const { buyerBps, feeOnBuyerBps, bondBps, voidUnits } = ruling;
  const verdict = {
    buyerBps: big(buyerBps),
    feeOnBuyerBps: big(feeOnBuyerBps),
    bondBps: big(bondBps),
    isRuled,
  };
  const paidUnits = big(units.length - voidUnits.length);
  const shares = settlement(deal, paidUnits, tendered.at(-1)?.at ?? endedAt, verdict);
  const authors = (odd: 0 | 1) =>
    shares.authors.filter((_, i) => i % 2 === odd).reduce((sum, one) => sum + one, 0n);
  const [inspector, line] = [big(terms.inspectionFee), big(terms.lines[0]?.amount ?? 0)];
  const spent =
    shares.fund + shares.royalties + shares.kitFee + shares.earned + inspector + line + shares.arbiterByBuyer;
  return [
    shares.forfeited - spent,
    shares.earned - (shares.arbiter - shares.arbiterByBuyer) - shares.forfeited,
    authors(0),
    authors(1),
    shares.kitFee,
    shares.fund,
    inspector,
    shares.arbiter,
    line,
  ];
}

/** Ways to settle a delivered order. Each returns the outcome and whether an arbiter ruled. */
const SETTLEMENTS: readonly ((
  fixture: OrderFixture,
  id: Id<"ordr">,
  random: Prng,
) => readonly [Ruling, boolean])[] = [
  (fixture, order) => {
    fixture.mustSend("Cy", { kind: "order.confirm", order });
    return [PAY_IN_FULL, false];
  },
  (fixture, order, random) => {
    const ruling = randomRuling(fixture.order(order), random);
    fixture.mustSend("Cy", { kind: "order.propose", order, proposal: { kind: "settle", ruling } });
    fixture.mustSend("Mia", { kind: "order.approve", order, proposal: { kind: "settle", ruling } });
    return [ruling, false];
  },
  (fixture, order, random) => {
    const ruling = randomRuling(fixture.order(order), random);
    fixture.mustSend("Cy", { kind: "order.dispute", order, digest });
    fixture.mustSend("Arb", { kind: "order.rule", order, ruling, digest });
    fixture.mustSend(random.pick(["Cy", "Mia"]), {
      kind: "order.approve",
      order,
      proposal: { kind: "settle", ruling },
    });
    return [ruling, true];
  },
];

describe("payouts", () => {
  test.each([1, 2, 3, 4])(
    "A-9 payouts match the reference model and add up exactly for random amounts, seed %i",
    (seed) => {
      const random = new Prng(seed);
      const fixture = new OrderFixture({ buyerCash: 900_000, makerCash: 50_000 });
      const version = plantLineage(fixture, random);
      for (let round = 0; round < 9; round++) {
        const before = fixture.free(...PARTIES);
        const arbiterFee = random.below(700);
        const late = Nanos.of(BigInt(random.below(13)) * DAY + BigInt(random.below(3)));
        const order = fixture.ready({
          version,
          quantity: random.between(1, 4),
          unitPrice: amount(random.between(1_450, 9_999)),
          inspectionFee: amount(random.below(500)),
          lines: [{ payee: fixture.ledger.id("Sue"), amount: amount(random.below(99)), when: "shipped" }],
          carrier: fixture.ledger.id("Moe"),
          lateMax: Duration.of(60n * DAY),
          lateBpsPerDay: random.below(2_500),
          lateCapBps: random.below(10_001),
          arbiterFee: amount(arbiterFee),
          bond: amount(arbiterFee + random.below(500)),
        });
        fixture.codeAt(fixture.terms(order).dueAt + late, "Mia", { kind: "order.ship", order });
        for (const unit of fixture.order(order).units)
          fixture.mustSend("Moe", { kind: "stub.take", order, unit });
        fixture.mustSend("Moe", { kind: "order.deliver", order });
        const delivered = fixture.order(order);
        const [ruling, isRuled] = random.pick(SETTLEMENTS)(fixture, order, random);
        expect(fixture.order(order).status).toBe("SETTLED");
        const after = fixture.free(...PARTIES);
        const gained = after.map((it, i) => BigInt(it - (before[i] ?? 0)));
        expect(gained).toEqual(expectedGains(delivered, ruling, isRuled, fixture.ledger.now));
        // Money is conserved.
        expect(gained.reduce((sum, it) => sum + it, 0n)).toBe(0n);
        fixture.expectInvariants();
      }
    },
  );
});
