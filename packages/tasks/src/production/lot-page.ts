import { listLotReceipts } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { formatShare } from "@touchmark/client/files";
import { lotGtin } from "@touchmark/client/light";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { batches, type Lot, lots } from "@touchmark/state";
import { PartnerList } from "../files/partner-list.ts";
import { tableColumns } from "../reads/output-kinds.ts";
import { read } from "../reads/read.ts";
import { readerOf, subjectField, unlessUnindexed } from "../reads/read-fields.ts";
import { namedLots, resolveAnyLot } from "../records/production-names.ts";
import { describeWarning, readWarnings } from "../records/warnings.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { LOT_STATUSES, lotCaution, shownLotStatus } from "./lists.ts";

async function readReceipts(client: TaskClient, lot: Id<"lot">, owner: Id<"acct">) {
  const { items, isComplete } = await client.api.call(listLotReceipts, { owner, lot, signal: client.signal });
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

/** Anyone with the label reads the public part. Only the owner reads the stock. */
async function readLot(client: TaskClient, id: Id<"lot">) {
  const stock = await getIfReadable(client, lots, id);
  const [lot, batch, label, warnings, receipts] = await Promise.all([
    stock ?? client.require(namedLots, id),
    client.get(batches, stock?.batch ?? id),
    lotGtin(client, id).catch(ignoreDenial),
    readWarnings(client.api, [idToText("lot", id)]),
    stock && readReceipts(client, id, stock.owner).catch(unlessUnindexed),
  ]);
  return {
    id,
    stock,
    lot,
    batch,
    label,
    warnings,
    receipts,
    caution: lotCaution(lot, warnings, client.now()),
  };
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

export const showLot = read({
  name: "production.lot.show",
  summary: "Show a lot, what is left of it and where you bought it",
  examples: ["LOT-2040 --as mia"],
  input: { lot: subjectField(lots, "The lot's batch number, material or id", resolveAnyLot) },
  load: (client, { lot }) => readLot(client, lot),
  isProven: true,
  proofNote: "Deliveries and warnings come from the node.",
  output(out) {
    const ifAny = (label: string, select: (lot: Lot) => number | undefined) =>
      out
        .quantity(label, ({ stock }) => {
          const value = stock && select(stock);
          return stock && value ? [value, stock.unit] : undefined;
        })
        .only("text", "web");
    return {
      id: out.text("Lot", (it) => idToText("lot", it.id)).only("text", "json"),
      record: out.raw(lots.value, (it) => it.stock),
      status: out.status(LOT_STATUSES, (it) => it.stock && shownLotStatus(it.stock)).note((it) => it.caution),
      part: out.reference("Part", "vers", (it) => it.batch?.version),
      material: out.text("Material", (it) => (it.batch ? undefined : it.lot.class)),
      gtin: out.text("GTIN", (it) => it.label?.gtin),
      batchNumber: out.text("Batch", (it) => it.batch?.number || it.label?.batch),
      left: out.quantity("Quantity", ({ stock }) => stock && [stock.left, stock.unit]),
      registered: ifAny("Originally", (it) => (it.left === it.registered ? undefined : it.registered)),
      reserved: ifAny("Reserved for jobs", (it) => it.reserved),
      consumed: ifAny("Used", (it) => it.consumed),
      moved: ifAny("Moved to other lots", (it) => it.moved),
      lost: ifAny("Written off", (it) => it.lost),
      reversed: ifAny("Reversed", (it) => it.reversed),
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
          it.receipts?.isComplete === false ? "The lot's trace has further deliveries." : undefined,
        ),
      warnings: out.warnings((it) => it.warnings.map(describeWarning)).only("text", "json"),
    };
  },
});
