/** The fleet demo. Two engines report their hours, and a fan with a life limit moves between them. */

import { getUnitMaintenance } from "@touchmark/api";
import { op } from "@touchmark/client";
import { newKey } from "@touchmark/client/keys";
import { nativeSignerOf } from "@touchmark/client/native";
import { DAY, Duration, type Id, MINUTE, SECOND, type Signer } from "@touchmark/core";
import { readUnitUsage, type TaskClient } from "@touchmark/tasks/internal";
import { tableText } from "@touchmark/tasks/internal/reads";
import {
  authoriseService,
  bindMeter,
  certifyTotals,
  declareServicePlan,
  dueColumns,
  readServiceHistory,
  recordService,
  relayReadings,
  reportDamage,
  type SignedReading,
  signReading,
} from "@touchmark/tasks/internal/service";
import { installUnit, removeUnit } from "@touchmark/tasks/units";
import { type Demo, expectEqual, expectRefusal, itemOf, sendUnchecked } from "../demos/demo.ts";
import { makeStock, publishProduct } from "../demos/products.ts";

const SERVICE_HOURS = 500;
const FAN_LIFE_HOURS = 1_000;
/** A real hour meter has the rate 1 per hour. This one lets months of use pass in a moment. */
const DEMO_RATE = { amount: 100_000, per: SECOND };

interface Part {
  readonly unit: Id<"unit">;
  readonly serial: string;
}

interface Engine extends Part {
  readonly device: Signer;
}

interface Fleet {
  readonly demo: Demo;
  readonly owner: TaskClient;
  readonly workshop: TaskClient;
  readonly certifier: TaskClient;
  readonly engines: readonly [Engine, Engine];
  readonly fans: readonly [Part, Part, Part];
}

async function makeParts(
  { actors }: Demo,
  title: string,
  quantity: number,
  terms: Omit<Parameters<typeof declareServicePlan>[1], "version">,
) {
  const design = await publishProduct(actors, { title });
  const plan = { version: design.version, ...terms };
  await declareServicePlan(await actors.as("ada"), { ...plan, unmeteredMax: Duration.of(5n * MINUTE) });
  const { units, serials } = await makeStock(actors, design, { quantity });
  return (at: number): Part => ({ unit: itemOf(units, at), serial: itemOf(serials, at) });
}

async function setUp(demo: Demo): Promise<Fleet> {
  const { actors, apis, out } = demo;
  out.note(
    `Ada designs an engine that needs service every ${SERVICE_HOURS} hours, and a fan that lasts ${FAN_LIFE_HOURS} hours.`,
    "Mia makes two engines and three fans, and operates them. Max is her workshop.",
  );

  const [engine, fan, owner, workshop, certifier] = await Promise.all([
    makeParts(demo, "Diesel engine", 2, {
      maxRate: [{ meter: "hours", maxRate: DEMO_RATE }],
      serviceEvery: [{ meter: "hours", value: SERVICE_HOURS }],
    }),
    makeParts(demo, "Engine fan", 3, { lifeLimit: [{ meter: "hours", value: FAN_LIFE_HOURS }] }),
    actors.as("mia"),
    actors.as("max", 1 % apis.length),
    actors.as("certifier", 2 % apis.length),
  ]);

  const withDevice = (at: number): Engine => ({ ...engine(at), device: nativeSignerOf(newKey()) });
  const engines = [withDevice(0), withDevice(1)] as const;
  const fans = [fan(0), fan(1), fan(2)] as const;
  const units = [...engines, ...fans].map((it) => it.unit);
  await Promise.all([
    ...["max", "certifier"].map((name) =>
      authoriseService(owner, { units, organisation: actors.account(name), validFor: DAY }),
    ),
    ...engines.map((it, at) => installUnit(owner, { unit: fan(at).unit, into: it.unit, slot: "fan" })),
  ]);

  await Promise.all(
    engines.map(({ unit, device }) => bindMeter(certifier, { unit, device: device.publicKey })),
  );
  out.note(
    "An independent certifier binds an hour meter to each engine. The meters run fast, for this demo.",
  );
  return { demo, owner, workshop, certifier, engines, fans };
}

function reading({ owner }: Fleet, { unit, device }: Engine, hours: number): Promise<SignedReading> {
  return signReading(owner.chainId, device, {
    unit,
    at: owner.now(),
    values: [{ meter: "hours", value: hours }],
  });
}

/** `client` must be the one that made the last change, because only its reads are certain to include it. */
async function expectHours(client: TaskClient, { unit, serial }: Part, hours: number): Promise<void> {
  expectEqual(`the hours of ${serial}`, (await readUnitUsage(client, unit)).meters[0]?.total, hours);
}

async function showDue({ demo, owner, engines }: Fleet, expected: readonly string[]): Promise<void> {
  const found = await Promise.all(
    engines.map(({ unit }) => owner.api.call(getUnitMaintenance, { id: unit })),
  );
  const items = found.flatMap((it) => it.items);
  demo.out.note("");
  const { headers, rows } = await tableText({ columns: dueColumns, rows: items }, { client: undefined });
  demo.out.list(headers, rows, "");
  demo.out.note("");
  const actual = items.map((it) => `${it.limit} ${it.status}`);
  expectEqual("the maintenance that is due", actual, expected);
}

async function runAndRollBack(fleet: Fleet): Promise<void> {
  const { demo, owner, engines, fans } = fleet;
  const [first, second] = engines;
  for (const [a, b] of [
    [200, 90],
    [410, 250],
    [620, 460],
  ] as const) {
    await Promise.all([
      relayReadings(owner, { readings: [await reading(fleet, first, a)] }),
      relayReadings(owner, { readings: [await reading(fleet, second, b)] }),
    ]);
  }

  await Promise.all([expectHours(owner, fans[0], 620), expectHours(owner, fans[1], 460)]);
  demo.out.note("The engines report 620 and 460 hours. Their fans accrue the same hours.");
  await showDue(fleet, ["service overdue", "life ok", "service due", "life ok"]);

  const rollBack = sendUnchecked(owner, op("meter.submit", await reading(fleet, first, 100)));
  const text = `Mia turns the meter of ${first.serial} back to 100 hours`;
  await expectRefusal(demo, "METER_ROLLBACK", text, rollBack);
}

async function swapAndExpire(fleet: Fleet): Promise<void> {
  const { demo, owner, workshop, engines, fans } = fleet;
  const [first, second] = engines;
  const [old, other, spare] = fans;
  const exchange = async (engine: Engine, hours: number, out: Part, into: Part) =>
    recordService(workshop, {
      unit: engine.unit,
      work: "maintenance",
      summary: "Changed the oil and the fan",
      removed: [out.unit],
      installed: [{ unit: into.unit, slot: "fan" }],
      signedReading: await reading(fleet, engine, hours),
    });

  await exchange(first, 650, old, spare);
  await exchange(second, 480, other, old);
  await Promise.all([
    expectHours(workshop, old, 650),
    expectHours(workshop, other, 480),
    expectHours(workshop, spare, 0),
  ]);
  demo.out.note(
    `Max services both engines, and moves ${old.serial} to the engine with 480 hours. It keeps its 650.`,
  );

  await relayReadings(owner, { readings: [await reading(fleet, second, 830)] });
  await expectHours(owner, old, 650 + (830 - 480));
  demo.out.note(`That engine runs another 350 hours, so the fan reaches its limit of ${FAN_LIFE_HOURS}.`);
  await showDue(fleet, ["service ok", "life ok", "life overdue", "service ok"]);

  const hide = installUnit(owner, { unit: second.unit, into: first.unit, slot: "auxiliary" });
  await expectRefusal(
    demo,
    "LIFE_EXPIRED",
    "Mia tries to install the whole engine, with the fan inside",
    hide,
  );
}

async function damageAndRepair(fleet: Fleet): Promise<void> {
  const { demo, owner, workshop, certifier, engines, fans } = fleet;
  const [, engine] = engines;
  const [old, other] = fans;

  await Promise.all([
    reportDamage(owner, { unit: other.unit, reason: "Dropped in the store" }),
    removeUnit(owner, { unit: old.unit }),
  ]);
  const fit = installUnit(owner, { unit: other.unit, into: engine.unit, slot: "fan" });
  await expectRefusal(
    demo,
    "INSPECTION_REQUIRED",
    `Mia drops ${other.serial}, reports it, and tries to install it`,
    fit,
  );

  const note = "The fan ran 20 hours on a test bench.";
  await Promise.all([
    recordService(workshop, { unit: other.unit, work: "inspection", summary: "No cracks" }),
    certifyTotals(certifier, { unit: other.unit, totals: [{ meter: "hours", value: 500 }], note }),
  ]);
  await recordService(workshop, {
    unit: engine.unit,
    work: "repair",
    installed: [{ unit: other.unit, slot: "fan" }],
  });

  await Promise.all([expectHours(workshop, other, 500), expectHours(workshop, old, FAN_LIFE_HOURS)]);
  const [{ faults }, { items }] = await Promise.all([
    readUnitUsage(workshop, engine.unit),
    readServiceHistory(workshop, engine.unit, 10),
  ]);
  const fitted = items.flatMap((it) => it.record.installed).length;
  expectEqual(`the faults and replacements of ${engine.serial}`, [faults.length, fitted], [0, 2]);
  demo.out.note(
    "Max inspects and installs it. The certifier adds 20 hours that it ran on a test bench.",
    `${engine.serial} is serviceable again, and its history proves ${fitted} fan replacements. To see it:`,
    `  touchmark service history ${engine.serial}`,
  );
}

export async function runFleetDemo(demo: Demo): Promise<void> {
  demo.out.note("", "== Fleet ==");
  const fleet = await setUp(demo);
  await runAndRollBack(fleet);
  await swapAndExpire(fleet);
  await damageAndRepair(fleet);
}
