/** Converts the spellings of a GS1 identifier to one canonical GS1 Digital Link URI, as CBV 2.0 defines. */
import { gtinCheckDigit } from "@touchmark/state";

const CANONICAL_ORIGIN = "https://id.gs1.org";

function withCheckDigit(digits: string): string {
  return `${digits}${gtinCheckDigit(digits)}`;
}

/** An EPC URN moves the first digit of a GTIN or an SSCC to after the company prefix. */
function withIndicator(company: string, reference: string): string {
  return withCheckDigit(`${reference.slice(0, 1)}${company}${reference.slice(1)}`);
}

/** Escapes the characters that a URI may contain but GS1 Digital Link reserves. */
function escapeValue(value: string): string {
  const escapeChar = (char: string) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`;
  return value.replace(/[!()*+,:;=&]/g, escapeChar).replace(/%[\da-f]{2}/gi, (it) => it.toUpperCase());
}

function qualifier(ai: string, value: string): string {
  return value === "" ? "" : `/${ai}/${value}`;
}

type ToPath = (company: string, reference: string, rest: string) => string;

/** The schemes whose company prefix and reference are digits, with the total number of those digits. */
const NUMERIC_SCHEMES = new Map<string, readonly [number, ToPath]>([
  ["sgtin", [13, (a, b, serial) => `01/${withIndicator(a, b)}${qualifier("21", serial)}`]],
  ["lgtin", [13, (a, b, batch) => `01/${withIndicator(a, b)}${qualifier("10", batch)}`]],
  ["upui", [13, (a, b, serial) => `01/${withIndicator(a, b)}${qualifier("235", serial)}`]],
  ["itip", [13, (a, b, rest) => `8006/${withIndicator(a, b)}${pieceOf(rest)}`]],
  ["sscc", [17, (a, b) => `00/${withIndicator(a, b)}`]],
  ["sgln", [12, (a, b, rest) => `414/${withCheckDigit(a + b)}${qualifier("254", rest === "0" ? "" : rest)}`]],
  ["pgln", [12, (a, b) => `417/${withCheckDigit(a + b)}`]],
  ["grai", [12, (a, b, serial) => `8003/0${withCheckDigit(a + b)}${serial}`]],
  ["gdti", [12, (a, b, serial) => `253/${withCheckDigit(a + b)}${serial}`]],
  ["sgcn", [12, (a, b, serial) => `255/${withCheckDigit(a + b)}${serial}`]],
  ["gsrn", [17, (a, b) => `8018/${withCheckDigit(a + b)}`]],
  ["gsrnp", [17, (a, b) => `8017/${withCheckDigit(a + b)}`]],
  ["gsin", [16, (a, b) => `402/${withCheckDigit(a + b)}`]],
]);

function pieceOf(rest: string): string {
  const [piece = "", total = "", ...serial] = rest.split(".");
  return `${piece}${total}${qualifier("21", serial.join("."))}`;
}

const EPC_URN = /^urn:epc:(id|class|idpat):([a-z]+):(\d{6,12})\.(.*)$/;

function pathOfUrn(urn: string): string | undefined {
  const [, kind, scheme = "", company = "", text] = EPC_URN.exec(urn) ?? [];
  if (text === undefined) return undefined;

  // Only a pattern that leaves just the serial number open identifies a class.
  const known = kind === "idpat" ? text.replace(/\.\*$/, "") : text;
  if (kind === "idpat" && known.includes("*")) return undefined;

  const value = escapeValue(known);
  const [reference = "", ...others] = value.split(".");
  const rest = others.join(".");
  if (scheme === "giai") return `8004/${company}${value}`;
  if (scheme === "ginc") return `401/${company}${value}`;
  if (scheme === "cpi") return `8010/${company}${reference}${qualifier("8011", rest)}`;

  const [digits, toPath] = NUMERIC_SCHEMES.get(scheme) ?? [];
  const isWellFormed = /^\d*$/.test(reference) && company.length + reference.length === digits;
  return isWellFormed ? toPath?.(company, reference, rest) : undefined;
}

/** For each primary key: the form of its value, and its qualifiers from the most to the least specific. */
const PRIMARY_KEYS = new Map<string, readonly [RegExp, ...string[]]>([
  ["00", [/^\d{18}$/]],
  ["01", [/^(\d{8}|\d{12,14})$/, "21", "235", "10"]],
  ["253", [/^\d{13}/]],
  ["255", [/^\d{13,25}$/]],
  ["401", [/^\d{4}/]],
  ["402", [/^\d{17}$/]],
  ["414", [/^\d{13}$/, "254"]],
  ["417", [/^\d{13}$/]],
  ["8003", [/^\d{14}/]],
  ["8004", [/^\d{4}/]],
  ["8006", [/^\d{18}$/, "21", "10"]],
  ["8010", [/^\d{4}/, "8011"]],
  ["8017", [/^\d{18}$/]],
  ["8018", [/^\d{18}$/]],
]);
/** The names that early versions of GS1 Digital Link allowed in place of application identifiers. */
const SHORT_NAMES = new Map(
  Object.entries({ gtin: "01", ser: "21", lot: "10", sscc: "00", gln: "414", glnx: "254", party: "417" }),
);
const GTIN_DIGITS = 14;
/** A primary key and up to three qualifiers. */
const PAIRS_MAX = 4;

function pathOfDigitalLink(uri: string): string | undefined {
  const segments = /^https?:\/\/[^/?#]+\/([^?#]*)/.exec(uri)?.[1]?.split("/") ?? [];
  const qualifiers = new Map<string, string>();
  // Any path may precede the primary key, so the pairs are read from the end.
  for (let pairs = 0; pairs < PAIRS_MAX && segments.length >= 2; pairs++) {
    const [name = "", text = ""] = segments.splice(-2);
    const ai = SHORT_NAMES.get(name) ?? name;
    const value = escapeValue(text);
    const [form, ...allowed] = PRIMARY_KEYS.get(ai) ?? [];
    if (form?.test(value)) {
      const kept = allowed.find((it) => qualifiers.has(it)) ?? "";
      const key = ai === "01" ? value.padStart(GTIN_DIGITS, "0") : value;
      return `${ai}/${key}${qualifier(kept, qualifiers.get(kept) ?? "")}`;
    }
    if (!/^\d+$/.test(ai) && ai !== "cpv") return undefined;
    qualifiers.set(ai, value);
  }
  return undefined;
}

/** Accepts EPC URNs and Digital Link URIs on any domain. Other values are returned unchanged. */
export function canonicalIdentifier(value: string): string {
  const path = pathOfUrn(value) ?? pathOfDigitalLink(value);
  return path === undefined ? value : `${CANONICAL_ORIGIN}/${path}`;
}

/** The canonical URI of a GTIN with a serial number (21) or a batch number (10). */
export function gtinIdentifier(gtin: string, ai: "21" | "10", value: string): string {
  return `${CANONICAL_ORIGIN}/01/${gtin}/${ai}/${escapeValue(encodeURIComponent(value))}`;
}

export function ssccIdentifier(sscc: string): string {
  return `${CANONICAL_ORIGIN}/00/${sscc}`;
}

/** Whether a canonical URI is a GTIN alone, which stands for all of its serial and batch numbers. */
export function isGtinClass(identifier: string): boolean {
  return /^https:\/\/id\.gs1\.org\/01\/\d{14}$/.test(identifier);
}
