/** Each attack runs on ledgers that differ only in a quantity that the attacker may not read. */

import { must } from "@touchmark/core";
import { DEBIT_CODES, debit, stateUsage } from "@touchmark/engine";
import { expect, test } from "vitest";
import { lots } from "../../src/records/materials.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import { Ledger } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { probeRegistry, probe as runAs } from "../support/probe.ts";

function pay({ ledger }: OrderFixture, to: string, value: number) {
  return { kind: "pay.transfer", to: ledger.id(to), currency: "EUR", amount: amount(value) } as const;
}

test("L-94 attack: taking a firm offer until it fails shows neither the maker's balance nor its quota", () => {
  const probe = (makerCash: number, quota: number) => {
    const it = new OrderFixture({ buyerCash: 100_000, makerCash });
    const offer = it.offer({ licence: it.plantLicence(quota) });
    const take = { kind: "offer.take", offer, quantity: 1, configDigest: undefined } as const;
    return it.send("Cy", pay(it, "Mia", 500), take, take, take, take, pay(it, "Mia", 0)).refusal;
  };
  const first = probe(2_499, 5);
  expect([probe(2_500, 5), probe(9_000, 50)]).toEqual([first, first]);
  expect(first).toMatchObject({ code: "WRONG_STATUS", opIndex: 3 });
});

test("L-94 attack: approving the buyer's amendment does not show the buyer's balance", () => {
  const probe = (left: number) => {
    const it = new OrderFixture();
    const order = it.accepted();
    const inspectionFee = amount(it.terms(order).inspectionFee + 4_999);
    const proposal = { kind: "amend", terms: { ...it.terms(order), inspectionFee } } as const;
    it.mustSend("Cy", { kind: "order.propose", order, proposal });
    it.mustSend("Cy", pay(it, "Max", (it.free("Cy")[0] ?? 0) - left));
    return it.code("Mia", pay(it, "Cy", 999), { kind: "order.approve", order, proposal }, pay(it, "Cy", 0));
  };
  expect([probe(3_999), probe(4_000)]).toEqual(["AMOUNT_ZERO", "AMOUNT_ZERO"]);
});

test("L-94 attack: the payer's state usage does not show when the payee's balance needs more bytes", () => {
  const probe = (makerCash: number) => {
    const it = new OrderFixture({ makerCash });
    it.mustSend("Cy", pay(it, "Mia", 1));
    return it.ledger.view.get(stateUsage, { account: it.ledger.id("Cy") });
  };
  expect(probe(65_535)).toBe(probe(65_534));
});

test("L-94 an operation that debits another participant is a fault, before it reads the balance", () => {
  const ledger = new Ledger({ registry: probeRegistry(DEBIT_CODES, []) });
  const collect = () => runAs(ledger, "Cy", (ctx) => debit(ctx, ledger.id("Mia"), "EUR", amount(1)));
  expect(collect).toThrow("must debit only its sender");
});

test("L-95 attack: a maker's own job shows nothing about another company's lot", () => {
  const it = new FabricationFixture();
  const lot = it.giveLot("Max", 20);
  const job = it.running();
  it.ledger.plant(lots, lot, { ...must(it.view.get(lots, lot), "a lot"), class: "secret alloy" });
  expect(it.trySend("Mia", it.openOp(it.stock(), { lot }))).toBe("NOT_YOURS");
  expect(it.trySend("Mia", { ...it.produceOp(job, 1), consumed: [{ lot, quantity: 5 }] })).toBe("NOT_YOURS");
});
