const STRAY_FORMATS = [
  // "18900.00 EUR" and "1200 pcs". A year or an id can precede a word, so only these units count.
  /(?<![\w.,-])\d{4,}(?:\.\d+ [A-Z]{3}|(?:\.\d+)?\u00a0[a-z]+)\b/g,
  // "800pcs", but not an example of input such as "mass=20g".
  /(?<![\w=.-])\d+(?:\.\d+)?(?:pcs|kg|mg|g|mm|ml)\b/g,
  // "2027-01-31 12:00:00 UTC" and "2027-01-31T12:00:00Z". The explorer's exact times have a fraction.
  /\b\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?: UTC|Z)/g,
  // "2027-01-31".
  /(?<![\w-])\d{4}-\d\d-\d\d(?![\w-]| \d\d:)/g,
];

/** The amounts, quantities and dates in a page's text that have the notation of a command. */
export function strayFormats(text: string): readonly string[] {
  return STRAY_FORMATS.flatMap((it) => text.match(it) ?? []);
}
