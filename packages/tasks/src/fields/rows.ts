/** The columns in which a form asks for the entries that a command packs into one text. */
import { STEP_KINDS } from "@touchmark/client/files";
import { type Lot, lots, METERS } from "@touchmark/state";
import type { Column, Editor, RowEditor } from "../runtime/field.ts";
import { type RecordOptions, record } from "./records.ts";
import { unitField } from "./units.ts";
import { partField, versionField } from "./version.ts";

const TEXT: Editor = { kind: "text" };
const NUMBER: Editor = { kind: "number" };
const MONEY: Editor = { kind: "money" };
const PERCENT: Editor = { kind: "percent" };
const QUANTITY: Editor = { kind: "quantity" };
const MEASUREMENT: Editor = { kind: "measurement" };
const DURATION: Editor = { kind: "duration" };
const PARTICIPANT: Editor = { kind: "participant", role: undefined };

function choice(choices: readonly string[]): Editor {
  return { kind: "choice", choices, isFlags: false };
}

function column(prefix: string, label: string, editor = TEXT): Column {
  return { prefix, label, editor };
}

function optional(prefix: string, label: string, editor = TEXT): Column {
  return { prefix, label, editor, isOptional: true };
}

function row(noun: string, ...columns: readonly Column[]): RowEditor {
  return { kind: "row", noun, columns };
}

const OWN_OPEN: RecordOptions<"lot", Lot> = {
  where: (it, { isMe }) => isMe(it.owner) && it.status === "OPEN",
};
export const OWN_OPEN_LOT = record(lots, OWN_OPEN).kind.control;

const PART = column("", "Part", partField().kind.control);
const DESIGN = column("", "Design", versionField().kind.control);
const METER = column("", "Meter", choice(METERS));
const MATERIAL = { ...column("", "Material"), example: "PLA" };
const CHARACTERISTIC = { ...column("", "Characteristic"), example: "width" };
const AMOUNT = column("=", "Quantity", QUANTITY);
const OPTIONAL_AMOUNT = optional("=", "Quantity", QUANTITY);
const UPPER_AMOUNT = optional("..", "Up to", QUANTITY);

export function lotRow(lot: Editor): RowEditor {
  return row("lot", column("", "Lot", lot), OPTIONAL_AMOUNT);
}

export const ROWS = {
  measurement: row("measurement", CHARACTERISTIC, column("=", "Value", MEASUREMENT)),
  tolerance: row(
    "tolerance",
    CHARACTERISTIC,
    column("=", "Nominal", MEASUREMENT),
    column("+-", "Plus or minus", MEASUREMENT),
  ),
  step: row("step", { ...column("", "Step"), example: "print" }, optional("=", "Kind", choice(STEP_KINDS)), {
    ...optional(":", "Needs"),
    example: "printer",
  }),
  condition: row(
    "condition",
    { ...column("", "Condition"), example: "temperature" },
    column("=", "Lowest", MEASUREMENT),
    column("..", "Highest", MEASUREMENT),
  ),
  loggerLimit: row(
    "limit",
    { ...column("", "Measure"), example: "temperature C" },
    column("=", "Lowest"),
    column("..", "Highest"),
  ),
  material: row("material", MATERIAL, AMOUNT),
  materialRange: row("material", MATERIAL, AMOUNT, UPPER_AMOUNT),
  meterValue: row("meter", METER, column("=", "Value", NUMBER)),
  meterRate: row("meter", METER, column("=", "At most", NUMBER), column("/", "Within", DURATION)),
  installation: row("part", column("", "Slot"), column("=", "Part", unitField().kind.control)),
  part: row("part", PART, OPTIONAL_AMOUNT),
  partCount: row("part", DESIGN, optional("=", "Count", NUMBER)),
  lot: lotRow(record(lots, { ...OWN_OPEN, takesBatchNumber: true }).kind.control),
  item: row("line", column("", "Part, SSCC or serial number"), OPTIONAL_AMOUNT),
  purchaseLine: row(
    "line",
    PART,
    AMOUNT,
    optional(" at ", "Unit price", MONEY),
    optional(" by ", "Due", { kind: "date" }),
  ),
  receiptLine: row(
    "line",
    PART,
    AMOUNT,
    optional(" batch ", "Supplier's batch"),
    optional(" best before ", "Best before", { kind: "date" }),
  ),
  billLine: row("part", PART, optional("|", "Substitute", PART.editor), AMOUNT, UPPER_AMOUNT),
  coAuthor: row("co-author", column("", "Co-author", PARTICIPANT), column("=", "Share", PERCENT)),
  original: row("design", DESIGN, optional("=", "Share", PERCENT)),
  poolShare: row("member", column("", "Member"), column("=", "Amount", MONEY)),
  importColumn: row("column", column("", "Field"), column("=", "Column"), optional("|", "Fallback column")),
  cardMaterial: row("material", MATERIAL, column("=", "Price per cm³", MONEY), {
    ...column(":", "Colours"),
    example: "black, white",
  }),
  shippingZone: row(
    "shipping zone",
    { ...column("", "Countries"), example: "EU" },
    column("=", "Price", MONEY),
    column(":", "Time in transit", DURATION),
  ),
  discount: row("discount", column("", "From quantity", NUMBER), column("=", "Discount", PERCENT)),
  size: row("size", column("", "Width", NUMBER), column("x", "Depth", NUMBER), column("x", "Height", NUMBER)),
};
