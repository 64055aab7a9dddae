import { type BatchTotals, getBatchTotals, listLotReceipts } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { lotGtin } from "@touchmark/client/light";
import { quantityText, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import { batchDetails, batches, isImplicitJob, jobs, lots } from "@touchmark/state";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { readerOf, subjectField, unlessUnindexed } from "../../declarations/read-fields.ts";
import { withItemNames } from "../../records/lot-items.ts";
import { namedLots, resolveOwnOrAnyLot } from "../../records/production-names.ts";
import { describeWarning, readWarnings } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { PartnerList } from "../../shared/files/partner-list.ts";
import { BATCH_STATUSES, lotCautions, lotState, quantityAtHand, shownLotStatus, totalsOf } from "./lists.ts";
import { batchNumberOf } from "./stock-changes.ts";
import { readMissingPieces } from "./unaccounted.ts";
import {
  readBatches,
  readWholeBatch,
  reportedBatchesOf,
  UNCHECKED_WARNING,
  type WholeBatch,
} from "./whole-batch.ts";

/** Each takes a request. The batch's trace has all deliveries. */
const DELIVERIES_MAX = 8;

async function readReceipts(client: TaskClient, received: readonly Id<"lot">[], owner: Id<"acct">) {
  const { api, signal } = client;
  const pages = await Promise.all(
    received.slice(0, DELIVERIES_MAX).map((lot) => api.call(listLotReceipts, { owner, lot, signal })),
  );
  const items = [...new Map(pages.flatMap((it) => it.items).map((it) => [JSON.stringify(it), it])).values()];
  const isComplete = received.length <= DELIVERIES_MAX && pages.every((it) => it.isComplete);

  const reader = items.some((it) => it.outsideSupplier) && (await readerOf(client));
  const partners = reader && equalBytes(reader, owner) ? await PartnerList.read(client) : undefined;
  const rows = items.map((it) => ({
    ...it,
    supplier: it.outsideSupplier
      ? (partners?.describe(it.outsideSupplier) ?? "Outside the network")
      : it.supplier,
  }));
  return { rows, isComplete, isLocked: partners?.isLocked === true };
}

/** What the batch consumed and has not returned, by input batch. Only its maker reads it. */
async function readInputs(client: TaskClient, batch: Id<"lot">) {
  const id = (await getIfReadable(client, batchDetails, batch))?.job;
  const job = id && (await getIfReadable(client, jobs, id));
  if (job === undefined) return undefined;

  const ids = job.lots.map((it) => it.lot);
  // A machine's job can make several batches, and has only the totals for all of them.
  const isOfJob = !isImplicitJob(job);
  const [records, reported] = await Promise.all([
    client.getMany(lots, ids),
    readBatches(client, job.maker, ids).catch(unlessUnindexed),
  ]);

  const used = job.lots.flatMap(({ lot, consumed }, at) => {
    const record = records[at];
    return record && consumed ? [{ id: lot, record, consumed }] : [];
  });
  const byBatch = Map.groupBy(used, (it) => reported?.get(idToText("lot", it.id))?.key ?? it);

  const rowOf = async (all: typeof used) => {
    const { id: lot, record } = must(all[0], "an input");
    const { version, class: material, unit } = record;
    const quantity = all.reduce((sum, it) => sum + it.consumed, 0);
    return { lot, version, material, unit, quantity, number: await batchNumberOf(client, record) };
  };
  const rows: Awaited<ReturnType<typeof rowOf>>[] = [];
  for (const all of byBatch.values()) rows.push(await rowOf(all));
  return { rows: await withItemNames(client, rows), isOfJob };
}

/** Anyone with the label reads the public part. Only the owner reads the stock. */
async function readLot(client: TaskClient, id: Id<"lot">) {
  const stock = await getIfReadable(client, lots, id);
  const whole: WholeBatch | undefined = stock && (await readWholeBatch(client, stock.owner, id));
  const received = whole?.entries.map((it) => it.id) ?? [id];

  const [lot, batch, label, warnings, receipts, inputs, reported] = await Promise.all([
    stock ?? client.require(namedLots, id),
    client.get(batches, stock?.batch ?? id),
    lotGtin(client, id).catch(ignoreDenial),
    readWarnings(client.api, [idToText("lot", id)]),
    stock && readReceipts(client, received, stock.owner).catch(unlessUnindexed),
    stock?.batch && readInputs(client, stock.batch).catch(ignoreDenial),
    stock &&
      client.api
        .call(getBatchTotals, { owner: stock.owner, lot: id, signal: client.signal })
        .catch(unlessUnindexed),
  ]);

  const hasOtherLots = whole?.stock.some((it) => !equalBytes(it.id, id));
  const hasMissingGoods = whole?.stock.some((it) => it.record.unaccounted !== undefined);
  const isUnchecked = whole
    ? whole.stock.some((it) => it.record.isUnchecked)
    : stock?.status === "QUARANTINED";
  return {
    id,
    stock,
    lot,
    batch,
    label,
    warnings,
    receipts,
    inputs,
    totals: reported?.totals,
    missingPieces: await readMissingPieces(client, whole?.stock ?? []),
    /** Absent unless the node has listed all of the batch's lots. */
    inStock: whole?.isComplete ? totalsOf(whole.stock.map((it) => it.record)) : undefined,
    /** Absent if this lot has all of the batch's stock, and none can be missing. */
    whole: hasOtherLots || hasMissingGoods || isUnchecked ? whole : undefined,
    isUnchecked,
    cautions: lotCautions(lot, warnings, client.now()),
  };
}

type LotPage = Awaited<ReturnType<typeof readLot>>;

function describeLeft({ stock, inStock, totals }: LotPage): string | undefined {
  if (stock === undefined) return undefined;
  if (inStock === undefined) return "in this lot alone, because the node cannot list the whole batch";
  const notes = [
    inStock.inTransit > 0 && `including ${quantityText(inStock.inTransit, stock.unit)} in transit`,
    inStock.status === "MIXED" && `including ${quantityText(inStock.held, stock.unit)} on hold`,
    totals === undefined && "the node cannot add up this batch's history",
  ];
  return notes.filter(Boolean).join("; ") || undefined;
}

const RECEIPT_COLUMNS = tableColumns<Awaited<ReturnType<typeof readReceipts>>["rows"][number]>((row) => ({
  supplier: row.participant("Supplier", (it) => it.supplier),
  purchase: row
    .reference(
      "Order",
      "pord",
      (it) => it.order?.id,
      (it) => it.order?.reference,
    )
    .optional(),
  reference: row.text("Order", (it) => it.order?.reference).only("json"),
  deliveryNote: row
    .text("Delivery note", (it) => it.deliveryNote)
    .only("text", "csv", "json")
    .optional(),
  shipment: row
    .reference(
      "Delivery note",
      "ship",
      (it) => it.shipment,
      (it) => it.deliveryNote,
    )
    .only("web", "json")
    .optional(),
  outsideNote: row
    .text("Delivery note", (it) => (it.shipment ? undefined : it.deliveryNote))
    .only("web")
    .optional(),
}));

function batchStatus({ stock, whole, inStock }: LotPage) {
  return whole && inStock ? inStock.status : stock && shownLotStatus(stock);
}

/** The lots of a batch expire together, so this lot decides even if another one holds the stock. */
function batchException(page: LotPage) {
  if (page.stock === undefined || batchStatus(page) !== "OPEN") return undefined;
  const { badge, isException } = lotState.of({ ...page.stock, status: "OPEN" });
  return isException ? badge : undefined;
}

/** The cautions that the state does not already show. */
function otherCautions(page: LotPage): string | undefined {
  const [label] = batchException(page) ?? [];
  return page.cautions.filter((it) => it !== label).join(", ") || undefined;
}

export const showLot = read({
  name: "production.lot.show",
  summary: "Show a whole batch, with its totals, its inputs and where you bought it",
  examples: ["LOT-2040 --as mia"],
  input: {
    lot: subjectField(lots, "The batch number, the material or a lot's id", (client, text) =>
      resolveOwnOrAnyLot(client, text, { batchesOf: reportedBatchesOf }),
    ),
  },
  load: (client, { lot }) => readLot(client, lot),
  isProven: true,
  proofNote: "Totals, deliveries, warnings and the list of lots come from the node.",
  output(out) {
    const total = (label: string, name: keyof BatchTotals) =>
      out.quantity(label, ({ stock, totals }) =>
        stock && totals?.[name] ? [totals[name], stock.unit] : undefined,
      );
    return {
      id: out.text("Lot", (it) => idToText("lot", it.id)).only("text", "json"),
      record: out.raw(lots.value, (it) => it.stock),
      status: out.status(BATCH_STATUSES, batchStatus, batchException).note((it) => otherCautions(it)),
      notes: out.notes("", (it) => [it.isUnchecked && UNCHECKED_WARNING]).at("top"),
      part: out.reference("Part", "vers", (it) => it.batch?.version),
      material: out.text("Material", (it) => (it.batch ? undefined : it.lot.class)),
      gtin: out.text("GTIN", (it) => it.label?.gtin),
      batchNumber: out.text("Batch", (it) => it.batch?.number || it.label?.batch),
      received: total("Received or made", "received"),
      reversed: total("Reversed", "reversed").note(() => "already deducted"),
      consumed: total("Used", "consumed"),
      converted: total("Turned into units", "converted"),
      despatched: total("Despatched", "despatched"),
      returned: total("Returned by customers", "returned"),
      sentBack: total("Returned to suppliers", "sentBack"),
      subcontracted: total("At subcontractors", "subcontracted"),
      lost: total("Written off", "lost").note(({ stock, totals }) =>
        stock && totals?.lostWhileMissing
          ? `including ${quantityText(totals.lostWhileMissing, stock.unit)} while missing`
          : undefined,
      ),
      unaccounted: out.quantity("Unaccounted for", ({ stock, inStock }) =>
        stock && inStock?.unaccounted ? [inStock.unaccounted, stock.unit] : undefined,
      ),
      missingSerials: out
        .list(
          (it) => it.missingPieces,
          (item) => item.text("Missing serial numbers", (it) => it.serials),
        )
        .only("text", "json"),
      left: out
        .quantity("Left", ({ stock, inStock }) => stock && [(inStock ?? stock).left, stock.unit])
        .note(describeLeft),
      reserved: out.quantity("Reserved for jobs", ({ stock, inStock }) =>
        stock && inStock?.reserved ? [inStock.reserved, stock.unit] : undefined,
      ),
      owner: out.participant("Owner", (it) => it.stock?.owner),
      programme: out.reference("Programme", "prog", (it) => it.stock?.programme),
      maker: out.participant("Maker", ({ batch }) =>
        batch?.origin === "imported" ? undefined : batch?.maker,
      ),
      recordedBy: out.participant("Recorded by", ({ batch }) =>
        batch?.origin === "imported" ? batch.maker : undefined,
      ),
      producers: out.list(
        (it) => (it.batch ? [] : it.lot.suppliers),
        (item) => item.participant("Produced by", (it) => it),
      ),
      verdict: out.text("Inspection", (it) => it.batch?.verdict).only("text", "json"),
      producedAt: out.time("Produced", (it) => it.lot.producedAt).only("text", "json"),
      bestBefore: out.time("Best before", (it) => it.lot.bestBefore).only("text", "json"),
      recycledContent: out.text("Recycled content", ({ lot }) =>
        lot.recycledBps ? formatShare(lot.recycledBps) : undefined,
      ),
      certificates: out
        .list(
          ({ lot }) => lot.certificates,
          (item) => item.reference("Certificates", "cert", (it) => it),
        )
        .only("text", "json"),
      boughtFrom: out
        .table(
          "Bought from",
          (it) => it.receipts?.rows,
          () => RECEIPT_COLUMNS,
        )
        .note((it) =>
          it.receipts?.isComplete === false ? "The batch's trace has further deliveries." : undefined,
        ),
      lotsInStock: out
        .table(
          "Lots of this batch",
          (it) => it.whole?.stock,
          (row) => ({
            lot: row.reference(
              "Lot",
              "lot",
              (it) => it.id,
              (it) => shortId("lot", it.id),
            ),
            quantity: row.quantity("Quantity", ({ record }) => [quantityAtHand(record), record.unit]),
            unaccounted: row
              .quantity("Unaccounted for", ({ record }) =>
                record.unaccounted ? [record.unaccounted, record.unit] : undefined,
              )
              .optional(),
            status: row.derivedState(lotState.badges, (it) => lotState.of(it.record)),
            registeredAt: row.time("Since", (it) => it.record.registeredAt).wide(),
          }),
        )
        .note((it) => (it.whole?.isComplete === false ? "These are only some of them." : undefined)),
      madeFrom: out
        .table(
          "Made from",
          (it) => it.inputs?.rows,
          (row) => ({
            item: row.text("Input", (it) => it.item),
            lot: row.reference(
              "Batch",
              "lot",
              (it) => it.lot,
              (it) => it.number || shortId("lot", it.lot),
            ),
            batchNumber: row.text("Batch", (it) => it.number).only("json"),
            quantity: row.quantity("Used", (it) => [it.quantity, it.unit]),
          }),
        )
        .note((it) =>
          it.inputs?.isOfJob ? "The totals of its job, which may have made other batches too." : undefined,
        ),
      warnings: out.warnings((it) => it.warnings.map(describeWarning)).only("text", "json"),
    };
  },
});
