import { recalls } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { findShipment } from "@touchmark/tasks/internal/purchasing";
import { commands } from "../session/command.ts";
import { documentCommand } from "../session/document-command.ts";

const packingSlip = documentCommand(
  "shipment packing-slip <shipment>",
  {
    summary: "Save a shipment's packing slip as PDF",
    argument: "The shipment's reference or id",
    examples: ["shipment packing-slip DN-1 --as max"],
  },
  async ({ shipmentPackingSlip }, client, name) =>
    shipmentPackingSlip(client, (await findShipment(client, name)).id),
);

const deliveryNote = documentCommand(
  "shipment delivery note <delivery>",
  {
    summary: "Save an outside customer's delivery note as PDF",
    argument: "Your number for the delivery",
    examples: ["shipment delivery note DN-71 --as mia"],
  },
  ({ deliveryNoteDocument }, client, reference) => deliveryNoteDocument(client, reference),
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

export const addCommands = commands(packingSlip, deliveryNote, notices);
