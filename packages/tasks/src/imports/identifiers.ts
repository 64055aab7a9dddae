/** Derives part numbers for files that have none, or that write them together with the name. */
import { CODE_AND_NAME, type Detection, PLACEHOLDER, subjectOf } from "./detection.ts";
import { groupsOf, type Row } from "./row.ts";
import { type Kind, keyOf, NAMES, rankIn } from "./synonyms.ts";

const NOT_FITTED = /(^|[\s(/_,-])(dn[pfi]|do not (populate|place|fit)|not (fitted|populated))($|[\s)/_,])/i;

/** Counts "R1, R2" and "C1-C4". Undefined if the text has anything else. */
function countDesignators(text: string): number | undefined {
  let count = 0;
  for (const item of text
    .replaceAll(/ ?[-–] ?/g, "-")
    .split(/[\s,;]+/)
    .filter(Boolean)) {
    const [, , first, last] = /^([A-Z]+)(\d{1,5})-\1?(\d{1,5})$/i.exec(item) ?? [];
    if (Number(last) > Number(first)) count += Number(last) - Number(first) + 1;
    else if (/^[\w$+]{1,32}(\d[A-Z]?|\*+|\?)$/i.test(item)) count++;
    else return undefined;
  }
  return count;
}

/** A value such as "10k" fits many parts, so the footprint or the kind of component is added. */
function boardNumber(row: Row, field: string): string {
  const value = row.raw("value") || row.raw(field);
  const footprint = row.raw("footprint").replace(/^[^:]*:/, "");
  const needsKind = /^\d/.test(value) && !/^[A-Z]/i.test(footprint);
  const kind = needsKind ? /^[A-Z]+/i.exec(row.raw("designators"))?.[0] : "";
  return [...new Set([kind, value, footprint])].filter(Boolean).join(" ");
}

export function readBoardLine(row: Row): void {
  // Some generators write this in the value or the quantity.
  if (["value", "quantity"].some((it) => NOT_FITTED.test(row.raw(it))))
    row.exclude("", "the component is not fitted");
  // KiCad lists logos and loose pads like this.
  if (!row.has("component") && /^,+$/.test(row.raw("designators"))) row.exclude("", "the row names no part");
  if (row.cells.has("quantity") || !row.has("designators")) return;
  const count = countDesignators(row.raw("designators"));
  if (count === undefined) row.reject("designators", "the designators cannot be counted");
  else row.set("quantity", String(count));
}

/** Two rows named "Screw" with different sizes must not add up. */
function distinguish(rows: readonly Row[], field: string, details: readonly ((row: Row) => string)[]): void {
  for (const detailOf of details) {
    for (const group of groupsOf(rows, (it) => `${it.raw(field)}\n${it.raw("revision")}`)) {
      if (new Set(group.map(detailOf).filter(Boolean)).size < 2) continue;
      for (const row of group) {
        row.set(field, `${row.raw(field)} ${detailOf(row)}`.trim());
        row.note(field, "different parts have this name, so another column is added to the part number");
      }
    }
  }
}

function splitCodes(row: Row): void {
  for (const field of ["number", "part", "component"]) {
    const [, code, name = ""] = CODE_AND_NAME.exec(row.raw(field)) ?? [];
    if (code === undefined) continue;
    row.set(field, code);
    row.set(row.cells.has("component") ? `${field}Name` : "name", name);
  }
}

/** With `isChosen`, the user has named the columns of the part number, so nothing is added to it. */
export function identifyParts(
  rows: readonly Row[],
  kind: Kind,
  detection: Detection,
  isChosen: boolean,
): void {
  const field = subjectOf(kind);
  const names = detection.columnsFor(field).filter((it) => it !== field && rankIn(NAMES, keyOf(it)) >= 0);
  const unnumbered = rows.filter(
    (it) =>
      !it.has(field) || PLACEHOLDER.test(it.raw(field)) || names.includes(it.cells.get(field)?.column ?? ""),
  );
  if (detection.system === "Odoo") rows.forEach(splitCodes);

  if (detection.isBoard && !isChosen) for (const row of unnumbered) row.set(field, boardNumber(row, field));
  // One part can have several symbols, each with its own description.
  if (detection.isBoard && kind === "parts")
    for (const [first, ...others] of groupsOf(rows, (it) => it.raw(field)))
      for (const row of others) row.set("name", first.raw("name"));
  if (detection.has("size"))
    distinguish(
      rows.filter((it) => it.has(field)),
      field,
      [(row) => row.raw("size")],
    );
  const isHandMade = detection.system === undefined && ["parts", "bills", "stock"].includes(kind);
  if (!isChosen && (detection.isBoard || isHandMade))
    distinguish(
      unnumbered.filter((it) => it.has(field)),
      field,
      detection.details().map((at) => (row) => row.source.cells[at]?.replaceAll(/\s+/g, " ").trim() ?? ""),
    );
}
