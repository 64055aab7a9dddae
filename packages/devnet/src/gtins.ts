/** The devnet's GS1 identifiers. GS1 reserves the prefixes that start with 952 for examples. */

import type { Id } from "@touchmark/core";
import { GS1_TEXT_LENGTH_MAX, publicUnits } from "@touchmark/state";
import { assignLotGtin, assignUnitGtins, authorizeGtin, confirmCompanyPrefix } from "@touchmark/tasks/units";
import type { Actors } from "./actors.ts";

export const PREFIXES = { mia: "9521234", sue: "9525678" } as const;
const HINGE_GTIN = "9521234000013";
const MATERIAL_GTIN = "9525678000011";

export async function confirmPrefixes(actors: Actors): Promise<void> {
  await Promise.all(
    Object.entries(PREFIXES).map(async ([name, prefix]) =>
      confirmCompanyPrefix(await actors.once("registrar", prefix), { prefix, holder: actors.account(name) }),
    ),
  );
}

/** Mia gives the first hinge a GTIN, and its material a GTIN of Sue's. */
export async function assignDemoGtins(actors: Actors, unit: Id<"unit">, lot: Id<"lot">): Promise<void> {
  const mia = await actors.as("mia");
  // After a few demos, the maker's serial numbers are too long for GS1.
  const serial = (await mia.get(publicUnits, unit))?.serial.slice(-GS1_TEXT_LENGTH_MAX);
  const authorization = { gtin: MATERIAL_GTIN, manufacturer: actors.account("mia") };
  await authorizeGtin(await actors.once("sue", "gtin"), authorization);
  await Promise.all([
    assignUnitGtins(mia, { gtin: HINGE_GTIN, units: [unit], serial }),
    assignLotGtin(await actors.once("mia", "gtin"), { lot, gtin: MATERIAL_GTIN, batchNumber: "PLA-1" }),
  ]);
}
