import { DAY, HOUR, type Id, MINUTE, must } from "@touchmark/core";
import { numberOfKey } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { unitUsage } from "../../../src/records/meters.ts";
import { ASSEMBLY_DEPTH_MAX } from "../../../src/records/units.ts";
import { HOUR_METER, hours, installOp, MeterFixture, planned } from "./meter-fixture.ts";

type Unit = Id<"unit">;

/** A way of removing a part: an assembly that allows it, and the steps that take the part out. */
interface Removal {
  assembly(it: MeterFixture): Unit;
  takeOut(it: MeterFixture, assembly: Unit, part: Unit): void;
}

const live = (it: MeterFixture) => it.engine();
const REMOVALS: Readonly<Record<string, Removal>> = {
  "unit.remove": {
    assembly: live,
    takeOut: (it, _, unit) => it.mustSend("Mia", { kind: "unit.remove", unit }),
  },
  "service.record": {
    assembly: live,
    takeOut: (it, unit, part) => it.mustSend("Mia", it.serviceOp(unit, { removed: [part] })),
  },
  "unit.scrap": {
    assembly: live,
    takeOut: (it, unit) => it.mustSend("Mia", { kind: "unit.scrap", unit, how: "destroyed" }),
  },
  "unit.retire": {
    assembly: live,
    takeOut: (it, unit) => it.mustSend("Mia", { kind: "unit.retire", unit, how: "core" }),
  },
  "the voiding of a test unit": {
    assembly(it) {
      const unit = must(it.produce(it.running({ ...it.test(), version: it.engines }), 1)[0], "a unit");
      it.bind(unit);
      return unit;
    },
    takeOut: (it, unit) => it.mustSend("Mia", { kind: "job.abort", job: it.unit(unit).job }),
  },
};

/** Wraps the unit in `levels` subassemblies without plans. Returns all of them, outermost first. */
function wrap(it: MeterFixture, unit: Unit, levels: number): readonly [Unit, ...Unit[]] {
  if (levels === 0) return [unit];
  const outer = it.make();
  it.mustSend("Mia", installOp(unit, outer));
  return [...wrap(it, outer, levels - 1), unit];
}

describe.each(Object.entries(REMOVALS))("removal by %s", (_, removal) => {
  function setUp(levels: number) {
    const it = new MeterFixture();
    const [engine, fan] = [removal.assembly(it), it.make(it.fans)];
    const [outer, ...inner] = wrap(it, fan, levels);
    it.run(engine, 7);
    it.mustSend("Mia", installOp(outer, engine));
    const strip = () => {
      removal.takeOut(it, engine, outer);
      for (const unit of inner) it.mustSend("Mia", { kind: "unit.remove", unit });
    };
    return { it, engine, fan, strip };
  }

  test.each([0, 2])(
    "MT-5 a part %i subassemblies deep keeps its hours and expires in the next engine",
    (levels) => {
      const { it, engine, fan, strip } = setUp(levels);
      it.run(engine, 60);
      strip();
      const next = it.engine();
      it.run(next, 500);
      it.mustSend("Mia", installOp(fan, next));
      it.run(next, 39);
      expect([it.total(fan), it.faults(next)]).toEqual([99, []]);
      it.run(next, 1);
      expect([it.total(fan), it.faults(next)]).toEqual([100, ["expired"]]);
      it.expectUsageInvariants();
    },
  );

  test.each([0, 2])(
    "MT-6 withholding readings makes the life of a part %i deep unknown until certified",
    (levels) => {
      const { it, fan, strip } = setUp(levels);
      it.ledger.wait(60n * HOUR);
      strip();
      const next = it.engine();
      expect(it.trySend("Mia", installOp(fan, next))).toBe("LIFE_UNKNOWN");
      it.certify(fan, 60);
      expect([it.trySend("Mia", installOp(fan, next)), it.total(fan)]).toEqual(["ok", 60]);
      it.expectUsageInvariants();
    },
  );
});

test("MT-6 a reading that is reported after the removal does not restore the part's life", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const fan = it.fanIn(engine);
  const early = it.readingOp(engine, hours(0));
  it.ledger.wait(90n * HOUR);
  // An old reading is not fresh, however recently it was submitted.
  it.mustSend("Mia", early, { kind: "unit.remove", unit: fan });
  it.report(engine, 90);
  expect(it.trySend("Mia", installOp(fan, engine))).toBe("LIFE_UNKNOWN");
  expect(it.trySend("Cert", it.unitCertificateOp(fan))).toBe("LIFE_UNKNOWN");
});

test("MT-6 short gaps add up, so removing a part before every reading cannot shed its hours", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const fan = it.fanIn(engine);
  const cycle = () => {
    it.ledger.wait(2n * MINUTE);
    it.mustSend("Mia", { kind: "unit.remove", unit: fan });
    it.report(engine);
    return it.trySend("Mia", installOp(fan, engine));
  };
  expect([cycle(), cycle(), cycle()]).toEqual(["ok", "ok", "LIFE_UNKNOWN"]);
});

test("MT-5, MT-6 a timer that voids an assembly carries the part's hours and its unmetered time", () => {
  const it = new MeterFixture();
  const engine = must(REMOVALS["the voiding of a test unit"], "a removal").assembly(it);
  const fan = it.fanIn(engine);
  it.run(engine, 60);
  it.ledger.wait(30n * DAY);
  expect([it.unit(engine).status, it.total(fan)]).toEqual(["SCRAPPED", 60]);
  expect(it.trySend("Mia", installOp(fan, it.make()))).toBe("LIFE_UNKNOWN");
  it.expectUsageInvariants();
});

test("MT-7, MT-8 an expired part cannot be hidden at any depth of a subassembly", () => {
  const it = new MeterFixture();
  const [engine, fan] = [it.engine(), it.make(it.fans)];
  const nest = wrap(it, fan, ASSEMBLY_DEPTH_MAX - 1);
  it.mustSend("Mia", installOp(nest[0], engine));
  it.run(engine, 100);
  const written = must(it.ledger.blocks.at(-1), "a block").writes;
  expect(written.filter(({ key }) => numberOfKey(key) === unitUsage.number)).toHaveLength(1);
  const next = it.make();
  for (const unit of nest) {
    expect(it.trySend("Cert", it.unitCertificateOp(unit))).toBe("LIFE_EXPIRED");
    it.mustSend("Mia", { kind: "unit.remove", unit });
    expect(it.trySend("Mia", installOp(unit, next))).toBe("LIFE_EXPIRED");
  }
  expect(it.trySend("Cert", it.unitCertificateOp(fan, "FAIL"))).toBe("ok");
  expect(it.trySend("Mia", installOp(nest[0], next))).toBe("ok");
  it.expectUsageInvariants();
});

test("MT-7 a part that expires on a nested device blocks every assembly above it", () => {
  const it = new MeterFixture();
  const engine = it.engine();
  const fan = it.fanIn(engine);
  const [outer] = wrap(it, engine, 3);
  it.run(engine, 100);
  expect(it.trySend("Mia", installOp(outer, it.make()))).toBe("LIFE_EXPIRED");
  it.certify(fan, 99);
  expect(it.trySend("Mia", installOp(outer, it.make()))).toBe("ok");
  it.expectUsageInvariants();
});

test("MT-5 each meter of a part follows its own nearest device", () => {
  const it = new MeterFixture();
  const cycles = planned("cycles", { maxRate: { amount: 2, per: HOUR } });
  const aircraft = it.make(it.design({ meters: [HOUR_METER, cycles] }));
  const shown = (value: number) => [...hours(value), { meter: "cycles", value: 2 * value } as const];
  it.bind(aircraft, shown(0));
  const engine = it.engine();
  const fan = it.fanIn(engine);
  it.mustSend("Mia", installOp(engine, aircraft));
  it.run(engine, 12);
  it.mustSend("Cy", it.readingOp(aircraft, shown(10)));
  expect([it.total(fan), it.total(fan, "cycles")]).toEqual([12, 20]);
  it.expectUsageInvariants();
});

test("MT-5 units without meters get no usage record", () => {
  const it = new MeterFixture();
  const [part, assembly] = [it.make(), it.make()];
  it.mustSend("Mia", installOp(part, assembly), { kind: "unit.remove", unit: part });
  expect([part, assembly].map((unit) => it.view.get(unitUsage, unit))).toEqual([undefined, undefined]);
});
