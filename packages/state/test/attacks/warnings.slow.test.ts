/** Attempts to harm goods after selling them, to hide a warning, and to prevent a failure report. */
import { DAY, HOUR, type Id, must, toId } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { batches, pieceLabels } from "../../src/records/materials.ts";
import { qualitySources, type RecallSubject, recalls } from "../../src/records/recalls.ts";
import { marksOf } from "../../src/shared/warnings/marks.ts";
import { sealViolations } from "../invariants/seals.ts";
import { idIn, plantRole, REASON } from "../modules/certification/world.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { TestBatch } from "../modules/materials/piece-fixture.ts";
import { hours, installOp, MeterFixture, planned } from "../modules/meters/meter-fixture.ts";
import { ADD_PARTNER } from "../modules/purchasing/outside-fixture.ts";
import { difference, LOGGED, PurchasingFixture } from "../modules/purchasing/purchasing-fixture.ts";
import { TestChip } from "../modules/seals/chips.ts";
import { reportCloneOp, reportOp, SealFixture } from "../modules/seals/seal-fixture.ts";
import { codeOf } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";

let it: BatchFixture;

function noticesOn(subject: RecallSubject) {
  it.spread();
  return marksOf(it.view, subject, 64).map(({ recall }) => ({
    recall,
    ...must(it.view.get(recalls, recall), "a notice"),
  }));
}

const causesOn = (id: Id<"lot">) => noticesOn({ kind: "lot", id }).map(({ cause }) => cause);
const fail = (lot: Id<"lot">, by = "Moe") => it.trySend(by, it.certificateOp(lot, "FAIL"));

function despatch(lot: Id<"lot">, quantity: number, from: string, to: string, terms: object = {}) {
  const receipt = it.mustSend(from, {
    kind: "shipment.despatch",
    reference: it.serial(),
    receiver: it.ledger.id(to),
    ssccs: [],
    until: it.after(729n * DAY),
    items: [{ kind: "lot", lot, quantity }],
    ...terms,
  });
  const shipment = idIn(receipt, "shipment.despatched", "ship", "shipment");
  return {
    shipment,
    lot: idIn(receipt, "lot.split", "lot", "part"),
    reading: PurchasingFixture.prototype.breachOp.call(it, shipment),
    receive: (acknowledged?: number) =>
      it.trySend(to, {
        kind: "shipment.receive",
        shipment,
        differences: [{ ...difference({}), acknowledged }],
      }),
  };
}

function sell(...args: Parameters<typeof despatch>) {
  const sent = despatch(...args);
  expect(sent.receive()).toBe("ok");
  return sent;
}

const useOp = (by: string, lot: Id<"lot">, acknowledged?: number) =>
  it.declareBatchOp({ version: it.part(by), acknowledged }, lot);

function withdrawAll(name: string): void {
  expect(enact(it.ledger, { kind: "recall.withdrawAll", participant: it.ledger.id(name) })).toBe("EXECUTED");
}

function withdrawFirst(subject: RecallSubject): void {
  const { recall } = must(noticesOn(subject)[0], "a notice");
  expect(enact(it.ledger, { kind: "recall.withdraw", recall })).toBe("EXECUTED");
}

describe("lots", () => {
  /** Cy is a reseller, and has bought 500 of Mia's pieces. Moe is a laboratory that nobody has appointed. */
  let batch: Id<"lot">;
  let bought: Id<"lot">;
  beforeEach(() => {
    it = new BatchFixture();
    it.accredit("Moe", "lab");
    batch = it.imported();
    bought = sell(batch, 500, "Mia", "Cy").lot;
  });
  afterEach(() => it.expectInvariants());

  const appoint = () => it.mustSend("Cy", it.assessorOp("appoint", "Moe"));

  function reversed() {
    const sent = despatch(bought, 500, "Cy", "Ben", LOGGED);
    it.mustSend("Cy", { kind: "shipment.takeBack", shipment: sent.shipment, reason: "Wrong customer" });
    return sent;
  }

  function batchFailure(by: string) {
    return it.sampleOp(batch, 20, {
      standard: it.standard,
      sampleLot: sell(it.split(batch, 20), 20, "Mia", by).lot,
    });
  }

  test("CO-17 the logger of a reversed despatch cannot mark goods that were sold without a warning", () => {
    const { lot, reading } = reversed();
    const sale = despatch(lot, 500, "Cy", "Max");
    expect(sale.receive()).toBe("WARNING_UNACKNOWLEDGED");
    it.ledger.wait(3n * DAY);
    it.spread();
    expect(sale.receive()).toBe("ok");
    const products = it.make(useOp("Max", sale.lot), "Max");
    expect(it.trySend("Cy", reading)).toBe("WRONG_STATUS");
    it.ledger.wait(700n * DAY);
    expect(it.trySend("Ben", reading)).toBe("WRONG_STATUS");
    expect(causesOn(products)).toEqual([]);
  });

  test.each([
    ["Cy", "sender"],
    ["Ben", "receiver"],
  ])("RC-7 a vote against %s withdraws the breach that it reported as the %s", (by, as) => {
    const { lot: id, reading } = reversed();
    it.mustSend(by, reading);
    it.ledger.wait(3n * DAY);
    const notice = must(noticesOn({ kind: "lot", id })[0], "a notice");
    expect(notice).toMatchObject({ cause: "breach", as });
    expect(notice.issuer).not.toEqual(it.ledger.id(by));
    expect(it.view.get(qualitySources, notice.recall)?.originator).toEqual(it.ledger.id(by));
    withdrawAll(by);
    expect(causesOn(id)).toEqual([]);
  });

  test("CO-17 a vote that withdraws the warning of pending readings also ends them", () => {
    const { lot: id, reading } = reversed();
    withdrawFirst({ kind: "lot", id });
    expect(it.trySend("Cy", reading)).toBe("WRONG_STATUS");
  });

  test("SH-5 a receiver can report a breach only of goods that it has not passed on", () => {
    const [kept, resold] = [sell(bought, 9, "Cy", "Max", LOGGED), sell(bought, 9, "Cy", "Max", LOGGED)];
    sell(resold.lot, 1, "Max", "Ben");
    expect(it.trySend("Cy", kept.reading)).toBe("WRONG_STATUS");
    expect([kept, resold].map(({ reading }) => it.trySend("Max", reading))).toEqual(["ok", "WRONG_STATUS"]);
    expect(causesOn(kept.lot)).toEqual(["breach"]);
  });

  test.each([4, 9])("SH-5 a late breach reaches %i rejected pieces, whose buyer was warned", (rejected) => {
    const { shipment, lot, reading } = despatch(bought, 9, "Cy", "Max", LOGGED);
    const receive = { kind: "shipment.receive", shipment, differences: [difference({ rejected })] };
    const receipt = it.mustSend("Max", receive);
    const accepted = rejected < 9 ? [idIn(receipt, "lot.split", "lot", "part")] : [];
    expect(accepted.flatMap(causesOn)).toEqual([]);
    const resale = despatch(lot, rejected, "Cy", "Ben");
    expect([resale.receive(), resale.receive(1)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
    it.mustSend("Max", reading);
    it.ledger.wait(3n * DAY);
    for (const id of [resale.lot, ...accepted]) expect(causesOn(id)).toEqual(["breach"]);
  });

  test("Q-4 a false affiliation by two registrars prevents a pass, but no failure", () => {
    const [goods, inspection] = [it.split(batch, 100), batchFailure("Otto")];
    const link = {
      kind: "participant.affiliate",
      participant: it.ledger.id("Mia"),
      other: it.ledger.id("Otto"),
    };
    for (const by of ["Reg", "Reg2"]) it.mustSend(by, link);
    expect(it.trySend("Otto", it.certificateOp(goods))).toBe("NOT_INDEPENDENT");
    expect([it.trySend("Otto", inspection), fail(goods, "Otto")]).toEqual(["ok", "ok"]);
  });

  test("Q-4 BA-6 the failures of a friendly laboratory keep no other failure out", () => {
    it.mustSend("Mia", it.assessorOp("appoint", "Moe"));
    const [friendly, honest] = [batchFailure("Moe"), batchFailure("Otto")];
    for (let count = 0; count < 16; count++) it.issue(bought, "FAIL", "Moe");
    it.mustSend("Moe", friendly);
    expect([it.trySend("Otto", honest), fail(bought, "Otto")]).toEqual(["ok", "ok"]);
  });

  test("Q-5 a dismissal, a split, a merge and a sale prevent no failure for 90 days", () => {
    appoint();
    it.dismiss("Cy", "Moe");
    const later = sell(batch, 10, "Mia", "Cy").lot;
    const parts = [it.split(bought, 250, "Cy"), it.split(bought, 250, "Cy")];
    const merged = idIn(it.mustSend("Cy", it.mergeOp(...parts)), "lot.merged", "lot", "lot");
    const sold = sell(merged, 500, "Cy", "Max").lot;
    it.ledger.wait(89n * DAY);
    expect([fail(bought), fail(merged), fail(later)]).toEqual(["ok", "ok", "NOT_APPOINTED"]);
    expect(causesOn(sold)).toEqual(["failure", "failure"]);
    it.ledger.wait(DAY);
    expect(fail(bought)).toBe("NOT_APPOINTED");
    withdrawAll("Moe");
    expect(causesOn(sold)).toEqual([]);
  });

  test("Q-4 the failure of an unknown lot is refused without a fault", () => {
    expect(fail(toId("lot", it.standard))).toBe("NOT_FOUND");
  });

  test("Q-5 a reseller's laboratory marks earlier sales and their labels, and leaves them usable", () => {
    const pieces = new TestBatch(it, { count: 20 }).id;
    const held = it.split(sell(pieces, 20, "Mia", "Cy").lot, 20, "Cy");
    const { lot } = sell(held, 10, "Cy", "Max");
    it.ledger.wait(200n * DAY);
    appoint();

    expect([fail(held), fail(lot)]).toEqual(["ok", "NOT_APPOINTED"]);

    expect([causesOn(held), causesOn(lot)]).toEqual([["failure"], ["failure"]]);
    const label = must(it.view.get(pieceLabels, { batch: pieces, first: 0 })?.[0], "the sold piece's label");
    expect(causesOn(label.lot)).toEqual(["failure"]);
    expect(it.trySend("Max", useOp("Max", lot, 1))).toBe("ok");
  });

  test("QU-5 a maker's laboratory cannot stop a buyer that decides to use its goods", () => {
    const { lot } = sell(bought, 100, "Cy", "Max");
    it.mustSend("Otto", batchFailure("Otto"));
    const failures = noticesOn({ kind: "lot", id: lot }).map(({ recall }) => recall);
    it.mustSend("Max", { kind: "lot.decide", lot, failures, decision: "useAsIs", reason: "Harmless" });
    expect(it.trySend("Max", useOp("Max", lot))).toBe("LOT_RECALLED");
    expect(causesOn(it.make(useOp("Max", lot, 1), "Max"))).toEqual(["failure"]);
  });

  test("OP-5 OP-6 a false return or offer shows a certificate to no second customer", () => {
    const certified = it.split(batch, 30);
    it.mustSend("Otto", it.certificateOp(certified, "PASS"));
    const delivery = {
      reference: "D1",
      partner: ADD_PARTNER.partners[0].reference,
      token: digestOf("token"),
    };
    const sent = it.mustSend("Mia", ADD_PARTNER, {
      kind: "delivery.send",
      ...delivery,
      items: [{ lot: certified, quantity: 20 }],
    });
    const delivered = idIn(sent, "delivery.sent", "lot", "lot");
    const items = [{ lot: delivered, quantity: 10 }];
    const back = it.mustSend("Mia", { kind: "delivery.takeBack", items, reason: "Unused" });
    const lot = idIn(back, "delivery.reduced", "lot", "into");
    it.mustSend("Mia", { kind: "lot.release", lot });
    const offered = despatch(delivered, 10, "Mia", "Cy").lot;
    const ids = [delivered, offered, it.merge(lot, certified)];
    expect(ids.map((id) => it.lot(id).certificates.length)).toEqual([1, 0, 0]);
  });

  test("RC-19 the failed certificate of a part marks its goods until a vote withdraws it", () => {
    const subject = { kind: "version", id: it.batch(batch).version } as const;
    it.mustSend("Otto", { ...it.certificateOp(batch, "FAIL"), subject });
    expect(causesOn(bought)).toEqual(["failure"]);
    withdrawFirst(subject);
    expect(causesOn(bought)).toEqual([]);
  });

  test("RC-7 a vote against a certifier withdraws its block", () => {
    const { root, lot } = it.certifiedLot();
    it.mustSend("Cert", { kind: "lot.block", lot: root, reason: REASON });
    expect(causesOn(lot)).toEqual(["block"]);
    withdrawAll("Cert");
    expect(causesOn(lot)).toEqual([]);
    expect(it.lot(root)).toMatchObject({ status: "OPEN", isBlocked: false });
  });
});

describe("a service plan that is declared after a sale", () => {
  test.each([{ lifeLimit: 1 }, {}])(
    "MT-1 cannot stop the installation or service of a unit (%o)",
    (limit) => {
      const world = new MeterFixture();
      const version = world.design();
      const [engine, sold] = [world.engine(), world.make(version)];
      world.mustSend("Mia", installOp(sold, engine));
      world.run(engine, 20);
      world.sell(engine, "Mia", "Max");
      world.mustSend(
        "Ada",
        world.planOp(version, { meters: [planned("hours", limit)], standard: world.standard }),
      );
      world.ledger.wait(HOUR);
      world.mustSend("Max", { kind: "unit.remove", unit: sold });
      expect([installOp(sold, engine), world.serviceOp(sold)].map((op) => world.trySend("Max", op))).toEqual([
        "ok",
        "ok",
      ]);
      world.expectUsageInvariants();
    },
  );

  test("MT-1 PC-4 does not limit a piece that becomes a unit later", () => {
    const world = new MeterFixture();
    const batch = new TestBatch(world);
    const version = must(world.view.get(batches, batch.id), "the batch").version;
    world.mustSend("Ada", world.planOp(version, { standard: world.standard }));
    expect(world.trySend("Mia", world.serviceOp(batch.convert(1)))).toBe("ok");
  });
});

describe("a unit that travels inside another", () => {
  function crated() {
    const world = new PurchasingFixture();
    const [crate, unit] = [world.liveUnit(), world.liveUnit()];
    world.mustSend("Mia", { kind: "unit.install", unit, into: crate, slot: "a" });
    return { world, crate, unit };
  }

  test.each(["before", "after"])("SH-5 keeps a breach that is reported %s its removal", (when) => {
    const { world, crate, unit } = crated();
    const shipment = world.despatched(crate, LOGGED);
    const [reading, other] = [world.breachOp(shipment), world.liveUnit()];
    if (when === "before") world.mustSend("Cy", reading);
    world.mustSend(
      "Mia",
      { kind: "shipment.takeBack", shipment, reason: "Wrong customer" },
      { kind: "unit.remove", unit },
      { kind: "unit.install", unit: other, into: crate, slot: "a" },
    );
    if (when === "after") world.mustSend("Cy", reading);
    world.ledger.wait(3n * DAY);
    const counts = [crate, unit, other].map((id) => marksOf(world.view, { kind: "unit", id }).length);
    expect(counts).toEqual([1, 1, 0]);
  });

  test("SH-5 counts against the goods that one logger can cover", () => {
    const { world, crate } = crated();
    const items = [
      { kind: "unit", unit: crate, line: undefined } as const,
      ...Array.from({ length: 255 }, () => world.portion(1)),
    ];
    const codes = [LOGGED, {}].map((terms) => world.trySend("Mia", world.despatchOp(1, { items, ...terms })));
    expect(codes).toEqual(["LIST_FULL", "ok"]);
  });
});

describe("keys that a former owner has kept", () => {
  /** Cy has bought a unit with its maker's seal. */
  function sealedUnit() {
    const world = new SealFixture();
    const { order, unit, chip, seal } = world.shippedSealedOrder();
    world.mustSend("Cy", { kind: "stub.take", order, unit });
    world.mustSend("Cy", { kind: "order.confirm", order });
    const sellToMax = () => {
      const terms = { unit, what: "both" };
      world.ledger.sendAny({
        by: "Cy",
        ops: [{ kind: "unit.offer", ...terms, to: world.ledger.id("Max"), until: world.after(DAY) }],
      });
      return codeOf(world.ledger.sendAny({ by: "Max", ops: [{ kind: "unit.accept", ...terms }] }));
    };
    return { world, unit, chip, seal, sellToMax };
  }

  test("SE-7 only the present holders can discredit a seal that a reseller attached", () => {
    const { world, unit, sellToMax } = sealedUnit();
    const chip = new TestChip("kept");
    plantRole(world.ledger, "Cy", "sealIssuer");
    const seal = world.sealIn(world.mustSend("Cy", world.provisionOp(chip, "Cy")));
    world.mustSend("Cy", world.bindOp(chip, seal, unit, "side"));
    world.prove(chip, seal, { by: "Cert", purpose: { kind: "activate" } });
    expect(sellToMax()).toBe("ok");
    const attempts = [
      reportCloneOp(world, seal, chip),
      reportOp(seal),
      { kind: "seal.suspend", seal },
      { kind: "seal.retire", seal },
    ] as const;
    for (const op of attempts) expect(world.code("Cy", op), op.kind).toBe("NOT_YOURS");
    chip.tampered = true;
    expect(["Cy", "Ben", "Max"].map((by) => world.prove(chip, seal, { by }))).toEqual([
      "NOT_YOURS",
      "NOT_YOURS",
      "ok",
    ]);
  });

  test("SE-7 U-2 a seller cannot retire a seal between the buyer's check and its acceptance", () => {
    const { world, unit, seal } = sealedUnit();
    const terms = { unit, what: "both" };
    const offer = { kind: "unit.offer", ...terms, to: world.ledger.id("Max"), until: world.after(DAY) };
    const send = (by: "Cy" | "Max", ...ops: Named[]) => codeOf(world.ledger.sendAny({ by, ops }));
    expect(send("Cy", offer)).toBe("ok");
    expect(send("Cy", { kind: "unit.rescind", unit }, { kind: "seal.retire", seal }, offer)).toBe("ok");
    expect(send("Max", { kind: "unit.accept", ...terms, partChanges: 0 })).toBe("TERMS_CHANGED");
    expect(send("Max", { kind: "unit.accept", ...terms, partChanges: 1 })).toBe("ok");
  });

  test("SE-7 U-2 a seller cannot hide a seal's retirement by installing the unit meanwhile", () => {
    const world = new SealFixture();
    const [sold, dummy] = ["one", "two"].map((name) => {
      const { order, unit, seal } = world.shippedSealedOrder(new TestChip(name));
      world.mustSend("Cy", { kind: "stub.take", order, unit });
      world.mustSend("Cy", { kind: "order.confirm", order });
      return { id: unit, seal };
    });
    const { id, seal: checked } = must(sold, "a unit");
    const terms = { unit: id, what: "both" };
    const send = (by: "Cy" | "Max", ...ops: Named[]) => codeOf(world.ledger.sendAny({ by, ops }));
    const code = send(
      "Cy",
      installOp(id, must(dummy, "a unit").id),
      { kind: "seal.retire", seal: checked },
      { kind: "unit.remove", unit: id },
      { kind: "unit.offer", ...terms, to: world.ledger.id("Max"), until: world.after(DAY) },
    );
    expect([code, send("Max", { kind: "unit.accept", ...terms, partChanges: 0 })]).toEqual([
      "ok",
      "TERMS_CHANGED",
    ]);
  });

  test("SE-7 SH-1 a sender cannot retire or add a seal of a unit that is in a shipment", () => {
    const { world, unit, seal } = sealedUnit();
    const op = {
      kind: "shipment.despatch",
      reference: "DN-1",
      receiver: world.ledger.id("Max"),
      ssccs: [],
      until: world.after(DAY),
      items: [{ kind: "unit", unit }],
    };
    expect(codeOf(world.ledger.sendAny({ by: "Cy", ops: [op] }))).toBe("ok");
    expect(world.code("Cy", { kind: "seal.retire", seal })).toBe("WRONG_STATUS");
    const chip = new TestChip("added");
    expect(world.code("Cy", world.bindOp(chip, world.provision(chip), unit, "added"))).toBe("WRONG_STATUS");
  });

  test("SE-7 after a sale, a seal's issuer can only add a warning, which a vote withdraws", () => {
    const { world, unit, seal, sellToMax } = sealedUnit();
    for (const kind of ["seal.suspend", "seal.retire"] as const)
      expect(world.code("SealIss", { kind, seal })).toBe("NOT_YOURS");
    world.mustSend("SealIss", reportOp(seal));
    expect(sellToMax()).toBe("WARNING_UNACKNOWLEDGED");
    enact(world.ledger, { kind: "recall.withdrawAll", participant: world.ledger.id("SealIss") });
    world.ledger.wait(HOUR);
    expect([sellToMax(), world.seal(seal).status, world.unit(unit).unsealedSlots]).toEqual([
      "ok",
      "ACTIVE",
      [],
    ]);
  });

  test.each(["reported", "opened", "cloned"])(
    "A-5 A-6 a seal that its issuer has %s stops no shipping, but the buyer cannot confirm unknowingly",
    (how) => {
      const world = new SealFixture();
      const { order, unit, chip, seal } = world.sealedOrder();
      chip.tampered = how === "opened";
      const result = chip.tampered
        ? world.proveOp(chip, seal, { by: "SealIss" })
        : reportCloneOp(world, seal, chip);
      world.mustSend("SealIss", how === "reported" ? reportOp(seal) : result);
      world.mustSend("Mia", { kind: "order.ship", order });
      world.mustSend("Cy", { kind: "stub.take", order, unit });
      expect(world.code("Cy", { kind: "order.confirm", order, acknowledged: undefined })).toBe(
        "WARNING_UNACKNOWLEDGED",
      );
    },
  );

  test.each(["opened", "cloned"])(
    "SE-6 a buyer must acknowledge a seal that was %s, until a vote withdraws that",
    (how) => {
      const { world, unit, chip, seal, sellToMax } = sealedUnit();
      chip.tampered = how === "opened";
      world.mustSend(
        "Mia",
        chip.tampered ? world.proveOp(chip, seal, { by: "Mia" }) : reportCloneOp(world, seal, chip),
      );
      expect(sellToMax()).toBe("WARNING_UNACKNOWLEDGED");
      enact(world.ledger, { kind: "recall.withdrawAll", participant: world.ledger.id("Mia") });
      world.ledger.wait(HOUR);
      expect(sellToMax()).toBe("ok");
      expect(world.unit(unit).compromisedSeal).toBeUndefined();
      expect(sealViolations(world.ledger.store)).toEqual([]);
    },
  );

  test("MT-3 a meter's key cannot use up the life of a unit that was sold", () => {
    const world = new MeterFixture();
    const unit = world.engine();
    world.sell(unit, "Mia", "Cy");
    world.ledger.wait(100n * HOUR);
    const submit = (by: string) => world.trySend(by, world.readingOp(unit, hours(100)));
    expect(["Mia", "Ben", "Cy"].map(submit)).toEqual([
      "SERVICE_NOT_AUTHORISED",
      "SERVICE_NOT_AUTHORISED",
      "ok",
    ]);
  });
});
