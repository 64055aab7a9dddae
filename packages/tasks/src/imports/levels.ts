/** Turns an indented bill into one bill for each assembly. */
import type { Question } from "./questions.ts";
import { groupsOf, type Row } from "./row.ts";
import { knownUnit, splitAmount, splitHeader } from "./units.ts";

interface Line {
  readonly row: Row;
  readonly depth: number;
  readonly parent: Line | undefined;
  readonly children: Row[];
}

const BASIS: Question = {
  text: "What do the quantities under a subassembly count?",
  option: "defaults",
  subject: "basis",
  choices: [
    { value: "parent", label: "The components of one subassembly" },
    { value: "total", label: "The total for the whole product" },
  ],
};

/** Writes "1.0" and "1." as 1, and "1-2" and a spreadsheet's "1,2" as 1.2. */
export function outlineOf(position: string): string {
  return position.replaceAll(/(?<=\d)[,-](?=\d)/g, ".").replace(/\.0*$/, "");
}

/** Reads levels such as 2 and "..2", positions such as 1.2.1, or else the indent of the component. */
function linesOf(rows: readonly Row[]): readonly Line[] {
  const isOutline = rows.some((it) => /\d\.0*[1-9]/.test(outlineOf(it.raw("level"))));
  // A number may be aligned to the right, and one space is usually an accident.
  const indentOf = (row: Row) =>
    /^\d+$/.test(row.raw("component")) ? 0 : Math.floor((row.cells.get("component")?.indent ?? 0) / 2);
  const isIndented = rows.filter((it) => indentOf(it) > 0).length > 1;
  const depthOf = (row: Row) => {
    if (!row.cells.has("level")) return isIndented ? 1 + indentOf(row) : 1;
    const level = outlineOf(row.raw("level"));
    if (!/\d/.test(level) && row !== rows[0]) row.reject("level", "the level is missing");
    return isOutline && /[1-9]/.test(level) ? level.split(".").length : Number(/\d{1,6}/.exec(level));
  };
  let previous: Line | undefined;
  return rows.map((row) => {
    const depth = depthOf(row);
    let parent = previous;
    while (parent !== undefined && parent.depth >= depth) parent = parent.parent;
    parent?.children.push(row);
    previous = { row, depth, parent, children: [] };
    return previous;
  });
}

function countOf(row: Row): number {
  return Number.parseFloat(row.raw("quantity").replace(",", ".") || "1");
}

/** 5 m can be the total for two assemblies, but 5 pieces cannot. */
function isDivisible(row: Row): boolean {
  const unit =
    splitAmount(row.raw("quantity"))[1] ||
    row.raw("unit") ||
    splitHeader(row.cells.get("quantity")?.column ?? "")[1];
  return !Number.isInteger(countOf(row)) || knownUnit(unit ?? "pcs") !== "pcs";
}

function attach(row: Row, parent: Row): void {
  row.isNested = true;
  row.set("part", parent.raw("component"));
  row.set("revision", parent.raw("componentRevision"));
  row.set("partName", parent.raw("componentName"));
  if (!row.has("perUnit")) row.set("perUnit", parent.raw("unit"));
  const quantity = parent.cells.get("quantity");
  if (row.raw("basis") === "total" && quantity) row.cells.set("per", quantity);
}

/** An assembly that is used twice lists its lines twice. */
function excludeRepeats(assemblies: readonly Line[]): void {
  const contentOf = ({ row, children }: Line) =>
    children
      .map((it) => [
        it.raw("component"),
        it.raw("unit"),
        countOf(it) / (it.raw("basis") === "total" ? countOf(row) : 1),
      ])
      .join("\n");
  for (const [first, ...repeats] of groupsOf(
    assemblies,
    ({ row }) => `${row.raw("component")}\n${row.raw("componentRevision")}`,
  )) {
    const content = contentOf(first);
    for (const repeat of repeats) {
      const isSame = contentOf(repeat) === content;
      for (const row of repeat.children) {
        if (isSame) row.exclude("", `the assembly is already listed under row ${first.row.number}`);
        else row.reject("", `the assembly has other lines under row ${first.row.number}`);
      }
    }
  }
}

/** With `isPerParent`, the exporting system is known to list nested lines for one parent. */
export function resolveLevels(rows: readonly Row[], isPerParent: boolean): readonly Question[] {
  const hasParents = new Set(rows.map((it) => it.raw("part"))).size > 1;
  if (hasParents && !rows.every((it) => it.has("level"))) return [];
  const lines = linesOf(rows);
  // A database table can have levels without being in the order of the tree.
  const nested = lines.flatMap(({ row, parent }) =>
    parent ? [{ part: row.raw("part"), above: parent.row }] : [],
  );
  const isTree = nested.every(
    ({ part, above }) => part === above.raw("component") || part === above.raw("part"),
  );
  if (!isTree && !isPerParent) return [];
  const tops = lines.filter((it) => it.parent === undefined);
  const isProduct = ({ row, depth, children }: Line) =>
    children.length > 0 &&
    countOf(row) === 1 &&
    (row.has("part") ? row.raw("part") === row.raw("component") : depth === 0 || tops.length === 1);
  for (const { row, parent } of lines) {
    if (parent === undefined) continue;
    attach(row, parent.row);
    if (parent.row.exclusion && parent.depth > 0 && !hasParents) {
      row.exclude("", `its assembly in row ${parent.row.number} is left out`);
    }
  }
  if (tops.every(isProduct)) {
    for (const { row } of tops) row.exclude("", "the row names the product itself, and needs no correction");
  }
  const assemblies = lines.filter((it) => it.children.some((row) => row.exclusion === undefined));
  excludeRepeats(assemblies);
  const multiples = assemblies.filter((it) => countOf(it.row) !== 1);
  const couldBeTotals = multiples.every(({ row, children }) =>
    children.every((it) => isDivisible(it) || countOf(it) % countOf(row) === 0),
  );
  const isAnswered = BASIS.choices.some((it) => it.value === rows[0]?.raw("basis"));
  return multiples.length > 0 && couldBeTotals && !isPerParent && !isAnswered ? [BASIS] : [];
}
