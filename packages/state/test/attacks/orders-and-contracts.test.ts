import { DAY, Duration, HOUR, type Id, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/settlement.ts";
import { certificates } from "../../src/records/certificates.ts";
import type { Terms } from "../../src/records/orders.ts";
import { sealCases } from "../../src/records/seals.ts";
import { unitDetails } from "../../src/records/units.ts";
import { idIn, plantParticipant, plantRole } from "../modules/certification/world.ts";
import { handOver, offerCustody } from "../modules/fabrication/custody.ts";
import type { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { HOUR_METER, hours, MeterFixture } from "../modules/meters/meter-fixture.ts";
import { RecallFixture } from "../modules/recalls/recall-fixture.ts";
import { reportOp, SealFixture } from "../modules/seals/seal-fixture.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";

function passDeadline(it: FabricationFixture, order: Id<"ordr">): void {
  it.ledger.block([], must(it.order(order).until, "a deadline"));
}

/** Mia accepts Cy's order of two units, with a bond. Ivo is its inspector. */
function placeOrder(it: FabricationFixture, changes: Partial<Terms> = {}) {
  const agreement = { ...it.terms(), bond: amount(300), requiresInspection: false, ...changes };
  const placed = it.mustSend("Cy", { ...agreement, kind: "order.place", agreement });
  const order = idIn(placed, "order.placed", "ordr", "order");
  it.mustSend("Mia", { kind: "order.accept", order });
  return { order, ship: () => it.trySend("Mia", { kind: "order.ship", order }) };
}

function ordered(
  changes: Partial<Terms> = {},
  certified?: "lotStandards" | "unitStandards",
  it = new RecallFixture(),
) {
  const standards = certified && { [certified]: [it.standard] };
  return { it, ...placeOrder(it, { ...standards, ...changes }) };
}

test.each([
  ["keeps", "ok"],
  ["has returned", "TERMS_CHANGED"],
])("A-8 if the buyer %s the units, approving its earlier proposal to pay gives %s", (action, code) => {
  const { it, order, ship } = ordered();
  const units = it.orderUnits(order);
  expect(ship()).toBe("ok");
  for (const unit of units) it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
  const proposal = { kind: "settle", ruling: { ...PAY_IN_FULL, buyerBps: 500 } };
  it.mustSend("Cy", { kind: "order.propose", order, proposal });
  if (action === "has returned") for (const unit of units) handOver(it, unit, "Cy", "Mia");
  expect(it.trySend("Mia", { kind: "order.approve", order, proposal })).toBe(code);
});

describe("A-8 a proposal to settle does not outlast the situation in which it was made", () => {
  test.each([
    ["has not taken", "ok"],
    ["has since taken", "TERMS_CHANGED"],
  ])("if the buyer %s a unit, approving the maker's refund gives %s", (action, code) => {
    const { it, order, ship } = ordered();
    const voidUnits = it.orderUnits(order);
    const unit = must(voidUnits[0], "a unit");
    expect(ship()).toBe("ok");
    const proposal = { kind: "settle", ruling: { ...PAY_IN_FULL, voidUnits } };
    it.mustSend("Mia", { kind: "order.propose", order, proposal });
    if (action === "has since taken") it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
    const approval = it.trySend("Cy", { kind: "order.approve", order, proposal });
    expect([approval, it.unit(unit).status]).toEqual([code, "MADE"]);
  });

  test.each(["refused", "offered back"])("the maker cannot be paid for a unit that was since %s", (how) => {
    const { it, order, ship } = ordered();
    const unit = must(it.orderUnits(order)[0], "a unit");
    expect(ship()).toBe("ok");
    if (how === "offered back") it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
    const proposal = { kind: "settle", ruling: PAY_IN_FULL };
    const propose = { kind: "order.propose", order, proposal };
    const approve = () => it.trySend("Mia", { ...propose, kind: "order.approve" });
    it.mustSend("Cy", propose);
    if (how === "refused") it.mustSend("Cy", { kind: "unit.rescind", unit });
    else expect(offerCustody(it, unit, "Cy", "Mia")).toBe("ok");
    expect(approve()).toBe("TERMS_CHANGED");
    it.mustSend("Cy", propose);
    expect(approve()).toBe("ok");
  });
});

describe("A-10 an inspector cannot give the maker's bond to the buyer", () => {
  test.each(["Max", "Cy"])("by passing a unit to %s", (friend) => {
    const { it, order, ship } = ordered();
    const unit = must(it.orderUnits(order)[0], "a unit");
    handOver(it, unit, "Mia", "Ivo");
    expect(offerCustody(it, unit, "Ivo", friend)).toBe("WRONG_STATUS");
    handOver(it, unit, "Ivo", "Mia");
    expect(ship()).toBe("ok");
  });

  test.each([
    ["an hour", "DISPUTED", HOUR],
    ["two days", "CANCELLED", 2n * DAY],
  ])("by a seal report that ends with %s left: the order becomes %s", (_, status, left) => {
    const it = new SealFixture();
    const { order, unit, seal } = it.sealedOrder();
    const until = must(it.order(order).until, "a deadline");
    const pass = (from: string, to: string) => {
      const terms = { unit, what: "custody", price: undefined } as const;
      it.mustSend(from, { kind: "unit.offer", ...terms, to: it.ledger.id(to), until });
      it.mustSend(to, { kind: "unit.accept", ...terms, acknowledged: undefined });
    };
    pass("Mia", "Ivo");
    it.ledger.block([], Nanos.of(until - left - 14n * DAY));
    it.mustSend("Ivo", reportOp(seal));
    pass("Ivo", "Mia");
    const end = must(it.ledger.view.get(sealCases, seal), "a case").until;
    expect(it.code("Mia", { kind: "order.ship", order })).toBe("NOT_READY_TO_SHIP");
    for (const time of [end, until]) it.ledger.block([], time);
    expect([it.seal(seal).status, it.order(order).status]).toEqual(["ACTIVE", status]);
  });

  describe.each(["offering a unit back", "passing the units"])("by %s", (step) => {
    test.each([
      ["an hour", "DISPUTED", HOUR],
      ["two days", "CANCELLED", 2n * DAY],
    ])("with %s left, an unshipped order becomes %s", (_, status, left) => {
      const isVerdict = step === "passing the units";
      const { it, order } = ordered({ requiresInspection: isVerdict });
      const units = it.orderUnits(order);
      const [unit, until] = [must(units[0], "a unit"), must(it.order(order).until, "a deadline")];
      if (!isVerdict) handOver(it, unit, "Mia", "Ivo");
      it.ledger.block([], Nanos.of(until - left));
      const offer = it.offerOp(unit, { what: "custody", to: it.ledger.id("Mia"), until: until + DAY });
      it.mustSend("Ivo", ...(isVerdict ? units.map((id) => it.inspectOp(id, 100, it.gauge)) : [offer]));
      it.ledger.block([], until);
      expect(it.order(order).status).toBe(status);
    });
  });
});

test("A-5 a certificate for the rest of a lot cannot cover material that an order has already used", () => {
  const { it, order, ship } = ordered({}, "lotStandards");
  const lot = it.giveLot("Mia", 13);
  const job = it.running({ kind: "order", order }, { lot });
  expect(it.trySend("printer", it.produceOp(job, 2))).toBe("WRONG_STATUS");
  it.certify("Otto", { kind: "lot", id: lot });
  it.produce(job, 2);
  expect(ship()).toBe("ok");
});

test("U-3 one good part cannot earn certificates for several assemblies", () => {
  const { it, order, ship } = ordered({}, "unitStandards");
  const [units, good] = [it.orderUnits(order), it.liveUnit()];
  for (const id of units) {
    it.mustSend("Mia", it.installOp(good, id));
    it.certify("Otto", { kind: "unit", id });
    it.mustSend("Mia", { kind: "unit.remove", unit: good }, it.installOp(it.liveUnit(), id));
  }
  expect(ship()).toBe("NOT_READY_TO_SHIP");
  for (const id of units) it.certify("Otto", { kind: "unit", id });
  expect(ship()).toBe("ok");
});

test.each(["a certificate", "an inspection"])(
  "Q-4 J-5 swapping parts after %s was signed voids a pass, but no failure",
  (kind) => {
    const it = new RecallFixture();
    const [id, good, bad] = [it.liveUnit(), it.liveUnit(), it.liveUnit()];
    const [instrument, { standard }] = [it.calibrated("Otto", "scale"), it];
    const certificate = it.certificateOp(it.register(1));
    const report = (verdict: string, partChanges: number) =>
      it.trySend("Otto", {
        ...(kind === "a certificate"
          ? { ...certificate, subject: { kind: "unit", id }, verdict }
          : { ...it.inspectOp(id, verdict === "PASS" ? 100 : 0, instrument), standard }),
        partChanges,
      });
    it.mustSend("Mia", it.installOp(good, id));
    expect(it.view.get(unitDetails, id)?.partChanges).toBe(1);
    it.mustSend("Mia", { kind: "unit.remove", unit: good }, it.installOp(bad, id));
    expect([report("PASS", 1), report("PASS", 3), report("FAIL", 1)]).toEqual(["TERMS_CHANGED", "ok", "ok"]);
  },
);

test.each([
  ["before", "TERMS_CHANGED"],
  ["after", "ok"],
])("U-4 a buyer's concession does not cover parts that are swapped just %s it", (when, code) => {
  const { it, order } = ordered();
  const [unit, good, bad] = [must(it.orderUnits(order)[0], "a unit"), it.liveUnit(), it.liveUnit()];
  const swap = () => it.mustSend("Mia", { kind: "unit.remove", unit: good }, it.installOp(bad, unit));
  const concede = (by: string, partChanges: number) =>
    it.trySend(by, { kind: "unit.concede", unit, digest: digestOf("a scratch"), partChanges });
  it.mustSend("Mia", it.installOp(good, unit));
  it.mustSend("Ivo", it.inspectOp(unit, 0, it.calibrated("Ivo", "scale")));
  if (when === "before") swap();
  expect(concede("Cy", 1)).toBe(code);
  if (when === "after") swap();
  expect([concede("Ada", 3), it.unit(unit).quality]).toEqual(["ok", "FAIL"]);
  expect([concede("Cy", 3), it.unit(unit).quality]).toEqual(["ok", "CONCESSION"]);
});

test("U-3 a later owner cannot take the good part from an assembly and keep its pass", () => {
  const it = new RecallFixture();
  const [assembly, good] = [it.liveUnit(), it.liveUnit()];
  it.mustSend("Mia", it.installOp(good, assembly), it.inspectOp(assembly));
  it.sell(assembly, "Mia", "Max");
  expect(it.unit(assembly).quality).toBe("PASS");
  it.mustSend("Max", { kind: "unit.remove", unit: good });
  expect(it.unit(assembly).quality).toBe("NONE");
});

test.each([
  ["revokes its certificate", "DISPUTED"],
  ["was never asked for a certificate", "CANCELLED"],
])("A-10 if the laboratory %s, an unshipped order becomes %s", (action, status) => {
  const { it, order, ship } = ordered({}, "unitStandards");
  const units = it.orderUnits(order);
  for (const id of action === "revokes its certificate" ? units : []) {
    const certificate = it.certify("Otto", { kind: "unit", id });
    it.mustSend("Otto", { kind: "certificate.revoke", certificate, reason: digestOf("a favour") });
  }
  expect(ship()).toBe("NOT_READY_TO_SHIP");
  it.ledger.block([], must(it.order(order).until, "a deadline"));
  expect(it.order(order).status).toBe(status);
});

test.each([
  ["issues it again with an hour left", "DISPUTED"],
  ["issues it again with two days left", "CANCELLED"],
  ["is suspended instead", "DISPUTED"],
  ["is suspended until an hour is left", "DISPUTED"],
])("A-10 if a laboratory that could revoke its certificate %s, the order becomes %s", (action, status) => {
  const { it, order, ship } = ordered({}, "unitStandards");
  const [units, until] = [it.orderUnits(order), must(it.order(order).until, "a deadline")];
  const certify = () => units.map((id) => it.certify("Otto", { kind: "unit", id }));
  const [issued, reason] = [certify(), digestOf("a favour")];
  const isSuspended = action.startsWith("is suspended");
  const { accreditation } = must(it.view.get(certificates, must(issued[0], "an id")), "a certificate");
  if (isSuspended) it.mustSend("Std", { kind: "accreditation.suspend", accreditation, reason });
  else
    for (const certificate of issued)
      it.mustSend("Otto", { kind: "certificate.revoke", certificate, reason });
  expect(ship()).toBe("NOT_READY_TO_SHIP");
  it.ledger.block([], Nanos.of(until - (action.includes("an hour") ? HOUR : 2n * DAY)));
  if (!isSuspended) certify();
  else if (action.includes("until")) it.mustSend("Std", { kind: "accreditation.reinstate", accreditation });
  it.ledger.block([], until);
  expect(it.order(order).status).toBe(status);
});

test.each([
  ["was suspended until it expired", "DISPUTED"],
  ["only expired", "CANCELLED"],
])("A-10 if a required certificate %s, an unshipped order becomes %s", (action, status) => {
  const { it, order } = ordered({}, "unitStandards");
  const until = must(it.order(order).until, "a deadline");
  const pass = it.certificateOp(it.register(1), "PASS", Nanos.of(until - HOUR));
  const issued = it.mustSend(
    "Otto",
    ...it.orderUnits(order).map((id) => ({ ...pass, subject: { kind: "unit", id } })),
  );
  const first = idIn(issued, "certificate.issued", "cert", "certificate");
  const { accreditation } = must(it.view.get(certificates, first), "a certificate");
  if (action !== "only expired")
    it.mustSend("Std", { kind: "accreditation.suspend", accreditation, reason: digestOf("a favour") });
  it.ledger.block([], until);
  expect(it.order(order).status).toBe(status);
});

test.each([
  ["revokes", "DISPUTED"],
  ["keeps", "CANCELLED"],
])(
  "A-10 if the laboratory %s the certificate of a running job's lot, the order becomes %s",
  (action, status) => {
    const { it, order } = ordered({}, "lotStandards");
    const lot = it.giveLot("Mia", 13);
    const certificate = it.certify("Otto", { kind: "lot", id: lot });
    const job = it.running({ kind: "order", order }, { lot });
    if (action === "revokes") {
      it.mustSend("Otto", { kind: "certificate.revoke", certificate, reason: digestOf("a favour") });
      expect(it.trySend("printer", it.produceOp(job, 2))).toBe("WRONG_STATUS");
    }
    it.ledger.block([], must(it.order(order).until, "a deadline"));
    expect(it.order(order).status).toBe(status);
  },
);

/** Otto has certified Mia's lot. The fields name the certificate, its accreditation and its issuer. */
function certifiedMaterial() {
  const it = new RecallFixture();
  const lot = it.giveLot("Mia", 13);
  const certificate = it.certify("Otto", { kind: "lot", id: lot });
  const { accreditation, issuer: participant } = must(
    it.view.get(certificates, certificate),
    "a certificate",
  );
  plantParticipant(it.ledger, "Otto", () => ({ registrar: it.ledger.id("Reg") }));
  return { it, lot, fields: { certificate, accreditation, participant, reason: digestOf("an error") } };
}

test.each([
  ["accreditation.suspend", "accreditation.reinstate", "Std"],
  ["participant.suspend", "participant.reinstate", "Reg"],
  ["participant.suspend", "participant.withdraw", "Reg"],
])("A-10 %s before the maker commits is no excuse, even with %s afterwards", (first, second, by) => {
  const { it, lot, fields } = certifiedMaterial();
  it.mustSend(by, { kind: first, ...fields });
  const { order } = ordered({}, "lotStandards", it);
  it.running({ kind: "order", order }, { lot });
  it.mustSend(by, { kind: second, ...fields, role: "maker" });
  it.ledger.block([], must(it.order(order).until, "a deadline"));
  expect(it.order(order).status).toBe("CANCELLED");
});

test("A-10 a certificate that was revoked before the order does not excuse the expiry of another", () => {
  const { it, lot, fields } = certifiedMaterial();
  it.mustSend(
    "Otto",
    { kind: "certificate.revoke", ...fields },
    it.certificateOp(lot, "PASS", it.after(DAY)),
  );
  const { order } = ordered({}, "lotStandards", it);
  it.produce(it.running({ kind: "order", order }, { lot }), 2);
  it.ledger.block([], must(it.order(order).until, "a deadline"));
  expect(it.order(order).status).toBe("CANCELLED");
});

describe.each([
  ["certificate.revoke", "Std"],
  ["accreditation.suspend", "Std"],
  ["accreditation.revoke", "Std"],
  ["participant.suspend", "Reg"],
])("A-10 %s", (kind, by) => {
  test.each([
    ["before", "CANCELLED"],
    ["after", "DISPUTED"],
  ])("%s the maker commits leaves an order with that lot %s", (when, status) => {
    const { it, lot, fields } = certifiedMaterial();
    const end = () => it.mustSend(by, { kind, ...fields });
    if (when === "before") end();
    const { order } = ordered({}, "lotStandards", it);
    it.running({ kind: "order", order }, { lot });
    if (when === "after") end();
    it.ledger.block([], must(it.order(order).until, "a deadline"));
    expect(it.order(order).status).toBe(status);
  });
});

function statusAfterDeadline(it: FabricationFixture, order: Id<"ordr">): string {
  it.ledger.block([], must(it.order(order).until, "a deadline"));
  return it.order(order).status;
}

describe.each([0, 1])("A-10 a job has made %i of 2 units", (made) => {
  test.each([
    ["revoke, expire", "DISPUTED"],
    ["revoke, close", "DISPUTED"],
    ["close, revoke", made > 0 ? "DISPUTED" : "CANCELLED"],
    ["close", "CANCELLED"],
  ])("after the steps %s for its lot's certificate and the job, the order becomes %s", (steps, status) => {
    const { it, lot, fields } = certifiedMaterial();
    const { order } = ordered({}, "lotStandards", it);
    const job = it.running({ kind: "order", order }, { lot, dueBy: it.order(order).terms.dueAt });
    if (made > 0) it.produce(job, made);
    for (const step of steps.split(", ")) {
      if (step === "revoke") it.mustSend("Otto", { kind: "certificate.revoke", ...fields });
      if (step === "close") it.mustSend("Mia", { kind: made > 0 ? "job.close" : "job.abort", job });
    }
    expect(statusAfterDeadline(it, order)).toBe(status);
  });
});

test.each([
  ["before the maker commits", "CANCELLED"],
  ["before production", "DISPUTED"],
  ["during production", "DISPUTED"],
  ["before the units are certified", "DISPUTED"],
  ["after the units are certified", "CANCELLED"],
])("A-10 if a required standard is withdrawn %s, an unshipped order becomes %s", (when, status) => {
  const it = new RecallFixture();
  const withdraw = () => it.mustSend("Std", { kind: "standard.withdraw", standard: it.standard });
  if (when === "before the maker commits") withdraw();
  const { order } = ordered({}, "unitStandards", it);
  if (when === "during production") it.running({ kind: "order", order });
  const units = when.endsWith("production") ? [] : it.orderUnits(order);
  if (when.startsWith("after")) for (const id of units) it.certify("Otto", { kind: "unit", id });
  if (when !== "before the maker commits") withdraw();
  expect(statusAfterDeadline(it, order)).toBe(status);
});

test.each([
  ["accreditation.suspend", "before", "CANCELLED"],
  ["accreditation.suspend", "after", "DISPUTED"],
  ["accreditation.revoke", "after", "DISPUTED"],
])("A-10 with %s of a laboratory %s the placement, an uncertified order becomes %s", (kind, when, status) => {
  const it = new RecallFixture();
  const accreditation = it.accredit("Moe", "lab");
  const end = () => it.mustSend("Std", { kind, accreditation, reason: digestOf("audit") });
  if (when === "before") end();
  const { order } = ordered({}, "unitStandards", it);
  it.orderUnits(order);
  if (when === "after") end();
  expect(statusAfterDeadline(it, order)).toBe(status);
});

test.each([
  ["the accreditation", "before", "CANCELLED"],
  ["the accreditation", "after", "DISPUTED"],
  ["the laboratory", "before", "CANCELLED"],
  ["the laboratory", "after", "DISPUTED"],
  ["the maker", "before", "CANCELLED"],
  ["the inspector", "before", "CANCELLED"],
  ["the inspector", "after", "DISPUTED"],
])(
  "A-10 if a suspension of %s ends %s a firm offer is taken, the order becomes %s",
  (subject, when, status) => {
    const { it, lot, fields } = certifiedMaterial();
    const name = { "the maker": "Mia", "the inspector": "Ivo" }[subject] ?? "Otto";
    plantParticipant(it.ledger, name, () => ({ registrar: it.ledger.id("Reg") }));
    const certified = { requiresInspection: false, lotStandards: [it.standard] };
    const published = it.mustSend("Mia", {
      kind: "offer.publish",
      agreement: { ...it.terms(), bond: amount(300), ...certified },
      machineModel: "P1",
      region: "",
      unitPrice: amount(500),
      leadTime: Duration.of(20n * DAY),
      quantity: 2,
      firm: true,
      until: it.after(200n * DAY),
    });
    const [by, module] = subject === "the accreditation" ? ["Std", "accreditation"] : ["Reg", "participant"];
    const participant = it.ledger.id(name);
    const send = (action: string) => it.mustSend(by, { kind: `${module}.${action}`, ...fields, participant });
    // No order can be placed while its inspector is suspended.
    const startsLate = name === "Ivo" && when === "after";
    if (!startsLate) send("suspend");
    if (when === "before") send("reinstate");
    const offer = idIn(published, "offer.published", "offr", "offer");
    const order = idIn(
      it.mustSend("Cy", { kind: "offer.take", offer, quantity: 2 }),
      "order.placed",
      "ordr",
      "order",
    );
    if (startsLate) send("suspend");
    if (when === "after") send("reinstate");
    it.produce(it.running({ kind: "order", order }, { lot, dueBy: it.after(60n * DAY) }), 1);
    expect(statusAfterDeadline(it, order)).toBe(status);
  },
);

test("A-6 a buyer's silence does not pay for a unit whose maker reported damage during its delivery", () => {
  const { it, order, ship } = ordered();
  const units = it.orderUnits(order);
  expect(ship()).toBe("ok");
  const report = { reason: "Dropped", evidence: digestOf("a photo"), needsInspection: true };
  it.mustSend("Mia", { kind: "service.reportDamage", unit: units[0], ...report });
  for (const unit of units) it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
  expect(it.trySend("Cy", { kind: "order.confirm", order })).toBe("WARNING_UNACKNOWLEDGED");
  it.ledger.block([], must(it.order(order).until, "a deadline"));
  expect(it.order(order).status).toBe("DISPUTED");
});

describe("A-6 damage that others report after the maker has handed a unit over", () => {
  function withCarrier(changes: Partial<Terms> = {}) {
    const it = new RecallFixture();
    plantRole(it.ledger, "Max", "carrier");
    const { order, ship } = ordered({ carrier: it.ledger.id("Max"), ...changes }, undefined, it);
    const units = it.orderUnits(order);
    const unit = must(units[0], "a unit");
    const report = { reason: "Dropped", evidence: digestOf("a photo"), needsInspection: true };
    const damage = (by: string) => it.mustSend(by, { kind: "service.reportDamage", unit, ...report });
    /** Each of the reporters reports damage while it holds the unit. */
    const deliver = (...reporters: readonly string[]) => {
      const reportIfListed = (by: string) => reporters.includes(by) && damage(by);
      expect(ship()).toBe("ok");
      reportIfListed("Mia");
      for (const id of units) it.mustSend("Max", it.acceptOp(id, { what: "custody" }));
      reportIfListed("Max");
      for (const id of units) handOver(it, id, "Max", "Cy");
      reportIfListed("Cy");
    };
    const statusAfterReview = () => {
      it.ledger.block([], must(it.order(order).until, "a deadline"));
      return it.order(order).status;
    };
    return { it, order, units, unit, damage, deliver, statusAfterReview };
  }

  test.each([
    [["Cy"], "SETTLED"],
    [["Max"], "SETTLED"],
    [["Max", "Cy"], "SETTLED"],
    [["Mia", "Cy"], "DISPUTED"],
  ])("reports by %j leave the order %s after its review window", (reporters, status) => {
    const { deliver, statusAfterReview } = withCarrier();
    deliver(...reporters);
    expect(statusAfterReview()).toBe(status);
  });

  test("a report by the buyer's friend does not delay the payment", () => {
    const { it, unit, damage, deliver, statusAfterReview } = withCarrier();
    deliver();
    handOver(it, unit, "Cy", "Moe");
    damage("Moe");
    handOver(it, unit, "Moe", "Cy");
    expect(statusAfterReview()).toBe("SETTLED");
  });

  test.each([
    [[], "SETTLED"],
    [["Mia"], "DISPUTED"],
  ])("the buyer's report on an unshipped unit, and later ones by %j, leave the order %s", (later, status) => {
    const { it, unit, damage, deliver, statusAfterReview } = withCarrier();
    handOver(it, unit, "Mia", "Cy");
    damage("Cy");
    handOver(it, unit, "Cy", "Mia");
    deliver(...later);
    expect(statusAfterReview()).toBe(status);
  });

  test("the buyer can dispute a carrier's report, even if the release conditions are met", () => {
    const { it, order, units, deliver } = withCarrier({ requiresInspection: true });
    for (const id of units) it.mustSend("Ivo", it.inspectOp(id, 100, it.gauge));
    deliver("Max");
    expect(it.trySend("Cy", { kind: "order.confirm", order })).toBe("WARNING_UNACKNOWLEDGED");
    expect(it.trySend("Cy", { kind: "order.dispute", order, digest: digestOf("a photo") })).toBe("ok");
  });
});

test("MT-9 a maker can neither report nor clear damage to an order's unit that its buyer holds", () => {
  const { it, order, ship } = ordered();
  const unit = must(it.orderUnits(order)[0], "a unit");
  expect(ship()).toBe("ok");
  it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
  const evidence = digestOf("a photo");
  const report = { kind: "service.reportDamage", unit, reason: "Dropped", evidence, needsInspection: true };
  expect([it.trySend("Mia", report), it.trySend("Cy", report)]).toEqual(["SERVICE_NOT_AUTHORISED", "ok"]);
  const work = { work: "inspection", removed: [], installed: [], certificates: [], summary: "" };
  expect(it.trySend("Mia", { kind: "service.record", unit, report: evidence, ...work })).toBe(
    "SERVICE_NOT_AUTHORISED",
  );
});

describe("a maker cannot change a unit that it has handed over before shipping", () => {
  test("MT-9 the buyer's damage report stays, and keeps the review window open", () => {
    const it = new MeterFixture();
    const { order, ship } = placeOrder(it, { requiresInspection: true });
    const units = it.orderUnits(order);
    const unit = must(units[0], "a unit");
    it.mustSend("Ivo", ...units.map((id) => it.inspectOp(id, 100, it.gauge)));
    for (const id of units) handOver(it, id, "Mia", "Cy");
    it.mustSend("Cy", it.damageOp(unit));
    expect(it.trySend("Mia", it.serviceOp(unit, { work: "inspection" }))).toBe("SERVICE_NOT_AUTHORISED");
    expect([ship(), it.order(order).status]).toEqual(["ok", "DELIVERED"]);
  });

  test.each([
    [["Cy"], "WRONG_STATUS"],
    [["Cy", "Moe"], "WRONG_STATUS"],
    [["Max"], "WRONG_STATUS"],
    [["Moe"], "ok"],
    [["Cy", "Mia"], "ok"],
  ])("U-3 after a handover to %j, where Max is the carrier, removing a part gives %s", (holders, code) => {
    const it = new RecallFixture();
    plantRole(it.ledger, "Max", "carrier");
    const { order } = placeOrder(it, { carrier: it.ledger.id("Max") });
    const [unit, part] = [must(it.orderUnits(order)[0], "a unit"), it.liveUnit()];
    it.mustSend("Mia", it.installOp(part, unit));
    for (const [index, to] of holders.entries()) handOver(it, unit, holders[index - 1] ?? "Mia", to);
    expect(it.trySend("Mia", { kind: "unit.remove", unit: part })).toBe(code);
  });

  test("U-4 the rework of a failed unit is refused", () => {
    const { it, order } = ordered();
    const unit = must(it.orderUnits(order)[0], "a unit");
    it.mustSend("Ivo", it.inspectOp(unit, 0, it.gauge));
    handOver(it, unit, "Mia", "Cy");
    expect(it.trySend("Mia", { kind: "unit.rework", unit, digest: digestOf("a repair") })).toBe(
      "WRONG_STATUS",
    );
  });
});

describe("a reading that uses up the life of an order's unit", () => {
  function shipped() {
    const it = new MeterFixture();
    it.mustSend("Ada", it.planOp(it.version, { meters: [{ ...HOUR_METER, lifeLimit: 100 }] }));
    const { order, ship } = placeOrder(it);
    const units = it.orderUnits(order);
    const unit = must(units[0], "a unit");
    it.bind(unit);
    it.ledger.wait(5n * DAY);
    expect(ship()).toBe("ok");
    const receive = () => it.mustSend("Cy", ...units.map((id) => it.acceptOp(id, { what: "custody" })));
    return {
      it,
      order,
      unit,
      receive,
      useUp: (by: string) => it.trySend(by, it.readingOp(unit, hours(110))),
    };
  }

  test.each(["Mia", "Max"])("MT-3 is refused from %s while the buyer holds the unit after a ruling", (by) => {
    const { it, order, receive, useUp } = shipped();
    const digest = digestOf("a complaint");
    receive();
    it.mustSend("Cy", { kind: "order.dispute", order, digest });
    it.mustSend("Arb", { kind: "order.rule", order, ruling: PAY_IN_FULL, digest });
    expect(useUp(by)).toBe("SERVICE_NOT_AUTHORISED");
  });

  test("A-6 does not delay the payment if the buyer submits it", () => {
    const { it, order, unit, receive, useUp } = shipped();
    receive();
    expect([useUp("Cy"), it.faults(unit)]).toEqual(["ok", ["expired"]]);
    passDeadline(it, order);
    expect(it.order(order).status).toBe("SETTLED");
  });

  test("MT-3 is refused from the buyer while the maker holds the unit, because it would count as the maker's", () => {
    const { it, unit, receive, useUp } = shipped();
    receive();
    handOver(it, unit, "Cy", "Mia");
    expect(useUp("Cy")).toBe("SERVICE_NOT_AUTHORISED");
  });

  test("A-7 voids the unit if the maker submits it before the handover and no arbiter rules", () => {
    const { it, order, unit, receive, useUp } = shipped();
    expect(useUp("Mia")).toBe("ok");
    receive();
    while (it.order(order).status !== "SETTLED") passDeadline(it, order);
    expect(it.unit(unit).status).toBe("SCRAPPED");
  });
});

test.each([
  ["Mia", "SCRAPPED"],
  ["Cy", "LIVE"],
])("A-7 if no arbiter rules, a shipped unit whose damage %s has reported ends %s", (by, status) => {
  const it = new MeterFixture();
  const { order, ship } = placeOrder(it);
  const units = it.orderUnits(order);
  const unit = must(units[0], "a unit");
  expect(ship()).toBe("ok");
  if (by === "Mia") it.mustSend(by, it.damageOp(unit));
  for (const id of units) it.mustSend("Cy", it.acceptOp(id, { what: "custody" }));
  it.mustSend("Cy", it.damageOp(unit), { kind: "order.dispute", order, digest: digestOf("a photo") });
  while (it.order(order).status !== "SETTLED") passDeadline(it, order);
  expect(units.map((id) => it.unit(id).status)).toEqual([status, "LIVE"]);
});

test("A-6 a return that the maker has not accepted does not delay the payment, and the buyer keeps the unit", () => {
  const { it, order, ship } = ordered();
  const units = it.orderUnits(order);
  const unit = must(units[0], "a unit");
  expect(ship()).toBe("ok");
  for (const id of units) it.mustSend("Cy", it.acceptOp(id, { what: "custody" }));
  const until = must(it.order(order).until, "a deadline") + DAY;
  it.mustSend("Cy", it.offerOp(unit, { what: "custody", to: it.ledger.id("Mia"), until }));
  passDeadline(it, order);
  expect(it.order(order).status).toBe("SETTLED");
  expect(it.trySend("Mia", it.acceptOp(unit, { what: "custody" }))).not.toBe("ok");
});

describe("A-10 a receiver that takes a unit before shipping cannot give the maker's bond to the buyer", () => {
  const report = { reason: "Dropped", evidence: digestOf("a photo"), needsInspection: true };

  test.each([
    ["the buyer reports damage, which prevents a certificate", "DISPUTED"],
    ["the inspector fails the unit", "DISPUTED"],
    ["the maker gets no certificate", "CANCELLED"],
  ])("if %s, the order becomes %s", (cause, status) => {
    const isInspected = cause.startsWith("the inspector");
    const { it, order, ship } = isInspected
      ? ordered({ requiresInspection: true })
      : ordered({}, "unitStandards");
    const unit = must(it.orderUnits(order)[0], "a unit");
    handOver(it, unit, "Mia", "Cy");
    if (isInspected) it.mustSend("Ivo", it.inspectOp(unit, 0, it.gauge));
    if (cause.startsWith("the buyer")) it.mustSend("Cy", { kind: "service.reportDamage", unit, ...report });
    expect([ship(), statusAfterDeadline(it, order)]).toEqual(["NOT_READY_TO_SHIP", status]);
  });

  function withCarrier() {
    const it = new RecallFixture();
    plantRole(it.ledger, "Max", "carrier");
    const { order } = placeOrder(it, { carrier: it.ledger.id("Max") });
    const unit = must(it.orderUnits(order)[0], "a unit");
    handOver(it, unit, "Mia", "Max");
    return { it, order, unit };
  }

  test.each([
    ["never", "DISPUTED", undefined],
    ["in the last hour", "DISPUTED", HOUR],
    ["with two days left", "CANCELLED", 2n * DAY],
  ])("if the carrier hands the unit back %s, the order becomes %s", (_, status, left) => {
    const { it, order, unit } = withCarrier();
    if (left !== undefined) {
      it.ledger.block([], Nanos.of(must(it.order(order).until, "a deadline") - left));
      handOver(it, unit, "Max", "Mia");
    }
    expect(statusAfterDeadline(it, order)).toBe(status);
  });

  test("the carrier cannot pass the unit to a friend, whose damage report would count as the maker's", () => {
    const { it, unit } = withCarrier();
    expect(offerCustody(it, unit, "Max", "Moe")).toBe("WRONG_STATUS");
  });
});
