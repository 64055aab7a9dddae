import { type Case, casesOf } from "../../refusals/cases.ts";
import { freeze, pause, setParameter } from "../../refusals/orders.ts";
import { amount } from "../../support/money.ts";
import { days, PurchaseFixture } from "./purchase-fixture.ts";

function buy(it: PurchaseFixture, change: Parameters<PurchaseFixture["buyOp"]>[0] = {}) {
  return it.code("Cy", it.buyOp(change));
}

export const PURCHASES: readonly Case[] = casesOf((options) => new PurchaseFixture(options), {
  "rateCard.set": {
    ok: (it) => it.revise(),
    INVALID_BOUNDS: (it) => it.code("Mia", it.cardOp({ discounts: [{ minQuantity: 1, bps: 1 }] })),
    ARBITER_FEE_TOO_LOW: (it) => [setParameter(it, "arbiterFeeMin", 601), it.code("Mia", it.cardOp())],
    BOND_TOO_LOW: (it) => it.code("Mia", it.cardOp({}, { bond: amount(599) })),
    PENALTY_TOO_HIGH: (it) => [setParameter(it, "lateBpsMax", 999), it.code("Mia", it.cardOp())],
  },
  "rateCard.withdraw": { ok: (it) => it.code("Mia", { kind: "rateCard.withdraw", card: it.card }) },
  "order.buy": {
    ok: (it) => buy(it),
    NOT_ON_CARD: (it) => buy(it, { colour: "gold" }),
    PRICE_NOT_AS_CARD: (it) => buy(it, { tax: amount(0) }),
    TERMS_CHANGED: (it) => buy(it, { revision: 2 }),
    PRICE_TOO_LOW: (it) => {
      const zones = [{ countries: ["AT"], price: amount(500), transitTime: days(1) }];
      it.revise({ zones, setupFee: amount(0), minPrice: amount(0), taxBps: 0 });
      buy(it, { unitPrice: amount(349), tax: amount(0) });
    },
    PENALTY_TOO_HIGH: (it) => [setParameter(it, "lateBpsMax", 999), buy(it)],
    ARBITER_FEE_TOO_LOW: (it) => [setParameter(it, "arbiterFeeMin", 601), buy(it)],
    CURRENCY_MISMATCH: (it) => {
      it.plantVersion(it.version, "Ben", [{ version: it.version, amount: 349 }], { currency: "USD" });
      buy(it);
    },
    INSUFFICIENT_FUNDS: (it) => buy(it, { quantity: 20, tax: amount(7_695) }),
    FROZEN: (it) => [freeze(it, "Cy"), buy(it)],
    CURRENCY_PAUSED: (it) => [pause(it), buy(it)],
  },
  "order.leaveAfterCheck": {
    ok: (it) => it.code("Mia", { kind: "order.leaveAfterCheck", order: it.bought() }),
  },
  "design.registerPart": {
    ok: (it) => it.part(),
    NOT_ENCRYPTED: (it) =>
      it.code("Cy", { kind: "design.registerPart", file: it.store("Cy", undefined), currency: "EUR" }),
  },
});
