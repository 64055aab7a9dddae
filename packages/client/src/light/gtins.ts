/** Proven GTIN lookups. An assignment that its company prefix no longer supports is treated as absent. */
import type { Id } from "@touchmark/core";
import {
  type CompanyPrefix,
  companyPrefixes,
  type GtinOrigin,
  gtinLots,
  gtinUnits,
  isGs1Text,
  isGtinValid,
  type Keyspace,
  type LotGtin,
  lotGtins,
  normalizeGtin,
  prefixesOfGtin,
  type UnitGtin,
  unitGtins,
} from "@touchmark/state";
import { ignoreDenial } from "../errors.ts";

/** Proven reads, such as those of a `TaskClient`. */
export interface GtinSource {
  get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined>;
}

async function ifValid<T extends GtinOrigin>(source: GtinSource, assignment: T | undefined) {
  const isValid = assignment && isGtinValid(assignment, await source.get(companyPrefixes, assignment.prefix));
  return isValid ? assignment : undefined;
}

export async function unitGtin(source: GtinSource, unit: Id<"unit">): Promise<UnitGtin | undefined> {
  return await ifValid(source, await source.get(unitGtins, unit));
}

export async function lotGtin(source: GtinSource, lot: Id<"lot">): Promise<LotGtin | undefined> {
  return await ifValid(source, await source.get(lotGtins, lot));
}

/**
 * `gtin` may have 8, 12, 13 or 14 digits. A malformed GTIN or serial number matches no unit.
 * N-830: in members mode, only a unit's parties find it.
 */
export async function findUnitByGtin(
  source: GtinSource,
  { gtin: digits, serial }: { readonly gtin: string; readonly serial: string },
): Promise<Id<"unit"> | undefined> {
  const gtin = normalizeGtin(digits);
  if (gtin === undefined || !isGs1Text(serial)) return undefined;
  const unit = await source.get(gtinUnits, { gtin, serial }).catch(ignoreDenial);
  const assignment = unit && (await unitGtin(source, unit));
  // The reads can be of different blocks, and the unit can have another GTIN in the later one.
  return assignment?.gtin === gtin && assignment.serial === serial ? unit : undefined;
}

/** Like `findUnitByGtin`, for a batch number. */
export async function findLotByGtin(
  source: GtinSource,
  { gtin: digits, batch }: { readonly gtin: string; readonly batch: string },
): Promise<Id<"lot"> | undefined> {
  const gtin = normalizeGtin(digits);
  if (gtin === undefined || !isGs1Text(batch)) return undefined;
  const lot = await source.get(gtinLots, { gtin, batch }).catch(ignoreDenial);
  const assignment = lot && (await lotGtin(source, lot));
  return assignment?.gtin === gtin && assignment.batch === batch ? lot : undefined;
}

/** The confirmed company prefix that a GTIN-14 belongs to. */
export async function findCompanyPrefix(
  source: GtinSource,
  gtin: string,
): Promise<(CompanyPrefix & { readonly prefix: string }) | undefined> {
  for (const prefix of prefixesOfGtin(gtin)) {
    const record = await source.get(companyPrefixes, prefix);
    if (record !== undefined) return { prefix, ...record };
  }
  return undefined;
}
