import { DAY, HOUR } from "@touchmark/core";
import { STAFF_ROLES, staffActions, staffLog } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { manufacturingLedger, registry } from "../../../src/ledger/ledger.ts";
import { rightsOf } from "../../../src/ledger/rights.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";
import { NET_60, SHARE } from "../orders/payment-terms.ts";
import { RfqFixture } from "../rfqs/rfq-fixture.ts";

describe("appointment", () => {
  test("I-20 the roles name only keyspaces and events that exist", () => {
    const keyspaces = manufacturingLedger.keyspaces.map((it) => it.name);
    const nouns = registry.events.map((it) => it.name.split(".")[0]);
    const { reads, events } = rightsOf(STAFF_ROLES);
    expect(reads.filter((it) => !keyspaces.includes(it))).toEqual([]);
    expect(events.filter((it) => !nouns.includes(it))).toEqual([]);
  });
});

describe("the limit", () => {
  test("I-21 confirming an order counts the escrow that it releases", () => {
    const fixture = new OrderFixture();
    const cy = new Company(fixture.ledger).hire("Ada", "buyer", 16_196).hire("Ben", "buyer", 16_197);
    const confirm = { kind: "order.confirm", order: fixture.delivered() };
    expect(cy.code("Ada", confirm)).toBe("APPROVAL_NEEDED");
    expect(cy.code("Ben", confirm)).toBe("ok");
    fixture.expectInvariants();
  });

  test("I-21 an invoice counts when a confirmation issues it, and once when it is paid", () => {
    const fixture = new OrderFixture();
    const cy = new Company(fixture.ledger).hire("Ada", "buyer", SHARE).hire("Ben", "finance", SHARE);
    const confirm = { kind: "order.confirm", order: fixture.delivered({ paymentTerms: NET_60 }) };
    expect(cy.code("Ada", confirm)).toBe("APPROVAL_NEEDED");
    const invoice = idIn(cy.send("Cy", [confirm]), "invoice.issued", "inv", "invoice");
    expect(cy.code("Ben", { kind: "invoice.pay", invoice, amount: amount(SHARE) })).toBe("ok");
    expect(cy.code("Ben", cy.pay(1))).toBe("APPROVAL_NEEDED");
  });

  test("I-21 choosing a bid counts its price, and a refusal does not drop the bid", () => {
    const fixture = new RfqFixture();
    const cy = new Company(fixture.ledger).hire("Ada", "buyer", 10_000);
    const rfq = fixture.publish({ chooseBy: fixture.after(3n * DAY) });
    const bid = fixture.commit("Max", rfq, { price: 5_900 });
    fixture.ledger.wait(DAY);
    fixture.reveal("Max", bid, { price: 5_900 });
    fixture.ledger.wait(HOUR);
    expect(cy.code("Ada", { kind: "rfq.choose", bid })).toBe("APPROVAL_NEEDED");
    expect(cy.code("Cy", { kind: "rfq.choose", bid })).toBe("ok");
    expect(fixture.rfq(rfq).status).toBe("AWARDED");
  });

  test("I-21 choosing a bid with payment terms also counts the part of the price that is invoiced later", () => {
    const fixture = new RfqFixture();
    // 3 units at 59.00, 12.00 for third parties, the arbiter's fee of 6.00, and late interest of 5% on 161.46.
    const cy = new Company(fixture.ledger).hire("Ada", "buyer", 20_306).hire("Ben", "buyer", 20_307);
    const rfq = fixture.publish({ chooseBy: fixture.after(3n * DAY), paymentTerms: NET_60 });
    const bid = fixture.commit("Max", rfq, { price: 5_900 });
    fixture.ledger.wait(DAY);
    fixture.reveal("Max", bid, { price: 5_900 });
    fixture.ledger.wait(HOUR);
    expect(cy.code("Ada", { kind: "rfq.choose", bid })).toBe("APPROVAL_NEEDED");
    expect(cy.code("Ben", { kind: "rfq.choose", bid })).toBe("ok");
  });

  test("I-20 a settlement that the other party would complete needs an approval whatever the limit", () => {
    const fixture = new OrderFixture();
    const cy = new Company(fixture.ledger).hire("Ada", "buyer", 1_000_000);
    const change = { order: fixture.accepted(), proposal: { kind: "cancel" } };
    const [propose, approve] = [
      { kind: "order.propose", ...change },
      { kind: "order.approve", ...change },
    ];
    expect(cy.code("Ada", propose)).toBe("APPROVAL_NEEDED");
    fixture.mustSend("Mia", propose);
    expect(cy.code("Ada", approve)).toBe("APPROVAL_NEEDED");
    expect(cy.code("Cy", cy.request("Ada", undefined, approve), approve)).toBe("ok");
  });
});

test("I-23 an order and the company's log name the staff member who acted and the approver", () => {
  const fixture = new OrderFixture();
  const { ledger } = fixture;
  const cy = new Company(ledger).hire("Ada", "buyer", 100).hire("Ben", "approver", 20_000);
  const place = fixture.placeOp();
  const placed = cy.send("Ben", [cy.request("Ada", 16_797, place), place]);
  const order = idIn(placed, "order.placed", "ordr", "order");
  expect(cy.code("Ada", { kind: "order.withdraw", order })).toBe("ok");
  const [by, approvedBy] = [ledger.id("Ada"), ledger.id("Ben")];
  const actions = [
    { by, approvedBy, operation: registry.operation("order.place").number },
    { by, approvedBy: undefined, operation: registry.operation("order.withdraw").number },
  ];
  expect(ledger.view.get(staffActions, { company: cy.id, record: order })).toMatchObject(actions);
  expect(ledger.view.get(staffLog, cy.id)).toMatchObject(actions);
  expect(ledger.view.get(staffLog, cy.id)?.map((it) => it.cost?.amount)).toEqual([16_797, undefined]);
});
