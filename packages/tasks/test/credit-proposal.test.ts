import { Amount, Quantity } from "@touchmark/core";
import { expect, test } from "vitest";
import { divideCredit, proposeCredits, uncreditedGoods } from "../src/purchasing/credit-proposal.ts";

/** 100 pieces of the first item at 10 cents, and 3 of the second at a third of a euro. */
function account(cents = 0, pieces = 0) {
  const line = (quantity: number, amount: number, per: number, credited: number) => ({
    ...{
      line: undefined,
      version: undefined,
      offset: Quantity.of(0),
      price: { amount: Amount.of(amount), per },
    },
    quantity: Quantity.of(quantity),
    credited: Quantity.of(credited),
  });
  return { lines: [line(100, 10, 1, pieces), line(3, 100, 3, 0)], credited: Amount.of(cents) };
}

function goods(...entries: readonly (readonly [item: number, quantity: number])[]) {
  return entries.map(([item, quantity]) => ({ item, quantity: Quantity.of(quantity) }));
}

test("after a price reduction of 20%, the proposed credit is 80% of the price", () => {
  expect(proposeCredits(account(220), goods([0, 80], [1, 3]))).toEqual([640, 80]);
});

test("goods that were credited while the buyer kept them earn nothing more, even in several lots", () => {
  const charge = account(100, 10);
  expect(proposeCredits(charge, uncreditedGoods(charge, undefined, goods([0, 6], [0, 9])))).toEqual([0, 50]);
});

test("a low earlier credit does not raise a later one above the price", () => {
  expect(proposeCredits(account(0, 50), goods([0, 10]))).toEqual([100]);
});

test("separate returns of all the goods stay within the charge", () => {
  expect(proposeCredits(account(), goods([1, 2], [1, 1]))).toEqual([66, 33]);
});

test("a chosen total is divided by price, and loses no cent", () => {
  expect(divideCredit(account(), goods([0, 20], [1, 3]), Amount.of(100))).toEqual([67, 33]);
});
