/** The ledger's field names, as people read them. */

const LABELS: ReadonlyMap<string, string> = new Map([
  ["acknowledged", "warnings acknowledged"],
  ["class", "material"],
  ["digest", "document fingerprint"],
  ["maxDuesPerUnit", "highest royalties and fees per unit"],
  ["maxPerUnit", "highest royalty per unit"],
  ["mediaType", "file type"],
  ["ops", "operations"],
  ["until", "valid until"],
]);

const WORDS: ReadonlyMap<string, string> = new Map([
  ["seq", "number"],
  ["bps", "rate"],
  ["rfq", "RFQ"],
  ["gtin", "GTIN"],
  ["ssccs", "SSCCs"],
]);

/** The label of a field of a record or an operation, in lowercase. */
export function fieldLabel(name: string): string {
  const words = name.split(/(?=[A-Z])/).map((it) => it.toLowerCase());
  return LABELS.get(name) ?? words.map((it) => WORDS.get(it) ?? it).join(" ");
}
