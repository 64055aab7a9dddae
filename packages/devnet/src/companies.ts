/** The invented companies of a devnet's participants. Only a company's name and country are on the ledger. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";
import { must } from "@touchmark/core";
import type { Role } from "@touchmark/state";

const PARTIES_FILE = "parties.yaml";
const DEFAULT_COUNTRY = "DE";
/** The demos' prices include VAT at the German rate. */
const VAT_PERCENT = 19;

interface Company {
  /** Clients add an id to a name that is not plain ASCII, because it could imitate another. */
  readonly name: string;
  readonly street: string;
  readonly postcode: string;
  readonly city: string;
  readonly country: string;
  readonly vatId: string;
}

/** By the name of the key. Each name contains that word, so that the demos' reports and a search still fit. */
export const COMPANIES = {
  ada: {
    name: "Ada Brandt Design",
    street: "Spinnereiweg 7",
    postcode: "04179",
    city: "Leipzig",
    country: "DE",
    vatId: "DE123456701",
  },
  ben: {
    name: "Ben Okafor Studio",
    street: "Glashüttenhof 21",
    postcode: "50823",
    city: "Cologne",
    country: "DE",
    vatId: "DE123456702",
  },
  noor: {
    name: "Noor Haddad Design",
    street: "Töpferhof 4",
    postcode: "99423",
    city: "Weimar",
    country: "DE",
    vatId: "DE123456703",
  },
  mia: {
    name: "Mia Fertigung GmbH",
    street: "Werkstraße 12",
    postcode: "80331",
    city: "Munich",
    country: "DE",
    vatId: "DE123456789",
  },
  max: {
    name: "Max Vermeer Techniek BV",
    street: "Smederijkade 48",
    postcode: "3089 JW",
    city: "Rotterdam",
    country: "NL",
    vatId: "NL123456789B01",
  },
  moe: {
    name: "Moe Hartley Additive Ltd",
    street: "15 Crucible Yard",
    postcode: "S3 8EN",
    city: "Sheffield",
    country: "GB",
    vatId: "GB123456789",
  },
  otto: {
    name: "Otto Lechner Prototypen GmbH",
    street: "Gießereihof 9",
    postcode: "86153",
    city: "Augsburg",
    country: "DE",
    vatId: "DE123456704",
  },
  sue: {
    name: "Sue Keller Polymere GmbH",
    street: "Am Rheinspeicher 30",
    postcode: "67061",
    city: "Ludwigshafen",
    country: "DE",
    vatId: "DE123456705",
  },
  ivo: {
    name: "Ivo Marek Messtechnik",
    street: "Linsenweg 2",
    postcode: "07745",
    city: "Jena",
    country: "DE",
    vatId: "DE123456706",
  },
  cy: {
    name: "Cy & Partner KG",
    street: "Hafenweg 3",
    postcode: "20457",
    city: "Hamburg",
    country: "DE",
    vatId: "DE123456707",
  },
  carl: {
    name: "Carl Jansen Spedition GmbH",
    street: "Am Frachthof 60",
    postcode: "47119",
    city: "Duisburg",
    country: "DE",
    vatId: "DE123456708",
  },
} as const satisfies Readonly<Record<string, Company>>;

const BY_KEY: ReadonlyMap<string, Company> = new Map(Object.entries(COMPANIES));

/** The companies that have no address, by the name of the key. A person's company has that person's name. */
const OTHER_COMPANY_NAMES: Readonly<Record<string, string>> = {
  financier: "Kontor Trade Finance AG",
  registrar: "Hanse Business Registry GmbH",
  arbiter: "Falk Arbitration GmbH",
  backup: "Roth Dispute Resolution GmbH",
  sealer: "Siegelwerk Nord GmbH",
  bureau: "Open Manufacturing Standards eV",
  certifier: "Aurum Certification GmbH",
  auditor: "Winter Audit & Calibration GmbH",
  bank: "Talbach Bank AG",
  attestor: "Lorenz Treuhand GmbH",
  alice: "Alice Sommer Maschinenbau GmbH",
  bob: "Bob Krueger Metallbau GmbH",
  carol: "Carol Nowak Handel GmbH",
  dave: "Dave Lindner Anlagenbau GmbH",
};

/** The validators' operators are named after rivers. There is one for each validator of the largest devnet. */
const RIVERS = `
  Elbe Isar Weser Neckar Mosel Spree Saale Ruhr Lahn Havel Ems Lech Fulda Werra Lippe Saar
  Nahe Eider Mulde Aller Leine Sieg Tauber Jagst Kocher Iller Amper Naab Peene Trave Wupper`
  .trim()
  .split(/\s+/);

/** How a participant is registered on the ledger. */
export interface Profile {
  readonly name: string;
  readonly country: string;
}

/** A participant in a devnet's genesis. */
export interface Founder {
  /** The name of the key. */
  readonly name: string;
  readonly profile: Profile;
  readonly roles: readonly Role[];
}

/** Outside a demo, a participant is named after its key. */
export function founderOf(key: string, roles: readonly Role[], isDemo: boolean): Founder {
  const { name = OTHER_COMPANY_NAMES[key], country = DEFAULT_COUNTRY } = BY_KEY.get(key) ?? {};
  const profile = { name: isDemo ? must(name, `the company of ${key}`) : key, country };
  return { name: key, profile, roles };
}

/** G-4: in a demo, as on a real network, certifiers and registrars operate the validators. They alternate. */
export function operatorOf(index: number, isDemo: boolean): Founder {
  const key = `operator-${index}`;
  if (!isDemo) return founderOf(key, [], false);

  const isCertifier = index % 2 === 0;
  const river = must(RIVERS[index], `the company of ${key}`);
  const name = `${river} ${isCertifier ? "Certification" : "Registry"} GmbH`;
  const profile = { name, country: DEFAULT_COUNTRY };
  return { name: key, profile, roles: [isCertifier ? "certifier" : "registrar"] };
}

export function partiesPath(directory: string): string {
  return join(directory, PARTIES_FILE);
}

function partyLines(id: string, { vatId, ...address }: Company): readonly string[] {
  const entries = Object.entries({ ...address, "vat-id": vatId });
  return [`  ${id}:`, ...entries.map(([key, value]) => `    ${key}: ${JSON.stringify(value)}`)];
}

/** Writes the addresses for invoices and other documents. An existing file stays, because the user may have edited it. */
export function writePartiesFile(directory: string, accounts: Readonly<Record<string, string>>): void {
  const path = partiesPath(directory);
  if (existsSync(path)) return;

  const parties = [...BY_KEY].flatMap(([key, company]) => partyLines(accounts[key] ?? key, company));
  const vat = ["vat:", "  category: S", `  rate: ${VAT_PERCENT}`];
  const lines = ["# The companies and numbers are fictional.", "parties:", ...parties, ...vat];
  writeDurably(path, `${lines.join("\n")}\n`);
}
