import { idToText } from "@touchmark/core";
import { shipments } from "@touchmark/state";
import { formatDeadline } from "@touchmark/tasks";
import {
  describeContent,
  findPackage,
  findShipment,
  itemRows,
  readPacking,
  readShipmentPage,
  ssccIn,
} from "@touchmark/tasks/purchasing";
import { command } from "../session/command.ts";
import { documentCommand } from "../session/document-command.ts";
import { recordJson } from "../terminal/output.ts";

export const addShipmentShow = command("shipment show <shipment>", {
  summary: "Show a shipment, or what a scanned pallet should hold",
  examples: ["shipment show DN-1 --as mia", 'shipment show "(00)095299990000000019" --as mia'],
  argument: "The shipment's reference or id, or the SSCC of one of its pallets",
  csv: ["items", "packages"],
}).onRead(async ({ client, out, session }, name: string) => {
  const { id } = await findShipment(client, name);
  const { shipment, sender, receiver, carriers, limits, warnings } = await readShipmentPage(client, id);
  const packing = await readPacking(client, shipment);
  if (packing.problem !== undefined) client.warn(packing.problem);
  const scanned = findPackage(packing, ssccIn(name))?.pallet;
  const packages = (scanned ? [scanned, ...scanned.cases] : packing.pallets).map((it) => ({
    sscc: it.sscc,
    kind: "cases" in it ? "pallet" : "case",
    contents: it.contents.map((content) => describeContent(packing.goods, content)).join("; "),
  }));
  if (session.isJson)
    return out.record({
      ...recordJson(shipments, { id, record: shipment }),
      isProven: true,
      packages,
      arePackagesProven: false,
      warnings,
    });
  const { reference, status, order, endedAt } = shipment;
  out.record({
    shipment: idToText("ship", id),
    reference,
    status,
    sender,
    receiver,
    "purchase order": order && out.id("pord", order),
    despatched: formatDeadline(shipment.despatchedAt),
    [endedAt === undefined ? "deadline" : "ended"]: formatDeadline(endedAt ?? shipment.until),
    carriers: carriers.join("; ") || undefined,
    limits: limits.join("; ") || undefined,
  });
  out.note(...warnings, "");
  const outcome = status === "RECEIVED" ? ["accepted", "difference"] : [];
  out.list(["item", "part", "batch", "sent", ...outcome], itemRows(shipment, packing), "", {
    table: "items",
  });
  out.note("");
  out.list(["sscc", "kind", "contents"], packages, "No pallets are listed.", { table: "packages" });
  out.note("");
  out.verification(true);
});

export const addPackingSlip = documentCommand(
  "shipment packing-slip <shipment>",
  {
    summary: "Save a shipment's packing slip as PDF",
    argument: "The shipment's reference or id",
    examples: ["shipment packing-slip DN-1 --as max"],
  },
  async ({ shipmentPackingSlip }, client, name) =>
    shipmentPackingSlip(client, (await findShipment(client, name)).id),
);
