import { DAY, type Id, must, Nanos, Prng, toId } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Order, Ruling } from "../../../src/modules/orders/records.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { settlement } from "../../walk/oracle/settlement.ts";
import { Trade } from "./trade.ts";

const EVERYBODY = ["Cy", "Mia", "Ada", "Ben", "Otto", "Fund", "Ivo", "Arb", "Sue"] as const;
const digest = digestOf("why");
const NOTHING: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

function versionOf(name: string): Id<"vers"> {
  return toId("vers", digestOf(name).slice(0, 20));
}

/** A version and 32 that it is derived from, by Ada and Ben in turn; none of them asks a round sum. */
function plantLineage(trade: Trade, random: Prng): Id<"vers"> {
  const rows = Array.from({ length: 33 }, (_, i) => ({
    version: versionOf(`ancestor ${i}`),
    amount: random.below(40),
  }));
  for (const [i, { version }] of rows.entries())
    trade.plantVersion(version, i % 2 === 0 ? "Ada" : "Ben", rows, { depth: Math.min(i, 8) });
  trade.plantKit({ version: must(rows[0], "a version").version, fee: amount(random.below(90)) });
  return must(rows[0], "a version").version;
}

function rulingOf({ units }: Order, random: Prng): Ruling {
  const bps = () => random.below(10_001);
  const voidUnits = units.slice(0, random.below(units.length + 1));
  return { voidUnits, buyerBps: bps(), feeOnBuyerBps: bps(), bondBps: bps() };
}

/** What everybody should have more than before the order was placed, at the end that it came to. */
function wanted(order: Order, ruling: Ruling, isRuled: boolean, endedAt: bigint): readonly bigint[] {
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
  const kept = big(units.length - voidUnits.length);
  const shares = settlement(deal, kept, tendered.at(-1)?.at ?? endedAt, verdict);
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

/** Brings a delivered order to an end, and says by which ruling. */
const ENDS: readonly ((trade: Trade, id: Id<"ordr">, random: Prng) => readonly [Ruling, boolean])[] = [
  (trade, order) => {
    trade.must("Cy", { kind: "order.confirm", order });
    return [NOTHING, false];
  },
  (trade, order, random) => {
    const ruling = rulingOf(trade.order(order), random);
    trade.must("Cy", { kind: "order.propose", order, proposal: { kind: "settle", ruling } });
    trade.must("Mia", { kind: "order.approve", order, proposal: { kind: "settle", ruling } });
    return [ruling, false];
  },
  (trade, order, random) => {
    const ruling = rulingOf(trade.order(order), random);
    trade.must("Cy", { kind: "order.dispute", order, digest });
    trade.must("Arb", { kind: "order.rule", order, ruling, digest });
    trade.must(random.pick(["Cy", "Mia"]), {
      kind: "order.approve",
      order,
      proposal: { kind: "settle", ruling },
    });
    return [ruling, true];
  },
];

describe("payouts", () => {
  test.each([1, 2, 3, 4])(
    "A-9 whatever the amounts, everybody gets its part and the parts are the whole, seed %i",
    (seed) => {
      const random = new Prng(seed);
      const trade = new Trade({ cash: 900_000, mias: 50_000 });
      const version = plantLineage(trade, random);
      for (let round = 0; round < 9; round++) {
        const before = trade.free(...EVERYBODY);
        const arbiterFee = random.below(700);
        const late = Nanos.of(BigInt(random.below(13)) * DAY + BigInt(random.below(3)));
        const order = trade.ready({
          version,
          qty: random.between(1, 4),
          unitPrice: amount(random.between(1_450, 9_999)),
          inspectionFee: amount(random.below(500)),
          lines: [{ payee: trade.ledger.id("Sue"), amount: amount(random.below(99)), when: "shipped" }],
          carrier: trade.ledger.id("Moe"),
          lateMax: Nanos.of(60n * DAY),
          lateBpsPerDay: random.below(2_500),
          lateCapBps: random.below(10_001),
          arbiterFee: amount(arbiterFee),
          bond: amount(arbiterFee + random.below(500)),
        });
        trade.codeAt(trade.terms(order).dueAt + late, "Mia", { kind: "order.ship", order });
        for (const unit of trade.order(order).units)
          trade.must("Moe", { kind: "workshop.take", order, unit });
        trade.must("Moe", { kind: "order.deliver", order });
        const delivered = trade.order(order);
        const [ruling, isRuled] = random.pick(ENDS)(trade, order, random);
        expect(trade.order(order).status).toBe("SETTLED");
        const after = trade.free(...EVERYBODY);
        const gained = after.map((it, i) => BigInt(it - (before[i] ?? 0)));
        expect(gained).toEqual(wanted(delivered, ruling, isRuled, trade.ledger.now));
        // Nothing is left over, and nothing comes from nowhere.
        expect(gained.reduce((sum, it) => sum + it, 0n)).toBe(0n);
        trade.expectSound();
      }
    },
  );
});
