import { Amount, Quantity, SECOND, toId } from "@touchmark/core";
import { budgetOf, type Context, chargeBudget } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { balances, type Lot, lots } from "../../src/index.ts";
import { RULINGS } from "./attacker.ts";
import type { Deal } from "./deal.ts";
import { DOMAIN_DEALS } from "./domains.ts";
import { check, GUARANTEES, type Move, play, replay } from "./episode.ts";
import { expectSound, lossesInOrder, refusing, replaceHandler, SALE, stopTimer } from "./fixture.ts";
import { CARRIER, currency } from "./network.ts";
import { describeFinding } from "./report.ts";
import type { Scenario } from "./scenario.ts";
import { Search, shrink } from "./search.ts";
import { onShelf, tryToCertify } from "./trials.ts";
import { bytesOf } from "./values.ts";
import { OK } from "./world.ts";

const DIRECT_SALE = { form: "units", deal: "direct sale" } as const;
const CREDIT_SALE = { form: "pieces", deal: "credit" } as const;
const dealsAfter = (sale: Pick<Scenario, "form" | "deal">) =>
  DOMAIN_DEALS.filter((it) => it.chance(sale) > 0);
const DOMAIN_SEQUELS = dealsAfter(DIRECT_SALE).map((it) => it.name);
const UNIT_DISPUTES: Partial<Scenario> = {
  ...DIRECT_SALE,
  sequels: ["warranty", "seal report", ...DOMAIN_SEQUELS],
};
const TENDER_DISPUTES: Partial<Scenario> = {
  form: "units",
  deal: "escrow",
  product: "design",
  isCertified: false,
  hostile: ["Buyer"],
  sequels: ["file challenge", "contest"],
};
const BUYER = toId("acct", bytesOf("Buyer"));
/** A harmless operation, in whose handler the tests plant their faults. */
const TRIGGER: Move = {
  by: "Rival",
  label: "trigger",
  isMove: true,
  stage: "sold",
  times: 1,
  pause: SECOND,
  ops: [{ kind: "passport.consent", isGiven: true }],
};

type Fault = (ctx: Context, deal: Deal) => void;

function changeBoughtLot(changes: Partial<Lot>): Fault {
  return (ctx, { world }) => {
    for (const it of world.view.stock("Buyer")) {
      const id = toId("lot", bytesOf(it.id));
      ctx.put(lots, id, { ...ctx.require(lots, id), ...changes });
    }
  };
}

function takeMoney(ctx: Context): void {
  const key = { account: BUYER, currency };
  const balance = ctx.require(balances, key);
  ctx.put(balances, key, { ...balance, free: Amount.of(balance.free - 1) });
}

describe("the oracles", () => {
  test.each<Partial<Scenario>>([
    { sequels: ["build", "return", "laboratory failure"] },
    {
      ...CREDIT_SALE,
      seller: "Reseller",
      isMachineSigned: true,
      sequels: [...dealsAfter(CREDIT_SALE).map((it) => it.name), "recall", "incoming failure"],
    },
    { form: "assembly", deal: "escrow", hasCarrier: true, product: "design", sequels: ["recall"] },
    { form: "units", deal: "escrow", product: "design", hostile: ["Rival", "Maker"], hasOldStock: true },
    {
      isPerishable: true,
      hasOldStock: true,
      sequels: ["surplus"],
      staff: { of: "Maker", role: "production", grants: [{ effect: "transfer", pieces: 1 }] },
    },
    { form: "units", deal: "rate card", product: "design" },
    { form: "assembly", deal: "direct sale", isDamaged: true },
    { form: "assembly", product: "design", isConceded: true, sequels: ["replacement"] },
    { form: "units", deal: "escrow", product: "design", inspector: "slow", hostile: ["Buyer", "Lab"] },
    {
      form: "units",
      isInspected: true,
      sequels: ["resale", ...DOMAIN_SEQUELS],
      isSentBack: true,
      hostile: ["Buyer"],
    },
    { ...DIRECT_SALE, sequels: ["warranty", ...DOMAIN_SEQUELS, "build"] },
  ])("a deal without attacks completes and breaks no guarantee: %j", expectSound);

  test.each<[Partial<Scenario>, string]>([
    [
      { ...UNIT_DISPUTES, isMetered: true, disputes: "upheld" },
      ["warranty.rule seal.clear", ...dealsAfter(DIRECT_SALE).flatMap((it) => it.ruling ?? [])].join(" "),
    ],
    [{ ...UNIT_DISPUTES, disputes: "undecided" }, ""],
    [
      { ...TENDER_DISPUTES, bidding: "sealed", disputes: "dismissed" },
      "order.rule file.rule design.resolve design.resolve",
    ],
    [{ ...TENDER_DISPUTES, bidding: "open", disputes: "undecided" }, ""],
  ])("a deal with disputes gets its rulings and breaks no guarantee: %j", (changes, rulings) => {
    const deal = replay({ ...SALE, ...changes }, []);
    const kinds = deal.world.steps.flatMap((it) => it.accepted).map((it) => it.kind);
    expect(deal.refused).toEqual([]);
    expect(kinds.filter((it) => RULINGS.test(it)).join(" ")).toBe(rulings);
    expect(check(deal, GUARANTEES, [1, 2])).toEqual([]);
  });

  test.each<[string, Partial<Scenario>]>([
    ["the maker is not paid for a unit that it has shipped", { hostile: ["Buyer"], hasIdleArbiter: true }],
    ["an honest maker loses its bond", { hostile: ["Buyer", "Lab"], inspector: "late" }],
    ["the buyer pays for a unit that never arrived", { hostile: ["Maker", CARRIER], hasCarrier: true }],
  ])("a party loses only if it ignores its notices: %s", (outcome, changes) => {
    expect(lossesInOrder(changes)).toEqual([]);
    expect(lossesInOrder({ ...changes, ignoresNotices: true })).toContain(outcome);
  });

  test("a buyer that has returned some pieces splits off the rest to have them certified", () => {
    const { world } = replay({ ...SALE, ...CREDIT_SALE, sequels: ["return"] }, []);
    const results = () => onShelf(world.view, "Buyer").map((it) => tryToCertify(world, it));
    expect(results()).toEqual([OK]);
    replaceHandler("lot.split", () => {});
    expect(results()).toEqual(["WRONG_STATUS"]);
  });

  test.each<[number, string, Fault]>([
    [1, "the buyer is charged for goods that it does not have", takeMoney],
    [2, "another company takes or destroys goods", changeBoughtLot({ left: Quantity.of(1) })],
    [
      3,
      "a recall of the material is missing from a lot that contains the goods",
      () => stopTimer("recall.spread"),
    ],
    [4, "goods cannot be sold (OVERFLOW)", refusing("shipment.despatch")],
    [5, "a certificate covers more than earned it", changeBoughtLot({ left: Quantity.of(5) })],
    [6, "a recall of the output is refused (OVERFLOW)", refusing("recall.open")],
    [
      7,
      "a company is charged for the operations of another",
      (ctx) => chargeBudget(ctx, budgetOf(ctx, { account: BUYER, by: "key" }), 1_000, ctx.now),
    ],
  ])("oracle %i reports a planted fault: %s", (guarantee, outcome, fault) => {
    const deal = play(SALE, (stage, it) => {
      if (stage !== TRIGGER.stage) return [];
      replaceHandler("passport.consent", (ctx) => fault(ctx, it));
      return [TRIGGER];
    });
    expect(check(deal, [guarantee], []).map((it) => it.outcome)).toContain(outcome);
  });
});

describe("the search", () => {
  test("a trace shrinks to the move that causes its failure", () => {
    replaceHandler("passport.consent", takeMoney);
    const noise = { ...TRIGGER, label: "noise", ops: [{ kind: "assessor.appoint", assessor: "Lab" }] };
    const moves = [noise, { ...TRIGGER, times: 3 }];
    const failures = check(replay(SALE, moves), [1], []);
    expect(failures.map((failure) => shrink({ scenario: SALE, moves, failure }).moves)).toEqual([[TRIGGER]]);
  });

  test("a seed always gives the same episodes", () => {
    const [first, second] = [new Search(), new Search()];
    for (const it of [first, second]) it.run(2, () => it.episodes === 1);
    expect(first.moves).toBeGreaterThan(0);
    expect(second.coverage).toEqual(first.coverage);
  });

  test("the first episodes of a fixed seed break no guarantee", () => {
    const search = new Search();
    search.run(2, () => search.episodes === 4);
    expect(search.moves).toBeGreaterThan(0);
    expect([...search.findings.values()].map(describeFinding)).toEqual([]);
  });
});
