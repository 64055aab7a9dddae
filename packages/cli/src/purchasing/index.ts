import { creditNotes, recalls, shipments } from "@touchmark/state";
import { findOutsideDelivery, resolve, resolvePreferred } from "@touchmark/tasks/internal";
import { readCreditCharge, readReceiptCharge } from "@touchmark/tasks/internal/invoices";
import { findShipment } from "@touchmark/tasks/internal/purchasing";
import { exportCommand } from "../invoices/invoice-export.ts";
import { commands } from "../session/command.ts";
import { documentCommand } from "../session/document-command.ts";

const packingSlip = documentCommand(
  "shipment packing-slip <shipment>",
  {
    summary: "Save a shipment's packing slip or delivery note as PDF",
    argument: "The shipment's reference or id",
    examples: ["shipment packing-slip DN-1 --as max"],
  },
  async ({ deliveryNoteDocument, shipmentPackingSlip }, client, name) =>
    (await findOutsideDelivery(client, name))
      ? deliveryNoteDocument(client, name)
      : shipmentPackingSlip(client, (await findShipment(client, name)).id),
);

const notices = documentCommand(
  "shipment delivery notices <recall>",
  {
    summary: "Save a recall notice for each outside customer as PDF",
    argument: "The recall's reason or id",
    examples: ['shipment delivery notices "Cracks under load" --as mia'],
  },
  async ({ recallNotices }, client, name) => recallNotices(client, (await resolve(client, recalls, name)).id),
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
