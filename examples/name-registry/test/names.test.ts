/** Tests the domain without nodes. `TestChain` has named participants, and its time moves only with each block. */
import { Amount, MINUTE } from "@touchmark/core";
import { balanceOf, balances } from "@touchmark/engine";
import { codeOf, eventsOf, keyOf, TestChain } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { ledger, type Op } from "../src/ledger.ts";
import { CURRENCY, names } from "../src/names.ts";

const RENT_TEA: Op = { kind: "name.register", name: "tea", seconds: 60 };

/** Ada has 100 coins, and Ben has none. */
function newChain(): TestChain<Op> {
  const currencies = [{ code: CURRENCY, decimals: 0, issuer: keyOf("Iss"), attestor: keyOf("Att") }];
  const chain = new TestChain<Op>({ ledger, genesis: { currencies } });
  const balance = { free: Amount.of(100), held: Amount.of(0), frozen: undefined };
  chain.plant(balances, { account: chain.id("Ada"), currency: CURRENCY }, balance);
  return chain;
}

test("a name costs one coin per second, and is free again after its term", () => {
  const chain = newChain();
  expect(eventsOf(chain.send("Ada", RENT_TEA))).toEqual(["name.ownerChanged"]);
  expect(balanceOf(chain.view, chain.id("Fund"), CURRENCY).free).toBe(60);
  expect(codeOf(chain.send("Ben", RENT_TEA))).toBe("NAME_RENTED");

  chain.wait(MINUTE);
  expect(chain.view.get(names, "tea")).toBeUndefined();
  expect(codeOf(chain.send("Ben", RENT_TEA))).toBe("INSUFFICIENT_FUNDS");
});

test("only the owner can give a name away", () => {
  const chain = newChain();
  chain.send("Ada", RENT_TEA);
  const give: Op = { kind: "name.give", name: "tea", to: chain.id("Ben") };
  expect(codeOf(chain.send("Ben", give))).toBe("NOT_YOURS");
  expect(codeOf(chain.send("Ada", give))).toBe("ok");
  expect(chain.view.get(names, "tea")?.owner).toEqual(chain.id("Ben"));
});
