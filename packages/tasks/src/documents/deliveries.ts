/** The documents for customers outside the network. */
import { InputError } from "@touchmark/client";
import { formatMeasurement, shortId, timeToText } from "@touchmark/client/text";
import { bytesToKey, type Id, must } from "@touchmark/core";
import { PartnerList } from "../files/partner-list.ts";
import {
  type DeliveryRow,
  deliveryRows,
  findDelivery,
  recalledDeliveries,
} from "../purchasing/delivery-lookup.ts";
import { participantName } from "../records/names.ts";
import { STILL_SPREADING } from "../records/recall-spread.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { PrintedDocument } from "./pdf.ts";

/** The rows must have one customer. */
async function contentsFor(client: TaskClient, partners: PartnerList, rows: readonly DeliveryRow[]) {
  const { note, partner } = must(rows[0], "a delivered item");
  const { name, contact, number } = must(partners.get(partner), "the customer");
  const columns = [
    { label: "Delivery note", width: 0.18 },
    { label: "Your order", width: 0.18 },
    { label: "Part", width: 0.3 },
    { label: "Batch", width: 0.18 },
    { label: "Quantity", width: 0.16, isNumber: true },
  ];
  const cells = rows.map((it) => [
    it.note.reference,
    it.note.customerOrder ?? "",
    it.part,
    it.number,
    formatMeasurement(it.quantity - it.returned, it.unit),
  ]);
  return {
    // Different names can give the same file name, so the number stays.
    customer: `${name.replaceAll(/[^\p{L}\d]+/gu, "-")}-${number}`,
    parties: { From: [await participantName(client, note.sender)], To: [name, ...contact.split("\n")] },
    tables: [{ columns, rows: cells }],
    notes: [
      ...new Set(
        rows.flatMap((it) =>
          it.link ? [`Certificates and current recalls of ${it.note.reference}:`, it.link] : [],
        ),
      ),
    ],
  };
}

export async function deliveryNoteDocument(client: TaskClient, reference: string): Promise<PrintedDocument> {
  const delivery = await findDelivery(client, reference);
  return {
    ...(await contentsFor(client, await PartnerList.read(client), await deliveryRows(client, [delivery]))),
    title: "Delivery note",
    fileName: `delivery-note-${reference.replace(/[^\w-]/g, "_")}.pdf`,
    facts: { Number: reference, Sent: timeToText(delivery.note.sentAt) },
  };
}

/** One notice for each outside customer, with only that customer's deliveries. */
export async function recallNotices(
  client: TaskClient,
  recall: Id<"rcll">,
): Promise<readonly PrintedDocument[]> {
  const { record, rows, gap } = await recalledDeliveries(client, recall);
  if (gap !== undefined) client.warn(gap);
  if (record.status !== "OPEN" || rows.length === 0)
    throw new InputError(
      "the recall applies to none of your outside deliveries",
      "No notice is needed unless it is still spreading.",
      "NOT_FOUND",
    );
  if (record.isSpreading) client.warn(STILL_SPREADING);
  const partners = await PartnerList.read(client);
  const notices: PrintedDocument[] = [];
  for (const own of Map.groupBy(rows, (it) => bytesToKey(it.partner)).values()) {
    const { customer, ...contents } = await contentsFor(client, partners, own);
    notices.push({
      ...contents,
      title: "Recall notice",
      fileName: `recall-${shortId("rcll", recall)}-${customer}.pdf`,
      facts: { Reason: record.reason, Opened: timeToText(record.openedAt) },
    });
  }
  return notices;
}
