import { type Id, must, Nanos, toId } from "@touchmark/core";
import { enact } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { designVersions } from "../../../src/records/designs.ts";
import { jobPeriods, recalls } from "../../../src/records/recalls.ts";
import { marksOf } from "../../../src/shared/warnings/marks.ts";
import { change } from "../../refusals/cases.ts";
import { eventsOf } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { keyOf } from "../../support/parties.ts";
import { REPAIR, RecallFixture } from "./recall-fixture.ts";

describe("opening a recall", () => {
  test("RC-1 the designer, maker and supplier can each recall only what they made", () => {
    const it = new RecallFixture();
    const lot = it.giveLot("Mia", 100);
    const { job, unit } = it.madeFrom(lot);
    const { now } = it.ledger;
    const sources = [
      { kind: "version", id: it.version },
      { kind: "job", id: job },
      { kind: "lot", id: lot },
      { kind: "machine", id: it.printer, from: now, to: now },
      { kind: "units", ids: [unit] },
    ] as const;
    it.sell(unit, "Mia", "Cy");
    const allowed = (by: string) => sources.filter((source) => it.trySend(by, it.recallOp(source)) === "ok");
    expect(["Ada", "Mia", "Sue", "Cy", "Cert"].map((by) => allowed(by).map(({ kind }) => kind))).toEqual([
      ["version", "job", "units"],
      ["job", "machine", "units"],
      ["lot"],
      [],
      [],
    ]);
    it.expectInvariants();
  });

  test("RC-1 an accredited certifier can recall what its certificate or programme covers", () => {
    const it = new RecallFixture();
    const [certified, other] = [it.liveUnit(), it.liveUnit()];
    const ofUnit = it.certify("Cert", { kind: "unit", id: certified });
    it.mustSend("Mia", { kind: "certificate.accept", certificate: ofUnit });
    const both = { kind: "units", ids: [certified, other] } as const;
    expect(it.trySend("Cert", it.recallOp({ kind: "units", ids: [certified] }, [ofUnit]))).toBe("ok");
    expect(it.trySend("Cert", it.recallOp(both, [ofUnit]))).toBe("NOT_YOURS");
    const ofVersion = it.certify("Cert", { kind: "version", id: it.version });
    expect(it.trySend("Cert", it.recallOp(both, [ofVersion]))).toBe("NOT_YOURS");
    it.mustSend("Ada", { kind: "certificate.accept", certificate: ofVersion });
    expect(it.trySend("Cert2", it.recallOp(both, [ofVersion]))).toBe("NOT_YOURS");
    expect(it.trySend("Cert", it.recallOp(both, [ofVersion]))).toBe("ok");
    const lot = { kind: "lot", id: it.register(10, { programme: it.programme() }) } as const;
    expect(it.trySend("Cert2", it.recallOp(lot))).toBe("NOT_YOURS");
    expect(it.view.get(recalls, it.recall("Cert", lot))?.as).toBe("certifier");
  });
});

describe("links", () => {
  test("RC-3 RC-4 a recall follows 40 splits and merges, and does not reach the parent of its lot", () => {
    const it = new RecallFixture();
    const parent = it.giveLot("Mia", 200);
    const root = it.split(parent, 100);
    let lot = root;
    for (let i = 0; i < 40; i++) lot = it.merge(it.split(lot, 50), lot);
    const made = [it.madeFrom(lot), it.madeFrom(parent)];
    it.recall("Sue", { kind: "lot", id: root });
    it.spread();
    expect(made.map(({ unit }) => it.isAffected(unit))).toEqual([true, false]);
    it.expectInvariants();
  });

  function machineRecallReaches(
    it: RecallFixture,
    id: Id<"job">,
    from: bigint,
    to: bigint,
    by = "Mia",
  ): boolean {
    const recall = it.recall(by, { kind: "machine", id: it.printer, from: Nanos.of(from), to: Nanos.of(to) });
    it.spread();
    return it.isMarked(recall, { kind: "job", id });
  }

  test("RC-3 a machine recall reaches a job if their periods share one nanosecond", () => {
    const it = new RecallFixture();
    const { job } = it.madeFrom(it.giveLot("Mia", 100));
    const { from: start, to: end } = must(it.view.get(jobPeriods, job), "a period");
    const reaches = (from: bigint, to: bigint) => machineRecallReaches(it, job, from, to);
    expect(reaches(0n, start)).toBe(true);
    expect(reaches(end, end + 1n)).toBe(true);
    expect(reaches(0n, start - 1n)).toBe(false);
    expect(reaches(end + 1n, end + 1n)).toBe(false);
  });

  test("RC-3 the buyer of a used machine cannot recall the previous owner's jobs", () => {
    const it = new RecallFixture();
    const { job } = it.madeFrom(it.giveLot("Mia", 100));
    it.mustSend("Mia", { kind: "machine.offer", machine: it.printer, to: it.ledger.id("Max") });
    it.mustSend("Max", { kind: "machine.accept", machine: it.printer });
    expect(machineRecallReaches(it, job, 0n, it.ledger.now, "Max")).toBe(false);
  });

  test("RC-3 a machine recall reaches a job that is still running, but not one that has not started", () => {
    const it = new RecallFixture();
    const both = [it.running(), it.open()];
    const { now } = it.ledger;
    expect(both.map((job) => machineRecallReaches(it, job, now, now))).toEqual([true, false]);
  });

  test("RC-3 a recall follows a recycled unit into the lot that it became, which a repair cannot prevent", () => {
    const it = new RecallFixture();
    const unit = it.liveUnit();
    const id = it.recycle(unit);
    const recalled = it.recalled(unit);
    expect(it.trySend("Mia", it.offerRemedyOp(recalled, REPAIR))).toBe("WRONG_STATUS");
    expect(it.isMarked(recalled.recall, { kind: "lot", id })).toBe(true);
  });
});

describe("assemblies", () => {
  /** A part inside a subassembly inside a product. */
  function nested(it: RecallFixture) {
    const [part, middle, top] = [it.liveUnit(), it.liveUnit(), it.liveUnit()];
    it.mustSend("Mia", it.installOp(part, middle), it.installOp(middle, top));
    const { recall } = it.recalled(part);
    const affected = () => [part, middle, top].map((unit) => it.isAffected(unit));
    expect(affected()).toEqual([true, true, true]);
    return { part, middle, top, recall, affected };
  }

  test("RC-5 removing the recalled part clears the assemblies, and installing it again marks them at once", () => {
    const it = new RecallFixture();
    const { part, middle, top, affected } = nested(it);
    it.mustSend("Mia", { kind: "unit.remove", unit: middle });
    expect(affected()).toEqual([true, true, false]);
    it.mustSend("Mia", { kind: "unit.remove", unit: part });
    expect(affected()).toEqual([true, false, false]);
    it.mustSend("Mia", it.installOp(part, middle, 1));
    expect(it.trySend("Mia", it.installOp(middle, top))).toBe("WARNING_UNACKNOWLEDGED");
    it.mustSend("Mia", it.installOp(middle, top, 2));
    expect(affected()).toEqual([true, true, true]);
    it.mustSend("Mia", { kind: "unit.scrap", unit: top, how: "destroyed" });
    it.expectInvariants();
  });

  test("RC-5 the recall of a version reaches an assembly of another version", () => {
    const it = new RecallFixture();
    const version = toId("vers", new Uint8Array(20));
    it.ledger.plant(designVersions, version, must(it.view.get(designVersions, it.version), "a version"));
    const id = must(it.produce(it.running({ ...it.stock(), version }), 1)[0], "an assembly");
    it.mustSend("Mia", it.installOp(it.liveUnit(), id));
    const recall = it.recall("Ada", { kind: "version", id: it.version });
    it.spread();
    expect(marksOf(it.view, { kind: "unit", id })).toEqual([{ recall, isInPart: true }]);
    expect(it.trySend("Ada", it.offerRemedyOp({ recall, unit: id }, REPAIR))).toBe("NOT_RECALLED");
  });

  test("RC-5 RC-9 repairing an installed part clears every assembly above it", () => {
    const it = new RecallFixture();
    const { part: unit, recall, affected } = nested(it);
    it.mustSend(
      "Mia",
      it.offerRemedyOp({ recall, unit }, REPAIR),
      it.acceptRemedyOp({ recall, unit }, REPAIR),
    );
    expect(affected()).toEqual([false, false, false]);
    it.expectInvariants();
  });

  test("RC-7 after governance withdraws a recall, the assemblies are clear", () => {
    const it = new RecallFixture();
    const { recall, affected } = nested(it);
    expect(enact(it.ledger, { kind: "recall.withdraw", recall })).toBe("EXECUTED");
    expect(affected()).toEqual([false, false, false]);
    it.expectInvariants();
  });
});

describe("acknowledgement", () => {
  test("RC-6 an acknowledgement does not cover a recall that arrives after the buyer signed it", () => {
    const it = new RecallFixture();
    const { unit, recall } = it.recalled();
    it.mustSend("Mia", it.offerOp(unit));
    expect(it.trySend("Cy", it.acceptOp(unit))).toBe("WARNING_UNACKNOWLEDGED");
    it.mustSend("Mia", { kind: "recall.withdraw", recall });
    it.recalled(unit);
    expect(it.trySend("Cy", it.acceptOp(unit, { acknowledged: 1 }))).toBe("WARNING_UNACKNOWLEDGED");
    const receipt = it.mustSend("Cy", it.acceptOp(unit, { acknowledged: 2 }));
    expect(eventsOf(receipt)).toEqual(["unit.recallAcknowledged", "unit.accepted"]);
  });

  test("RC-6 a recall does not block a transfer of custody, with or without a price", () => {
    const it = new RecallFixture();
    for (const price of [undefined, { currency: "EUR", amount: amount(5) }]) {
      const { unit } = it.recalled();
      it.mustSend("Mia", it.offerOp(unit, { what: "custody", price }));
      expect(it.trySend("Cy", it.acceptOp(unit, { what: "custody", price }))).toBe("ok");
    }
  });

  test("RC-6 a recalled order is shipped and received without an acknowledgement, and settled with one", () => {
    const it = new RecallFixture();
    const free = { unitPrice: amount(0), table: [{ version: it.version, amount: amount(0) }] };
    const order = it.plantOrder({}, { requiresInspection: false, inspector: undefined, ...free });
    // The planted order is missing from the counters that settlement decrements.
    for (const name of ["Cy", "Mia", "Arb", "Backup"])
      change(it.ledger, name, { openObjects: 9, dependents: 9 });
    const made = it.orderUnits(order);
    it.recall("Ada", { kind: "version", id: it.version });
    it.mustSend("Mia", { kind: "order.ship", order });
    for (const unit of made) it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
    it.mustSend("Cy", {
      kind: "order.confirm",
      order,
      acknowledged: made.map((unit) => ({ unit, marks: 2 })),
    });
    expect(made.map((unit) => [it.unit(unit).status, it.isAffected(unit)])).toEqual([
      ["LIVE", true],
      ["LIVE", true],
    ]);
  });
});

describe("scratch-off codes and markets", () => {
  test("RC-10 a relayer cannot alter a use or move it to another unit", () => {
    const it = new RecallFixture();
    const [unit, other] = [it.coded(), it.coded()];
    for (const altered of [{ nonce: new Uint8Array(16) }, { country: "FR" }, { unit: other }])
      expect(it.trySend("Max", { ...it.useCodeOp(unit), ...altered })).toBe("CODE_INVALID");
    expect(it.trySend("Max", it.useCodeOp(unit))).toBe("ok");
  });

  test("RC-10 the maker cannot make a used code look new", () => {
    const it = new RecallFixture();
    const unit = it.coded();
    it.mustSend("Cy", it.useCodeOp(unit));
    expect(it.trySend("Mia", { kind: "code.register", unit, key: keyOf("new label") })).toBe("DUPLICATE");
    expect(it.trySend("Cy", it.useCodeOp(unit))).toBe("CODE_USED");
  });

  test("RC-10 RC-11 nobody can add a code or a market after the unit is sold", () => {
    const it = new RecallFixture();
    const unit = it.liveUnit();
    it.sell(unit, "Mia", "Cy");
    for (const op of [
      { kind: "code.register", unit, key: keyOf("label") },
      { kind: "unit.assignMarket", unit, market: "US" },
    ])
      expect([it.trySend("Cy", op), it.trySend("Mia", op)]).toEqual(["NOT_YOURS", "WRONG_STATUS"]);
  });
});
