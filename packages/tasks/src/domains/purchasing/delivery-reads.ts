import { bytesToHex } from "@touchmark/core";
import { recalls } from "@touchmark/state";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { STILL_SPREADING } from "../../records/recall-spread.ts";
import { PartnerList } from "../../shared/files/partner-list.ts";
import { type DeliveryRow, quantityBack, recalledDeliveries } from "./delivery-lookup.ts";

export const listPartners = read({
  name: "purchase.partner.list",
  summary: "List your suppliers and customers outside the network",
  examples: ["--as mia"],
  input: {},
  async load(client) {
    const { all, isLocked } = await PartnerList.read(client);
    return { all, isLocked };
  },
  isProven: true,
  proofNote: "The names are your company's own, and nobody has checked them.",
  output: (out) => ({
    items: out.table(
      "Outside partners",
      (it) => it.all,
      (row) => ({
        name: row.text("Name", (it) => it.name),
        contact: row.text("Contact", (it) => it.contact),
        partnerNumber: row.integer("Number", (it) => it.number),
        reference: row.text("Reference", (it) => bytesToHex(it.reference)).only("csv", "json"),
      }),
      "You have no outside partners.",
    ),
  }),
});

const CUSTOMER_COLUMNS = tableColumns<DeliveryRow>((out) => ({
  delivery: out.text("Delivery", (it) => it.note.reference),
  customer: out.text("Customer", (it) => it.customer),
  customerOrder: out.text("Order", (it) => it.note.customerOrder).wide(),
  contact: out.text("Contact", (it) => it.contact).only("csv", "json"),
  link: out.text("Link", (it) => it.link).only("csv", "json"),
}));

const GOODS_COLUMNS = tableColumns<DeliveryRow>((out) => ({
  part: out.text("Part", (it) => it.part).wide(),
  batchNumber: out.text("Batch", (it) => it.number).wide(),
  sent: out.quantity("Sent", (it) => [it.quantity, it.unit]),
  returned: out
    .quantity("Returned", (it) => (quantityBack(it) > 0 ? [quantityBack(it), it.unit] : undefined))
    .optional(),
  reversed: out
    .quantity("Reversed", (it) => (it.reversed > 0 ? [it.reversed, it.unit] : undefined))
    .optional(),
  scrappedQuantity: out
    .quantity("Scrapped", (it) => (it.scrapped > 0 ? [it.scrapped, it.unit] : undefined))
    .optional(),
  offered: out.quantity("Offered", (it) => (it.offered > 0 ? [it.offered, it.unit] : undefined)).optional(),
  lot: out.reference("Lot", "lot", (it) => it.lot).only("csv", "json"),
}));

export const listRecalledDeliveries = read({
  name: "shipment.delivery.recalled",
  summary: "List the outside customers that got recalled goods from you",
  examples: ['"Cracks under load" --as mia'],
  input: { recall: subjectField(recalls, "The recall's reason or id") },
  load: (client, { recall }) => recalledDeliveries(client, recall),
  isProven: true,
  proofNote: "The node reports which despatches were reversed.",
  output: (out) => ({
    items: out.table(
      "Outside customers",
      (it) => it.rows,
      () => ({ ...CUSTOMER_COLUMNS, ...GOODS_COLUMNS }),
      "The recall has reached none of your outside deliveries.",
    ),
    warnings: out.warnings((it) => [it.gap, it.record.isSpreading && STILL_SPREADING]),
  }),
});
