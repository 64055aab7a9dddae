import { Amount, Quantity } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  divideCredit,
  type EarlierCredit,
  proposeCredits,
  uncreditedGoods,
} from "../src/shared/purchasing/credit-proposal.ts";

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

function reduction(cents: number): EarlierCredit {
  return { lines: [], amount: Amount.of(cents), isReturn: false };
}

function kept(pieces: number, cents: number): EarlierCredit {
  const amount = Amount.of(cents);
  return { lines: [{ item: 0, quantity: Quantity.of(pieces), credit: amount }], amount, isReturn: false };
}

function returned(pieces: number, cents: number): EarlierCredit {
  return { ...kept(pieces, cents), isReturn: true };
}

function propose(earlier: readonly EarlierCredit[], items: ReturnType<typeof goods>, isReturn = true) {
  return proposeCredits(account(earlier.reduce((sum, it) => sum + it.amount, 0)), earlier, items, {
    isReturn,
  });
}

test("after a price reduction of 20%, the proposed credit is 80% of the price", () => {
  expect(propose([reduction(220)], goods([0, 80], [1, 3]))).toEqual([640, 80]);
});

test("goods that were credited in full while the buyer kept them earn nothing more, even in several lots", () => {
  expect(propose([kept(10, 100)], goods([0, 6], [0, 9]))).toEqual([0, 50]);
  expect(uncreditedGoods(account(100, 10), undefined, goods([0, 6], [0, 9]))).toEqual(goods([0, 0], [0, 5]));
});

test("goods that were credited in part earn the rest of their price", () => {
  expect(propose([kept(100, 200)], goods([0, 10]))).toEqual([80]);
  expect(propose([kept(100, 200), returned(10, 80)], goods([0, 90], [1, 3]))).toEqual([720, 100]);
});

test("a second credit for kept goods is for other goods than the first", () => {
  expect(propose([kept(10, 100)], goods([0, 10]), false)).toEqual([100]);
});

test("a low credit for a return does not cancel an earlier price reduction", () => {
  expect(propose([reduction(110), returned(10, 1)], goods([0, 75]))).toEqual([675]);
});

test("a price reduction covers only the goods that the buyer still had", () => {
  expect(propose([returned(90, 900), reduction(100)], goods([0, 10]))).toEqual([50]);
});

test("after a credit above the price, the proposals stay within the charge", () => {
  expect(propose([returned(10, 600)], goods([0, 90], [1, 3]))).toEqual([450, 50]);
});

test("a credit note that the node omits counts as a price reduction", () => {
  expect(proposeCredits(account(220), [], goods([0, 80]), { isReturn: true })).toEqual([640]);
});

test("separate returns of all the goods stay within the charge", () => {
  expect([propose([], goods([1, 2])), propose([], goods([1, 1]))]).toEqual([[66], [33]]);
});

test("a chosen total is divided by price, and loses no cent", () => {
  expect(divideCredit(account(), goods([0, 20], [1, 3]), Amount.of(100))).toEqual([67, 33]);
});
