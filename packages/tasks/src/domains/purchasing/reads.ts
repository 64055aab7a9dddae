import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  creditNotes,
  isPurchaseOpen,
  purchaseOrders,
  type Shipment,
  settledAmount,
  shipments,
} from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { type ShownState, shownState } from "../../declarations/state-rule.ts";
import { field } from "../../fields/field.ts";
import { resolvePreferred } from "../../records/names.ts";
import { findOutsideDelivery } from "../../records/production-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { ADJUSTMENT_TITLES, readCreditPage } from "../../shared/purchasing/credit-page.ts";
import { describePrice } from "../../shared/purchasing/prices.ts";
import { type DeliveryPage, findDelivery, readDeliveryPage } from "./delivery-lookup.ts";
import { findPackage, type Packing } from "./differences.ts";
import { describeContent } from "./packing.ts";
import { describeTotals, type PurchaseRow, readPurchasePage } from "./purchase-page.ts";
import { describeReturn, listRelatedShipments } from "./purchase-returns.ts";
import {
  findShipment,
  hasDifferences,
  itemRows,
  readPacking,
  readShipmentPage,
  SHIPMENT_STATUSES,
  type ShipmentPage,
  shipmentState,
} from "./shipment-page.ts";
import { ssccIn } from "./sscc.ts";
import { purchaseState } from "./states.ts";

const LINE_COLUMNS = tableColumns<PurchaseRow>((out) => ({
  line: out.integer("Line", (it) => it.line).wide(),
  part: out.text("Part", (it) => it.part).only("text", "csv", "json"),
  partLink: out
    .reference(
      "Part",
      "vers",
      (it) => it.version,
      (it) => it.part,
    )
    .only("web"),
  partName: out
    .text("Name", (it) => it.partName)
    .optional()
    .wide()
    .only("text", "web"),
  quantity: out.quantity("Quantity", (it) => [it.quantity, it.unit]),
  maxQuantity: out
    .quantity("Up to", (it) => (it.max === undefined ? undefined : [it.max, it.unit]))
    .optional(),
  price: out.text("Price", (it) => it.price).optional(),
  netAmount: out
    .outsideMoney(
      "Net amount",
      (it) => it.netAmount,
      (it) => it.currency,
    )
    .optional()
    .wide(),
  amount: out
    .outsideMoney(
      "Amount incl. VAT",
      (it) => it.amount,
      (it) => it.currency,
    )
    .optional()
    .wide(),
  currency: out.currency((it) => it.currency.code),
  dueAt: out.time("Due", (it) => it.dueAt),
}));

async function readDifferences(client: TaskClient, id: Id<"pord">) {
  const differs = (it: Shipment) => it.order !== undefined && equalBytes(it.order, id) && hasDifferences(it);
  const { items, next } = await listRelatedShipments(client, idToText("pord", id));
  const claimed = items.filter((it) => differs(it.record)).map((it) => it.id);
  const proven = claimed.length === 0 ? [] : await client.getMany(shipments, claimed);
  return {
    differing: proven.filter((it) => it !== undefined).filter(differs),
    hasMoreShipments: next !== undefined,
  };
}

export const showPurchase = read({
  name: "purchase.show",
  summary: "Show a purchase order, and what has been delivered",
  examples: ["PO1001 --as mia"],
  input: {
    purchase: subjectField(purchaseOrders, "The buyer's reference, or the order's id", (client, text) =>
      resolvePreferred(client, purchaseOrders, text, isPurchaseOpen),
    ),
  },
  async load(client, { purchase: id }) {
    return { id, ...(await readPurchasePage(client, id)), ...(await readDifferences(client, id)) };
  },
  isProven: true,
  proofNote: "The node could leave out shipments with differences.",
  title: (it) => `Purchase order ${it.order.reference}`,
  description: (it) => `Ordered by ${it.buyer} from ${it.supplier}`,
  output: (out) => ({
    ...out.record(purchaseOrders, ({ id, order }) => ({ id, record: order })),
    reference: out.text("Reference", (it) => it.order.reference).only("text"),
    status: out.state(purchaseState, (it) => it.order),
    buyer: out.participant("Buyer", (it) => it.order.buyer),
    supplier: out.participant("Supplier", (it) => it.order.supplier ?? it.supplier),
    total: out
      .outsideMoney(
        "Total incl. VAT",
        (it) => it.total,
        (it) => it.currency,
      )
      .only("text", "json"),
    currency: out.currency((it) => it.currency.code),
    prices: out.text("Prices", (it) => it.order.hiddenPrices && "hidden from validators"),
    placedAt: out.time("Placed", (it) => it.order.placedAt),
    payment: out.text("Payment", (it) => it.payment),
    lines: out
      .table(
        "Lines",
        ({ rows, returns }) => rows.map((row) => ({ ...row, hasReturns: returns.items.length > 0 })),
        (row) => ({
          ...LINE_COLUMNS,
          quantity: row.quantity("Ordered", (it) => [it.quantity, it.unit]),
          // Only four columns fit on a phone.
          price: row
            .text("Price", (it) => it.price)
            .optional()
            .wide(),
          inTransit: row
            .quantity("In transit", (it) => (it.inTransit > 0 ? [it.inTransit, it.unit] : undefined))
            .optional()
            .wide(),
          received: row.quantity("Received", (it) => [it.received, it.unit]),
          returned: row
            .quantity("Returned", (it) => (it.returned > 0 ? [it.returned, it.unit] : undefined))
            .optional(),
          stillDue: row
            .quantity("Still due", (it) => (it.hasReturns ? [it.outstanding, it.unit] : undefined))
            .optional()
            .wide(),
        }),
      )
      .note((it) => describeTotals(it, it.returns.items.length > 0)),
    returns: out
      .table(
        "Returns",
        ({ returns, rows }) =>
          returns.items.length > 0
            ? returns.items.map((item) => ({ ...item, part: rows[item.line]?.part }))
            : undefined,
        (row) => ({
          shipment: row.reference(
            "Return",
            "ship",
            (it) => it.shipment.id,
            (it) => it.shipment.record.reference,
          ),
          endedAt: row.time("Accepted", (it) => it.shipment.record.endedAt).wide(),
          line: row.integer("Line", (it) => it.line + 1).wide(),
          part: row.text("Part", (it) => it.part).wide(),
          quantity: row.quantity("Quantity", (it) => [it.quantity, it.unit]),
          reason: row.text("Reason", describeReturn),
        }),
      )
      .note(({ returns }) =>
        returns.items.some((it) => !it.reopens)
          ? "The quantities in a change of this order exclude the goods that are not to be delivered again."
          : undefined,
      ),
    proposal: out
      .table(
        "Proposed lines",
        (it) => it.proposal?.rows,
        () => LINE_COLUMNS,
      )
      .note(
        ({ proposal: it, returns }) =>
          it && `${it.by} proposes a change. ${describeTotals(it, returns.items.length > 0)}`,
      ),
    warnings: out.warnings(({ differing, hasMoreShipments, returns }) => [
      returns.warning,
      ...differing.map((it) => `Shipment ${it.reference} was received with differences.`),
      hasMoreShipments &&
        "Not all shipments were checked for differences. See the order's list of shipments.",
    ]),
  }),
});

/** Every pallet, or the scanned one with its cases. */
function packagesOf({ packing, sscc }: { readonly packing: Packing; readonly sscc: string | undefined }) {
  const scanned = findPackage(packing, sscc)?.pallet;
  const pallets = scanned ? [scanned] : packing.pallets;
  return [
    ...pallets.map((it) => ({ ...it, kind: "pallet", cases: it.cases.length })),
    ...(scanned?.cases ?? []).map((it) => ({ ...it, kind: "case", cases: undefined })),
  ].map((it) => ({ ...it, contents: it.contents.map((content) => describeContent(packing.goods, content)) }));
}

const SCANNED_SHIPMENT = field.parsed<
  { readonly id: Id<"ship">; readonly sscc?: string | undefined } | string
>("Shipment", "The shipment's reference or id, or the SSCC of one of its pallets", {
  parse: async (text, { client }) =>
    (await findOutsideDelivery(client, text))?.note.reference ?? {
      id: (await findShipment(client, text)).id,
      sscc: ssccIn(text),
    },
});

/** It has either a member's shipment or a despatch to an outside partner. */
interface ShownShipment extends Partial<ShipmentPage> {
  readonly packing?: Packing & { readonly problem: string | undefined };
  readonly sscc?: string | undefined;
  readonly outside?: DeliveryPage;
}

interface ItemRow extends Omit<ReturnType<typeof itemRows>[number], "accepted" | "difference"> {
  readonly accepted?: number | undefined;
  readonly difference?: string | undefined;
  readonly returned?: number;
  readonly scrapped?: number;
  readonly offered?: number;
}

function itemsOf({ shipment, packing, outside }: ShownShipment): readonly ItemRow[] | undefined {
  if (shipment && packing) return itemRows(shipment, packing);
  return outside?.items.map((it, at) => ({
    ...it,
    item: at + 1,
    batch: it.number,
    sent: it.quantity,
    returned: it.returned - it.scrapped,
  }));
}

function deliveryState({ status, items }: DeliveryPage): ShownState {
  const isPartlyScrapped = status !== "SCRAPPED" && items.some((it) => it.scrapped > 0);
  return shownState(SHIPMENT_STATUSES, status, isPartlyScrapped ? ["Partly scrapped", "warning"] : undefined);
}

export const showShipment = read({
  name: "shipment.show",
  summary: "Show a shipment, or what a scanned pallet should hold",
  examples: ["DN-1 --as mia", '"(00)095299990000000019" --as mia'],
  input: { shipment: SCANNED_SHIPMENT.positional() },
  async load(client, { shipment }): Promise<ShownShipment> {
    if (typeof shipment === "string") {
      return { outside: await readDeliveryPage(client, await findDelivery(client, shipment)) };
    }
    const page = await readShipmentPage(client, shipment.id);
    return { ...page, sscc: shipment.sscc, packing: await readPacking(client, page.shipment) };
  },
  isProven: true,
  proofNote: "The contents of pallets are the sender's own statement.",
  title: (it) => `Shipment ${(it.shipment ?? it.outside?.note)?.reference}`,
  description: (it) => (it.outside ? `To ${it.outside.receiver}` : `From ${it.sender} to ${it.receiver}`),
  output: (out) => ({
    id: out.id("shipment", "ship", (it) => it.id).only("text", "csv", "json"),
    record: out.raw(shipments.value, (it) => it.shipment),
    reference: out
      .text("Reference", (it) => (it.shipment ?? it.outside?.note)?.reference)
      .only("text", "json"),
    status: out.derivedState(SHIPMENT_STATUSES, ({ shipment, outside }) =>
      shipment ? shipmentState.of(shipment) : outside && deliveryState(outside),
    ),
    sender: out.participant("Sender", (it) => (it.shipment ?? it.outside?.note)?.sender),
    receiver: out.participant("Receiver", (it) => (it.shipment ?? it.outside)?.receiver),
    purchase: out.reference("Purchase order", "pord", (it) => it.shipment?.order),
    customerOrder: out.text("Customer's order", (it) => it.outside?.customerOrder),
    subcontract: out.text("Subcontracted step", (it) => it.outside?.subcontract),
    link: out.text("Link", (it) => it.outside?.link).only("text", "json"),
    price: out.price("Price incl. VAT", (it) => it.price).only("text", "web"),
    credit: out.text("Credit incl. VAT", (it) => it.credit).only("text", "web"),
    adjusts: out.reference("Original shipment", "ship", (it) => it.shipment?.adjusts?.shipment),
    purpose: out.text("Purpose", ({ shipment }) => {
      const it = shipment?.adjusts;
      return it && `${ADJUSTMENT_TITLES[it.purpose]} that shipment: ${it.reason}`;
    }),
    adjusted: out.texts("Later changes", (it) => it.adjusted),
    despatchedAt: out.time("Despatched", (it) => it.shipment?.despatchedAt ?? it.outside?.note.sentAt),
    deadline: out.time("Deadline", ({ shipment: it }) => (it?.endedAt ? undefined : it?.until)),
    endedAt: out.time("Ended", (it) => it.shipment?.endedAt),
    limits: out.texts("Limits", (it) => it.limits),
    warnings: out.warnings((it) => [...((it.outside ?? it).warnings ?? []), it.packing?.problem]),
    carriers: out
      .table(
        "Carriers",
        (it) => it.shipment?.handovers,
        (row) => ({
          carrier: row.participant("Carrier", (it) => it.carrier),
          since: row.time("From", (it) => it.at),
        }),
      )
      .only("text", "web", "json")
      .at("aside"),
    goods: out
      .table("Items", itemsOf, (row) => ({
        item: row.integer("Item", (it) => it.item).wide(),
        part: row.text("Part", (it) => it.part),
        batchNumber: row.text("Batch", (it) => it.batch),
        sent: row.quantity("Sent", (it) => [it.sent, it.unit]),
        accepted: row
          .quantity("Accepted", (it) => (it.accepted === undefined ? undefined : [it.accepted, it.unit]))
          .optional(),
        difference: row.text("Difference", (it) => it.difference).optional(),
        returned: row
          .quantity("Taken back", (it) => (it.returned ? [it.returned, it.unit] : undefined))
          .optional(),
        scrappedQuantity: row
          .quantity("Scrapped", (it) => (it.scrapped ? [it.scrapped, it.unit] : undefined))
          .optional(),
        offered: row.quantity("Offered", (it) => (it.offered ? [it.offered, it.unit] : undefined)).optional(),
      }))
      .note((it) =>
        it.shipment?.status === "RECEIVED"
          ? "The sender sees this receipt, and is notified of missing or damaged goods."
          : undefined,
      )
      .at("top"),
    packages: out.table(
      "Pallets as sent",
      ({ packing, sscc }) => packing && packagesOf({ packing, sscc }),
      (row) => ({
        sscc: row.text("SSCC", (it) => it.sscc),
        kind: row.text("Kind", (it) => it.kind).only("text", "csv", "json"),
        contents: row.texts("Contents", (it) => it.contents),
        cases: row.integer("Cases", (it) => it.cases).wide(),
      }),
    ),
    arePackagesProven: out.flag("Packages proven", () => false).only("json"),
  }),
});

export const showCreditNote = read({
  name: "purchase.credit.show",
  summary: "Show a credit note, and how it is settled",
  examples: ["RMA-1 --as mia"],
  input: { creditNote: subjectField(creditNotes, "The credit note's reference or id") },
  load: (client, { creditNote }) => readCreditPage(client, creditNote),
  isProven: true,
  title: (it) => `Credit note ${it.note.reference}`,
  output: (out) => ({
    ...out.record(creditNotes, ({ id, note }) => ({ id, record: note })),
    supplier: out.participant("Supplier", (it) => it.note.supplier),
    buyer: out.participant("Buyer", (it) => it.note.buyer),
    purchase: out.reference("Purchase order", "pord", (it) => it.note.purchase),
    shipment: out.reference("Shipment", "ship", (it) => it.note.shipment),
    reason: out.text("Reason", (it) => it.note.reason),
    issuedAt: out.time("Issued", (it) => it.note.issuedAt),
    currency: out.currency((it) => it.currency.code),
    total: out.outsideMoney(
      "Total incl. VAT",
      (it) => it.total,
      (it) => it.currency,
    ),
    invoice: out.reference("Invoice", "inv", (it) => it.note.invoice),
    deducted: out.moneyIn((it) => it.note.currency)(
      "Deducted from the invoice",
      (it) => it.note.deducted || undefined,
    ),
    covered: out.moneyIn((it) => it.note.currency)(
      "Paid towards the invoice",
      (it) => it.note.covered || undefined,
    ),
    refund: out.moneyIn((it) => it.note.currency)("Refund", (it) => it.note.refunded || undefined),
    lines: out.table(
      "Lines",
      (it) => it.rows,
      (row) => ({
        part: row.text("Part", (it) => it.part),
        quantity: row.quantity("Quantity", (it) => [it.quantity, it.unit]),
        price: row.text("Price", (it) => it.price && describePrice(it.price, it.currency, it.unit)),
        amount: row.outsideMoney(
          "Amount incl. VAT",
          (it) => it.amount,
          (it) => it.currency,
        ),
        currency: row.currency((it) => it.currency.code),
      }),
      "This is a price reduction.",
    ),
  }),
});

export const creditNoteList = entityList(creditNotes, {
  title: "Credit notes",
  roles: { any: "All", buyer: "Received", supplier: "Issued by you" },
  columns: (out) => ({
    reference: out.text("Credit note", (it) => it.record.reference),
    supplier: out.participant("Supplier", (it) => it.record.supplier),
    buyer: out.participant("Buyer", (it) => it.record.buyer),
    // With payment outside the ledger, the prices can be hidden and the currency unknown.
    amount: out.moneyIn((it) => it.record.currency)(
      "On the ledger",
      ({ record: it }) => settledAmount(it) || undefined,
    ),
    currency: out.currency((it) => it.record.currency),
    reason: out.text("Reason", (it) => it.record.reason).wide(),
    issued: out.time("Issued", (it) => it.record.issuedAt).wide(),
  }),
});

export const purchaseList = entityList(purchaseOrders, {
  title: "Purchase orders",
  roles: { any: "All", buyer: "Buying", supplier: "Supplying" },
  columns: (out) => ({
    reference: out.text("Order", (it) => it.record.reference),
    status: out.state(purchaseState, (it) => it.record),
    buyer: out.participant("Buyer", (it) => it.record.buyer).wide(),
    supplier: out.participant("Supplier", ({ record: it }) => it.supplier ?? "Outside the network"),
    placed: out.time("Placed", (it) => it.record.placedAt).wide(),
  }),
});

export const shipmentList = entityList(shipments, {
  title: "Shipments",
  roles: { any: "All", receiver: "Incoming", sender: "Outgoing" },
  columns: (out) => ({
    reference: out.text("Shipment", (it) => it.record.reference),
    status: out.state(shipmentState, (it) => it.record),
    sender: out.participant("From", (it) => it.record.sender),
    receiver: out.participant("To", (it) => it.record.receiver),
    despatched: out.time("Despatched", (it) => it.record.despatchedAt).wide(),
  }),
});
