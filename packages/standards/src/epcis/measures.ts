/** Converts the ledger's units of measure to the codes of UN/CEFACT Recommendation 20, which EPCIS uses. */
import type { JsonObject } from "./json.ts";
import { MEASUREMENT_TYPES } from "./vocabulary.ts";

const CODES = new Map(
  Object.entries({
    nm: "C45",
    um: "4H",
    mm: "MMT",
    cm: "CMT",
    m: "MTR",
    kilometres: "KMT",

    ug: "MC",
    mg: "MGM",
    g: "GRM",
    kg: "KGM",
    t: "TNE",

    ul: "4G",
    ml: "MLT",
    l: "LTR",

    C: "CEL",
    deg: "DD",
    mN: "C20",
    N: "NEW",
    kN: "B47",
    "%": "P1",
    pcs: "H87",

    Pa: "PAL",
    kPa: "KPA",
    bar: "BAR",
    MPa: "MPA",
    GPa: "A89",

    hours: "HUR",
    days: "DAY",
  }),
);
/** These have no code of their own, and are converted to the unit without the prefix. */
const THOUSANDTHS = ["mC", "mdeg"];

/** Expresses a measure with its unit's UN/CEFACT code. Returns undefined if the unit has no code. */
export function toCodedMeasure(value: number, unit: string): { value: number; uom: string } | undefined {
  if (THOUSANDTHS.includes(unit)) return toCodedMeasure(value / 1_000, unit.slice(1));
  const uom = CODES.get(unit);
  return uom === undefined ? undefined : { value, uom };
}

export function measurementType(name: string): string {
  const standard = [...MEASUREMENT_TYPES.terms].find((it) => it.toLowerCase() === name.toLowerCase());
  return standard ?? `urn:touchmark:measurement:${encodeURIComponent(name)}`;
}

export function rangeReport(name: string, unit: string, min: number, max: number): JsonObject {
  const low = toCodedMeasure(min, unit);
  const high = toCodedMeasure(max, unit);
  const type = measurementType(name);
  if (low !== undefined && high !== undefined) {
    return { type, minValue: low.value, maxValue: high.value, uom: low.uom };
  }
  return { type, minValue: min, maxValue: max, ...(unit !== "" && { "touchmark:unit": unit }) };
}

/** `measure` is a name, a unit or both, as in "temperature C". */
export function readingReport(measure: string, value: number): JsonObject {
  const words = measure.split(" ");
  const coded = toCodedMeasure(value, words.pop() ?? "");
  if (coded === undefined) return { type: measurementType(measure), value };
  const name = coded.uom === "CEL" ? "temperature" : words.join(" ");
  return { type: measurementType(name || measure), ...coded };
}
