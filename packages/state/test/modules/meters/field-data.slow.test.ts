/** Replays the reliability data of Meeker and Escobar, which is kept next to the repository. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DAY, HOUR, type Id, must, Nanos, SECOND } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { type Meter, type Service, services, unitUsage } from "../../../src/records/meters.ts";
import { installedParts } from "../../../src/records/units.ts";
import { installOp, MeterFixture, planned } from "./meter-fixture.ts";

const DATA = join(
  import.meta.dirname,
  "..",
  "..",
  "..",
  "..",
  "..",
  "..",
  "shared",
  "outside",
  "maintenance",
);
const isAbsent = !existsSync(DATA);
if (isAbsent) process.stdout.write(`\nMaintenance field data was NOT replayed: ${DATA} does not exist.\n`);

type Unit = Id<"unit">;

/** At `time`, the engine's part was either replaced or seen working for the last time. */
interface Row {
  readonly engine: number;
  readonly time: number;
  readonly isReplacement: boolean;
}

function readCsv(name: string): readonly (readonly number[])[] {
  const lines = readFileSync(join(DATA, name), "utf8").trim().split("\n").slice(1);
  return lines.map((line) => line.split(",").map(Number));
}

function historyOf(it: MeterFixture, unit: Unit): readonly Service[] {
  const history: Service[] = [];
  for (let id = it.view.get(unitUsage, unit)?.lastService; id !== undefined; id = history[0]?.previous)
    history.unshift(must(it.view.get(services, id), "a service record"));
  return history;
}

/** All engines start together and run without a break. Returns what the ledger then says about each one. */
function replay(rows: readonly Row[], meter: Meter, per: typeof HOUR) {
  const it = new MeterFixture();
  const names = [...new Set(rows.map((row) => row.engine))];
  const engines = it.makeMany(
    it.design({ meters: [planned(meter, { maxRate: { amount: 1, per } })] }),
    names.length,
  );
  const partCount = names.length + rows.filter((row) => row.isReplacement).length;
  const spares = [...it.makeMany(it.design({ meters: [planned(meter)] }), partCount)];
  const nextSpare = () => must(spares.pop(), "a spare part");
  const partOf = (unit: Unit) => must(installedParts(it.view, unit)[0], "a part").unit;
  for (const unit of engines) {
    it.mustSend("Mia", installOp(nextSpare(), unit), it.authoriseOp(unit, "Cert"));
    it.mustSend("Cert", it.bindOp(unit, [{ meter, value: 0 }]));
  }
  const start = it.ledger.now;
  for (const { engine, time, isReplacement } of rows.toSorted((a, b) => a.time - b.time)) {
    const unit = must(engines[names.indexOf(engine)], "an engine");
    const wait = start + BigInt(time) * per - it.ledger.now;
    if (wait > 0n) it.ledger.wait(wait);
    const reading = it.readingOp(unit, [{ meter, value: time }], Nanos.of(it.ledger.now + SECOND));
    const exchange = () => ({
      work: "repair",
      removed: [partOf(unit)],
      installed: [{ unit: nextSpare(), slot: "fan" }],
    });
    it.mustSend("Mia", reading, it.serviceOp(unit, isReplacement ? exchange() : { work: "inspection" }));
  }
  it.expectUsageInvariants();
  return engines.map((unit, i) => {
    const removed = historyOf(it, unit).flatMap((service) => service.removed);
    const parts = [...removed, partOf(unit)];
    expect(parts.flatMap((part) => it.faults(part))).toEqual([]);
    const lives = parts.map((part) => it.total(part, meter));
    return { engine: names[i], total: it.total(unit, meter), replacements: removed.length, lives };
  });
}

/** The same figures, computed from the rows alone. */
function expectedOf(rows: readonly Row[]) {
  return [...Map.groupBy(rows, (row) => row.engine)].map(([engine, own]) => {
    const total = Math.max(...own.map((row) => row.time));
    const replacedAt = own.filter((row) => row.isReplacement).map((row) => row.time);
    const lives = [...replacedAt, total].map((time, i) => time - (replacedAt[i - 1] ?? 0));
    return { engine, total, replacements: replacedAt.length, lives };
  });
}

function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}

// tidy-allow(focus): the data is not part of the repository, and its absence is printed
describe.skipIf(isAbsent)("field data", () => {
  test("MT-5, MT-10 the ledger reproduces the hours and replacements of 70 engine fans", () => {
    const rows = readCsv("genfan.csv").map(([time = 0, status], engine) => ({
      engine,
      time,
      isReplacement: status === 1,
    }));
    const found = replay(rows, "hours", HOUR);
    expect(found).toEqual(expectedOf(rows));
    // The published figures for this data set.
    expect([found.length, sum(found.map((it) => it.total)), sum(found.map((it) => it.replacements))]).toEqual(
      [70, 344_440, 12],
    );
  });

  test("MT-5, MT-10 the ledger reproduces the days and replacements of the 41 engines in valveSeat.csv", () => {
    const rows = readCsv("valveSeat.csv").map(([engine = 0, time = 0, status]) => ({
      engine,
      time,
      isReplacement: status === 1,
    }));
    const found = replay(rows, "days", DAY);
    expect(found).toEqual(expectedOf(rows));
    expect([found.length, sum(found.map((it) => it.replacements))]).toEqual([41, 48]);
  });
});
