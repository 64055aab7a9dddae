import { DAY, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { reputationOf } from "../../../src/modules/reputation/counters.ts";
import { digestOf } from "../../support/parties.ts";
import { eventsOfJob, headOf } from "../../support/threads.ts";
import { Factory } from "./factory.ts";

const REPORT = digestOf("report");

function ordered(world: Factory) {
  const order = world.plantOrder();
  const [unit] = world.ordered(order);
  return { order, unit: must(unit, "a unit") };
}

test("J-5 the verdict follows from the values and the design's bounds, which are within it", () => {
  const world = new Factory();
  const [low, lowest, highest, high] = world.made(4);
  const inspect = (unit: typeof low, value: number) => {
    const id = must(unit, "a unit");
    expect(world.say("Mia", world.inspectOf(id, value))).toBe("ok");
    return world.unit(id).quality;
  };
  expect([inspect(low, 94), inspect(lowest, 95), inspect(highest, 105), inspect(high, 106)]).toEqual([
    "FAIL",
    "PASS",
    "PASS",
    "FAIL",
  ]);
});

test("J-5 a verdict of an order is its named inspector's alone", () => {
  const world = new Factory();
  const { unit } = ordered(world);
  expect(world.say("Mia", world.inspectOf(unit))).toBe("NOT_YOURS");
  expect(world.say("Ivo", world.inspectOf(unit, 100, world.calliper))).toBe("NOT_YOURS");
  expect(world.say("Ivo", world.inspectOf(unit, 100, world.gauge))).toBe("ok");
  expect(world.unit(unit).quality).toBe("PASS");
  expect(reputationOf(world.view, world.ledger.id("Mia"), "maker").passed).toBe(1);
});

test("J-5 an instrument measures up to the last nanosecond of its calibration", () => {
  const world = new Factory();
  const unit = world.one();
  const { standard, calliper } = world;
  const report = { standard, until: world.after(301n * DAY), digest: REPORT };
  world.done("Ivo", { kind: "machine.calibrate", machine: calliper, ...report });
  const at = (offset: bigint) =>
    world.ledger.sendAny({
      by: "Mia",
      ops: [world.inspectOf(unit)],
      time: world.after(report.until - world.ledger.now + offset),
    }).refusal?.code;
  expect(at(0n)).toBeUndefined();
  expect(at(1n)).toBe("NOT_CALIBRATED");
});

test("U-4 a FAIL stays until the unit is reworked, and nobody mends on paper what has left", () => {
  const world = new Factory();
  const { order, unit } = ordered(world);
  world.done("Ivo", world.inspectOf(unit, 200, world.gauge));
  expect(world.say("Ivo", world.inspectOf(unit, 100, world.gauge))).toBe("WRONG_STATUS");
  const rework = { kind: "unit.rework", unit, digest: REPORT };
  world.changeOrder(order, { status: "SHIPPED" });
  expect(world.say("Mia", rework)).toBe("WRONG_STATUS");
  world.changeOrder(order, { status: "READY" });
  expect(world.say("Mia", rework)).toBe("ok");
  expect(world.say("Ivo", world.inspectOf(unit, 100, world.gauge))).toBe("ok");
  world.changeOrder(order, { status: "SHIPPED" });
  expect(world.say("Ivo", world.inspectOf(unit, 200, world.gauge))).toBe("WRONG_STATUS");
  expect(world.unit(unit).quality).toBe("PASS");
});

test("U-4 a deviation is conceded by the design's owner and the buyer, both on the same one", () => {
  const world = new Factory();
  const { unit } = ordered(world);
  world.done("Ivo", world.inspectOf(unit, 200, world.gauge));
  const concede = (by: string, text: string) =>
    world.say(by, { kind: "unit.concede", unit, digest: digestOf(text) });
  expect(concede("Mia", "wide")).toBe("NOT_YOURS");
  expect(concede("Cy", "wide")).toBe("ok");
  expect(concede("Cy", "wide")).toBe("ok");
  expect(world.unit(unit).quality).toBe("FAIL");
  expect(concede("Ada", "wider")).toBe("ok");
  expect(world.unit(unit).quality).toBe("FAIL");
  expect(concede("Cy", "wider")).toBe("ok");
  expect(world.unit(unit)).toMatchObject({ quality: "CONCESSION", concession: undefined });
});

test("J-2 a job's thread has all of its events, inspections of its units among them", () => {
  const world = new Factory();
  const unit = world.one();
  world.done("Mia", world.inspectOf(unit));
  const { job } = world.unit(unit);
  const { registry, chain, blocks } = world.ledger;
  const entries = eventsOfJob(
    blocks.flatMap((it) => it.receipts),
    job,
  );
  const kinds = ["opened", "started", "stepped", "produced", "completed", "inspected"];
  expect(entries.map((it) => it.event.kind)).toEqual(kinds.map((it) => `job.${it}`));
  expect(world.job(job)).toMatchObject({
    seq: kinds.length,
    head: headOf(registry, chain.chainId, entries),
    passed: 1,
  });
});
