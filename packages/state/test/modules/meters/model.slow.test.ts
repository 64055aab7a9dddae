import { HOUR, type Id, MINUTE, Prng } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { usageChainOf } from "../../../src/records/meters.ts";
import { installedParts } from "../../../src/records/units.ts";
import { HOUR_METER, hours, installOp, MeterFixture, planned } from "./meter-fixture.ts";

const SEEDS = Array.from({ length: sampleSize({ quick: 1, full: 40 }) }, (_, i) => i + 1);
const STEPS = 500;

/** Draws one transaction among a few units, so that assemblies nest far more often than in a general walk. */
function draw(it: MeterFixture, prng: Prng, all: readonly Id<"unit">[]): readonly [string, Named] {
  const having = (matches: (unit: Id<"unit">) => boolean) => {
    const found = all.filter(matches);
    return prng.pick(found.length === 0 ? all : found);
  };
  const loose = () => having((unit) => it.unit(unit).status === "LIVE");
  const faulty = having((unit) => it.faults(unit).length > 0);
  const deviceOf = (unit: Id<"unit">) => usageChainOf(it.view, unit)[0].device;
  const roll = prng.below(100);
  if (roll < 35) return ["Mia", installOp(loose(), loose(), `slot ${prng.below(9)}`)];
  if (roll < 50) {
    const parts = installedParts(
      it.view,
      having((unit) => it.unit(unit).status === "LIVE" && it.unit(unit).height > 0),
    );
    return ["Mia", { kind: "unit.remove", unit: parts.length === 0 ? faulty : prng.pick(parts).unit }];
  }
  if (roll < 72) {
    const unit = having((candidate) => deviceOf(candidate) !== undefined);
    const shown = deviceOf(unit)?.meters[0]?.value ?? 0;
    it.ledger.wait(prng.pick([MINUTE, HOUR, 30n * HOUR]));
    return ["Cy", it.readingOp(unit, hours(Math.max(0, shown + prng.pick([-1, 0, 1, 2, 30, 30]))))];
  }
  if (roll < 76) return ["Cert", it.bindOp(prng.pick(all.slice(0, 5)), hours(prng.below(50)))];
  if (roll < 88) return ["Cert", it.certifyOp(faulty, hours(prng.below(110)))];
  if (roll < 90) return ["Mia", it.damageOp(prng.pick(all))];
  if (roll < 95) return ["Mia", it.serviceOp(faulty, { work: "overhaul" })];
  return ["Cert", it.unitCertificateOp(prng.pick(all), "PASS")];
}

test.each(SEEDS)(
  "MT-5, MT-7 random swaps, readings and corrections match the brute-force model (seed %i)",
  (seed) => {
    const [it, prng] = [new MeterFixture(), new Prng(seed)];
    const limited = it.design({ meters: [{ ...HOUR_METER, lifeLimit: 200 }] });
    const tracked = it.design({ meters: [planned("hours")] });
    const all = [
      ...it.makeMany(it.engines, 3),
      ...it.makeMany(limited, 2),
      ...it.makeMany(it.fans, 5),
      ...it.makeMany(tracked, 1),
      ...it.makeMany(it.design(), 4),
    ];
    it.mustSend("Mia", ...all.map((unit) => it.authoriseOp(unit, "Cert")));
    const results = new Set<string>();
    for (let step = 1; step <= STEPS; step++) {
      results.add(it.trySend(...draw(it, prng, all)));
      if (step % 25 === 0) it.expectUsageInvariants();
    }
    expect([...results]).toEqual(
      expect.arrayContaining(["LIFE_UNKNOWN", "METER_ROLLBACK", "METER_TOO_FAST"]),
    );
  },
);
