const LETTERS = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
/** Browsers name these regions, but ISO 3166-1 does not assign their codes to countries. */
const NOT_COUNTRIES = "AC CP CQ DG EA EU EZ IC QO TA UN XA XB ZZ".split(" ");
const NAMES = new Intl.DisplayNames("en-GB", { type: "region", fallback: "none" });

/** The ledger accepts any two characters, so an unknown code is shown as it is. */
export function countryName(code: string): string {
  return (/^[A-Z]{2}$/.test(code) ? NAMES.of(code) : undefined) ?? code;
}

/** Every country, sorted by name. A former code, such as DD, has another canonical form and is left out. */
export function countryOptions(): readonly { readonly value: string; readonly label: string }[] {
  return LETTERS.flatMap((first) => LETTERS.map((second) => first + second))
    .filter((code) => countryName(code) !== code && !NOT_COUNTRIES.includes(code))
    .filter((code) => new Intl.Locale(`und-${code}`).region === code)
    .map((value) => ({ value, label: countryName(value) }))
    .sort((a, b) => a.label.localeCompare(b.label, "en-GB"));
}
