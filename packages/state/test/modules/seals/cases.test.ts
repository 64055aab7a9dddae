import { DAY, must, toId } from "@touchmark/core";
import { arbiterRoster, readAll } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { designs } from "../../../src/records/designs.ts";
import { attestations, sealSlots, seals } from "../../../src/records/seals.ts";
import { digestOf } from "../../support/parties.ts";
import { plantParticipant, plantRole, plantSameLegalEntity } from "../certification/world.ts";
import { D1 } from "../orders/order-fixture.ts";
import { TestChip } from "./chips.ts";
import { clearOp, reportCloneOp, reportOp, SealFixture } from "./seal-fixture.ts";

describe("suspect seals", () => {
  test("SE-6 A-11 a report during delivery changes neither the order's status nor the unit's owner", () => {
    const fixture = new SealFixture();
    const { order, unit, seal } = fixture.shippedSealedOrder();
    expect(fixture.code("Max", reportOp(seal))).toBe("NOT_YOURS");
    fixture.mustSend("Cy", reportOp(seal));
    expect(fixture.seal(seal).status).toBe("SUSPECT");
    expect(fixture.order(order).status).toBe("SHIPPED");
    expect(fixture.unit(unit).owner).toEqual(fixture.ledger.id("Mia"));
    expect(fixture.held("Cy")).toEqual([7_799]);
    fixture.expectInvariants();
  });

  test("SE-6 a buyer without custody can still report a seal once its shipped order is overdue", () => {
    const fixture = new SealFixture();
    const { order, seal } = fixture.shippedSealedOrder();
    fixture.ledger.wait(21n * DAY);
    expect(fixture.order(order).status).toBe("OVERDUE");
    expect(fixture.code("Cy", reportOp(seal))).toBe("ok");
  });

  test("SE-6 an undecided case reactivates the seal and returns the bond", () => {
    const fixture = new SealFixture();
    const { seal } = fixture.shippedSealedOrder();
    const before = fixture.free("Mia", "Cy");
    fixture.mustSend("Cy", reportOp(seal));
    fixture.ledger.wait(14n * DAY);
    expect(fixture.seal(seal).status).toBe("ACTIVE");
    expect(fixture.free("Mia", "Cy")).toEqual(before);
    fixture.expectInvariants();
  });

  test("SE-6 an arbiter reactivates a genuine seal and retires a counterfeit one", () => {
    const fixture = new SealFixture();
    const { seal, unit } = fixture.shippedSealedOrder();
    const before = fixture.free("Mia", "Cy");
    fixture.mustSend("Cy", reportOp(seal));
    expect(fixture.code("Max", clearOp(seal, true))).toBe("ROLE_MISSING");
    fixture.mustSend("Arb", clearOp(seal, true));
    expect(fixture.seal(seal).status).toBe("ACTIVE");
    expect(fixture.free("Mia", "Cy")).toEqual([(before[0] ?? 0) + 1_000, (before[1] ?? 0) - 1_000]);
    const makerBalance = fixture.free("Mia");
    fixture.mustSend("Mia", reportOp(seal));
    fixture.mustSend("Arb", clearOp(seal, false));
    expect(fixture.seal(seal).status).toBe("RETIRED");
    expect(fixture.ledger.view.get(sealSlots, unit)).toBeUndefined();
    expect(fixture.free("Mia")).toEqual(makerBalance);
    fixture.expectInvariants();
  });

  test.each([
    ["a replacement", "lid", "Cert"],
    ["a first seal", "base", "Ivo"],
  ])("SE-6 a ruling does not activate %s that was never active", (_, slot, activator) => {
    const fixture = new SealFixture();
    const { seal: old, unit } = fixture.sealedOrder();
    const chip = new TestChip("two");
    const seal = fixture.provision(chip);
    fixture.mustSend("Mia", { kind: "seal.retire", seal: old }, fixture.bindOp(chip, seal, unit, slot));

    fixture.mustSend("Mia", reportCloneOp(fixture, seal, chip));
    fixture.mustSend("Arb", clearOp(seal, true));
    expect(fixture.seal(seal)).toMatchObject({ status: "BOUND", notice: undefined });
    expect(fixture.unit(unit).unsealedSlots).toEqual(["lid"]);

    expect(fixture.prove(chip, seal, { by: activator, purpose: { kind: "activate" } })).toBe("ok");
    fixture.expectInvariants();
  });

  test("SE-6 an owner that falsely reports its own seal forfeits the bond to the fund", () => {
    const fixture = new SealFixture();
    const { seal } = fixture.shippedSealedOrder();
    const before = fixture.free("Mia")[0] ?? 0;
    fixture.mustSend("Mia", reportOp(seal));
    fixture.mustSend("Arb", clearOp(seal, true));
    expect(fixture.free("Mia", "Fund")).toEqual([before - 1_000, 1_000]);
    fixture.expectInvariants();
  });

  test("SE-6 an arbiter affiliated with the reporter cannot decide the case", () => {
    const fixture = new SealFixture();
    const { seal } = fixture.shippedSealedOrder();
    fixture.mustSend("Cy", reportOp(seal));
    plantSameLegalEntity(fixture.ledger, "Arb", "Cy");
    expect(fixture.code("Arb", clearOp(seal, false))).toBe("NOT_INDEPENDENT");
  });

  test("SE-6 two messages with one counter prove a clone, and an open report's bond is returned", () => {
    const fixture = new SealFixture();
    const { seal, chip } = fixture.shippedSealedOrder();
    const before = fixture.free("Cy");
    fixture.mustSend("Cy", reportOp(seal));
    const cloneReport = reportCloneOp(fixture, seal, chip);
    const same = { ...cloneReport, second: cloneReport.first };
    expect(fixture.code("Max", same)).toBe("EVIDENCE_INVALID");
    fixture.mustSend("Max", cloneReport);
    expect(fixture.free("Cy")).toEqual(before);
    expect(fixture.code("Max", cloneReport)).toBe("WRONG_STATUS");
    fixture.ledger.wait(15n * DAY);
    expect(fixture.seal(seal).status).toBe("SUSPECT");
    fixture.mustSend("Arb", clearOp(seal, false));
    fixture.expectInvariants();
  });
});

describe("orders with suspect seals", () => {
  const lateBps = { lateBpsPerDay: 100, lateCapBps: 1_000 } as const;

  test("A-5 a disputed order still records tender and delivery", () => {
    const fixture = new SealFixture();
    const moe = fixture.ledger.id("Moe");
    for (const isRefused of [false, true]) {
      const { order, unit, seal } = fixture.shippedSealedOrder(new TestChip(`${isRefused}`), {
        carrier: moe,
        ...lateBps,
      });
      fixture.mustSend("Moe", { kind: "stub.take", order, unit });
      fixture.mustSend("Cy", reportOp(seal), { kind: "order.dispute", order, digest: digestOf("why") });
      const to = fixture.ledger.id("Cy");
      fixture.mustSend("Moe", { kind: "stub.tender", order, to });
      const { tendered } = fixture.order(order);
      expect(tendered).toEqual([{ unit, at: fixture.ledger.now }]);
      fixture.expectInvariants();
      // Either the buyer accepts the unit or the carrier reports the delivery.
      if (isRefused) fixture.mustSend("Moe", { kind: "order.deliver", order });
      else fixture.mustSend("Cy", { kind: "stub.take", order, unit });
      expect(fixture.order(order)).toMatchObject({ status: "DISPUTED", tendered });
      expect(fixture.code("Moe", { kind: "order.deliver", order })).toBe("WRONG_STATUS");
      fixture.expectInvariants();
    }
  });

  test("SE-6 the same clone evidence cannot be submitted again after the seal is cleared", () => {
    const fixture = new SealFixture();
    const { seal, chip } = fixture.sealedOrder();
    const cloneReport = reportCloneOp(fixture, seal, chip);
    fixture.mustSend("Max", cloneReport);
    fixture.mustSend("Arb", clearOp(seal, true));
    expect(fixture.code("Max", cloneReport)).toBe("DUPLICATE");
    expect(fixture.seal(seal).status).toBe("ACTIVE");
    expect(fixture.code("Max", reportCloneOp(fixture, seal, chip))).toBe("ok");
    fixture.expectInvariants();
  });

  test("A-5 A-7 a reported seal blocks shipping, and an arbiter can then spare the maker its bond and the penalty", () => {
    const fixture = new SealFixture();
    const { order, seal } = fixture.sealedOrder(undefined, lateBps);
    const until = must(fixture.order(order).until, "a deadline");
    fixture.ledger.wait(until - fixture.ledger.now - DAY);
    fixture.mustSend("Mia", reportOp(seal));
    expect(fixture.code("Mia", { kind: "order.ship", order })).toBe("NOT_READY_TO_SHIP");
    fixture.ledger.wait(until - fixture.ledger.now + 1n);
    fixture.mustSend("Mia", { kind: "order.dispute", order, digest: digestOf("the seal was reported") });
    const ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0, waivedBps: 10_000 };
    fixture.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling,
      digest: digestOf("why"),
      ...seenUnits(fixture.order(order)),
    });
    fixture.ledger.wait(4n * DAY);
    const events = fixture.ledger.blocks.flatMap(({ receipts }) => receipts).flatMap((it) => it.events);
    expect(events.find((it) => it.kind === "order.settled")).toMatchObject({
      units: 1,
      penalty: 0,
      forfeited: 0,
    });
    fixture.expectInvariants();
  });
});

function plantOwners(fixture: SealFixture, ofDesign: string, ofParent: string): void {
  fixture.plantDesign(ofDesign);
  const parent = { owner: fixture.ledger.id(ofParent), head: D1, seq: 1, current: 1, offer: undefined };
  fixture.ledger.plant(designs, toId("dsgn", D1), parent);
}

describe("a replacement for an activated seal, during an order that Ivo inspects", () => {
  /** The ordered design is derived from Ada's. Returns a function that tries to activate the new seal. */
  function replaceSeal(fixture: SealFixture) {
    const { unit, seal } = fixture.sealedOrder();
    const chip = new TestChip("new");
    const next = fixture.provision(chip);
    fixture.mustSend("Mia", { kind: "seal.retire", seal }, fixture.bindOp(chip, next, unit));
    return (by: string) => fixture.prove(chip, next, { by, purpose: { kind: "activate" } });
  }

  test.each([
    ["the design", "Ben", "Mia"],
    ["a parent design that earns a royalty", "Mia", "Ada"],
  ])("SE-3 needs a certifier if another company owns %s", (_, ofDesign, ofParent) => {
    const fixture = new SealFixture();
    plantOwners(fixture, ofDesign, ofParent);
    const activate = replaceSeal(fixture);

    expect(["Ivo", "Cy", "Cert"].map(activate)).toEqual(["ROLE_MISSING", "ROLE_MISSING", "ok"]);
    fixture.expectInvariants();
  });

  test("SE-3 needs a certifier that is independent of the maker", () => {
    const fixture = new SealFixture();
    const activate = replaceSeal(fixture);
    plantSameLegalEntity(fixture.ledger, "Cert", "Mia");

    expect(activate("Cert")).toBe("NOT_INDEPENDENT");
  });

  test("SE-3 needs only the inspector if the maker owns every design that earns a royalty", () => {
    const fixture = new SealFixture();
    plantOwners(fixture, "Mia", "Mia");
    const activate = replaceSeal(fixture);

    expect(["Cert", "Ivo"].map(activate)).toEqual(["NOT_YOURS", "ok"]);
  });
});

describe("a replacement that a later owner has bound", () => {
  test("SE-3 cannot be activated by a maker that is a certifier", () => {
    const fixture = new SealFixture();
    const code = fixture.activateLater(() => plantRole(fixture.ledger, "Mia", "certifier"), "Mia");

    expect(code).toBe("NOT_INDEPENDENT");
  });

  test("SE-3 cannot be activated by a certifier of the maker's legal entity", () => {
    const fixture = new SealFixture();
    const code = fixture.activateLater(() => plantSameLegalEntity(fixture.ledger, "Cert", "Mia"));

    expect(code).toBe("NOT_INDEPENDENT");
  });

  test("SE-3 can be activated by a maker that is a certifier and owns every design that earns a royalty", () => {
    const fixture = new SealFixture();
    plantOwners(fixture, "Mia", "Mia");
    const code = fixture.activateLater(() => plantRole(fixture.ledger, "Mia", "certifier"), "Mia");

    expect(code).toBe("ok");
  });
});

describe("seal maintenance", () => {
  test("SE-7 the owner can suspend or replace a seal until the unit ships", () => {
    const fixture = new SealFixture();
    const { order, unit, seal } = fixture.sealedOrder();
    fixture.mustSend("Mia", { kind: "seal.suspend", seal });
    expect(fixture.code("Mia", { kind: "order.ship", order })).toBe("NOT_READY_TO_SHIP");
    fixture.mustSend("Mia", { kind: "seal.resume", seal });
    const chip = new TestChip("new");
    const next = fixture.provision(chip);
    expect(fixture.code("Mia", fixture.bindOp(chip, next, unit))).toBe("SLOT_TAKEN");
    fixture.mustSend("Mia", { kind: "seal.retire", seal }, fixture.bindOp(chip, next, unit));
    expect(fixture.prove(chip, next, { by: "Cert", purpose: { kind: "activate" } })).toBe("ok");
    fixture.mustSend("Mia", { kind: "order.ship", order });
    for (const kind of ["seal.suspend", "seal.retire"] as const)
      expect(fixture.code("Mia", { kind, seal: next })).toBe("UNIT_IN_DELIVERY");
    fixture.expectInvariants();
  });

  test("SE-7 retiring or scrapping a unit retires its seal and returns an open case's bond", () => {
    for (const kind of ["unit.retire", "unit.scrap"] as const) {
      const fixture = new SealFixture();
      const { order, unit, seal } = fixture.shippedSealedOrder();
      fixture.mustSend("Cy", { kind: "stub.take", order, unit }, { kind: "order.confirm", order });
      const before = fixture.free("Cy");
      fixture.mustSend("Cy", reportOp(seal));
      fixture.mustSend("Cy", { kind, unit, how: "recycled" });
      expect(fixture.seal(seal).status).toBe("RETIRED");
      fixture.ledger.wait(15n * DAY);
      expect(fixture.free("Cy")).toEqual(before);
      fixture.expectInvariants();
    }
  });

  test("SE-3 a seal bound by a later owner must be activated by a certifier", () => {
    const fixture = new SealFixture();
    const { order, unit, seal } = fixture.shippedSealedOrder();
    fixture.mustSend("Cy", { kind: "stub.take", order, unit }, { kind: "order.confirm", order });
    const another = new TestChip("new");
    const next = fixture.provision(another);
    fixture.mustSend("Cy", { kind: "seal.retire", seal }, fixture.bindOp(another, next, unit));
    const purpose = { kind: "activate" } as const;
    expect(fixture.prove(another, next, { by: "Max", purpose })).toBe("ROLE_MISSING");
    expect(fixture.prove(another, next, { by: "Cert", purpose })).toBe("ok");
    fixture.expectInvariants();
  });
});

test("SE-1 an attested chip can be bound only by its binder, who must be independent of its verifiers", () => {
  const fixture = new SealFixture();
  const unit = must(fixture.order(fixture.ready({ quantity: 1 })).units[0], "a unit");
  const provision = fixture.provisionAttestedOp(["Aud"], 1);
  const seal = fixture.sealIn(
    fixture.mustSend("SealIss", {
      ...provision,
      uid: digestOf("another").slice(0, 7),
      chip: {
        kind: "attested",
        verifiers: [fixture.ledger.id("Aud")],
        threshold: 1,
        binder: fixture.ledger.id("Cy"),
      },
    }),
  );
  const bind = { kind: "seal.bind", seal, unit, slot: "lid", response: undefined } as const;
  expect(fixture.code("Mia", bind)).toBe("NOT_YOURS");
  plantSameLegalEntity(fixture.ledger, "Aud", "Mia");
  expect(fixture.code("SealIss", provision)).toBe("NOT_INDEPENDENT");
});

test("SE-5 an attested chip's proof needs a threshold of matching attestations", () => {
  const fixture = new SealFixture();
  const order = fixture.ready({ quantity: 1 });
  const unit = must(fixture.order(order).units[0], "a unit");
  const seal = fixture.sealIn(
    fixture.mustSend("SealIss", fixture.provisionAttestedOp(["Aud", "Sue", "Otto"], 2)),
  );
  fixture.mustSend("Mia", { kind: "seal.bind", seal, unit, slot: "lid", response: undefined });
  const attestation = fixture.attestOp(seal, "Ivo", { kind: "activate" });
  expect(fixture.code("Max", attestation)).toBe("NOT_YOURS");
  expect(fixture.code("Aud", attestation)).toBe("ok");
  expect(fixture.code("Aud", attestation)).toBe("DUPLICATE");
  expect(fixture.code("Sue", { ...attestation, counter: 8 })).toBe("ok");
  expect(fixture.seal(seal).status).toBe("BOUND");
  fixture.expectInvariants();
  expect(fixture.code("Otto", attestation)).toBe("ok");
  expect(fixture.seal(seal)).toMatchObject({ status: "ACTIVE", counter: 7 });
  // The attestation that missed the threshold expires.
  fixture.ledger.wait(DAY);
  fixture.expectInvariants();
  expect([...readAll(fixture.ledger.store, attestations)]).toEqual([]);
  expect(fixture.code("Aud", attestation)).toBe("CHALLENGE_EXPIRED");
});

/** An active seal on a unit that Cy has bought. */
function soldSeal() {
  const fixture = new SealFixture();
  const { order, unit, chip, seal } = fixture.shippedSealedOrder();
  fixture.mustSend("Cy", { kind: "stub.take", order, unit });
  expect(fixture.prove(chip, seal, { purpose: { kind: "receive", order } })).toBe("ok");
  return { fixture, seal };
}

test("SE-7 an issuer whose role was withdrawn cannot report its seals", () => {
  const { fixture, seal } = soldSeal();
  plantParticipant(fixture.ledger, "SealIss", () => ({ roles: [] }));
  expect(fixture.code("SealIss", reportOp(seal))).toBe("NOT_YOURS");
});

test.each(["Mia", "SealIss"])(
  "SE-6 an arbiter that belongs to %s cannot clear the seal of a sold unit",
  (party) => {
    const { fixture, seal } = soldSeal();
    fixture.mustSend("Cy", reportOp(seal));
    plantSameLegalEntity(fixture.ledger, "Arb", party);
    expect(fixture.code("Arb", clearOp(seal, true))).toBe("NOT_INDEPENDENT");
  },
);

test("AR-5 a seal's case does not end by default while every arbiter belongs to the maker", () => {
  const { fixture, seal } = soldSeal();
  const { ledger } = fixture;
  fixture.mustSend("Cy", reportOp(seal));
  ledger.plant(arbiterRoster, 0, [ledger.id("Arb")]);
  plantSameLegalEntity(ledger, "Arb", "Mia");
  ledger.wait(100n * DAY);
  expect(ledger.view.get(seals, seal)?.status).toBe("SUSPECT");
});
