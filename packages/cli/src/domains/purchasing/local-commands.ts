import { creditNotes, purchaseOrders, recalls, shipments } from "@touchmark/state";
import { findOutsideDelivery, preferring, resolve, resolvePreferred } from "@touchmark/tasks/internal";
import { readCreditCharge, readReceiptCharge } from "@touchmark/tasks/internal/invoices";
import { findShipment } from "@touchmark/tasks/internal/purchasing";
import { commands } from "../../session/command.ts";
import { documentCommand } from "../../session/document-command.ts";
import { exportCommand } from "../invoices/invoice-export.ts";

const packingSlip = documentCommand(
  "shipment packing-slip <shipment>",
  {
    summary: "Save a shipment's packing slip or delivery note, or a purchase order, as PDF",
    argument: "The reference or id of the shipment or the purchase order",
    examples: ["shipment packing-slip DN-1 --as max"],
    usesParties: true,
  },
  async ({ deliveryNoteDocument, purchaseOrderDocument, shipmentPackingSlip }, client, name, parties) => {
    const order = async () =>
      purchaseOrderDocument(client, (await resolve(client, purchaseOrders, name)).id, parties);
    if (name.startsWith("pord1")) return await order();
    if (await findOutsideDelivery(client, name)) return await deliveryNoteDocument(client, name, parties);
    const slip = findShipment(client, name).then(({ id }) => shipmentPackingSlip(client, id, parties));
    return await preferring(slip, order);
  },
);

const notices = documentCommand(
  "shipment delivery notices <recall>",
  {
    summary: "Save a recall notice for each outside customer as PDF",
    argument: "The recall's reason or id",
    examples: ['shipment delivery notices "Cracks under load" --as mia'],
    usesParties: true,
  },
  async ({ recallNotices }, client, name, parties) =>
    recallNotices(client, (await resolve(client, recalls, name)).id, parties),
);

const receiptExport = exportCommand(
  "shipment export <shipment>",
  {
    summary: "Export what a receipt charged, as an EN 16931 UBL invoice",
    argument: "The shipment's reference or id",
    examples: ["shipment export DN-1 --parties parties.yaml --out invoice.xml --as max"],
  },
  async ({ client }, name) =>
    readReceiptCharge(
      client,
      (await resolvePreferred(client, shipments, name, (it) => it.status === "RECEIVED")).id,
    ),
);

const creditExport = exportCommand(
  "purchase credit export <credit>",
  {
    summary: "Export a credit note as EN 16931 UBL",
    argument: "The credit note's reference or id",
    examples: ["purchase credit export CN-1 --parties parties.yaml --out credit.xml --as max"],
  },
  async ({ client }, name) => readCreditCharge(client, (await resolve(client, creditNotes, name)).id),
);

export const addCommands = commands(packingSlip, notices, receiptExport, creditExport);
