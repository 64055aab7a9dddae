/** The manufacturing demo's designs. Ada and Ben are designers, and Otto is a maker. */

import { searchDesigns } from "@touchmark/api";
import { parseMaterial, parseTolerances } from "@touchmark/client/files";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, DAY, Duration, type Id } from "@touchmark/core";
import type { Input, TaskClient } from "@touchmark/tasks";
import { createCertificate } from "@touchmark/tasks/certification";
import { createDesign, grantLicence, type PublishedDesign, reviseDesign } from "@touchmark/tasks/designs";
import { type Actors, sampleFile } from "../actors.ts";
import { CURRENCY } from "../devnet-home.ts";
import { MATERIAL } from "../equipment.ts";
import { hinge, modelFiles } from "./models.ts";
import { publishKit } from "./products.ts";

export const PASSING_MEASUREMENTS = Object.entries({
  bore: "10.012mm",
  length: "99.91mm",
  mass: "31.4g",
}).map(([name, value]) => ({ name, measurement: parseMeasurement(value) }));
const LICENCE_TERM = Duration.of(90n * DAY);
const HINGE = {
  currency: CURRENCY,
  policy: "licensed",
  tags: ["hinge", "furniture", "spare-part"],
  remixBps: 3_333,
} as const;

function specification(lengthMm: number, mass: string) {
  const tolerances = ["bore=10mm±0.05mm", `length=${lengthMm}mm±0.3mm`, `mass=${mass}`];
  return {
    materials: [parseMaterial(`${MATERIAL}=${mass}`)],
    tolerances: tolerances.flatMap(parseTolerances),
  };
}

/** A repeated demo publishes a new version, so the catalogue has no duplicates and the prices are as expected. */
export async function publishOrRevise(
  client: TaskClient,
  input: Input<typeof createDesign.input>,
): Promise<PublishedDesign> {
  const { items } = await client.api.call(searchDesigns, { designer: await client.me(), q: input.title });
  const version = items.find((it) => it.title === input.title)?.version;
  if (version === undefined) return await createDesign(client, input);
  return await reviseDesign(client, { ...input, version, retirePrevious: true });
}

/** Publishes Ada's design and Ben's remix, and returns the remix. `run` keeps the files unique across demos. */
export async function publishHinges(
  actors: Actors,
  standard: Id<"stnd">,
  run: string,
): Promise<PublishedDesign> {
  const original = await publishOrRevise(await actors.as("ada"), {
    ...HINGE,
    ...specification(60, "15g..22g"),
    ...(await modelFiles("cabinet-hinge", hinge(3), [{ colour: [168, 176, 190] }], run)),
    title: "Cabinet hinge",
    description:
      "A hinge with three knuckles for lids and small cupboards. It takes a 10 mm pin and six countersunk screws.",
    price: Amount.of(199),
    remixFloor: Amount.of(50),
  });
  const remix = await publishOrRevise(await actors.as("ben"), {
    ...HINGE,
    ...specification(100, "27g..35g"),
    ...(await modelFiles("long-cabinet-hinge", hinge(5), [{ colour: [226, 92, 72], turn: -52 }], run)),
    title: "Long cabinet hinge",
    description:
      "The cabinet hinge with five knuckles and ten screws, for taller and heavier panels. It takes a 10 mm pin.",
    price: Amount.of(349),
    parents: [{ version: original.version }],
  });
  await createCertificate(await actors.as("certifier"), {
    kind: "design",
    subject: remix.version,
    standard,
    verdict: "pass",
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
  return (await grantLicence(await actors.as("ben"), { version, ...terms })).licence;
}

export async function publishSettings(actors: Actors, version: Id<"vers">, run: string): Promise<Id<"kit">> {
  return await publishKit(actors, version, {
    licence: await license(actors, version, "otto", { quota: 0, tests: 1 }),
    settings: sampleFile("hinge.ini", `; demo ${run}\nlayer_height = 0.2\nfill_density = 40%\n`),
    measurements: PASSING_MEASUREMENTS,
    fee: Amount.of(80),
  });
}
