/** Proven GTIN lookups. An assignment that its company prefix no longer supports is treated as absent. */
import { bytesToKey, equalBytes, type Id, idFromText, isRejection } from "@touchmark/core";
import {
  type ChainHasher,
  type CompanyPrefix,
  companyPrefixes,
  type GtinOrigin,
  gtinLots,
  gtinProducts,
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
import { ApiError, InputError, ignoreDenial } from "../errors.ts";
import type { DigitalLink } from "../text/digital-link.ts";
import { provenName } from "./participant-names.ts";
import { type BatchSubject, batchOf, batchSubjectIn, type PieceSource, proveBatchItem } from "./pieces.ts";
import { openRecallsOn } from "./recalls.ts";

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
 * N-830: in members mode, only a unit's parties find it without its token.
 */
export async function findUnitByGtin(
  source: GtinSource,
  { gtin: digits, serial = "", token }: DigitalLink,
): Promise<Id<"unit"> | undefined> {
  const gtin = normalizeGtin(digits);
  if (gtin === undefined || !isGs1Text(serial)) return undefined;
  const unit =
    token === undefined
      ? await source.get(gtinUnits, { gtin, serial }).catch(ignoreDenial)
      : idFromText("unit", token);
  if (isRejection(unit)) return undefined;
  const assignment = unit && (await unitGtin(source, unit));
  // The token can be another unit's, and the unit can have got another GTIN between the two reads.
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

/** PC-8: the batch or piece that a link's token names, if the link's GTIN and numbers are its own. */
export async function findBatchByGtin(
  source: PieceSource,
  link: DigitalLink,
): Promise<BatchSubject | undefined> {
  const subject = batchSubjectIn(link.token ?? "");
  if (subject === undefined) return undefined;

  const get: GtinSource["get"] = async (space, key) => (await source.read(space, key)).value;
  const assignment = await lotGtin({ get }, batchOf(subject)).catch(ignoreDenial);
  if (assignment?.gtin !== link.gtin || (link.batch ?? assignment.batch) !== assignment.batch) {
    return undefined;
  }

  const item = await proveBatchItem(source, subject).catch((error: unknown) => {
    if (error instanceof ApiError && error.code === "PIECE_NOT_FOUND") return undefined;
    throw error;
  });
  const serial = "piece" in subject ? item?.unit.serial : undefined;
  return item !== undefined && link.serial === serial ? subject : undefined;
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

export interface GtinProduct {
  readonly gtin: string;
  readonly brand: string;
  readonly versions: readonly Id<"vers">[];
  readonly recalls: readonly { readonly issuer: string; readonly reason: string }[];
}

/** N-871: what anyone may know about a GTIN-14. Undefined if it has no brand. */
async function readGtinProduct(
  chain: ChainHasher,
  source: GtinSource,
  gtin: string,
): Promise<GtinProduct | undefined> {
  const get: GtinSource["get"] = (space, key) => source.get(space, key);
  const prefix = await findCompanyPrefix(source, gtin);
  if (prefix === undefined) return undefined;

  const brands = [prefix.holder, ...prefix.predecessors];
  const lists = await Promise.all(
    brands.map(async (brand) => (await get(gtinProducts, { brand, gtin })) ?? []),
  );
  const versions = [...new Map(lists.flat().map((it) => [bytesToKey(it), it])).values()];

  const recalls: GtinProduct["recalls"][number][] = [];
  for (const id of versions) {
    for await (const { record } of openRecallsOn(get, { kind: "product", id })) {
      if (!record.isByOtherMaker || brands.some((it) => equalBytes(it, record.issuer))) {
        recalls.push({ issuer: await provenName(chain, get, record.issuer), reason: record.reason });
      }
    }
  }

  return { gtin, brand: await provenName(chain, get, prefix.holder), versions, recalls };
}

/** N-871: a Digital Link that opens no unit. It says the same whether or not the serial number exists. */
export class UnitNotLinked extends InputError {
  readonly product: GtinProduct | undefined;

  constructor(product: GtinProduct | undefined) {
    super(
      "this link does not identify an item",
      "Scan the QR code on the item's label. If you did, do not accept the item as genuine.",
      "NOT_FOUND",
    );
    this.product = product;
  }
}

/** The unit that a Digital Link names. Throws `UnitNotLinked` if there is none. */
export async function followDigitalLink(
  chain: ChainHasher,
  source: GtinSource,
  link: DigitalLink,
): Promise<Id<"unit">> {
  const unit = await findUnitByGtin(source, link);
  if (unit === undefined) throw new UnitNotLinked(await readGtinProduct(chain, source, link.gtin));
  return unit;
}
