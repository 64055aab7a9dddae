/** Fills a devnet's catalogue with designs and makers' offers, once in its life. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseMaterial, parseProcessStep, parseTolerances } from "@touchmark/client/files";
import { writeDurably } from "@touchmark/client/native";
import { Amount, DAY, Duration, type Id } from "@touchmark/core";
import { createDesign } from "@touchmark/tasks/designs";
import { createOffer } from "@touchmark/tasks/trade";
import type { Actors } from "../actors.ts";
import { CURRENCY, type Devnet } from "../devnet-home.ts";
import { MATERIAL } from "../equipment.ts";
import { CATALOGUE, type CatalogueDesign } from "./catalogue-designs.ts";
import { modelFiles } from "./models.ts";

const DONE_FILE = "catalogue.done";
const OFFERED_UNITS = 200;
const OFFER_TERM = Duration.of(180n * DAY);
const MAKERS = [
  { name: "mia", leadTime: Duration.of(5n * DAY) },
  { name: "max", leadTime: Duration.of(9n * DAY) },
] as const;

export function hasCatalogue({ directory }: Devnet): boolean {
  return existsSync(join(directory, DONE_FILE));
}

/** An interrupted call resumes. A finished one is not repeated, because the user may have changed the designs. */
export async function publishCatalogue(actors: Actors): Promise<void> {
  if (hasCatalogue(actors.devnet)) return;
  await Promise.all(CATALOGUE.map((it) => publishWithRemixes(actors, it, [])));
  writeDurably(join(actors.devnet.directory, DONE_FILE), "");
}

async function publishWithRemixes(
  actors: Actors,
  design: CatalogueDesign,
  parents: readonly Id<"vers">[],
): Promise<void> {
  const {
    designer,
    shape,
    views,
    royalty,
    accessFee = 0,
    mass,
    tolerances,
    offers,
    remixes = [],
    ...entry
  } = design;
  const name = entry.title.toLowerCase().replace(/\W+/g, "-");
  const { version } = await createDesign(await actors.once(designer, name), {
    ...entry,
    ...(await modelFiles(name, shape(), views)),
    currency: CURRENCY,
    price: Amount.of(royalty),
    accessFee: Amount.of(accessFee),
    materials: [parseMaterial(`${MATERIAL}=${mass}`)],
    tolerances: tolerances.flatMap(parseTolerances),
    steps: [parseProcessStep("seal=seal")],
    parents: parents.map((it) => ({ version: it })),
  });
  const offer = async ({ name: maker, leadTime }: (typeof MAKERS)[number]) => {
    const price = offers[maker];
    if (price === undefined) return;
    await createOffer(await actors.once(maker, `${maker} ${name}`), {
      version,
      leadTime,
      currency: CURRENCY,
      quantity: OFFERED_UNITS,
      expires: OFFER_TERM,
      unitPrice: Amount.of(price),
    });
  };
  await Promise.all([
    ...MAKERS.map(offer),
    ...remixes.map((it) => publishWithRemixes(actors, it, [version])),
  ]);
}
