import { plantAccount } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import type { Ledger } from "../../support/ledger.ts";
import { OrderFixture } from "../orders/order-fixture.ts";
import { sendOk } from "./world.ts";

function suspend(ledger: Ledger, name: string): void {
  plantAccount(ledger, ledger.id(name), { registrar: ledger.id("Reg") });
  sendOk(ledger, "Reg", { kind: "participant.suspend", participant: ledger.id(name) });
}

test("I-5 attack: a suspension does not delay the tender of a finished order", () => {
  const it = new OrderFixture();
  const order = it.ready();
  suspend(it.ledger, "Mia");
  expect(it.code("Mia", { kind: "order.ship", order })).toBe("ok");
  expect(it.order(order).tendered).toHaveLength(it.terms(order).quantity);
  it.expectInvariants();
});
