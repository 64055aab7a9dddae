/** Rewrites the units, prices and statuses of a file in the spellings that the importers expect. */
import { decimalText, parseMeasurement } from "@touchmark/client/text";
import type { Detection } from "./detection.ts";
import type { Table } from "./header.ts";
import { detectDateOrder, detectDecimalMark, type Notation } from "./notation.ts";
import { type Question, UNIT_CHOICES } from "./questions.ts";
import { checkEach, type Row } from "./row.ts";
import { type Kind, keyOf, rankIn, STOCK_STATUSES } from "./synonyms.ts";
import { isLength, isPackage, knownUnit, splitAmount, splitHeader, splitLength } from "./units.ts";

const AMOUNTS = { quantity: "unit", max: "unit", received: "unit", per: "perUnit" };
export const NUMBER_FIELDS = [...Object.keys(AMOUNTS), "price", "pricePer", "packSize", "length"];
const DATE_FIELDS = ["madeOn", "bestBefore", "due", "validFrom", "validUntil"];
const UNIT_QUESTIONS_MAX = 10;
const HINT_ROWS_MAX = 1_000;
const CURRENCY = /^([$€£]|[A-Z]{3})\s?|\s?([$€£]|[A-Z]{3})$/;
/** Many currencies use "$". */
const CURRENCY_SIGNS: Readonly<Record<string, string>> = { "€": "EUR", "£": "GBP", $: "" };

/** "Qty per 100" and "Qty/100 kg" give the output of a bill. */
const PER_OUTPUT = /(?:[ _(](?:per|pro|je|for)[ _]|\/ ?)(\d[\d.,]{0,12})[ _]?(\p{L}{0,16}[23]?)\)?$/iu;
const SCALED = /%|percent|thousand|million|tsd|(?:[(['x×]|in )\s?(?:100|1[,.]?000|000)/i;

/** Fractions of an inch, as in 28 1/2, have an exact decimal form. */
const FRACTION = /^(?:(\d{1,6})[ -])?(\d\d?)\/(2|4|8|16|32|64)$/;

type UnitOf = (spelling: string) => string;

function normalizeAmount(row: Row, field: string, unitField: string, unitOf: UnitOf, inHeader = ""): void {
  const [number, spelling] = splitAmount(row.raw(field));
  const stated = row.cells.get(unitField)?.isDefault ? "" : row.raw(unitField);
  // "4x" counts whatever the unit column names.
  const unit = /^[x×]$/i.test(spelling) && stated ? stated : unitOf(spelling) || inHeader;
  if (spelling === "" && unit && stated && unit !== stated) {
    row.reject(unitField, `the unit is ${stated}, but the header of the ${field} says ${unit}`);
  }
  if (unit) row.set(field, `${number} ${unit}`);
}

/** Returns a question for each unknown spelling. */
export function normalizeUnits(
  rows: readonly Row[],
  detection: Detection,
  meanings: ReadonlyMap<string, string>,
): readonly Question[] {
  const unknown = new Set<string>();
  const unitOf: UnitOf = (spelling) => {
    const meaning = meanings.get(spelling);
    // Odoo also exports a unit by its external id.
    const unit = knownUnit(meaning ?? spelling.replace(/^(uom|product)\.product_uom_/, "")) ?? meaning;
    if (unit === undefined && spelling !== "") unknown.add(spelling);
    return unit ?? spelling;
  };
  // InvenTree leaves the unit of a counted part empty.
  const isInvenTreeCount = detection.system === "InvenTree" && detection.hasColumn(".*units");
  for (const row of rows) {
    const isPlaced = detection.isBoard && (row.has("designators") || row.has("footprint"));
    if (!row.has("unit") && (isPlaced || isInvenTreeCount)) {
      row.cells.set("unit", { column: "unit", text: "pcs", isDefault: true });
    }
    for (const field of ["unit", "perUnit"]) if (row.has(field)) row.set(field, unitOf(row.raw(field)));
    for (const [field, unitField] of Object.entries(AMOUNTS)) {
      if (row.has(field)) normalizeAmount(row, field, unitField, unitOf, headerUnit(row, field));
    }
  }
  return [...unknown].slice(0, UNIT_QUESTIONS_MAX).map((subject) => ({
    text: `Which unit is ${JSON.stringify(subject)}?`,
    option: "units",
    subject,
    choices: [
      ...(/^\p{L}{1,12}$/u.test(subject) ? [{ value: subject, label: "A unit of its own" }] : []),
      ...UNIT_CHOICES,
    ],
    allowsOtherValues: true,
  }));
}

function headerUnit(row: Row, field: string): string | undefined {
  const column = row.cells.get(field)?.column.replace(PER_OUTPUT, "") ?? "";
  return /^(pcs|pieces|stk|stück(zahl)?)\.?$/i.test(column) && !row.has("unit")
    ? "pcs"
    : splitHeader(column)[1];
}

/** Applies what the header of the quantity says about its scale. */
export function applyHeaderScale(row: Row, kind: Kind): void {
  const column = row.cells.get("quantity")?.column ?? "";
  if (SCALED.test(column)) {
    row.reject(
      "quantity",
      "the header describes percentages or multiples. Use a column with plain quantities.",
    );
  }
  const [, count, word = ""] = PER_OUTPUT.exec(column) ?? [];
  if (kind === "bills" && count !== undefined && !row.has("per")) {
    row.cells.set("per", { column: "per", text: `${count} ${word}`.trim() });
  }
}

function multiplyQuantity(row: Row, field: string, unit: string): void {
  const amountIn = (name: string) => row.parse(name, () => parseMeasurement(row.amount(name)));
  const count = amountIn("quantity");
  const size = amountIn(field);
  if (size.digits === 0n) row.fail(field, "the size is zero");
  const text = `${decimalText(count.digits * size.digits, count.decimals + size.decimals)} ${unit}`.trim();
  row.cells.set("quantity", { column: "quantity", ...row.cells.get("quantity"), text, isNumber: true });
}

/** `stated` is the unit that the quantity itself has, and `unit` that of its row. Either can be empty. */
export function mayCountPieces(stated: string, unit: string): boolean {
  return knownUnit(stated || "pcs") === "pcs" && (["", "pcs", "bar"].includes(unit) || isLength(unit));
}

/** In a cut list, the quantity counts pieces, and a unit of length describes one piece. Asks for a missing unit. */
export async function applyLengths(
  rows: readonly Row[],
  meanings: ReadonlyMap<string, string>,
): Promise<readonly Question[]> {
  let subject: string | undefined;
  await checkEach(rows, (row) => {
    const field = "length";
    if (!/[1-9]/.test(row.raw(field)) || !/^[^-−]+$/.test(row.raw("quantity"))) return;

    const unit = row.raw("unit");
    if (!mayCountPieces(splitAmount(row.raw("quantity"))[1], unit)) {
      return row.note(field, "the row does not count pieces, so its quantity stays as it is");
    }
    if (row.has("max")) row.fail("max", "a line of a cut list cannot have a maximum");

    const column = row.cells.get(field)?.column ?? field;
    const [written, spelling] = splitLength(row.raw(field));
    const named = spelling || splitHeader(column)[1] || (isLength(unit) ? unit : meanings.get(column));
    if (named === undefined) {
      subject = column;
      return;
    }
    const length = knownUnit(named) ?? named;
    if (!isLength(length)) row.fail(field, `${JSON.stringify(named)} is not a unit of length`);

    const [, whole = 0, above, below] = FRACTION.exec(written) ?? [];
    const number = above ? Number(whole) + Number(above) / Number(below) : written;
    const isNumber = above !== undefined || row.cells.get(field)?.isNumber;

    row.cells.set(field, { column, text: `${number} ${length}`, isNumber });
    multiplyQuantity(row, field, length);
    row.set("unit", length);
  });
  if (subject === undefined) return [];
  const choices = ["mm", "cm", "m", "in", "ft"].map((value) => ({ value, label: value }));
  return [
    { text: `In which unit is the column ${JSON.stringify(subject)}?`, option: "units", subject, choices },
  ];
}

/** Replaces a number of packs with their contents. If some rows have a unit such as "box", only those count packs. */
export async function applyPackSizes(rows: readonly Row[]): Promise<void> {
  const unitOf = (row: Row) => splitAmount(row.raw("quantity"))[1] || row.raw("unit");
  const sized = rows.filter((it) => it.has("packSize") && /^[^-−]+$/.test(it.raw("quantity")));
  const namesPacks = sized.some((it) => isPackage(unitOf(it)));
  await checkEach(sized, (row) => {
    const counted = unitOf(row);
    if (namesPacks && !isPackage(counted)) {
      row.note("packSize", "the row's unit is not a pack, so its quantity is not multiplied");
      return;
    }
    const spelling = splitAmount(row.raw("packSize"))[1] || headerUnit(row, "packSize");
    const stated =
      spelling &&
      (knownUnit(spelling) ?? row.fail("packSize", `the unit ${JSON.stringify(spelling)} is unknown`));
    const unit = (stated && !isPackage(stated) && stated) || (namesPacks ? "pcs" : counted);
    multiplyQuantity(row, "packSize", unit);
  });
}

export function normalizePrice(row: Row): void {
  const sign =
    CURRENCY.exec(row.raw("price")) ?? /[€£]|USD|EUR|GBP|CHF/.exec(row.cells.get("price")?.column ?? "");
  if (sign === null) return;
  row.set("price", row.raw("price").replace(CURRENCY, ""));
  const code = CURRENCY_SIGNS[sign[0].trim()] ?? sign[0].trim();
  if (!row.has("currency")) {
    row.set("currency", code);
  } else if (code && code !== row.raw("currency").toUpperCase()) {
    row.reject("price", `the price is in ${code}, but the order is not`);
  }
}

export function normalizeStockStatus(row: Row): void {
  const key = keyOf(row.raw("status"));
  for (const [status, words] of Object.entries(STOCK_STATUSES)) {
    if (rankIn(words, key) >= 0) row.set("status", status);
  }
}

/** Sets the notation of every row, or asks for it. */
export function detectNotation(
  rows: readonly Row[],
  { header }: Table,
  given: Notation,
  otherNumbers: readonly string[],
): readonly Question[] {
  const textsOf = (fields: readonly string[]) =>
    rows.flatMap((row) =>
      fields.filter((it) => row.has(it) && !row.cells.get(it)?.isNumber).map((it) => row.raw(it)),
    );

  // Other columns could mislead: revision 1.2 says nothing about the decimal mark.
  const hintsIn = (name: RegExp) => {
    const isHint = header.map((it) => name.test(it));
    return rows
      .slice(0, HINT_ROWS_MAX)
      .flatMap(({ source }) =>
        source.cells.filter((_, at) => isHint[at] && !source.isNumber?.[at]).map((it) => it.trim()),
      );
  };

  const decimal = detectDecimalMark(
    [...textsOf(NUMBER_FIELDS).map((it) => splitAmount(it)[0]), ...otherNumbers],
    hintsIn(/price|cost|preis/i).map((it) => it.replace(CURRENCY, "")),
  );
  const dates = detectDateOrder(textsOf(DATE_FIELDS), hintsIn(/date|datum/i));

  const notation = { decimal: given.decimal ?? decimal.found, dates: given.dates ?? dates.found };
  for (const row of rows) row.notation = notation;

  return (["decimal", "dates"] as const).flatMap((option) => {
    const { question } = { decimal, dates }[option];
    return question && given[option] === undefined ? [{ ...question, option }] : [];
  });
}
