import { must, toId } from "@touchmark/core";
import { plantAccount } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import {
  REVIEW_FILE_BYTES_MAX,
  ratings,
  reviewFiles,
  reviews,
} from "../../../src/modules/shop/reviews/records.ts";
import { orders, type Terms } from "../../../src/records/orders.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { ReviewFixture } from "./review-fixture.ts";
import { reviewViolations } from "./review-invariants.ts";

/** Reviews copies of one settled order, each with another buyer. */
function reviewers() {
  const it = new ReviewFixture();
  const { ledger } = it;
  const template = it.order(it.settled());
  let count = 0;
  const payIn = (name: string, bankAccount: string, value = 5_000) => {
    const credit = { id: digestOf(`credit ${count++}`), payer: digestOf(bankAccount) };
    it.mustSend("Iss", {
      kind: "currency.mint",
      currency: "EUR",
      to: ledger.id(name),
      amount: amount(value),
      credit,
    });
  };
  return {
    ledger,
    payIn,
    admit(name: string, bankAccount?: string): void {
      plantAccount(ledger, ledger.id(name), { status: "ADMITTED", memberSince: undefined });
      if (bankAccount !== undefined) payIn(name, bankAccount);
    },
    review(name: string, stars: number, change: Partial<Terms> = {}) {
      const order = toId("ordr", digestOf(`order ${count++}`).slice(0, 20));
      ledger.plant(orders, order, {
        ...template,
        terms: { ...template.terms, buyer: ledger.id(name), ...change },
      });
      it.mustSend(name, it.reviewOp(order, stars));
      expect(reviewViolations(ledger.store)).toEqual([]);
      return ledger.view.get(ratings, ledger.id("Mia"));
    },
  };
}

test("RV-1 only the buyer reviews, only after settlement and only once", () => {
  const it = new ReviewFixture();
  expect(it.code("Cy", it.reviewOp(it.place({ quantity: 1 })))).toBe("WRONG_STATUS");
  const order = it.settled();
  for (const name of ["Mia", "Arb", "Max"]) expect(it.code(name, it.reviewOp(order))).toBe("NOT_YOURS");
  expect(it.code("Cy", it.reviewOp(order, 4), it.reviewOp(order, 5))).toBe("ALREADY_REVIEWED");
  it.mustSend("Cy", it.reviewOp(order, 4));
  expect(it.code("Cy", it.reviewOp(order, 5))).toBe("ALREADY_REVIEWED");
  expect(it.ledger.view.get(ratings, it.ledger.id("Mia"))).toEqual({ reviews: 1, buyers: 1, stars: 4 });
});

test("RV-2 a buyer with many orders counts once, with its newest review", () => {
  const { review } = reviewers();
  review("Cy", 5);
  review("Max", 3);
  expect(review("Cy", 1)).toEqual({ reviews: 3, buyers: 2, stars: 4 });
});

test("RV-2 affiliates count as one buyer", () => {
  const { ledger, review } = reviewers();
  plantAccount(ledger, ledger.id("Max"), { affiliates: [ledger.id("Cy")] });
  plantAccount(ledger, ledger.id("Cy"), { affiliates: [ledger.id("Max")] });
  review("Cy", 5);
  expect(review("Max", 5)).toEqual({ reviews: 2, buyers: 1, stars: 5 });
});

test("RV-2 accounts that paid in from one bank account count once, and an account that never paid in does not count", () => {
  const { admit, review } = reviewers();
  admit("Ada", "first bank account");
  admit("Ben", "first bank account");
  admit("Max", "second bank account");
  admit("Otto");
  for (const name of ["Ada", "Ben", "Otto"]) review(name, 5);
  expect(review("Max", 2)).toEqual({ reviews: 4, buyers: 2, stars: 7 });
});

test("RV-2 a buyer does not count a second time after it is verified", () => {
  const { ledger, admit, review } = reviewers();
  admit("Ada", "bank account");
  review("Ada", 5);
  plantAccount(ledger, ledger.id("Ada"), { status: "VERIFIED", memberSince: ledger.now });
  expect(review("Ada", 5)).toEqual({ reviews: 2, buyers: 1, stars: 5 });
});

test("RV-2 a review does not count if the order is too small or the buyer uses the maker's bank account", () => {
  const { payIn, admit, review } = reviewers();
  review("Cy", 5, { unitPrice: amount(1) });
  payIn("Mia", "bank account");
  admit("Ada", "bank account");
  expect(review("Ada", 5)).toEqual({ reviews: 2, buyers: 0, stars: 0 });
});

test("RV-2 a maker cannot cancel reviews by paying a cent into its buyers' accounts first", () => {
  const { payIn, admit, review } = reviewers();
  for (const name of ["Mia", "Ada", "Cy"]) payIn(name, "the maker's account", 1);
  admit("Ada", "her own account");
  review("Ada", 1);
  expect(review("Cy", 1)).toEqual({ reviews: 2, buyers: 2, stars: 2 });
});

test("RV-2 a buyer does not count a second time after it changes banks", () => {
  const { payIn, admit, review } = reviewers();
  admit("Ada", "first bank account");
  review("Ada", 5);
  payIn("Ada", "second bank account", 6_000);
  expect(review("Ada", 5)).toEqual({ reviews: 2, buyers: 1, stars: 5 });
});

test("RV-2 a maker cannot avoid ratings by charging its price as shipping", () => {
  const { review } = reviewers();
  const charges = { shipping: amount(9_900), taxBps: 0 };
  expect(review("Cy", 1, { unitPrice: amount(1), charges })).toEqual({ reviews: 1, buyers: 1, stars: 1 });
});

test("RV-3 a text must be the author's own small file, and only the maker replies", () => {
  const it = new ReviewFixture();
  const order = it.settled();
  const [text, reply] = [it.textFile("Cy"), it.textFile("Mia")];
  for (const file of [reply, it.textFile("Cy", REVIEW_FILE_BYTES_MAX + 1)])
    expect(it.code("Cy", it.reviewOp(order, 1, file))).toBe("REVIEW_FILE_INVALID");
  expect(it.ledger.view.get(reviewFiles, reply)).toBeUndefined();
  it.mustSend("Cy", it.reviewOp(order, 1, text));
  expect(it.code("Cy", { kind: "review.reply", order, text })).toBe("NOT_YOURS");
  expect(it.code("Mia", { kind: "file.remove", file: text })).toBe("NOT_YOURS");
  it.mustSend("Mia", { kind: "review.reply", order, text: reply });
  it.mustSend("Cy", { kind: "file.remove", file: text });
  const review = must(it.ledger.view.get(reviews, { maker: it.ledger.id("Mia"), number: 0 }), "a review");
  expect(review).toMatchObject({
    stars: 1,
    isCounted: true,
    reply: { file: reply, digest: digestOf("Mia") },
  });
});
