/**
 * Chooses the lots and pieces for a shipment or an outside delivery, and the order line that each fills. It signs
 * nothing, and reserves nothing on the ledger.
 *
 * A selection is what the user names. Its kinds are handled from the most to the least specific, so that a part cannot
 * take goods that were named exactly. Lots are handled in the order given:
 *
 *   units            Exactly these.
 *   serial numbers   Exactly these pieces of one batch, or these units.
 *   lots             One lot by its id, or a batch's lots by its number, oldest first.
 *   parts            Any open, unexpired lots of the part, earliest expiry first.
 *
 * With an order and no selection, the parts are those of its lines. Lots with a mark, such as a recall, are never
 * chosen for a part. They are chosen for a batch only if all its lots have one. A quantity takes a lot's lowest
 * positions, which are the numbers of its pieces within the batch.
 *
 * An item is one unit, or a quantity of one lot, for one order line. Lines are filled by due date, so a lot can become
 * several items. A line's tolerance for over-delivery is used only once no other line needs the goods.
 *
 * The picker counts down its own copy of each lot's free quantity and positions, and of each line's open quantity.
 * Every lot must go through `stockOf`, or a lot that is reached twice would be picked twice. `items` is for the
 * operation and `goods` for the packing list. They must stay in the same order, because an item is known by its index.
 */

import { InputError } from "@touchmark/client";
import { formatQuantity, quantityIn, shortId } from "@touchmark/client/text";
import {
  bytesToKey,
  equalBytes,
  type Id,
  idFromText,
  idToText,
  isRejection,
  must,
  Quantity,
} from "@touchmark/core";
import {
  batches,
  type DespatchItem,
  designVersions,
  hasPosition,
  type Lot,
  lots,
  lowestPositions,
  maxDelivery,
  type Positions,
  type PurchaseOrder,
  partSources,
  pieceSeeds,
  SHIPMENT_ITEMS_MAX,
  subtractPositions,
  unitOfVersion,
  units,
} from "@touchmark/state";
import type { Wanted } from "../../fields/production.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import type { Found } from "../../records/names.ts";
import { resolveUnit } from "../../records/production-names.ts";
import { findSerials } from "../../records/serial-lookup.ts";
import { checkedWarningLines } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { Field } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { findUnaccountedUnits } from "../../shared/purchasing/unaccounted-units.ts";
import { findOpenLots } from "../production/job-lots.ts";
import { byExpiryThenAge } from "../production/job-materials.ts";
import { quantityAtHand } from "../production/lists.ts";
import { isLotMarked, refusalOfLot } from "../production/lot-recalls.ts";
import { piecesOfLot } from "../production/pieces.ts";
import { expandSerials } from "../production/serials.ts";
import {
  batchNumberOf,
  batchStockField,
  coveredLots,
  findOwnLots,
  isOpenLot,
  isQuarantined,
  type LotOrBatch,
  takeShare,
} from "../production/stock-changes.ts";
import { withUnaccounted } from "../production/whole-batch.ts";
import type { Goods } from "./packing.ts";
import { undespatched } from "./purchase-fields.ts";
import { describeItem } from "./shipment-page.ts";
import { describeSteps } from "./subcontracted-steps.ts";

export interface Selection {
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

/** Only the user knows whether the receiver should get the goods from before or after a subcontracted step. */
async function requireSameSteps(client: TaskClient, stock: readonly Stock[]): Promise<void> {
  const available = stock.filter((it) => it.free > 0);
  if (available.length < 2) return;
  const steps: (string | undefined)[] = [];
  for (const { id, record } of available) steps.push(await describeSteps(client, id, record));
  if (new Set(steps).size === 1) return;
  const choices = available.map(async ({ id, record, free }, at) => {
    const number = await batchNumberOf(client, record);
    return `  ${shortId("lot", id)}: ${formatQuantity(free, record.unit)}${number && ` of batch ${number}`}, ${steps[at] ?? "not processed"}`;
  });
  throw new InputError(
    "only some of these goods have been through a subcontracted step",
    `Name the lots to send, instead of the part or batch:\n${(await Promise.all(choices)).join("\n")}`,
    "AMBIGUOUS",
  );
}

interface StoppedLot extends Found<"lot", Lot> {
  readonly why: "in quarantine" | "blocked" | "with a warning" | "unaccounted for";
  readonly hasWarning: boolean;
}

async function stoppedLot(client: TaskClient, lot: Found<"lot", Lot>): Promise<StoppedLot | undefined> {
  const { status, isBlocked } = lot.record;
  if (!["OPEN", "QUARANTINED", "BLOCKED"].includes(status)) return undefined;

  // A release does not lift a block, and nobody can acknowledge one.
  const refusal = await refusalOfLot(client, lot.id);
  const hasWarning = refusal !== undefined;
  if (status === "BLOCKED" || isBlocked || refusal === "LOT_BLOCKED") {
    return { ...lot, why: "blocked", hasWarning };
  }
  if (status === "QUARANTINED") return { ...lot, why: "in quarantine", hasWarning };
  return hasWarning ? { ...lot, why: "with a warning", hasWarning } : undefined;
}

const DESPITE_WARNING = "name their batch instead of the part, and acknowledge the warnings";

/** Every step that is needed to send the goods that are least affected. */
function wayToSend(stopped: readonly StoppedLot[]) {
  if (stopped.every((it) => it.why === "unaccounted for")) {
    return {
      advice: "A receipt reported those goods missing. If they have turned up, record them as found.",
    };
  }

  const quarantined = stopped.filter((it) => it.why === "in quarantine");
  const release = ({ id }: StoppedLot) => suggest("production.lot.release", idToText("lot", id));

  const unmarked = quarantined.find((it) => !it.hasWarning);
  if (unmarked !== undefined) {
    return { advice: "Production or quality staff must release the goods first.", fix: release(unmarked) };
  }
  if (stopped.some((it) => it.why === "with a warning")) {
    return { advice: `To send goods despite a warning, ${DESPITE_WARNING}.` };
  }

  const [marked] = quarantined;
  if (marked === undefined) {
    return { advice: "Blocked goods cannot be sent until their certifier unblocks them." };
  }
  return {
    advice: `To send goods despite a warning, release them from quarantine. Then ${DESPITE_WARNING}.`,
    fix: release(marked),
  };
}

/** States how much of the wanted stock a quarantine or a warning stops, and lists those warnings. */
async function shortageError(client: TaskClient, problem: string, wanted: readonly Found<"lot", Lot>[]) {
  const stopped: StoppedLot[] = [];
  for (const { id, record } of await withUnaccounted(client, wanted)) {
    const left = Quantity.of(quantityAtHand(record));
    const found = left > 0 ? await stoppedLot(client, { id, record: { ...record, left } }) : undefined;
    if (found !== undefined) stopped.push(found);

    const missing = Quantity.of(record.unaccounted ?? 0);
    if (missing > 0) {
      stopped.push({ id, record: { ...record, left: missing }, why: "unaccounted for", hasWarning: false });
    }
  }
  if (stopped.length === 0) {
    return new InputError(
      problem,
      "Reserved or expired lots, failed batches and other revisions do not count. An order takes only the parts of its open lines.",
      "QUANTITY_EXCEEDED",
    );
  }

  const amounts = Array.from(Map.groupBy(stopped, (it) => `${it.why} ${it.record.unit}`).values(), (all) => {
    const { why, record } = must(all[0], "a lot");
    const total = all.reduce((sum, it) => sum + it.record.left, 0);
    return `${formatQuantity(total, record.unit)} ${why}`;
  });
  const ids = stopped.map((it) => idToText("lot", it.id));
  const { advice, fix } = wayToSend(stopped);
  return new InputError(
    `${problem}: you have ${amounts.join(" and ")}`,
    [...new Set(await checkedWarningLines(client, ids)), advice].join("\n"),
    "QUANTITY_EXCEEDED",
    { fix },
  );
}

/** Offers only open lots. It also finds a batch in quarantine, so that the error can say how to release it. */
export function lotToSendField() {
  const { kind, options } = batchStockField(isOpenLot);
  const parse: typeof kind.parse = (entries, context) =>
    Promise.resolve(kind.parse(entries, context)).catch((error: unknown) => {
      if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
      return batchStockField(isQuarantined).kind.parse(entries, context);
    });
  return new Field<Id<"lot">>({ ...kind, parse }, options);
}

async function requireUnitsAtHand(client: TaskClient, ids: readonly Id<"unit">[]): Promise<void> {
  const records = await client.getMany(units, ids);
  const named = ids.flatMap((id, at) => {
    const record = records[at];
    return record ? [{ id: idToText("unit", id), record }] : [];
  });
  const unaccounted = await findUnaccountedUnits(client, named);
  const missing = named.find((it) => unaccounted.has(it.id));
  if (missing === undefined) return;

  throw new InputError(
    `unit ${missing.record.serial} is unaccounted for, because a receipt reported it missing`,
    "If it has turned up, report it as missing and then as found. If the receiver found it, correct the receipt.",
    "WRONG_STATUS",
  );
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
        open: undespatched(it),
      }))
      .sort((a, b) => Number(a.dueAt - b.dueAt));
  }

  async addUnits(ids: readonly Id<"unit">[]): Promise<void> {
    await requireUnitsAtHand(this.client, ids);
    for (const id of ids) await this.addUnit(id);
  }

  private async addUnit(id: Id<"unit">): Promise<void> {
    const { version } = await this.client.require(units, id);
    const { line, quantity } = this.fillLine(version, 1, "pcs");
    this.items.push({ kind: "unit", unit: id, line });
    this.goods.push(
      await describeItem(this.client, { goods: { kind: "unit", id }, version, quantity, unit: "pcs" }),
    );
  }

  private async openLots(named: LotOrBatch): Promise<readonly Found<"lot", Lot>[]> {
    const { client } = this;
    const covered = await coveredLots(client, named, isOpenLot);
    if (!covered.some((it) => isQuarantined(it.record))) return covered;

    const held = await coveredLots(client, named, isQuarantined);
    throw await shortageError(client, "these goods cannot be sent", held);
  }

  /** A batch number covers the batch's lots, oldest first. It skips those with a warning, unless all have one. */
  async addLot(named: Wanted<"lot">): Promise<void> {
    const { client } = this;
    const covered = await this.openLots(named);
    const isMarked = await Promise.all(covered.map((it) => isLotMarked(client, it.id)));
    const hasUnmarked = isMarked.includes(false);
    const stock = covered.filter((_, at) => !(isMarked[at] && hasUnmarked)).map((it) => this.stockOf(it));
    await requireSameSteps(client, stock);

    const { record } = must(stock[0], "a lot");
    const free = stock.reduce((sum, it) => sum + it.free, 0);
    let missing = named.quantity
      ? quantityIn(named.quantity, record.unit)
      : Math.min(free, this.openQuantity(record.version)) || free;
    if (missing === 0 || missing > free) {
      throw new InputError(
        `${(await batchNumberOf(client, record)) || record.class} has only ${formatQuantity(free, record.unit)} available`,
        "Despatch less, or choose another lot.",
        "QUANTITY_EXCEEDED",
      );
    }

    for (const source of stock) {
      const taken = Math.min(source.free, missing);
      await this.take(source, taken);
      missing -= taken;
    }
  }

  /** Without a lot, the first serial number decides the batch, or that all are units. */
  async addSerials(serials: readonly string[], lot: Wanted<"lot"> | undefined): Promise<void> {
    const { client } = this;
    const all = expandSerials(serials);
    const id = lot?.id ?? idFromText("lot", (await this.requireInStock(all[0] ?? "")).record);
    if (isRejection(id)) {
      const ids: Id<"unit">[] = [];
      for (const it of all) ids.push((await resolveUnit(client, it)).id);
      await this.addUnits(ids);
      return;
    }
    const covered = await this.openLots(lot ?? { id, isByName: true });
    for (const portion of await takeShare(client, covered, { serials })) {
      const stock = this.stockOf({ id: portion.lot, record: await client.require(lots, portion.lot) });
      stock.positions = portion.positions;
      await this.take(stock, portion.quantity);
    }
  }

  private async requireInStock(serial: string) {
    const { items } = await findSerials(this.client, serial);
    const [item, other] = items.filter((it) => it.status === "IN_STOCK");
    if (item === undefined) {
      throw new InputError(
        `${serial} is not in your available stock`,
        "Check the serial number.",
        "NOT_FOUND",
        { fix: suggest("production.serial.show", serial) },
      );
    }
    if (other === undefined) return item;
    const numbers = items.flatMap((it) => it.batchNumber || []).join(", ");
    throw new InputError(
      `several items have the serial number ${serial}`,
      `Name the batch too: ${numbers}.`,
      "AMBIGUOUS",
    );
  }

  /** The part, and the suppliers' parts that the caller buys as it. PO-4: a line takes only the part that it names. */
  private async versionsOf(part: Id<"vers">): Promise<readonly Id<"vers">[]> {
    const sources = (await getIfReadable(this.client, partSources, part)) ?? [];
    const all = [part, ...sources.flatMap((it) => (it.kind === "version" ? [it.version] : []))];
    const ordered = all.filter((id) => this.lines?.some((it) => equalBytes(it.version, id)));
    return ordered.length > 0 ? ordered : all;
  }

  async addParts(parts: readonly Wanted<"vers">[]): Promise<void> {
    const { client } = this;
    const versions = new Map<Id<"vers">, readonly Id<"vers">[]>();
    for (const { id } of parts) versions.set(id, await this.versionsOf(id));
    const isOf = ({ version }: Lot, id: Id<"vers">) =>
      version !== undefined && versions.get(id)?.some((it) => equalBytes(it, version)) === true;
    const isRequested = (lot: Lot) => parts.some(({ id }) => isOf(lot, id));
    const found = await findOpenLots(client, isRequested);

    for (const { id, quantity } of parts) {
      const unit = unitOfVersion(await client.require(designVersions, id));
      let missing = quantity ? quantityIn(quantity, unit) : Number.POSITIVE_INFINITY;
      const usable = inPickingOrder(found, missing);

      const candidates: Stock[] = [];
      for (const lot of usable) {
        const isWanted = quantity !== undefined || this.openQuantity(lot.record.version) > 0;
        if (!isWanted || !isOf(lot.record, id) || lot.record.unit !== unit) continue;
        if (!(await isLotMarked(client, lot.id))) candidates.push(this.stockOf(lot));
      }
      await requireSameSteps(client, candidates);

      for (const stock of candidates) {
        const wanted = quantity ? missing : this.openQuantity(stock.record.version);
        const taken = Math.min(stock.free, wanted);
        await this.take(stock, taken);
        missing -= taken;
      }
      if (quantity === undefined || missing === 0) continue;

      const problem = `your usable stock of ${await versionTitle(client, id)} is short by ${formatQuantity(missing, unit)}`;
      throw await shortageError(client, problem, await findOwnLots(client, (it) => isOf(it, id)));
    }

    if (this.items.length === 0) {
      throw await shortageError(
        client,
        "there is nothing to despatch",
        await findOwnLots(client, (it) => isRequested(it) && this.openQuantity(it.version) > 0),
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
    if (this.items.length === SHIPMENT_ITEMS_MAX) {
      throw new InputError(
        `a shipment has at most ${SHIPMENT_ITEMS_MAX} lots and units`,
        "Split the shipment.",
      );
    }

    if (this.lines === undefined) return { line: undefined, quantity: Quantity.of(wanted) };
    const open = this.openLines(version) ?? [];
    const hasToleranceLeft = (line: (typeof open)[number]) =>
      line.open + line.tolerance > 0 && version !== undefined && equalBytes(line.version, version);
    const next = open[0] ?? this.lines.find(hasToleranceLeft);
    if (next === undefined) {
      throw new InputError(
        `the order has no open line for ${formatQuantity(wanted, unit)} of these goods`,
        "Check the part and its revision. Despatch less, or agree on a change first.",
        "LINE_EXCEEDED",
      );
    }

    // DV-7: a tolerance is used only once no other line needs the goods.
    const tolerance = open.length > 1 ? 0 : next.tolerance;
    const quantity = Quantity.of(Math.min(wanted, next.open + tolerance));
    next.open -= quantity;
    return { line: next.line, quantity };
  }

  private async take(stock: Stock, wanted: number): Promise<void> {
    const { client } = this;
    const { version, unit, batch: batchId } = stock.record;
    for (let missing = wanted; missing > 0;) {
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

/** Among equally old goods, a lot of the right size needs no split. It is often that of a reversed despatch. */
function inPickingOrder(found: readonly Found<"lot", Lot>[], wanted: number) {
  const fits = (lot: Lot) => Number(lot.left === wanted);
  return found.toSorted(
    ({ record: a }, { record: b }) =>
      byExpiryThenAge(a, b) || fits(b) - fits(a) || Number(a.registeredAt - b.registeredAt),
  );
}

/** With an order and no selection, picks everything that the order still needs and that is in stock. */
export async function pickGoods(
  client: TaskClient,
  selection: Selection,
  order: PurchaseOrder | undefined,
): Promise<Pick<Picker, "items" | "goods">> {
  const { parts = [], lots: named = [], units: unitIds = [], serials } = selection;
  const namesOnlyBatch = named.length <= 1 && named[0]?.quantity === undefined && parts.length === 0;
  if (serials !== undefined && !namesOnlyBatch) {
    throw new InputError(
      "serial numbers must be of one batch",
      "Name at most one batch, without a quantity, and no parts.",
    );
  }

  const picker = new Picker(client, order);
  await picker.addUnits(unitIds);
  if (serials !== undefined) {
    await picker.addSerials(serials, named[0]);
  } else {
    for (const lot of named) await picker.addLot(lot);
  }
  if (parts.length > 0) {
    await picker.addParts(parts);
  } else if (order !== undefined && picker.items.length === 0) {
    await picker.addParts(order.lines.map((it) => ({ id: it.version })));
  }

  if (picker.items.length > 0) return picker;
  throw new InputError(
    "there is nothing to despatch",
    "Name parts, lots or units that you have, or an order with open lines.",
  );
}
