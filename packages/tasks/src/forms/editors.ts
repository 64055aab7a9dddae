/** How a form asks for a field. Every control produces the text that a command would take. */

import { durationInWords } from "@touchmark/client/text";
import { durationFromText } from "@touchmark/core";
import { OWN_OPEN_LOT, ROWS } from "../fields/rows.ts";
import { versionField } from "../fields/version.ts";
import type { AnyField, Column, Editor } from "../runtime/field.ts";
import type { Entries } from "../runtime/input.ts";

/** By the name of a text field's structure or argument. */
const BY_NOTATION: Readonly<Record<string, Editor>> = {
  BillLine: ROWS.billLine,
  CardMaterial: ROWS.cardMaterial,
  ImportColumn: ROWS.importColumn,
  ItemQuantity: ROWS.item,
  PurchaseLine: ROWS.purchaseLine,
  ReceiptLine: ROWS.receiptLine,
  ShippingZone: ROWS.shippingZone,
  "design=count": ROWS.partCount,
  "lot=quantity": ROWS.lot,
  "member=amount": ROWS.poolShare,
  "meter=amount/period": ROWS.meterRate,
  "meter=value": ROWS.meterValue,
  "name=min..max": ROWS.condition,
  "name=range": ROWS.materialRange,
  "name=share": ROWS.coAuthor,
  "name=value": ROWS.measurement,
  "part=quantity": ROWS.part,
  "slot=part": ROWS.installation,
  design: versionField().kind.control,
  lot: OWN_OPEN_LOT,
  percent: { kind: "percent" },
  quantity: { kind: "quantity" },
  range: ROWS.loggerLimit,
  size: ROWS.size,
  time: { kind: "time" },
};

function entryEditor({ kind: { control, argument }, options }: AnyField, entries: Entries): Editor {
  const { editor, structure } = options;
  if (typeof editor === "function") return editor((name) => [entries[name]].flat().join("")) ?? control;
  if (editor !== undefined || control.kind !== "text") return editor ?? control;
  return BY_NOTATION[structure?.name ?? ""] ?? BY_NOTATION[argument] ?? control;
}

/** A list has a row for each value that needs a special control. A list of texts is one text area. */
export function editorOf(field: AnyField, entries: Entries = {}): Editor {
  const editor = entryEditor(field, entries);
  if (!field.options.isList || !["record", "participant", "quantity"].includes(editor.kind)) return editor;
  const noun = field.kind.argument;
  return {
    kind: "row",
    noun,
    columns: [{ prefix: "", label: noun.replace(/^./, (it) => it.toUpperCase()), editor }],
  };
}

/** The entry of a row. It is empty if every cell is. */
export function joinRow(columns: readonly Column[], cells: readonly string[]): string {
  return columns
    .map(({ prefix }, at) => {
      const cell = cells[at]?.trim();
      return cell ? prefix + cell : "";
    })
    .join("");
}

/** The cells of an entry. No text is dropped, so that a link cannot set a value that the form does not show. */
export function splitRow(columns: readonly Column[], entry: string): readonly string[] {
  const cells: string[] = [];
  let rest = entry;
  for (const { prefix } of columns.slice(1).toReversed()) {
    const at = rest.lastIndexOf(prefix);
    cells.unshift(at < 0 ? "" : rest.slice(at + prefix.length));
    if (at >= 0) rest = rest.slice(0, at);
  }
  return [rest, ...cells];
}

/** Replaces each duration such as "14d" with words. */
export function spellDurations(text: string): string {
  return text.replaceAll(/(?<=^| )(?:\d+[dhms])+\b/g, (written) => {
    const duration = durationFromText(written);
    return duration === undefined ? written : durationInWords(duration);
  });
}

const EXAMPLE = /,? (?:such as|as in|each as|or more with|as (?=[A-Z]+=)).*/;

/** A hint is written for commands too. This leaves out the notation that the form's control replaces. */
export function formHint({ options: { hint = "", isList } }: AnyField, editor: Editor): string {
  const { kind } =
    (editor.kind === "row" && editor.columns.length === 1 && editor.columns[0]?.editor) || editor;
  const hasLines = isList && kind === "text" && !hint.includes("commas");
  const rewrite = (sentence: string): string => {
    if (kind === "duration") return spellDurations(sentence);
    if (kind === "record") {
      const rest = sentence.replace(/,? by (?:its|serial) .*/, "");
      return /\bids?\b/.test(rest) ? "" : rest;
    }
    if (!["row", "quantity", "date", "time"].includes(kind)) return sentence;
    const rest = sentence.replace(EXAMPLE, "");
    return rest.includes("=") ? "" : rest;
  };
  return hint
    .split(". ")
    .concat(hasLines ? "Write one on each line" : [])
    .flatMap((it) => rewrite(it) || [])
    .map((it) => `${it.replace("Leave it out", "Leave it empty")}.`)
    .join(" ");
}
