/** Chooses the lots and pieces for a shipment, and the order line that each fills. */

import { InputError } from "@touchmark/client";
import { formatMeasurement, quantityIn, shortId } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, Quantity } from "@touchmark/core";
import {
  batches,
  countPositions,
  type DespatchItem,
  designVersions,
  hasPosition,
  type Lot,
  lots,
  lowestPositions,
  maxDelivery,
  type Positions,
  type PurchaseOrder,
  pieceSeeds,
  SHIPMENT_ITEMS_MAX,
  subtractPositions,
  unitOfVersion,
  units,
} from "@touchmark/state";
import type { Wanted } from "../fields/production.ts";
import { findOpenLots } from "../production/job-lots.ts";
import { byExpiryThenAge } from "../production/job-materials.ts";
import { isLotMarked } from "../production/lot-recalls.ts";
import { piecesOfLot, positionsOf } from "../production/pieces.ts";
import { versionTitle } from "../records/design-metadata.ts";
import type { Found } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import type { Goods } from "./packing.ts";
import { describeItem } from "./shipment-page.ts";

interface Selection {
  readonly parts: readonly Wanted<"vers">[] | undefined;
  readonly lots: readonly Wanted<"lot">[] | undefined;
  readonly serials: readonly string[] | undefined;
  readonly units: readonly Id<"unit">[] | undefined;
}

interface Stock extends Found<"lot", Lot> {
  free: number;
  positions: Positions | undefined;
}

/** The maker knows its batch's pattern, and so need not download each piece. */
async function serialsOf(
  client: TaskClient,
  { id, record: { batch } }: Stock,
  positions: Positions | undefined,
): Promise<Goods["serials"]> {
  if (batch === undefined || positions === undefined) return { kind: "list", values: [] };
  const own = await getIfReadable(client, pieceSeeds, batch);
  if (own?.serials.kind === "pattern") return own.serials;
  const pieces = (await piecesOfLot(client, id)).filter((it) => hasPosition(positions, it.position));
  return { kind: "list", values: pieces.map((it) => it.serial) };
}

class Picker {
  readonly items: DespatchItem[] = [];
  readonly goods: Goods[] = [];
  private readonly client: TaskClient;
  private readonly stock = new Map<string, Stock>();
  /** The order's lines, earliest first. */
  private readonly lines:
    | readonly {
        readonly line: number;
        readonly version: Id<"vers">;
        readonly tolerance: number;
        open: number;
      }[]
    | undefined;

  constructor(client: TaskClient, order: PurchaseOrder | undefined) {
    this.client = client;
    this.lines = order?.lines
      .map((it, line) => ({
        ...it,
        line,
        tolerance: maxDelivery(it) - it.quantity,
        open: it.quantity - it.inTransit - it.received,
      }))
      .sort((a, b) => Number(a.dueAt - b.dueAt));
  }

  async addUnit(id: Id<"unit">): Promise<void> {
    const { version } = await this.client.require(units, id);
    const { line, quantity } = this.fillLine(version, 1, "pcs");
    this.items.push({ kind: "unit", unit: id, line });
    this.goods.push(
      await describeItem(this.client, { goods: { kind: "unit", id }, version, quantity, unit: "pcs" }),
    );
  }

  async addLot({ id, quantity }: Wanted<"lot">, named: Positions | undefined): Promise<void> {
    const stock = this.stockOf({ id, record: await this.client.require(lots, id) });
    const { unit, version } = stock.record;
    const stated = named ? countPositions(named) : quantity && quantityIn(quantity, unit);
    const wanted = stated ?? (Math.min(stock.free, this.openQuantity(version)) || stock.free);
    if (wanted === 0 || wanted > stock.free)
      throw new InputError(
        `${shortId("lot", id)} has only ${formatMeasurement(stock.free, unit)} available`,
        "Despatch less, or choose another lot.",
        "QUANTITY_EXCEEDED",
      );
    stock.positions = named ?? stock.positions;
    await this.take(stock, wanted);
  }

  async addParts(parts: readonly Wanted<"vers">[]): Promise<void> {
    const { client } = this;
    const isOf = ({ version }: Lot, id: Id<"vers">) => version !== undefined && equalBytes(version, id);
    const found = await findOpenLots(client, (it) => parts.some(({ id }) => isOf(it, id)));
    const usable = found.toSorted(
      (a, b) => byExpiryThenAge(a.record, b.record) || Number(a.record.registeredAt - b.record.registeredAt),
    );
    for (const { id, quantity } of parts) {
      const unit = unitOfVersion(await client.require(designVersions, id));
      let missing = quantity ? quantityIn(quantity, unit) : this.openQuantity(id);
      for (const lot of usable) {
        if (missing === 0 || !isOf(lot.record, id) || (await isLotMarked(client, lot.id))) continue;
        const stock = this.stockOf(lot);
        const taken = Math.min(stock.free, missing);
        await this.take(stock, taken);
        missing -= taken;
      }
      if (quantity !== undefined && missing > 0)
        throw new InputError(
          `your stock of ${await versionTitle(client, id)} is short by ${formatMeasurement(missing, unit)}`,
          USABLE_STOCK,
          "QUANTITY_EXCEEDED",
        );
    }
  }

  private stockOf({ id, record }: Found<"lot", Lot>): Stock {
    const stock = this.stock.get(bytesToKey(id)) ?? {
      id,
      record,
      free: record.left - record.reserved,
      positions: record.positions,
    };
    this.stock.set(bytesToKey(id), stock);
    return stock;
  }

  private openLines(version: Id<"vers"> | undefined) {
    return this.lines?.filter(
      (it) => it.open > 0 && version !== undefined && equalBytes(it.version, version),
    );
  }

  private openQuantity(version: Id<"vers"> | undefined): number {
    return this.openLines(version)?.reduce((sum, it) => sum + it.open, 0) ?? Number.POSITIVE_INFINITY;
  }

  /** Assigns up to `wanted` to the next open line of the order. */
  private fillLine(version: Id<"vers"> | undefined, wanted: number, unit: string) {
    if (this.items.length === SHIPMENT_ITEMS_MAX)
      throw new InputError(
        `a shipment has at most ${SHIPMENT_ITEMS_MAX} lots and units`,
        "Split the shipment.",
      );
    if (this.lines === undefined) return { line: undefined, quantity: Quantity.of(wanted) };
    const open = this.openLines(version) ?? [];
    const next =
      open[0] ??
      this.lines.find(
        (it) => it.open + it.tolerance > 0 && version !== undefined && equalBytes(it.version, version),
      );
    if (next === undefined)
      throw new InputError(
        `the order has no open line for ${formatMeasurement(wanted, unit)} of these goods`,
        "Check the part and its revision. Despatch less, or agree on a change first.",
        "LINE_EXCEEDED",
      );
    // DV-7: a tolerance is used only once no other line needs the goods.
    const quantity = Quantity.of(Math.min(wanted, next.open + (open.length > 1 ? 0 : next.tolerance)));
    next.open -= quantity;
    return { line: next.line, quantity };
  }

  private async take(stock: Stock, wanted: number): Promise<void> {
    const { client } = this;
    const { version, unit, batch: batchId } = stock.record;
    for (let missing = wanted; missing > 0; ) {
      const { line, quantity } = this.fillLine(version, missing, unit);
      const positions = stock.positions && lowestPositions(stock.positions, quantity);
      stock.positions &&= subtractPositions(stock.positions, positions ?? []);
      stock.free -= quantity;
      missing -= quantity;
      const batch = (batchId && (await client.get(batches, batchId))?.number) ?? "";
      const described = await describeItem(client, {
        goods: { kind: "lot", id: stock.id },
        version,
        quantity,
        unit,
      });
      this.items.push({ kind: "lot", lot: stock.id, line, quantity, positions });
      this.goods.push({
        ...described,
        batch,
        batchId,
        positions,
        serials: await serialsOf(client, stock, positions),
      });
    }
  }
}

const USABLE_STOCK =
  "Lots that are reserved, expired, recalled, in quarantine or from a failed batch do not count.";

/** With an order and no selection, picks everything that the order still needs and that is in stock. */
export async function pickGoods(
  client: TaskClient,
  selection: Selection,
  order: PurchaseOrder | undefined,
): Promise<Pick<Picker, "items" | "goods">> {
  const { parts = [], lots: named = [], units: unitIds = [], serials } = selection;
  if (serials !== undefined && (named.length !== 1 || named[0]?.quantity !== undefined || parts.length > 0))
    throw new InputError(
      "serial numbers need exactly one lot",
      "Name the lot without a quantity, and no parts.",
    );
  const picker = new Picker(client, order);
  for (const id of unitIds) await picker.addUnit(id);
  for (const lot of named) await picker.addLot(lot, serials && (await positionsOf(client, lot.id, serials)));
  if (parts.length > 0) await picker.addParts(parts);
  else if (order !== undefined && picker.items.length === 0)
    await picker.addParts(order.lines.map((it) => ({ id: it.version })));
  if (picker.items.length > 0) return picker;
  throw new InputError(
    "there is nothing to despatch",
    `Name parts, lots or units that you have, or an order with open lines. ${USABLE_STOCK}`,
  );
}
