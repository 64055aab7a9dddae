/**
 * Turns table cells into CSV values. A cell may read names and currencies from the node, so it is rendered
 * outside the page and read when its loads have ended. An element can replace its text with `data-csv`.
 */
import { shortIdText } from "@touchmark/client/text";
import { render } from "preact";
import { LoadTracker, type TrackedLoad } from "../../network/use-load.ts";
import { shortHex } from "../hex.tsx";
import { type Column, NO_VALUE } from "./column.ts";

export interface CsvCell {
  readonly text: string;
  /** Set if `text` is an amount of money. */
  readonly currency?: string;
}

const POLL_MS = 20;
const SKIPPED = "button, a.button, dialog, svg, img, input, select, [aria-hidden=true]";
const SEPARATED = "div, p, li, dd, .badge";
const FULL_ID = /\b(?:[a-z]{3,5}1[02-9ac-hj-np-z]{32,}|[0-9a-f]{64})\b/g;
const MONEY = /^([+−-]?)(\d+(?:\.\d+)?) (\S+)$/;
const THOUSANDS_SEPARATOR = /(?<=\d),(?=\d{3}(?!\d))/g;
/** Marks the edge of a block until the text is joined. */
const BREAK = "\u2029";

export function fullIdsIn(text: string): readonly string[] {
  return text.match(FULL_ID) ?? [];
}

function textOf(node: Node): string {
  if (!(node instanceof Element)) return node.textContent ?? "";
  if (node.matches(SKIPPED)) return "";
  const text = node.getAttribute("data-csv") ?? [...node.childNodes].map(textOf).join("");
  return node.matches(SEPARATED) ? `${BREAK}${text}${BREAK}` : text;
}

/** Replaces the short form of each id with the id. */
function withFullIds(text: string, ids: readonly string[]): string {
  const byShortForm = new Map(ids.map((id) => [/^[0-9a-f]+$/.test(id) ? shortHex(id) : shortIdText(id), id]));
  return text.replaceAll(/[0-9a-z…]+/g, (word) => byShortForm.get(word) ?? word);
}

function readCell(cell: Element, rowIds: readonly string[], isNumber: boolean): CsvCell {
  const links = [...cell.querySelectorAll("a")].flatMap((it) => fullIdsIn(it.getAttribute("href") ?? ""));
  const blocks = textOf(cell)
    .split(BREAK)
    .map((it) => it.replaceAll(/\s+/g, " ").trim())
    .filter((it) => it !== "" && it !== NO_VALUE);
  const text = withFullIds(blocks.join("; "), [...rowIds, ...links]);

  const ungrouped = text.replaceAll(THOUSANDS_SEPARATOR, "");
  const [, sign, amount, currency] = (cell.querySelector(".money") && MONEY.exec(ungrouped)) ?? [];
  if (currency !== undefined) return { text: `${sign === "" || sign === "+" ? "" : "-"}${amount}`, currency };
  return { text: isNumber ? ungrouped : text };
}

/** `idsOf` gives full ids whose short forms may appear in the row. */
export async function readCsvCells<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  idsOf: (row: Row) => readonly string[],
): Promise<readonly (readonly CsvCell[])[]> {
  const root = document.createElement("div");
  const loads = new Set<TrackedLoad>();
  const lines = rows.map((row) => (
    <section>
      {columns.map((column) => (
        <span>{column.cell(row)}</span>
      ))}
    </section>
  ));
  render(<LoadTracker.Provider value={loads}>{lines}</LoadTracker.Provider>, root);
  try {
    while ([...loads].some((it) => it.state.status === "loading")) {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    return rows.map((row, at) =>
      [...(root.children[at]?.children ?? [])].map((cell, index) =>
        readCell(cell, idsOf(row), columns[index]?.number === true),
      ),
    );
  } finally {
    render(null, root);
  }
}
