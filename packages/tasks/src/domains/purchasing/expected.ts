/** The lines that a receipt expects, and the names that a receiver can use for them. */
import { InputError } from "@touchmark/client";
import { formatQuantity, type Measurement, parseMeasurement, quantityIn } from "@touchmark/client/text";
import { equalBytes, must, Quantity } from "@touchmark/core";
import {
  BATCH_NUMBER_BYTES_MAX,
  type DeliveryNote,
  partSources,
  quantityOutside,
  type Shipment,
} from "@touchmark/state";
import { field } from "../../fields/field.ts";
import { RECEIPT_LINE } from "../../fields/structures.ts";
import { resolveVersion } from "../../records/design-lookup.ts";
import { unlessNotFound } from "../../records/names.ts";
import type { Deadline, TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { describeExpected, type ExpectedLine } from "../../shared/purchasing/expected-lines.ts";
import { nameItem } from "./delivery-lookup.ts";
import type { Packing } from "./differences.ts";

export function expectedInShipment({ items }: Shipment, { goods }: Packing): ExpectedLine[] {
  return goods.map(({ description: part, batch, quantity: open, unit }, line) => ({
    line,
    version: items[line]?.version,
    part,
    batch,
    open,
    unit,
  }));
}

export function expectedBack(client: TaskClient, { items }: DeliveryNote): Promise<ExpectedLine[]> {
  return Promise.all(
    items.map(async (item, line) => {
      const { version, part, number: batch, unit } = await nameItem(client, item);
      return { line, version, part, batch, open: quantityOutside(item), unit };
    }),
  );
}

export interface ReceiptLine {
  /** A part number, a batch number, an id, or "line 2". */
  readonly part: string;
  /** The default is all that is expected. */
  readonly quantity?: Measurement | undefined;
  readonly batchNumber?: string | undefined;
  readonly bestBefore?: Deadline | undefined;
}

export const SUPPLIER_BATCH = field.text("Batch number", "The outside supplier's batch number", {
  bytesMax: BATCH_NUMBER_BYTES_MAX,
});
export const BEST_BEFORE = field.deadline("Best before");

const LINE = /^(.+?)(?:=(.+?))?(?: batch (.+?))?(?: best before (.+))?$/s;

export const receiptLinesField = field
  .parsed<ReceiptLine>(
    "Goods",
    'PART=QUANTITY, then optionally "batch NUMBER" and "best before DATE". Default: all that is expected',
    {
      argument: "part=quantity",
      async parse(text, context) {
        const [, part = "", amount, batch, date] = LINE.exec(text.trim()) ?? [];
        return {
          part: part.trim(),
          quantity: amount === undefined ? undefined : parseMeasurement(amount),
          batchNumber: batch === undefined ? undefined : await SUPPLIER_BATCH.kind.parse([batch], context),
          bestBefore: date === undefined ? undefined : await BEST_BEFORE.kind.parse([date], context),
        };
      },
    },
  )
  .structured(RECEIPT_LINE)
  .list()
  .optional()
  .flag("line");

/** PT-4: the caller's own part number also names the suppliers' parts that it buys as that part. */
export async function linesOfOwnPart(client: TaskClient, expected: readonly ExpectedLine[], name: string) {
  const own = await resolveVersion(client, name).catch(unlessNotFound);
  if (own === undefined) return [];
  const sources = (await getIfReadable(client, partSources, own.id)) ?? [];
  const versions = [own.id, ...sources.flatMap((it) => (it.kind === "version" ? [it.version] : []))];
  return expected.filter(({ version }) => version && versions.some((it) => equalBytes(it, version)));
}

function listExpected(lines: readonly ExpectedLine[]): string {
  return lines.map((it) => `  line ${it.line + 1}: ${describeExpected(it)}`).join("\n");
}

async function linesNamed(client: TaskClient, expected: readonly ExpectedLine[], name: string) {
  const byNumber = expected.filter((it) => name === `line ${it.line + 1}`);
  const byName = expected.filter(({ part, batch }) => [part, part.split("@")[0], batch].includes(name));
  const found =
    [byNumber, byName].find((it) => it.length > 0) ?? (await linesOfOwnPart(client, expected, name));
  if (found.length > 0) return found.some((it) => it.open > 0) ? found.filter((it) => it.open > 0) : found;
  throw new InputError(
    `${JSON.stringify(name)} is not among the expected goods`,
    `Name one of these, by its part or its line:\n${listExpected(expected)}`,
    "NOT_FOUND",
  );
}

interface Arrival extends Pick<ReceiptLine, "batchNumber" | "bestBefore"> {
  readonly expected: ExpectedLine;
  readonly quantity: Quantity;
}

function divide(named: readonly ExpectedLine[], given: ReceiptLine): Arrival[] {
  const { unit, batch } = must(named[0], "a line");
  const open = named.reduce((sum, it) => sum + it.open, 0);
  let left = given.quantity ? quantityIn(given.quantity, unit) : open;
  // The lots of one batch are alike. Other lines differ in their history, price or date.
  if (named.length > 1 && left !== open && (batch === "" || named.some((it) => it.batch !== batch))) {
    throw new InputError(
      `${given.part} is on several lines`,
      `Name the line instead of the part:\n${listExpected(named)}`,
      "AMBIGUOUS",
    );
  }
  return named.map((expected, at) => {
    const quantity = Quantity.of(at === named.length - 1 ? left : Math.min(left, expected.open));
    left -= quantity;
    return { expected, quantity, batchNumber: given.batchNumber, bestBefore: given.bestBefore };
  });
}

/** Without `lines`, everything that is expected has arrived. */
export async function arrivalsOf(
  client: TaskClient,
  expected: readonly ExpectedLine[],
  lines: readonly ReceiptLine[] | undefined,
): Promise<readonly Arrival[]> {
  const arrivals: Arrival[] = lines
    ? []
    : expected.map((it) => ({ expected: it, quantity: Quantity.of(it.open) }));
  for (const it of lines ?? []) arrivals.push(...divide(await linesNamed(client, expected, it.part), it));
  return arrivals.filter((it) => it.quantity > 0);
}

export function arrivedOn({ line }: ExpectedLine, arrivals: readonly Arrival[]): number {
  return arrivals.reduce((sum, it) => sum + (it.expected.line === line ? it.quantity : 0), 0);
}

export function requireAtMostSent(expected: readonly ExpectedLine[], arrivals: readonly Arrival[]): void {
  const exceeded = expected.find((it) => arrivedOn(it, arrivals) > it.open);
  if (exceeded === undefined) return;
  throw new InputError(
    `you entered ${describeExpected(exceeded, arrivedOn(exceeded, arrivals))}, but at most ${formatQuantity(exceeded.open, exceeded.unit)} can arrive`,
    "Check the quantity and its unit.",
    "QUANTITY_EXCEEDED",
  );
}
