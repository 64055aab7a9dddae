/** The invented companies of a devnet's participants. Only a company's name and country are on the ledger. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "@touchmark/client/native";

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

/** How a participant is registered on the ledger. */
export interface Profile {
  readonly name: string;
  readonly country: string;
}

/** A participant without a company, such as the arbiter, is always named after its key. */
export function profileOf(key: string, hasCompanyNames: boolean): Profile {
  const { name = key, country = DEFAULT_COUNTRY } = BY_KEY.get(key) ?? {};
  return { name: hasCompanyNames ? name : key, country };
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
