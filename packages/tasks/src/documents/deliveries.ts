/** The documents for customers outside the network. */
import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { bytesToKey, type Id, must } from "@touchmark/core";
import type { Parties } from "@touchmark/standards/parties";
import { PartnerList } from "../files/partner-list.ts";
import {
  type DeliveryRow,
  deliveryRows,
  findDelivery,
  isOutstanding,
  quantityBack,
  recalledDeliveries,
} from "../purchasing/delivery-lookup.ts";
import { STILL_SPREADING } from "../records/recall-spread.ts";
import type { TaskClient } from "../runtime/client.ts";
import { formatDay } from "../runtime/summary.ts";
import { memberAddress, withPartName } from "./names.ts";
import type { PrintedDocument } from "./pdf.ts";
import { sentGoodsTable } from "./sent-goods.ts";

/** The rows must have one customer. */
async function contentsFor(
  client: TaskClient,
  partners: PartnerList,
  rows: readonly DeliveryRow[],
  parties: Parties | undefined,
) {
  const { note, partner } = must(rows[0], "a delivered item");
  const { name, contact, number } = must(partners.get(partner), "the customer");
  const columns = [
    { label: "Delivery note", width: 0.18 },
    { label: "Your order", width: 0.18 },
    { label: "Part", width: 0.3 },
    { label: "Batch", width: 0.18 },
  ];
  const goods = rows.map(async (it) => ({
    ...it,
    cells: [
      it.note.reference,
      it.note.customerOrder ?? "",
      await withPartName(client, it.part, it.version),
      it.number,
    ],
    sent: it.quantity,
    returned: quantityBack(it),
  }));
  return {
    // Different names can give the same file name, so the number stays.
    customer: `${name.replaceAll(/[^\p{L}\d]+/gu, "-")}-${number}`,
    parties: { From: await memberAddress(client, note.sender, parties), To: [name, ...contact.split("\n")] },
    tables: [sentGoodsTable(columns, await Promise.all(goods))],
    notes: [
      ...new Set(
        rows.flatMap((it) =>
          it.link ? [`Certificates and current recalls of ${it.note.reference}:`, it.link] : [],
        ),
      ),
    ],
  };
}

export async function deliveryNoteDocument(
  client: TaskClient,
  reference: string,
  parties?: Parties,
): Promise<PrintedDocument> {
  const delivery = await findDelivery(client, reference);
  const partners = await PartnerList.read(client);
  const rows = await deliveryRows(client, [delivery]);

  return {
    ...(await contentsFor(client, partners, rows, parties)),
    title: "Delivery note",
    fileName: `delivery-note-${reference.replace(/[^\w-]/g, "_")}.pdf`,
    facts: { Number: reference, Sent: formatDay(delivery.note.sentAt) },
  };
}

/** One notice for each outside customer that still has recalled goods, with only that customer's deliveries. */
export async function recallNotices(
  client: TaskClient,
  recall: Id<"rcll">,
  parties?: Parties,
): Promise<readonly PrintedDocument[]> {
  const { record, rows, gap } = await recalledDeliveries(client, recall);
  if (gap !== undefined) client.warn(gap);
  const customers = [...Map.groupBy(rows, (it) => bytesToKey(it.partner)).values()].filter((own) =>
    own.some(isOutstanding),
  );
  if (record.status !== "OPEN" || customers.length === 0) {
    throw new InputError(
      "none of your outside customers has goods of this recall",
      "No notice is needed unless it is still spreading.",
      "NOT_FOUND",
    );
  }
  if (record.isSpreading) client.warn(STILL_SPREADING);
  const partners = await PartnerList.read(client);
  const notices: PrintedDocument[] = [];
  for (const own of customers) {
    const { customer, ...contents } = await contentsFor(client, partners, own, parties);
    notices.push({
      ...contents,
      title: "Recall notice",
      fileName: `recall-${shortId("rcll", recall)}-${customer}.pdf`,
      facts: { Reason: record.reason, Opened: formatDay(record.openedAt) },
    });
  }
  return notices;
}
