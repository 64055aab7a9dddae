/** The manufacturing demo's designs. Ada and Ben are designers, and Otto is a maker. */
import {
  Amount,
  DAY,
  Duration,
  digestOfSource,
  endJob,
  finishJob,
  grantLicence,
  type Id,
  inspectUnits,
  issueCertificate,
  openAndStartJob,
  type PublishedDesign,
  parseMeasurement,
  publishDesign,
  publishKit,
  Quantity,
} from "@touchmark/client";
import { type Actors, sampleFile } from "../actors.ts";
import { CURRENCY } from "../devnet-home.ts";
import { MATERIAL } from "../equipment.ts";
import { hingeModel } from "./hinge-model.ts";
import type { Workshop } from "./workshop.ts";

export const PASSING_MEASUREMENTS = [{ name: "bore", measurement: parseMeasurement("10.012mm") }];
const LICENCE_TERM = Duration.of(90n * DAY);
const HINGE = {
  currency: CURRENCY,
  policy: "licensed",
  tags: ["demo"],
  remixBps: 3_333,
  steps: ["print"],
  materials: [{ class: MATERIAL, unit: "mg", min: Quantity.of(4_100), max: Quantity.of(5_900) }],
  tolerances: [{ code: "bore", nominal: 10_000, lower: 9_950, upper: 10_050, unit: "um" }],
} as const;

/** Publishes Ada's design and Ben's remix, and returns the remix. `run` keeps titles unique across demos. */
export async function publishHinges(
  actors: Actors,
  { standard }: Workshop,
  run: string,
): Promise<PublishedDesign> {
  const original = await publishDesign(await actors.as("ada"), {
    ...HINGE,
    title: `Demo hinge ${run}`,
    file: hingeModel(`hinge-${run}`, 20),
    price: Amount.of(199),
    remixFloor: Amount.of(50),
  });
  const remix = await publishDesign(await actors.as("ben"), {
    ...HINGE,
    title: `Long demo hinge ${run}`,
    file: hingeModel(`long-hinge-${run}`, 24),
    price: Amount.of(349),
    parents: [{ version: original.version }],
  });
  await issueCertificate(await actors.as("certifier"), {
    subject: { kind: "version", id: remix.version },
    standard,
    verdict: "PASS",
  });
  return remix;
}

interface Allowance {
  readonly quota: number;
  readonly tests?: number;
}

export async function license(
  actors: Actors,
  version: Id<"vers">,
  maker: string,
  allowance: Allowance,
): Promise<Id<"licn">> {
  const terms = { ...allowance, grantee: actors.account(maker), validFor: LICENCE_TERM };
  return (await grantLicence(await actors.as("ben"), { subject: { kind: "version", id: version }, ...terms }))
    .licence;
}

/** Publishes Otto's kit (tested print settings). He must first make and inspect a test unit. */
export async function publishSettings(
  actors: Actors,
  workshop: Workshop,
  version: Id<"vers">,
  run: string,
): Promise<Id<"kit">> {
  const licence = await license(actors, version, "otto", { quota: 0, tests: 1 });
  const otto = await actors.as("otto");
  const machineKeys = () => actors.signer("otto-printer");
  const settings = sampleFile("hinge.ini", `; demo ${run}\nlayer_height = 0.2\nfill_density = 40%\n`);
  const { job } = await openAndStartJob(otto, {
    ...workshop.otto,
    purpose: { kind: "test", version, licence },
    settings: await digestOfSource(settings.source),
    machineKeys,
  });
  const made = await finishJob(otto, { job, machineKeys });
  const units = made.units.map((it) => it.unit);
  await inspectUnits(otto, { units, instrument: workshop.ottosGauge, measurements: PASSING_MEASUREMENTS });
  await endJob(otto, { job, action: "close" });
  return (await publishKit(otto, { job, settings, fee: Amount.of(80) })).kit;
}
