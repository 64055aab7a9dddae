import { DAY, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Ruling } from "../../../src/modules/orders/records.ts";
import { reputationOf } from "../../../src/modules/reputation/counters.ts";
import { units } from "../../../src/modules/units/records.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { Trade } from "./trade.ts";

const digest = digestOf("why");
const NOTHING: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

function ruleOf(order: Id<"ordr">, ruling: Partial<Ruling> = {}) {
  return { kind: "order.rule", order, ruling: { ...NOTHING, ...ruling }, digest } as const;
}

function untilOf(trade: Trade, order: Id<"ordr">): bigint {
  return must(trade.order(order).until, "an end");
}

describe("rulings", () => {
  test("A-7 the arbiter rules for a term, then only its backup, each to its last nanosecond", () => {
    const trade = new Trade({ cash: 100_000, mias: 20_000 });
    const [one, two, three] = [trade.disputed(), trade.disputed(), trade.disputed()];
    expect(trade.code("Backup", ruleOf(one))).toBe("NOT_YOURS");
    expect(trade.code("Cy", ruleOf(one))).toBe("NOT_YOURS");
    expect(trade.codeAt(untilOf(trade, one), "Arb", ruleOf(one))).toBe("ok");
    expect(trade.codeAt(untilOf(trade, two) + 1n, "Arb", ruleOf(two))).toBe("NOT_YOURS");
    expect(trade.codeAt(untilOf(trade, two), "Backup", ruleOf(two))).toBe("ok");
    expect(trade.codeAt(untilOf(trade, three) + 1n, "Backup", ruleOf(three))).toBe("WRONG_STATUS");
    expect(trade.order(three).status).toBe("SETTLED");
    trade.expectSound();
  });

  test("A-7 a ruling stands, and takes effect settlementDelay later", () => {
    const trade = new Trade();
    const order = trade.disputed();
    trade.must("Arb", ruleOf(order, { buyerBps: 10_000 }));
    const until = untilOf(trade, order);
    expect(until).toBe(trade.ledger.now + 3n * DAY);
    expect(trade.code("Arb", ruleOf(order))).toBe("WRONG_STATUS");
    expect(trade.codeAt(until, "Cy", { kind: "order.note", order, digest })).toBe("ok");
    expect(trade.order(order).status).toBe("SETTLED");
    // Mia has its bond back but for the arbiter's fee, and nothing for its work; the others have all that is theirs.
    expect(trade.free("Mia", "Ada", "Ben", "Otto", "Fund", "Arb")).toEqual([1_400, 348, 699, 240, 225, 600]);
    trade.expectSound();
  });

  test.each([
    ["the bond", { bondBps: 10_000 }, { disputed: 1, ruledAgainst: 1 }, { completed: 1 }],
    ["nothing", {}, { completed: 1 }, { disputed: 1, ruledAgainst: 1 }],
  ])(
    "RP-1 of a dispute by which the buyer gets %s both keep what the arbiter made of it, whatever they agree on then",
    (_, ruling, ofMaker, ofBuyer) => {
      const trade = new Trade();
      const order = trade.disputed();
      trade.must("Arb", ruleOf(order, ruling));
      const agreed = { kind: "settle", ruling: NOTHING } as const;
      trade.must("Cy", { kind: "order.propose", order, proposal: agreed });
      trade.must("Mia", { kind: "order.approve", order, proposal: agreed });
      expect(trade.order(order).status).toBe("SETTLED");
      const { view } = trade.ledger;
      const none = { completed: 0, late: 0, disputed: 0, ruledAgainst: 0, passed: 0, failed: 0 };
      expect(reputationOf(view, trade.ledger.id("Mia"), "maker")).toEqual({ ...none, ...ofMaker });
      expect(reputationOf(view, trade.ledger.id("Cy"), "buyer")).toEqual({ ...none, ...ofBuyer });
    },
  );

  test("A-7 a ruling is about units of the order, none of them twice", () => {
    const trade = new Trade();
    const order = trade.disputed();
    const unit = must(trade.order(order).units[0], "a unit");
    const other = must(trade.order(trade.accepted({ qty: 1 })).terms.table[0], "a row").version;
    expect(trade.code("Arb", ruleOf(order, { voidUnits: [unit, unit] }))).toBe("UNITS_DIFFER");
    const strange = Object.assign(Uint8Array.from(other));
    expect(trade.code("Arb", { ...ruleOf(order), ruling: { ...NOTHING, voidUnits: [strange] } })).toBe(
      "UNITS_DIFFER",
    );
    expect(trade.code("Arb", ruleOf(order, { voidUnits: [unit] }))).toBe("ok");
  });

  test("A-9 fee and bond are shared out as the ruling says", () => {
    const trade = new Trade();
    const order = trade.disputed({ bond: amount(1_001), arbiterFee: amount(601) });
    trade.must("Arb", ruleOf(order, { feeOnBuyerBps: 5_000, bondBps: 3_333 }));
    trade.ledger.wait(3n * DAY);
    // Of 601 a half is 301 for the buyer, who stands first, and 300 for the maker. Of 701 left a third is 234.
    expect(trade.free("Arb", "Cy", "Mia")).toEqual([601, 13_803 - 301 + 234, 15_485 - 300 - 234]);
    trade.expectSound();
  });

  test("A-9 void units that the buyer has are scrapped; the others stay the maker's, and DUE", () => {
    const trade = new Trade();
    const order = trade.shipped({ carrier: trade.ledger.id("Moe") });
    trade.take(order, 1);
    const [taken, carried, third] = trade.order(order).units;
    for (const unit of [carried, third]) trade.must("Moe", { kind: "workshop.take", order, unit });
    trade.must("Moe", { kind: "order.deliver", order });
    trade.must("Cy", { kind: "order.dispute", order, digest });
    const voidUnits = [must(taken, "a unit"), must(carried, "a unit")];
    trade.must("Arb", ruleOf(order, { voidUnits }));
    trade.ledger.wait(3n * DAY);
    const [one, two, three] = [...voidUnits, must(third, "a unit")].map((it) =>
      trade.ledger.view.get(units, it),
    );
    expect(one).toMatchObject({ status: "SCRAPPED", royalty: "VOID", owner: trade.ledger.id("Mia") });
    expect(two).toMatchObject({ status: "MADE", royalty: "DUE", owner: trade.ledger.id("Mia") });
    expect(three).toMatchObject({ status: "LIVE", royalty: "PAID", owner: trade.ledger.id("Cy") });
    trade.expectSound();
  });
});

describe("where nobody judges", () => {
  test("A-7 the buyer pays for good units that it has, and no arbiter is paid", () => {
    const trade = new Trade();
    const order = trade.shipped();
    trade.take(order, 2);
    const [, failed] = trade.order(order).units;
    // Not through an inspection: those end when the order leaves.
    const id = must(failed, "a unit");
    trade.ledger.plant(units, id, { ...must(trade.ledger.view.get(units, id), "it"), quality: "FAIL" });
    trade.ledger.wait(60n * DAY);
    expect(trade.order(order).status).toBe("SETTLED");
    // One unit of 4,999: 75 for the fund, 116 and 233 royalties, 80 for the kit, and the rest for Mia.
    expect(trade.free("Fund", "Ada", "Ben", "Otto", "Mia", "Arb")).toEqual([75, 116, 233, 80, 6_495, 0]);
    trade.expectSound();
  });

  test("A-7 a buyer that passes its units on has received them all the same", () => {
    const trade = new Trade();
    const order = trade.shipped({ releaseInspection: false });
    trade.take(order, 3);
    trade.must("Cy", { kind: "order.dispute", order, digest });
    for (const unit of trade.order(order).units) trade.must("Max", { kind: "workshop.take", order, unit });
    trade.ledger.wait(29n * DAY);
    expect(trade.free("Cy")).toEqual([13_803]);
    trade.expectSound();
  });

  test("A-7 units that the maker has back aren't paid for", () => {
    const trade = new Trade();
    const order = trade.shipped({ releaseInspection: false });
    trade.take(order, 3);
    trade.must("Cy", { kind: "order.dispute", order, digest });
    for (const unit of trade.order(order).units) trade.must("Mia", { kind: "workshop.take", order, unit });
    trade.ledger.wait(29n * DAY);
    expect(trade.free("Cy", "Mia", "Ivo")).toEqual([28_800, 2_000, 1_200]);
    trade.expectSound();
  });
});

describe("seals in doubt", () => {
  function doubted(status: "REPORTED" | "TAMPERED", taken: number): string {
    const trade = new Trade();
    const order = trade.shipped();
    trade.take(order, taken);
    const unit = must(trade.order(order).units[0], "a unit");
    trade.must("Sue", { kind: "workshop.doubt", order, unit, status });
    trade.expectSound();
    return trade.order(order).status;
  }

  test("A-7 somebody must look, unless the buyer broke the seal of what it has", () => {
    expect(doubted("REPORTED", 0)).toBe("DISPUTED");
    expect(doubted("REPORTED", 1)).toBe("DISPUTED");
    expect(doubted("TAMPERED", 0)).toBe("DISPUTED");
    expect(doubted("TAMPERED", 1)).toBe("SHIPPED");
  });

  test("A-7 before it is shipped a doubt only keeps it from leaving, and afterwards it changes nothing", () => {
    const trade = new Trade();
    const order = trade.ready();
    const unit = must(trade.order(order).units[0], "a unit");
    const doubt = { kind: "workshop.doubt", order, unit, status: "REPORTED" } as const;
    trade.must("Sue", doubt);
    expect(trade.order(order).status).toBe("READY");
    trade.must("Mia", { kind: "order.ship", order });
    trade.take(order, 3);
    trade.must("Sue", doubt);
    expect(trade.order(order).status).toBe("SETTLED");
  });
});
