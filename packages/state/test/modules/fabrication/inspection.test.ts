import { DAY, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { THREAD_EVENTS } from "../../../src/index.ts";
import { reputationOf } from "../../../src/shared/reputation/counters.ts";
import { digestOf } from "../../support/parties.ts";
import { eventsOfJob, headOf } from "../../support/threads.ts";
import { FabricationFixture } from "./fabrication-fixture.ts";

const REPORT = digestOf("report");

function ordered(fixture: FabricationFixture) {
  const order = fixture.plantOrder();
  const [unit] = fixture.orderUnits(order);
  return { order, unit: must(unit, "a unit") };
}

test("J-5 a value passes if it is within the design's inclusive bounds", () => {
  const fixture = new FabricationFixture();
  const [low, lowest, highest, high] = fixture.made(4);
  const inspect = (unit: typeof low, value: number) => {
    const id = must(unit, "a unit");
    expect(fixture.trySend("Mia", fixture.inspectOp(id, value))).toBe("ok");
    return fixture.unit(id).quality;
  };
  expect([inspect(low, 94), inspect(lowest, 95), inspect(highest, 105), inspect(high, 106)]).toEqual([
    "FAIL",
    "PASS",
    "PASS",
    "FAIL",
  ]);
});

test("J-5 the event of an inspection holds the measured values", () => {
  const fixture = new FabricationFixture();
  const { events } = fixture.send("Mia", fixture.inspectOp(fixture.liveUnit(), 103));
  expect(events).toMatchObject([{ kind: "job.inspected", values: [103] }]);
});

test("U-1 THREAD_EVENTS lists exactly the events that name a unit", () => {
  const namingAUnit = new FabricationFixture().ledger.registry.events.filter(
    ({ fields }) => fields["unit"]?.shape.kind === "id",
  );
  expect(new Set(THREAD_EVENTS)).toEqual(new Set(namingAUnit));
});

test("J-5 only the named inspector can inspect an order's unit, with its own instrument", () => {
  const fixture = new FabricationFixture();
  const { unit } = ordered(fixture);
  expect(fixture.trySend("Mia", fixture.inspectOp(unit))).toBe("NOT_YOURS");
  expect(fixture.trySend("Ivo", fixture.inspectOp(unit, 100, fixture.calliper))).toBe("NOT_YOURS");
  expect(fixture.trySend("Ivo", fixture.inspectOp(unit, 100, fixture.gauge))).toBe("ok");
  expect(fixture.unit(unit).quality).toBe("PASS");
  expect(reputationOf(fixture.view, fixture.ledger.id("Mia"), "maker").passed).toBe(1);
});

test("J-5 an instrument can be used until the exact end of its calibration", () => {
  const fixture = new FabricationFixture();
  const unit = fixture.liveUnit();
  const { standard, calliper } = fixture;
  const report = { standard, until: fixture.after(301n * DAY), digest: REPORT };
  fixture.mustSend("Ivo", { kind: "machine.calibrate", machine: calliper, ...report });
  const at = (offset: bigint) =>
    fixture.ledger.sendAny({
      by: "Mia",
      ops: [fixture.inspectOp(unit)],
      time: fixture.after(report.until - fixture.ledger.now + offset),
    }).refusal?.code;
  expect(at(0n)).toBeUndefined();
  expect(at(1n)).toBe("NOT_CALIBRATED");
});

test("U-4 a FAIL stands until rework, and shipped units cannot be reworked or inspected", () => {
  const fixture = new FabricationFixture();
  const { order, unit } = ordered(fixture);
  fixture.mustSend("Ivo", fixture.inspectOp(unit, 200, fixture.gauge));
  expect(fixture.trySend("Ivo", fixture.inspectOp(unit, 100, fixture.gauge))).toBe("WRONG_STATUS");
  const rework = { kind: "unit.rework", unit, digest: REPORT };
  fixture.changeOrder(order, { status: "SHIPPED" });
  expect(fixture.trySend("Mia", rework)).toBe("WRONG_STATUS");
  fixture.changeOrder(order, { status: "READY" });
  expect(fixture.trySend("Mia", rework)).toBe("ok");
  expect(fixture.trySend("Ivo", fixture.inspectOp(unit, 100, fixture.gauge))).toBe("ok");
  fixture.changeOrder(order, { status: "SHIPPED" });
  expect(fixture.trySend("Ivo", fixture.inspectOp(unit, 200, fixture.gauge))).toBe("WRONG_STATUS");
  expect(fixture.unit(unit).quality).toBe("PASS");
});

test("U-4 a concession needs the design's owner and the buyer to approve the same deviation", () => {
  const fixture = new FabricationFixture();
  const { unit } = ordered(fixture);
  fixture.mustSend("Ivo", fixture.inspectOp(unit, 200, fixture.gauge));
  const concede = (by: string, text: string) =>
    fixture.trySend(by, { kind: "unit.concede", unit, digest: digestOf(text) });
  expect(concede("Mia", "wide")).toBe("NOT_YOURS");
  expect(concede("Cy", "wide")).toBe("ok");
  expect(concede("Cy", "wide")).toBe("ok");
  expect(fixture.unit(unit).quality).toBe("FAIL");
  expect(concede("Ada", "wider")).toBe("ok");
  expect(fixture.unit(unit).quality).toBe("FAIL");
  expect(concede("Cy", "wider")).toBe("ok");
  expect(fixture.unit(unit)).toMatchObject({ quality: "CONCESSION", concession: undefined });
});

test("J-2 a job's digital thread covers all of its events, including inspections", () => {
  const fixture = new FabricationFixture();
  const unit = fixture.liveUnit();
  fixture.mustSend("Mia", fixture.inspectOp(unit));
  const { job } = fixture.unit(unit);
  const { registry, chain, blocks } = fixture.ledger;
  const entries = eventsOfJob(blocks, job);
  const kinds = ["opened", "started", "stepRecorded", "produced", "completed", "inspected"];
  expect(entries.map((it) => it.event.kind)).toEqual(kinds.map((it) => `job.${it}`));
  expect(fixture.job(job)).toMatchObject({
    seq: kinds.length,
    head: headOf(registry, chain, entries),
    passed: 1,
  });
});

test.each([
  ["without tolerances", [], []],
  [
    "whose values are within tolerance",
    [{ code: "D1", nominal: 100, lower: 95, upper: 105, unit: "um" }],
    [{ code: "D1", value: 100 }],
  ],
])("J-5 a reported defect fails a unit %s, until it is reworked", (_, characteristics, values) => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({ characteristics });
  const unit = fixture.liveUnit();
  const inspection = { ...fixture.inspectOp(unit), values };
  const { events } = fixture.mustSend("Mia", { ...inspection, defect: "Cracked" });
  expect(events).toMatchObject([{ kind: "job.inspected", verdict: "FAIL", defect: "Cracked" }]);
  expect(fixture.job(fixture.unit(unit).job)).toMatchObject({ passed: 0, failed: 1 });
  expect(fixture.trySend("Mia", inspection)).toBe("WRONG_STATUS");
  fixture.mustSend("Mia", { kind: "unit.rework", unit, digest: REPORT }, inspection);
  expect(fixture.unit(unit).quality).toBe("PASS");
});

test("F-15 a stated verdict is recorded with its digest, and never together with values or a defect", () => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({
    characteristics: [{ code: "D1", nominal: 100, lower: 95, upper: 105, unit: "um" }],
  });
  const unit = fixture.liveUnit();
  const inspection = {
    ...fixture.inspectOp(unit),
    values: [],
    stated: { verdict: "FAIL", digest: REPORT },
  } as const;
  for (const extra of [{ defect: "Cracked" }, { values: [{ code: "D1", value: 100 }] }])
    expect(fixture.trySend("Mia", { ...inspection, ...extra })).toBe("MEASUREMENTS_MISMATCH");
  const { events } = fixture.mustSend("Mia", inspection);
  expect(events).toMatchObject([{ verdict: "FAIL", values: [], confidential: REPORT }]);
  expect(fixture.unit(unit)).toMatchObject({ quality: "FAIL", isVerdictStated: true });
});
