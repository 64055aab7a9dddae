/** Reads the bill and the stock from which a job's lots are chosen. */

import { type NamedMeasurement, shortId } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import {
  acceptedBy,
  type BillLines,
  batches,
  findImbalance,
  isResolved,
  type Lot,
  type LotQuantities,
  lots,
  type Order,
  partLine,
  partMappings,
  partSources,
  recallMarkIndexes,
  recallMarks,
  versionsOfLine,
} from "@touchmark/state";
import { addRevisions, type NamedLine, nameLines, readBillLines } from "../../records/bill-lines.ts";
import { requireActingAs, requireStatus } from "../../records/checks.ts";
import { ownerOf } from "../../records/design-lookup.ts";
import type { Found } from "../../records/names.ts";
import { findMine } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { planConsumption, planReservations, type Stock } from "./job-materials.ts";
import { isLotMarked } from "./lot-recalls.ts";

export type StockLot = Found<"lot", Lot> & {
  /** Also true for blocked material. Only the maker may choose such a lot. */
  readonly isRecalled: boolean;
};

/** The lines of the version's bill that lots meet. */
export async function readLotLines(client: TaskClient, version: Id<"vers">): Promise<readonly NamedLine[]> {
  const lines = await readBillLines(client, version);
  return await nameLines(
    client,
    lines.filter((it) => !it.isInstalled),
  );
}

async function isResolvedOn(client: TaskClient, id: Id<"lot">, recall: Id<"rcll">): Promise<boolean> {
  const subject = { kind: "lot", id } as const;
  const index = await client.get(recallMarkIndexes, { recall, subject });
  return index !== undefined && isResolved((await client.get(recallMarks, { subject, index }))?.decision);
}

/** The caller's open, unexpired lots that meet a condition. It omits those of failed batches, unless resolved (QU-4). */
export async function findOpenLots(client: TaskClient, where: (lot: Lot) => boolean) {
  const isUsable = (it: Lot, me: Id<"acct">) =>
    equalBytes(it.owner, me) &&
    it.status === "OPEN" &&
    (it.bestBefore === undefined || it.bestBefore > client.now()) &&
    where(it);
  const found: Found<"lot", Lot>[] = [];
  for (const candidate of await findMine(client, lots, isUsable)) {
    const batch = candidate.record.batch && (await client.get(batches, candidate.record.batch));
    if (batch?.failure === undefined || (await isResolvedOn(client, candidate.id, batch.failure))) {
      found.push(candidate);
    }
  }
  return found;
}

/** The caller's open, unexpired lots that these lines accept. Without lines, a job can use any. */
export async function stockLots(client: TaskClient, lines: BillLines): Promise<readonly StockLot[]> {
  const isInBill = acceptedBy(lines);
  const stock: StockLot[] = [];
  for (const openLot of await findOpenLots(client, (lot) => lines.length === 0 || isInBill(lot))) {
    stock.push({ ...openLot, isRecalled: await isLotMarked(client, openLot.id) });
  }
  return stock;
}

/** The lots that may be chosen automatically. They include the suppliers' versions of the caller's parts. */
async function usableLots(client: TaskClient, lines: BillLines): Promise<readonly StockLot[]> {
  if (lines.length === 0) return [];
  const wanted = [...lines];
  for (const part of lines.flatMap(versionsOfLine)) {
    for (const source of (await getIfReadable(client, partSources, part)) ?? []) {
      if (source.kind === "version") wanted.push(partLine(source.version, 1));
    }
  }
  return (await stockLots(client, wanted)).filter((it) => !it.isRecalled);
}

/** Adds the parts that the lots stand for in this version's bill. Only the bill's owner can read its mappings. */
async function withMappings(
  client: TaskClient,
  id: Id<"vers">,
  stocks: readonly Stock[],
): Promise<readonly Stock[]> {
  if (stocks.every((it) => it.version === undefined)) return stocks;
  const owner = await ownerOf(client, id);
  const parts = new Map<string, Id<"vers"> | undefined>();
  for (const { version } of stocks) {
    if (version !== undefined && !parts.has(bytesToKey(version))) {
      parts.set(bytesToKey(version), await getIfReadable(client, partMappings, { owner, version }));
    }
  }
  return stocks.map((it) => ({ ...it, mapped: it.version && parts.get(bytesToKey(it.version)) }));
}

function freeStock({ id, record }: Found<"lot", Lot>): Stock {
  return { ...record, lot: id, quantity: record.left - record.reserved };
}

/** DV-3: an escrow order cannot use its maker's own batch if that has a deviation. */
async function isFitForEscrow(client: TaskClient, { batch, owner }: Lot): Promise<boolean> {
  const record = batch && (await client.get(batches, batch));
  return !(record?.hasDeviation && equalBytes(record.maker, owner));
}

/** The lots for `output` base units of a version: the named ones, and the caller's stock for the other lines. */
export async function lotsToReserve(
  client: TaskClient,
  version: Id<"vers">,
  output: number,
  named: readonly Id<"lot">[] = [],
  order?: Order,
): Promise<LotQuantities> {
  const chosen: Stock[] = [];
  for (const id of named) {
    const record = await client.require(lots, id);
    await requireActingAs(client, [record.owner], `use lot ${shortId("lot", id)}`);
    requireStatus(`lot ${shortId("lot", id)}`, record.status, ["OPEN"], "Choose another lot.");
    chosen.push(freeStock({ id, record }));
  }

  const allStock = async () => {
    const open = await findOpenLots(client, (it) => it.version !== undefined);
    return await withMappings(client, version, [...chosen, ...open.map(freeStock)]);
  };
  const lines = await addRevisions(client, await readLotLines(client, version), allStock, order?.placedAt);

  const owned: Stock[] = [];
  for (const lot of await usableLots(client, lines)) {
    if (order === undefined || (await isFitForEscrow(client, lot.record))) owned.push(freeStock(lot));
  }

  return planReservations(lines, output, {
    chosen: await withMappings(client, version, chosen),
    owned: await withMappings(client, version, owned),
  });
}

async function billAndSupplies(client: TaskClient, version: Id<"vers">, reserved: LotQuantities) {
  const stocks: Stock[] = [];
  for (const { lot, quantity } of reserved) {
    if (quantity > 0) stocks.push({ ...(await client.require(lots, lot)), lot, quantity });
  }
  const supplies = await withMappings(client, version, stocks);
  const lines = await addRevisions(client, await readLotLines(client, version), () => supplies);
  return { lines, supplies };
}

/** How much of the reserved lots `output` base units of a version consume. */
export async function lotsToConsume(
  client: TaskClient,
  version: Id<"vers">,
  output: number,
  reserved: LotQuantities,
  used: readonly NamedMeasurement[] = [],
): Promise<LotQuantities> {
  const { lines, supplies } = await billAndSupplies(client, version, reserved);
  return planConsumption(lines, output, { reserved: supplies, used });
}

/** BM-6: whether `output` base units of a version may consume exactly these lots. */
export async function meetsBill(
  client: TaskClient,
  version: Id<"vers">,
  output: number,
  consumed: LotQuantities,
) {
  const { lines, supplies } = await billAndSupplies(client, version, consumed);
  return lines.length === 0 || findImbalance(lines, supplies, output) === undefined;
}
