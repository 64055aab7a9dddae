import { DAY, Duration, type Id, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { PAY_IN_FULL, seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { proposalDigest } from "../../../src/modules/trade/orders/proposals.ts";
import {
  orderDocuments,
  orderProposals,
  orders,
  PARTY_DOCUMENTS_MAX,
  type Ruling,
} from "../../../src/records/orders.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { plantParticipant } from "../certification/world.ts";
import { sessionGrant } from "../identity/world.ts";
import { OrderFixture } from "./order-fixture.ts";

type Proposal = Extract<Op, { kind: "order.propose" }>["proposal"];
const CANCEL: Proposal = { kind: "cancel" };

function settleProposal(ruling: Partial<Ruling> = {}): Proposal {
  return { kind: "settle", ruling: { ...PAY_IN_FULL, ...ruling } };
}

function amendProposal(fixture: OrderFixture, order: Id<"ordr">, change: object): Proposal {
  const { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest } = fixture.terms(order);
  const terms = { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest, ...change };
  return { kind: "amend", terms };
}

/** The buyer proposes and the maker approves. Returns the first refusal code, or "ok". */
function agree(fixture: OrderFixture, order: Id<"ordr">, change: Proposal): string {
  const proposal = fixture.withFacts(order, change);
  const proposed = fixture.code("Cy", { kind: "order.propose", order, proposal });
  return proposed === "ok" ? fixture.code("Mia", { kind: "order.approve", order, proposal }) : proposed;
}

describe("proposals", () => {
  test("A-8 a proposal is stored in full until it is approved", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const proposal = amendProposal(fixture, order, { quantity: 2 });
    fixture.mustSend("Cy", { kind: "order.propose", order, proposal });
    expect(fixture.ledger.view.get(orderProposals, order)).toEqual(proposal);
    fixture.mustSend("Mia", { kind: "order.approve", order, proposal });
    expect(fixture.ledger.view.get(orderProposals, order)).toBeUndefined();
  });

  test("A-8 a party that records many notes displaces only its own oldest ones", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const note = (text: string) => ({ kind: "order.note", order, digest: digestOf(text) }) as const;
    const texts = Array.from({ length: PARTY_DOCUMENTS_MAX + 2 }, (_, at) => `note ${at}`);
    fixture.mustSend("Cy", note("evidence"));
    for (const text of texts) fixture.mustSend("Mia", note(text));
    const kept = fixture.ledger.view.get(orderDocuments, order)?.map((it) => it.digest);
    expect(kept).toEqual(["evidence", ...texts.slice(2)].map((it) => digestOf(it)));
  });

  test("L-8 a session key cannot commit to a later payment that would bypass its spending limit", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const { ledger } = fixture;
    for (const [name, key] of [
      ["Cy", "Cy's session"],
      ["Mia", "Mia's session"],
    ] as const) {
      const grant = sessionGrant(ledger, ledger.id(name), key);
      fixture.mustSend(name, { ...grant, ops: [600, 619], limits: [] });
    }
    const { unitPrice } = fixture.terms(order);
    const propose = (by: string, change: object) =>
      fixture.code(by, { kind: "order.propose", order, proposal: amendProposal(fixture, order, change) });
    expect(propose("Cy's session", { unitPrice: amount(unitPrice + 1) })).toBe("SPENDING_LIMIT");
    expect(propose("Cy's session", { unitPrice: amount(unitPrice - 1) })).toBe("ok");
    expect(propose("Mia's session", { unitPrice: amount(unitPrice + 1) })).toBe("ok");
    expect(propose("Cy", { unitPrice: amount(unitPrice + 1) })).toBe("ok");
    expect(fixture.code("Mia's session", fixture.offerOp({ firm: true, maxOrders: 1 }))).toBe(
      "SPENDING_LIMIT",
    );
    expect(fixture.code("Mia's session", fixture.offerOp({ firm: false }))).toBe("ok");
    fixture.expectInvariants();
  });

  test("A-8 a proposal takes effect only when the other party approves the identical proposal", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const propose = (by: string, proposal: Proposal) =>
      fixture.code(by, { kind: "order.propose", order, proposal });
    const approve = (by: string, proposal: Proposal) =>
      fixture.code(by, { kind: "order.approve", order, proposal });
    expect(approve("Mia", CANCEL)).toBe("TERMS_CHANGED");
    expect(propose("Max", CANCEL)).toBe("NOT_YOURS");
    expect(propose("Cy", CANCEL)).toBe("ok");
    expect(approve("Cy", CANCEL)).toBe("NOT_YOURS");
    expect(approve("Max", CANCEL)).toBe("NOT_YOURS");
    expect(approve("Mia", amendProposal(fixture, order, {}))).toBe("TERMS_CHANGED");
    expect(approve("Mia", CANCEL)).toBe("ok");
    expect(fixture.free("Cy", "Mia")).toEqual([30_000, 2_000]);
    fixture.expectInvariants();
  });

  test("A-8 an agreed settlement follows the proposal and pays no arbiter", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped();
    const [unit] = fixture.order(order).units;
    expect(
      agree(fixture, order, settleProposal({ voidUnits: [must(unit, "a unit")], buyerBps: 3_333 })),
    ).toBe("ok");
    expect(fixture.free("Cy", "Mia", "Arb")).toEqual([21_798, 7_994, 0]);
    fixture.expectInvariants();
  });

  test("A-8 either party can make a ruling final, or both can agree on another outcome", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const ruling = { ...PAY_IN_FULL, buyerBps: 5_000 };
    const ruled = () => {
      const order = fixture.disputed();
      fixture.mustSend("Arb", {
        kind: "order.rule",
        order,
        ruling,
        digest: digestOf("why"),
        ...seenUnits(fixture.order(order)),
      });
      return order;
    };
    for (const name of ["Cy", "Mia"]) {
      const order = ruled();
      const other = { kind: "order.approve", order, proposal: settleProposal({ buyerBps: 4_999 }) } as const;
      expect(fixture.code(name, other)).toBe("TERMS_CHANGED");
      expect(fixture.code("Max", { kind: "order.approve", order, proposal: settleProposal(ruling) })).toBe(
        "NOT_YOURS",
      );
      expect(fixture.code(name, { kind: "order.approve", order, proposal: settleProposal(ruling) })).toBe(
        "ok",
      );
      expect(fixture.order(order).status).toBe("SETTLED");
    }
    expect(agree(fixture, ruled(), settleProposal())).toBe("ok");
    expect(fixture.free("Arb")).toEqual([1_800]);
    fixture.expectInvariants();
  });
});

describe("amendments", () => {
  test("A-8 an amendment adjusts the escrow immediately", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    expect(
      agree(fixture, order, amendProposal(fixture, order, { quantity: 2, unitPrice: amount(10_000) })),
    ).toBe("ok");
    expect(fixture.held("Cy")).toEqual([20_000 + 1_200 + 600]);
    fixture.expectInvariants();
    expect(
      agree(fixture, order, amendProposal(fixture, order, { quantity: 1, inspectionFee: amount(0) })),
    ).toBe("ok");
    expect(fixture.held("Cy")).toEqual([10_600]);
    fixture.expectInvariants();
    expect(agree(fixture, order, amendProposal(fixture, order, { unitPrice: amount(1_000_000) }))).toBe(
      "INSUFFICIENT_FUNDS",
    );
  });

  test("A-8 the money for a buyer's amendment returns when the proposal is replaced or lapses", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const propose = (by: string, price: number) => {
      fixture.mustSend(by, {
        kind: "order.propose",
        order,
        proposal: amendProposal(fixture, order, { unitPrice: amount(price) }),
      });
      fixture.expectInvariants();
      return fixture.held("Cy")[0];
    };
    const held = [propose("Cy", 6_999), propose("Cy", 5_999), propose("Mia", 6_999), propose("Cy", 5_999)];
    expect(held).toEqual([22_797, 19_797, 16_797, 19_797]);
    fixture.makeAll(order);
    expect(fixture.held("Cy")).toEqual([16_797]);
  });

  test("A-8 an amendment must pass the placement checks at the pinned prices", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.plantKit({ fee: amount(3_000), feeSeq: 2 });
    expect(agree(fixture, order, amendProposal(fixture, order, { unitPrice: amount(435) }))).toBe(
      "PRICE_TOO_LOW",
    );
    expect(agree(fixture, order, amendProposal(fixture, order, { unitPrice: amount(436) }))).toBe("ok");
    const late = { dueAt: Nanos.of(fixture.ledger.now), lateMax: Duration.of(0n) };
    expect(agree(fixture, order, amendProposal(fixture, order, late))).toBe("DEADLINE_PASSED");
    expect(agree(fixture, order, amendProposal(fixture, order, { lateMax: Duration.of(731n * DAY) }))).toBe(
      "DEADLINE_OUT_OF_BOUNDS",
    );
    fixture.expectInvariants();
  });

  test("A-8 amending dueAt moves the order's deadline", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const dueAt = fixture.after(30n * DAY);
    expect(agree(fixture, order, amendProposal(fixture, order, { dueAt }))).toBe("ok");
    fixture.ledger.block([], Nanos.of(dueAt + 10n * DAY - 1n));
    expect(fixture.order(order).status).toBe("ACCEPTED");
    fixture.ledger.block([], Nanos.of(dueAt + 10n * DAY));
    expect(fixture.order(order).status).toBe("OVERDUE");
    fixture.expectInvariants();
  });

  test("A-8 an old order cannot be enlarged to get more units at its old royalty", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted({ quantity: 1 });
    const proposal = amendProposal(fixture, order, { quantity: 2 });

    const codes = ["Cy", "Mia"].map((by) => fixture.code(by, { kind: "order.propose", order, proposal }));

    expect(codes).toEqual(["QUANTITY_EXCEEDED", "QUANTITY_EXCEEDED"]);
  });

  test("A-8 a larger quantity that was proposed under ledger version 1 is refused, and its money returns", () => {
    const fixture = new OrderFixture();
    const { ledger } = fixture;
    const order = fixture.accepted({ quantity: 1 });
    const heldBefore = fixture.held("Cy");

    // Twice the price holds the same money as twice the quantity did.
    const unitPrice = amount(2 * fixture.terms(order).unitPrice);
    const dearer = amendProposal(fixture, order, { unitPrice });
    fixture.mustSend("Cy", { kind: "order.propose", order, proposal: dearer });
    const proposal = amendProposal(fixture, order, { quantity: 2 });
    const record = fixture.order(order);
    const pending = {
      ...must(record.proposal, "a proposal"),
      digest: proposalDigest(ledger.chain, order, proposal),
    };
    ledger.plant(orders, order, { ...record, proposal: pending });
    ledger.plant(orderProposals, order, proposal);

    expect(fixture.code("Mia", { kind: "order.approve", order, proposal })).toBe("QUANTITY_EXCEEDED");

    fixture.makeAll(order);
    expect(fixture.order(order).status).toBe("READY");
    expect(fixture.held("Cy")).toEqual(heldBefore);
    fixture.expectInvariants();
  });

  test("A-8 both sides can postpone an order that is ready, which then ships after its old deadline", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();
    const { dueAt, lateMax } = fixture.terms(order);
    const later = Nanos.of(dueAt + lateMax + 30n * DAY);

    expect(agree(fixture, order, amendProposal(fixture, order, { dueAt: later }))).toBe("ok");
    fixture.ledger.block([], later);

    expect(fixture.order(order).status).toBe("READY");
    expect(fixture.code("Mia", { kind: "order.ship", order })).toBe("ok");
    fixture.expectInvariants();
  });

  test("A-8 an amendment cannot remove a unit from an order that is ready", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();

    expect(agree(fixture, order, amendProposal(fixture, order, { quantity: 2 }))).toBe("QUANTITY_EXCEEDED");
  });

  test("A-8 a suspended party can approve a cancellation but not an amendment", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const proposal = amendProposal(fixture, order, { quantity: 2 });
    fixture.mustSend("Cy", { kind: "order.propose", order, proposal });
    plantParticipant(fixture.ledger, "Mia", () => ({ status: "SUSPENDED" }));
    expect(fixture.code("Mia", { kind: "order.approve", order, proposal })).toBe("NOT_VERIFIED");
    fixture.mustSend("Cy", { kind: "order.propose", order, proposal: CANCEL });
    expect(fixture.code("Mia", { kind: "order.approve", order, proposal: CANCEL })).toBe("ok");
  });
});
