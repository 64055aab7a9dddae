/** The parties file, which holds what an invoice needs and the ledger does not record. */
import { ConfigSection, InputError } from "@touchmark/client";
import type { LedgerParty } from "./charge.ts";
import { COUNTRY_CODES, CURRENCY_CODES } from "./iso-codes.ts";

export const PARTIES_ADVICE = "docs/guide/integrations/invoices.md describes the parties file.";
const PARTIES_CHARACTERS_MAX = 1_048_576;

const VAT_CATEGORIES = ["S", "Z", "E", "AE", "K", "G", "O"] as const;
export type VatCategory = (typeof VAT_CATEGORIES)[number];

/** Outside this range, the VAT in a gross amount can differ from the rate by more than rule BR-CO-17 allows. */
const RATE_BPS_MIN = 50;
const RATE_BPS_MAX = 5_000;
/** Greece and Northern Ireland have VAT prefixes that are not their ISO codes. */
const OTHER_VAT_PREFIXES = ["EL", "XI"];

export interface Vat {
  readonly category: VatCategory;
  /** Zero unless the category is S. */
  readonly rateBps: number;
  /** Why category E is exempt. */
  readonly reason: string | undefined;
  /** The country to which category K delivers. */
  readonly deliverTo: string | undefined;
}

export interface Party {
  readonly name: string;
  readonly street: string | undefined;
  readonly city: string | undefined;
  readonly postcode: string | undefined;
  readonly country: string;
  readonly vatId: string | undefined;
  readonly registrationId: string | undefined;
  /** Applies to sales to this party. */
  readonly vat: Vat | undefined;
}

export interface Parties {
  readonly fileName: string;
  /** By participant id, or by name on the ledger in lowercase. */
  readonly byKey: ReadonlyMap<string, Party>;
  readonly vat: Vat | undefined;
  /** Applies to the invoices for an advance or for recourse, which sell nothing. */
  readonly financeVat: Vat | undefined;
  /** The ISO 4217 code for each ledger currency that has another code. */
  readonly currencies: ReadonlyMap<string, string>;
}

export function findParty({ byKey }: Parties, { id, name }: LedgerParty): Party | undefined {
  // A participant could take another's id as its name.
  return byKey.get(id) ?? (/^acct1/i.test(name) ? undefined : byKey.get(name.toLowerCase()));
}

function textOf(section: ConfigSection, key: string): string | undefined {
  return section.parsed(key, "text", (text) => text.trim() || undefined);
}

function countryOf(section: ConfigSection, key: string): string {
  const parse = (text: string) => (COUNTRY_CODES.has(text) ? text : undefined);
  return section.parsed(key, "an ISO 3166-1 country code, such as DE", parse) ?? section.missing(key);
}

function parseRate(text: string): number | undefined {
  const [, whole, fraction = ""] = /^(\d{1,2})(?:\.(\d{1,2}))?%?$/.exec(text) ?? [];
  const bps = Number(`${whole}${fraction.padEnd(2, "0")}`);
  return bps >= RATE_BPS_MIN && bps <= RATE_BPS_MAX ? bps : undefined;
}

function parseVatId(text: string): string | undefined {
  const [, prefix = ""] = /^([A-Z]{2})[0-9A-Za-z+*. -]{2,30}$/.exec(text) ?? [];
  return COUNTRY_CODES.has(prefix) || OTHER_VAT_PREFIXES.includes(prefix) ? text : undefined;
}

function readVat(parent: ConfigSection, key: string): Vat | undefined {
  if (!parent.has(key)) return undefined;
  const section = parent.section(key);
  const category = section.choice("category", VAT_CATEGORIES) ?? section.missing("category");
  for (const [name, owner] of Object.entries({ rate: "S", reason: "E", "deliver-to": "K" })) {
    if (category !== owner && section.has(name)) {
      section.fail(name, `only category ${owner} has this key`, `Remove ${name}, or change the category.`);
    }
  }
  const rate = () => section.parsed("rate", "a percentage from 0.5 to 50, such as 19", parseRate);
  return {
    category,
    rateBps: category === "S" ? (rate() ?? section.missing("rate")) : 0,
    reason: category === "E" ? (textOf(section, "reason") ?? section.missing("reason")) : undefined,
    deliverTo: category === "K" ? countryOf(section, "deliver-to") : undefined,
  };
}

function readParty(section: ConfigSection): Party {
  return {
    name: textOf(section, "name") ?? section.missing("name"),
    street: textOf(section, "street"),
    city: textOf(section, "city"),
    postcode: textOf(section, "postcode"),
    country: countryOf(section, "country"),
    vatId: section.parsed("vat-id", "a VAT number with its country prefix, such as DE123456789", parseVatId),
    registrationId: textOf(section, "registration-id"),
    vat: readVat(section, "vat"),
  };
}

function readCurrencies(section: ConfigSection): ReadonlyMap<string, string> {
  const parse = (text: string) => (CURRENCY_CODES.has(text) ? text : undefined);
  const isoCode = (code: string) =>
    section.parsed(code, "an ISO 4217 currency code, such as EUR", parse) ?? section.missing(code);
  return new Map(section.keys().map((code) => [code.toUpperCase(), isoCode(code)]));
}

export function parseParties(fileName: string, text: string): Parties {
  if (text.length > PARTIES_CHARACTERS_MAX) {
    throw new InputError(`${fileName} has more than ${PARTIES_CHARACTERS_MAX} characters`, PARTIES_ADVICE);
  }
  const root = ConfigSection.parse(fileName, text, PARTIES_ADVICE);
  const section = root.section("parties");
  const byKey = new Map<string, Party>();
  for (const key of section.keys()) {
    if (byKey.has(key.toLowerCase())) section.fail(key, "this party is listed twice", "Remove one entry.");
    byKey.set(key.toLowerCase(), readParty(section.section(key)));
  }
  const parties = {
    fileName,
    byKey,
    vat: readVat(root, "vat"),
    financeVat: readVat(root, "finance-vat"),
    currencies: readCurrencies(root.section("currencies")),
  };
  root.rejectUnknownKeys();
  return parties;
}
