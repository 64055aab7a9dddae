/** Finds the part number of each row, and asks about the rows that have only a name or a value. */
import { counted } from "../runtime/summary.ts";
import { CODE_AND_NAME, type Detection, PLACEHOLDER, subjectOf } from "./detection.ts";
import type { Question } from "./questions.ts";
import { groupsOf, type Row } from "./row.ts";
import { type Kind, keyOf, NAMES, rankIn } from "./synonyms.ts";

const NOT_FITTED = /(^|[\s(/_,-])(dn[pfi]|do not (populate|place|fit)|not (fitted|populated))($|[\s)/_,])/i;
const DETAIL_LENGTH_MAX = 200;

/** A property in which two parts with the same name can differ. */
interface Detail {
  readonly name: string;
  readonly of: (row: Row) => string;
}

/** Counts "R1, R2" and "C1-C4". Undefined if the text has anything else. */
function countDesignators(text: string): number | undefined {
  let count = 0;
  for (const [item] of text.replaceAll(/ ?[-–] ?/g, "-").matchAll(/[^\s,;]+/g)) {
    const [, , first, last] = /^([A-Z]+)(\d{1,5})-\1?(\d{1,5})$/i.exec(item) ?? [];
    if (Number(last) > Number(first)) count += Number(last) - Number(first) + 1;
    else if (/^[\w$+]{1,32}(\d[A-Z]?|\*+|\?)$/i.test(item)) count++;
    else return undefined;
  }
  return count;
}

export function readBoardLine(row: Row): void {
  // Some generators write this in the value or the quantity.
  if (["value", "quantity"].some((it) => NOT_FITTED.test(row.raw(it)))) {
    row.exclude("", "the component is not fitted");
  }
  // KiCad lists logos and loose pads like this.
  if (!row.has("component") && /^,+$/.test(row.raw("designators"))) row.exclude("", "the row names no part");
  if (row.cells.has("quantity") || !row.has("designators")) return;
  const count = countDesignators(row.raw("designators"));
  if (count === undefined) row.reject("designators", "the designators cannot be counted");
  else row.set("quantity", String(count));
}

function splitCodes(row: Row): void {
  for (const field of ["number", "part", "component"]) {
    const [, code, name = ""] = CODE_AND_NAME.exec(row.raw(field)) ?? [];
    if (code === undefined) continue;
    row.set(field, code);
    row.set(row.cells.has("component") ? `${field}Name` : "name", name);
  }
}

/** Returns the rows that have only a name or a value. With `isChosen`, the user has named the number's columns. */
export function identifyParts(
  rows: readonly Row[],
  kind: Kind,
  detection: Detection,
  isChosen: boolean,
): readonly Row[] {
  const field = subjectOf(kind);
  const names = detection.columnsFor(field).filter((it) => it !== field && rankIn(NAMES, keyOf(it)) >= 0);
  const unnumbered = rows.filter(
    (it) =>
      !it.has(field) || PLACEHOLDER.test(it.raw(field)) || names.includes(it.cells.get(field)?.column ?? ""),
  );
  if (detection.system === "Odoo") rows.forEach(splitCodes);

  if (detection.isBoard && !isChosen) {
    for (const row of unnumbered) row.set(field, row.raw("value") || row.raw(field));
  }
  // One part can have several symbols, each with its own description.
  if (detection.isBoard && kind === "parts") {
    for (const [first, ...others] of groupsOf(rows, (it) => it.raw(field))) {
      for (const row of others) row.set("name", first.raw("name"));
    }
  }
  const isHandMade = detection.system === undefined && ["parts", "bills", "stock"].includes(kind);
  return detection.isBoard || isHandMade ? unnumbered : [];
}

/** A value such as "10k" also fits the resistors of other boards, so one file cannot show that it is unique. */
function valueQuestions(rows: readonly Row[], field: string): readonly Question[] {
  const [first] = rows;
  if (first === undefined || first.raw("valueAsNumber") === "yes") return [];
  if (first.raw("valueAsNumber") === "no") {
    for (const row of rows) {
      row.reject(field, "the row has no part number. Add one, in a column such as MPN.");
    }
    return [];
  }
  const text = `The part number is missing in ${counted(rows.length, "row")}. For example, row ${first.number} has only the value ${JSON.stringify(first.raw(field))}. Do you want to use each value as the part number? All your boards then share one part for each value.`;
  const choices = [
    { value: "no", label: "No, refuse these rows, so that I can add part numbers" },
    { value: "yes", label: "Yes, use the values" },
  ];
  return [{ text, option: "defaults", subject: "valueAsNumber", choices }];
}

/** Describes how the rows differ, if they may be different parts. */
function differenceIn(group: readonly Row[], details: readonly Detail[]): string | undefined {
  for (const { name, of } of details) {
    const [first, ...others] = group.filter(of);
    const second = first && others.find((it) => of(it) !== of(first));
    if (first && second) {
      return `${name} is ${JSON.stringify(of(first))} in row ${first.number}, but ${JSON.stringify(of(second))} in row ${second.number}`;
    }
  }
  return undefined;
}

function detailsOf(detection: Detection): readonly Detail[] {
  const columns = detection.details().map(({ name, at }) => ({
    name: `the column ${JSON.stringify(name)}`,
    of: (row: Row) => row.source.cells[at]?.slice(0, DETAIL_LENGTH_MAX).replaceAll(/\s+/g, " ").trim() ?? "",
  }));
  return [
    // KiCad writes the library before the footprint.
    { name: "the footprint", of: (row) => row.raw("footprint").replace(/^[^:]*:/, "") },
    { name: "the kind of component", of: (row) => /^[A-Z]+/i.exec(row.raw("designators"))?.[0] ?? "" },
    ...columns,
  ];
}

/** Two rows named "Screw" with different sizes add up only if the user says that they are one part. */
function sameNameQuestions(rows: readonly Row[], field: string, detection: Detection): readonly Question[] {
  const details = detailsOf(detection);
  const clashes = groupsOf(rows, (it) => `${it.raw(field)}\n${it.raw("revision")}`).flatMap((group) => {
    const difference = differenceIn(group, details);
    return difference ? [{ group, difference, name: JSON.stringify(group[0].raw(field)) }] : [];
  });
  const [first] = clashes;
  const answer = rows[0]?.raw("sameName");
  if (first === undefined || answer === "merge") return [];
  if (answer === "refuse") {
    for (const { group, name, difference } of clashes) {
      for (const row of group) {
        row.reject(field, `${name} names different parts: ${difference}. Give each part its own number.`);
      }
    }
    return [];
  }
  const others =
    clashes.length > 1 ? ` The same applies to ${counted(clashes.length - 1, "other name")}.` : "";
  const text = `Several rows have the name ${first.name} and no part number. However, ${first.difference}.${others} Are rows with the same name the same part?`;
  const choices = [
    { value: "refuse", label: "No, refuse these rows, so that I can give each part a number" },
    { value: "merge", label: "Yes, they are one part" },
  ];
  return [{ text, option: "defaults", subject: "sameName", choices }];
}

/** A part number can never change, so the import does not make one up. */
export function numberQuestions(
  unnumbered: readonly Row[],
  kind: Kind,
  detection: Detection,
  isChosen: boolean,
): readonly Question[] {
  const field = subjectOf(kind);
  const remaining = () => unnumbered.filter((it) => it.has(field) && !it.exclusion && !it.problem);
  const questions = detection.isBoard && !isChosen ? valueQuestions(remaining(), field) : [];
  return questions.length > 0 ? questions : sameNameQuestions(remaining(), field, detection);
}
