import { findShipment } from "@touchmark/tasks/internal/purchasing";
import { documentCommand } from "../session/document-command.ts";

export const addCommands = documentCommand(
  "shipment packing-slip <shipment>",
  {
    summary: "Save a shipment's packing slip as PDF",
    argument: "The shipment's reference or id",
    examples: ["shipment packing-slip DN-1 --as max"],
  },
  async ({ shipmentPackingSlip }, client, name) =>
    shipmentPackingSlip(client, (await findShipment(client, name)).id),
);
