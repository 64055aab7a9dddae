/** GS1 identifiers: company prefixes, and the GTINs that units and lots carry under them. */
import { equalBytes, integer, list, text, tuple, type ValueOf, where } from "@touchmark/core";
import {
  acct,
  canRead,
  isAmong,
  keyParties,
  keyspace,
  type Manifest,
  recordParties,
} from "@touchmark/engine";
import { versionId } from "./designs.ts";
import { batches, lotId, lotProducers, lots } from "./materials.ts";
import { isUnitParty, namingConsents, unitId } from "./units.ts";

const GTIN_DIGITS = 14;
export const PREFIX_DIGITS_MIN = 4;
export const PREFIX_DIGITS_MAX = 12;
const PREDECESSORS_MAX = 8;
export const GS1_TEXT_LENGTH_MAX = 20;

const DIGITS = /^[0-9]+$/;
const GTIN_FORMATS = /^(?:[0-9]{8}|[0-9]{12,14})$/;
const CHARACTER_SET_82 = /^[!"%-?A-Z_a-z]+$/;

/** GT-1: the check digit that follows these digits. From the right, they have the weights 3, 1, 3 and so on. */
export function gtinCheckDigit(digits: string): number {
  const sum = [...digits].reverse().reduce((total, it, at) => total + Number(it) * (at % 2 === 0 ? 3 : 1), 0);
  return (10 - (sum % 10)) % 10;
}

/** GT-1: pads a GTIN-8, GTIN-12 or GTIN-13 to 14 digits. Undefined if the length or check digit is wrong. */
export function normalizeGtin(digits: string): string | undefined {
  const isValid = GTIN_FORMATS.test(digits) && digits.endsWith(`${gtinCheckDigit(digits.slice(0, -1))}`);
  return isValid ? digits.padStart(GTIN_DIGITS, "0") : undefined;
}

/** GT-1: whether the string is a valid serial number (AI 21) or batch number (AI 10). */
export function isGs1Text(value: string): boolean {
  return value.length <= GS1_TEXT_LENGTH_MAX && CHARACTER_SET_82.test(value);
}

export function isCompanyPrefix(value: string): boolean {
  return value.length >= PREFIX_DIGITS_MIN && value.length <= PREFIX_DIGITS_MAX && DIGITS.test(value);
}

export const gtinSchema = where(text(GTIN_DIGITS, GTIN_DIGITS), (it) => normalizeGtin(it) === it);
export const gs1Text = where(text(1, GS1_TEXT_LENGTH_MAX), isGs1Text);
export const prefixSchema = where(text(PREFIX_DIGITS_MIN, PREFIX_DIGITS_MAX), isCompanyPrefix);

/** The company prefixes that these digits start with, shortest first. */
export function leadingPrefixes(digits: string): readonly string[] {
  const count = Math.min(digits.length, PREFIX_DIGITS_MAX) - PREFIX_DIGITS_MIN + 1;
  return Array.from({ length: count }, (_, at) => digits.slice(0, PREFIX_DIGITS_MIN + at));
}

/** The company prefixes that a GTIN-14 can belong to. Its first digit is the packaging level. */
export function prefixesOfGtin(gtin: string): readonly string[] {
  return leadingPrefixes(gtin.slice(1));
}

export const predecessorsSchema = list(acct, 0, PREDECESSORS_MAX);

const companyPrefix = tuple({
  holder: acct,
  /** Earlier rightful holders, such as a company that sold its brand. Their assignments stay valid. */
  predecessors: predecessorsSchema,
  registrar: acct,
});
export type CompanyPrefix = ValueOf<typeof companyPrefix>;

/** GT-2: no key starts with another key, so a GTIN belongs to at most one entry. */
export const companyPrefixes = keyspace("companyPrefixes", 500, prefixSchema, companyPrefix, "public");

/** GT-2: the number of longer company prefixes that start with these digits. Absent if zero. */
export const longerPrefixes = keyspace(
  "longerPrefixes",
  501,
  prefixSchema,
  integer(1, Number.MAX_SAFE_INTEGER),
  "public",
);

/** GT-4: the brand is part of the key, so an authorisation ends when the prefix changes hands. */
export const gtinAuthorizations = keyspace(
  "gtinAuthorizations",
  502,
  tuple({ brand: acct, gtin: gtinSchema, manufacturer: acct }),
  tuple({ prefix: prefixSchema }),
  keyParties("The brand and the manufacturer", ({ brand, manufacturer }) => [brand, manufacturer]),
  "blinded",
);

/** The company prefix of an assignment's GTIN, and its holder at the time of the assignment. */
const originFields = { prefix: prefixSchema, brand: acct } as const;
const origin = tuple(originFields);
export type GtinOrigin = ValueOf<typeof origin>;

export const serialFields = { gtin: gtinSchema, serial: gs1Text } as const;
const unitGtin = tuple({ ...serialFields, ...originFields });
export type UnitGtin = ValueOf<typeof unitGtin>;
export const unitGtins = keyspace("unitGtins", 503, unitId, unitGtin, "label");
export const gtinUnits = keyspace(
  "gtinUnits",
  504,
  tuple(serialFields),
  unitId,
  recordParties(
    "The brand, and the parties to the unit",
    (member, unit) =>
      isAmong(member, [member.state.get(unitGtins, unit)?.brand]) || isUnitParty(member, unit),
  ),
  "blinded",
);

export const PRODUCT_VERSIONS_MAX = 16;
/** GT-8: the listed versions whose units have carried a GTIN, newest first. */
export const gtinProducts = keyspace(
  "gtinProducts",
  800,
  tuple({ brand: acct, gtin: gtinSchema }),
  list(versionId, 1, PRODUCT_VERSIONS_MAX),
  "public",
);

export const batchFields = { gtin: gtinSchema, batch: gs1Text } as const;
const lotGtin = tuple({ ...batchFields, ...originFields });
export type LotGtin = ValueOf<typeof lotGtin>;
export const lotGtins = keyspace("lotGtins", 505, lotId, lotGtin, {
  who: "The brand, and the producers and readers of the lot",
  includes: (member, { key, value }) =>
    isAmong(member, [value?.brand, ...(member.state.get(lotProducers, key) ?? [])]) ||
    canRead(member, lots, key),
  // U-25: a GTIN names its brand. A batch's label shows the GTIN anyway (PC-8).
  shared: {
    when: { label: "if the brand has consented to be named, or the lot is the first of a batch" },
    audience: (state, { key, value }) =>
      value === undefined ||
      state.get(batches, key) !== undefined ||
      state.get(namingConsents, value.brand) === true
        ? "label"
        : undefined,
  },
});
export const gtinLots = keyspace(
  "gtinLots",
  506,
  tuple(batchFields),
  lotId,
  recordParties("The brand, and the producers and readers of the lot", (member, lot) =>
    canRead(member, lotGtins, lot),
  ),
  "blinded",
);

/**
 * GT-6: whether an assignment counts, given the current entry of its prefix. Revoking a prefix cannot delete an
 * unbounded number of assignments, so every reader must check this.
 */
export function isGtinValid({ brand }: GtinOrigin, prefix: CompanyPrefix | undefined): boolean {
  return prefix !== undefined && [prefix.holder, ...prefix.predecessors].some((it) => equalBytes(it, brand));
}

export const gtinsManifest = {
  name: "gtins",
  keyspaces: [
    companyPrefixes,
    longerPrefixes,
    gtinAuthorizations,
    unitGtins,
    gtinUnits,
    lotGtins,
    gtinLots,
    gtinProducts,
  ],
  commands: { gtin: "Give units and lots GS1 identifiers (GTINs)" },
  refusals: {
    PREFIX_OVERLAP: [
      2100,
      "Company prefix overlaps a confirmed prefix",
      "Check the number of digits. If the other prefix is wrong, its registrar must revoke it first.",
    ],
    PREFIX_UNCONFIRMED: [
      2101,
      "GTIN is not under a confirmed company prefix",
      "Ask a registrar to confirm the GS1 Company Prefix of the brand.",
    ],
    GTIN_NOT_AUTHORIZED: [
      2102,
      "GTIN belongs to another participant",
      "Ask the holder of its company prefix to authorise you with `gtin.authorize`.",
    ],
    GTIN_TAKEN: [
      2103,
      "Serial or batch number is already in use for this GTIN",
      "Use another number, or ask the brand to remove the wrong assignment.",
    ],
    GTIN_ALREADY_ASSIGNED: [
      2104,
      "Unit or lot already has a GTIN",
      "If that GTIN is wrong, ask its brand to remove it.",
    ],
  },
  staffAreas: {
    goods: { reads: ["gtinUnits"] },
    workshop: { reads: ["gtinAuthorizations", "lotGtins", "gtinLots"], events: ["gtin"] },
  },
} as const satisfies Manifest;
