/** Labels in bulk. Printing signs nothing, so it is a function and not a task. */
import { InputError } from "@touchmark/client";
import { utf8ToBytes } from "@touchmark/core";
import { PIECES_MAX, shipments } from "@touchmark/state";
import { expandSerials } from "../domains/production/serials.ts";
import { findShipment } from "../domains/purchasing/shipment-page.ts";
import { candidates, preferring } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { findLots, logisticUnits, lotItems, pieceItem, unitItem } from "./goods.ts";
import { type Item, itemLabel, type Label, type LogisticUnit, logisticLabel } from "./layout.ts";
import { labelsToZpl } from "./zpl.ts";

const LABELS_MAX = PIECES_MAX;
/** A longer address would make the barcode too dense for the label. */
const BASE_URL = /^https?:\/\/[\w.:/~%[\]-]{1,80}$/;

export interface LabelRequest {
  /** Batch numbers, lots, units or ranges of them, or else shipments. */
  readonly goods: readonly string[];
  /** Only these pieces: serial numbers, or ranges such as SN-001..SN-500. */
  readonly serials?: readonly string[] | undefined;
  readonly format?: "pdf" | "zpl" | undefined;
  /** Pallets and cases always get GS1-128. */
  readonly barcode?: "qr" | "datamatrix" | undefined;
  /** The resolution of the ZPL printer. */
  readonly dpi?: number | undefined;
  /** The public URL of a resolver, a node or a static passport. */
  readonly url?: string | undefined;
}

async function readGoods(client: TaskClient, goods: readonly string[], base: string) {
  const found: (Item | LogisticUnit)[] = [];
  const add = (more: readonly (Item | LogisticUnit)[]) => {
    if (found.length + more.length > LABELS_MAX) {
      throw new InputError(`one file holds at most ${LABELS_MAX} labels`, "Print fewer goods at once.");
    }
    for (const it of more) found.push(it);
  };
  for (const text of goods) {
    const lots = await findLots(client, text);
    for (const lot of lots) add(await lotItems(client, lot, base));
    if (lots.length > 0) continue;
    if (text.startsWith("ship1") || (await candidates(client, shipments, text)).length > 0) {
      const shipment = await findShipment(client, text);
      add(await logisticUnits(client, shipment.record));
    } else {
      for (const unit of expandSerials([text])) {
        add([
          await preferring(unitItem(client, unit, base), () => pieceItem(client, unit, base)).catch(
            notFound(unit),
          ),
        ]);
      }
    }
  }
  return found;
}

function notFound(text: string) {
  return (error: unknown): never => {
    if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    throw new InputError(
      `no stock, unit or shipment of yours matches ${JSON.stringify(text)}`,
      "Check the spelling.",
      "NOT_FOUND",
    );
  };
}

function selectSerials(goods: readonly (Item | LogisticUnit)[], serials: readonly string[]) {
  // Pieces of different parts can share a serial number.
  const bySerial = Map.groupBy(goods, (it) => ("sscc" in it ? it.sscc : it.serial));
  return [...new Set(expandSerials(serials))].flatMap((serial) => {
    const items = bySerial.get(serial);
    if (items !== undefined) return items;
    throw new InputError(
      `the goods have no piece ${JSON.stringify(serial)}`,
      "Check the serial number. The piece may be sold, used up, or already a unit.",
      "PIECES_MISMATCH",
    );
  });
}

/** Returns the file to print, and the number of its labels. */
export async function printLabels(
  client: TaskClient,
  { goods, serials = [], format = "pdf", barcode = "qr", dpi = 203, url = client.linkUrl }: LabelRequest,
  labelsMax = LABELS_MAX,
  toPdf = async (labels: readonly Label[]) => (await import("./pdf.ts")).labelsToPdf(labels),
): Promise<{ readonly bytes: Uint8Array; readonly count: number }> {
  if (!BASE_URL.test(url)) {
    throw new InputError(
      `invalid address for labels: ${url}`,
      "Use an http or https URL of up to 80 characters, without ? and #.",
    );
  }

  const found = await readGoods(client, goods, url);
  const chosen = serials.length === 0 ? found : selectSerials(found, serials);
  if (chosen.length > labelsMax) {
    throw new InputError(`one file holds at most ${labelsMax} labels`, "Choose a range of serial numbers.");
  }

  const labels = chosen.map((it) => ("sscc" in it ? logisticLabel(it) : itemLabel(it, barcode)));
  if (labels.length === 0) throw new InputError("there is nothing to label", "Name goods that are in stock.");
  if (new Set(labels.map((it) => it.width)).size > 1) {
    throw new InputError("the labels of pallets and of items differ in size", "Print shipments separately.");
  }

  const bytes = format === "zpl" ? utf8ToBytes(labelsToZpl(labels, dpi)) : await toPdf(labels);
  return { bytes, count: labels.length };
}
