import { DAY, HOUR, MINUTE, Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { METER_TOTAL_MAX, unitUsage } from "../../../src/records/meters.ts";
import { HOUR_METER, hours, installOp, MeterFixture, planned } from "./meter-fixture.ts";

test("MT-1 a plan is declared once, by the design's owner", () => {
  const it = new MeterFixture();
  const version = it.design();
  expect(it.trySend("Mia", it.planOp(version))).toBe("NOT_YOURS");
  expect(it.trySend("Ada", it.planOp(version, { meters: [HOUR_METER] }))).toBe("ok");
  expect(it.trySend("Ada", it.planOp(version))).toBe("DUPLICATE");
});

test("MT-3 a rolled-back meter is rejected, in value and in device time", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  it.ledger.wait(50n * HOUR);
  const reading = it.readingOp(engine, hours(50));
  it.mustSend("Cy", reading);
  const readAt = it.ledger.now;
  expect(it.trySend("Mia", it.readingOp(engine, hours(49)))).toBe("METER_ROLLBACK");
  expect(it.trySend("Mia", it.readingOp(engine, hours(50), readAt))).toBe("METER_ROLLBACK");
  expect(it.trySend("Mia", reading)).toBe("METER_ROLLBACK");
  expect(it.trySend("Mia", it.readingOp(engine, hours(50), Nanos.of(readAt + 1n)))).toBe("ok");
  expect(it.total(engine)).toBe(50);
});

test("MT-3 a signature is valid for one unit, one time and one set of values", () => {
  const it = new MeterFixture();
  const [engine, other] = [it.engine(), it.engine()];
  it.ledger.wait(DAY);
  const reading = it.readingOp(engine, hours(5));
  for (const change of [{ unit: other }, { values: hours(4) }, { at: it.ledger.now }])
    expect(it.trySend("Mia", { ...reading, ...change })).toBe("READING_UNSIGNED");
  expect(it.trySend("Mia", it.readingOp(engine, hours(5), undefined, "Mia"))).toBe("READING_UNSIGNED");
  expect(it.trySend("Mia", reading)).toBe("ok");
});

test("MT-3 the device time may be ahead by the allowed skew and no more", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  expect(it.trySend("Cy", it.readingOp(engine, hours(0), it.after(31n * SECOND + 1n)))).toBe(
    "DEADLINE_OUT_OF_BOUNDS",
  );
  expect(it.trySend("Cy", it.readingOp(engine, hours(0), it.after(31n * SECOND)))).toBe("ok");
});

test("MT-3 rounding excuses one unit, which neither frequent readings nor idle time can multiply", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  it.ledger.wait(30n * DAY);
  it.report(engine);
  expect(it.trySend("Cy", it.readingOp(engine, hours(2)))).toBe("METER_TOO_FAST");
  expect(it.trySend("Cy", it.readingOp(engine, hours(1)))).toBe("ok");
  expect(it.trySend("Cy", it.readingOp(engine, hours(2)))).toBe("METER_TOO_FAST");
});

test("MT-3 a meter that runs at its maximum rate is accepted at any reporting interval", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const start = it.ledger.now;
  for (const minutes of [59n, 61n, 119n, 120n, 179n, 181n]) {
    it.ledger.wait(start + minutes * MINUTE - it.ledger.now);
    it.mustSend("Cy", it.readingOp(engine, hours(Number(minutes / 60n)), it.ledger.now));
  }
  expect(it.total(engine)).toBe(3);
});

test("MT-2 replacing a device carries the totals forward and ends the old key", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const fan = it.fanIn(engine);
  it.run(engine, 40);
  it.bind(engine, hours(7), "replacement");
  it.ledger.wait(10n * HOUR);
  expect(it.trySend("Cy", it.readingOp(engine, hours(41)))).toBe("READING_UNSIGNED");
  it.mustSend("Cy", it.readingOp(engine, hours(17), undefined, "replacement"));
  expect([
    it.total(engine),
    it.total(fan),
    it.view.get(unitUsage, engine)?.device?.meters.find((entry) => entry.meter === "hours")?.signed,
  ]).toEqual([50, 50, 50]);
  expect(it.faults(engine)).toEqual([]);
  it.expectUsageInvariants();
});

test("MT-2, MT-6 replacing a silent device makes the life of the unit and its parts unknown", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const fan = it.fanIn(engine);
  it.ledger.wait(90n * HOUR);
  it.bind(engine, hours(0), "replacement");
  it.certify(engine, 90);
  expect([it.total(fan), it.faults(fan), it.faults(engine)]).toEqual([90, ["unknownLife"], ["unknownLife"]]);
  it.certify(fan, 90);
  expect(it.faults(engine)).toEqual([]);
  it.expectUsageInvariants();
});

test("MT-2 a first device cannot lower the hours that a unit inherited", () => {
  const it = new MeterFixture();
  const [aircraft, engine] = [it.engine(), it.make(it.engines)];
  it.mustSend("Mia", installOp(engine, aircraft));
  it.run(aircraft, 30);
  it.bind(engine);
  it.run(aircraft, 5);
  it.run(engine, 2);
  expect([it.total(aircraft), it.total(engine)]).toEqual([35, 32]);
  it.expectUsageInvariants();
});

test("MT-4 parts inherit an upward correction but not a downward one, and the signed usage stays", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const early = it.fanIn(engine, "left");
  it.run(engine, 60);
  const late = it.fanIn(engine, "right");
  it.certify(engine, 10);
  it.run(engine, 5);
  expect([engine, early, late].map((unit) => it.total(unit))).toEqual([15, 65, 5]);
  it.certify(engine, 50);
  expect([engine, early, late].map((unit) => it.total(unit))).toEqual([50, 100, 40]);
  expect([
    it.faults(engine),
    it.view.get(unitUsage, engine)?.device?.meters.find((entry) => entry.meter === "hours")?.signed,
  ]).toEqual([["expired"], 65]);
  it.expectUsageInvariants();
});

test("MT-13 a part whose total exceeds the maximum can be removed but not installed", () => {
  const it = new MeterFixture();
  const version = it.design({
    meters: [planned("hours", { maxRate: { amount: METER_TOTAL_MAX, per: SECOND } })],
  });
  const [engine, part] = [it.engine(version), it.make()];
  it.certify(part, METER_TOTAL_MAX);
  it.mustSend("Mia", installOp(part, engine));
  it.report(engine, METER_TOTAL_MAX);
  it.mustSend("Mia", { kind: "unit.scrap", unit: engine, how: "destroyed" });
  expect(it.total(part)).toBe(2 * METER_TOTAL_MAX);
  expect(it.trySend("Mia", installOp(part, it.make()))).toBe("OVERFLOW");
});

test("L-7 MT-3 a machine's key can submit a reading", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  it.ledger.wait(DAY);
  expect(it.trySend("printer", it.readingOp(engine, hours(5)))).toBe("ok");
});
