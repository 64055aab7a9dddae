import { Amount, assert, DAY, must, ZERO_DIGEST } from "@touchmark/core";
import { makerShare, type RateCard, rateCards } from "@touchmark/state";
import { type Choice, type Part, priceLines, type Quote, quote } from "@touchmark/tasks/internal/shop";
import { expect, test } from "vitest";
import { idIn } from "../../../packages/state/test/modules/certification/world.ts";
import { OrderFixture } from "../../../packages/state/test/modules/orders/order-fixture.ts";
import { BRACKET, sampleCardFields } from "./sample-card.ts";

function publishCard() {
  const fixture = new OrderFixture({ buyerCash: 990_000 });
  const fields = sampleCardFields(fixture.ledger.id("Arb"));
  const receipt = fixture.mustSend("Mia", { kind: "rateCard.set", card: undefined, ...fields });
  const id = idIn(receipt, "rateCard.published", "card", "card");
  return { fixture, id, card: must(fixture.ledger.view.get(rateCards, id), "the card") };
}

const { card: CARD } = publishCard();
const ONE: Choice = { quantity: 1, country: "DE" };
const FREE_OF_FUND: Part = { ...BRACKET, fundBps: 0 };

function quoted(part: Part, choice: Partial<Choice> = {}, card = CARD): Quote {
  const result = quote(card, part, { ...ONE, ...choice });
  assert(result.kind === "quote", "the card has a price");
  return result;
}

function reasonFor(part: Partial<Part>, choice: Partial<Choice> = {}, card: Partial<RateCard> = {}) {
  const result = quote({ ...CARD, ...card }, { ...BRACKET, ...part }, { ...ONE, ...choice });
  return result.kind === "none" ? result.reason : "ok";
}

test("a worked example has the card's rates, with the royalty and the fund's share on top", () => {
  const part = { ...BRACKET, royalty: { amount: Amount.of(349), currency: "EUR" } };
  const munich = { latitude: 48.14, longitude: 11.58 };
  // 3.00 + 2 × 4.90 for the maker and 6.98 of royalties are 98.5 % of 20.08. A unit then costs 10.05.
  expect(quoted(part, { quantity: 2, position: munich })).toEqual({
    kind: "quote",
    currency: "EUR",
    material: "PLA",
    colour: "White",
    lines: { making: 1_282, royalty: 698, fund: 30, shipping: 490, tax: 475 },
    total: 2_975,
    deposit: 200,
    dueNow: 3_175,
    unitPrice: 1_005,
    deliveryTime: 6n * DAY,
    distanceKm: 504,
  });
  expect(quoted(part, { country: "FR" })).toMatchObject({ lines: { shipping: 990 }, deliveryTime: 9n * DAY });
});

test("the ledger accepts each quote, holds exactly its sum, and pays the maker at least its rates", () => {
  const { fixture, id, card } = publishCard();
  const royalty = { amount: Amount.of(349), currency: "EUR" };
  for (const quantity of [1, 2, 3, 7, 19, 20, 256])
    for (const volume of [0, 1, 7_777, 59_999]) {
      const size = { ...BRACKET.size, volume };
      const choice = { quantity, country: quantity % 2 === 0 ? "DE" : "FR" };
      const price = quoted({ ...BRACKET, size, royalty }, choice, card);
      const { material, colour, unitPrice, lines } = price;
      const [before = 0] = fixture.held("Cy");
      const receipt = fixture.mustSend("Cy", {
        kind: "order.buy",
        ...{ card: id, revision: 1, version: fixture.version, ...choice, material, colour, unitPrice },
        ...{ shipping: lines.shipping, tax: lines.tax, addressDigest: ZERO_DIGEST },
        maxDuesPerUnit: royalty.amount,
      });
      expect(fixture.held("Cy")).toEqual([before + price.dueNow]);
      expect(priceLines(price).reduce<number>((sum, it) => sum + it.amount, price.deposit)).toBe(
        price.dueNow,
      );
      expect(makerShare(fixture.terms(idIn(receipt, "order.placed", "ordr", "order")))).toBe(lines.making);
      const discount = quantity >= 20 ? 0.75 : quantity >= 5 ? 0.9 : 1;
      const rates = Math.max(500, 300 + quantity * (volume / 100 + 90) * discount);
      expect(lines.making).toBeGreaterThanOrEqual(rates);
      // The unit price is rounded up to a whole cent.
      expect(lines.making).toBeLessThan(rates + quantity + 2);
    }
});

test("a discount starts at its quantity and spares the set-up fee, and a tiny part costs the minimum", () => {
  const making = (quantity: number) => quoted(FREE_OF_FUND, { quantity }).lines.making;
  expect([4, 5, 20].map(making)).toEqual([300 + 4 * 490, 300 + 5 * 441, 7_660]);
  const size = { dimensions: { width: 1, depth: 1, height: 1 }, volume: 1, surface: 6 };
  expect(quoted({ size, fundBps: 0 }).lines.making).toBe(500);
});

test("a part fits if any order of its axes fits", () => {
  const sized = (width: number, depth: number, height: number) =>
    reasonFor({ size: { ...BRACKET.size, dimensions: { width, depth, height } } });
  expect([sized(100, 250, 210), sized(210, 100, 250.001), sized(1, 1, 251), sized(101, 101, 101)]).toEqual([
    "ok",
    "ok",
    "size",
    "size",
  ]);
});

test("the default is the cheapest material that the designer allows and that has the colour", () => {
  expect(quoted(BRACKET, { colour: "black" })).toMatchObject({ material: "PLA", colour: "Black" });
  expect(quoted(BRACKET, { colour: "Clear" })).toMatchObject({ material: "PETG" });
  expect(quoted({ ...BRACKET, materials: ["petg"] })).toMatchObject({ material: "PETG", colour: "Black" });
});

test("a card that cannot make the part gives the reason", () => {
  expect([
    reasonFor({}, {}, { status: "WITHDRAWN" }),
    reasonFor({ royalty: { amount: Amount.of(1), currency: "USD" } }),
    reasonFor({}, { country: "US" }),
    reasonFor({}, { material: "Steel" }),
    reasonFor({ materials: ["PLA"] }, { material: "PETG" }),
    reasonFor({}, { material: "PLA", colour: "Clear" }),
    reasonFor({}, { quantity: 256 }, { pricePerBoxLitre: Amount.of(Number.MAX_SAFE_INTEGER) }),
  ]).toEqual(["withdrawn", "currency", "country", "material", "material", "colour", "price"]);
});
