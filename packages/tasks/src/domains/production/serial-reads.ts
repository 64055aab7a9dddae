/** Serialised items, which look the same whether the ledger holds them as pieces or as units. */
import { listSerialStock, type SerialItem } from "@touchmark/api";
import { formatDate } from "@touchmark/client/text";
import { must } from "@touchmark/core";
import type { Badges } from "../../declarations/output.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { PERIOD_FIELDS, pageFields, statusField } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { partField } from "../../fields/version.ts";
import { withItemNames } from "../../records/lot-items.ts";
import { participantName } from "../../records/names.ts";
import { collectPages } from "../../records/pages.ts";
import { resolveSerial, serialReference } from "../../records/serial-lookup.ts";
import { describeWarning, readWarnings, warningsOf } from "../../records/warnings.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { PartnerList } from "../../shared/files/partner-list.ts";

const ROWS = { default: 50, max: 100_000 };

const STATUSES: Badges<SerialItem["status"]> = {
  IN_STOCK: ["In stock", "success"],
  OFFERED: ["Offered", "info"],
  QUARANTINED: ["In quarantine", "warning"],
  BLOCKED: ["Blocked", "danger"],
  IN_TRANSIT: ["In transit", "info"],
  DELIVERED: ["Delivered", "neutral"],
  USED: ["Used in production", "neutral"],
  WRITTEN_OFF: ["Written off", "neutral"],
  UNACCOUNTED: ["Unaccounted for", "danger"],
  UNKNOWN: ["No longer in stock", "neutral"],
};

/** Adds the names of the part and the customer, and the warnings. */
export async function nameSerials(client: TaskClient, items: readonly SerialItem[]) {
  const partners = items.some((it) => it.outsideCustomer) ? await PartnerList.read(client) : undefined;
  const warnings = await readWarnings(client.api, [...new Set(items.map((it) => it.record))]);
  const names = new Map<string | undefined, string>();
  for (const { customer } of items) {
    if (customer && !names.has(customer.join())) {
      names.set(customer.join(), await participantName(client, customer));
    }
  }
  return await withItemNames(
    client,
    items.map((it) => ({
      ...it,
      material: "",
      customerName: it.outsideCustomer
        ? partners?.describe(it.outsideCustomer)
        : names.get(it.customer?.join()),
      warnings: warningsOf(warnings, [it.record]).map(describeWarning),
    })),
  );
}
export type NamedSerial = Awaited<ReturnType<typeof nameSerials>>[number];

/** For example "Delivered to mia, delivery note DN-1, 2026-03-31". */
export function describeSerialStatus({
  status,
  customerName,
  deliveryNote,
  receivedAt,
  despatchedAt,
}: NamedSerial): string {
  const time = receivedAt ?? despatchedAt;
  return [
    STATUSES[status][0] + (customerName ? ` to ${customerName}` : ""),
    deliveryNote && `delivery note ${deliveryNote}`,
    time && formatDate(time),
  ]
    .filter(Boolean)
    .join(", ");
}

export const SERIAL_COLUMNS = tableColumns<NamedSerial>((out) => ({
  serial: out.text("Serial number", (it) => it.serial).otherwise("(unavailable)"),
  part: out.reference(
    "Part",
    "vers",
    (it) => it.version,
    (it) => it.item,
  ),
  partName: out.text("Part name", (it) => it.item).only("csv", "json"),
  batchNumber: out.text("Batch", (it) => it.batchNumber).wide(),
  maker: out.participant("Maker", (it) => it.maker).wide(),
  status: out.status(STATUSES, (it) => it.status),
  warnings: out.texts("Warnings", (it) => it.warnings).optional(),
  reference: out.text("Reference", serialReference).only("csv", "json"),
}));

export const listSerials = read({
  name: "production.serial.list",
  summary: "List your products that have serial numbers",
  examples: ["--as mia"],
  input: {
    part: partField({
      hint: "Only this part in any revision, and the suppliers' parts mapped to it",
    }).optional(),
    status: statusField(Object.keys(STATUSES)),
    ...PERIOD_FIELDS,
    ...pageFields("items", ROWS.default, ROWS.max),
  },
  async load(client, { limit, cursor, ...filter }) {
    const query = { owner: await client.me(), ...filter, signal: client.signal };
    const { items, next } = await collectPages(
      (page) => client.api.call(listSerialStock, { ...query, ...page }),
      { limit, after: cursor },
    );
    return { items: await nameSerials(client, items), next };
  },
  isProven: false,
  output: (out) => ({
    items: out.table(
      "Products",
      (it) => it.items,
      () => SERIAL_COLUMNS,
      "You have no such stock with serial numbers.",
    ),
    ...out.page((it) => it),
  }),
});

export const showSerial = read({
  name: "production.serial.show",
  summary: "Show where a serial number is, or who received it",
  details: "It covers the items that you made or received, and ends at your direct customer.",
  examples: ["PIN-002 --as mia"],
  input: {
    serial: field
      .text("Serial number", "If several items have it, write PART/SERIAL or BATCH/SERIAL")
      .positional(),
  },
  load: async (client, { serial }) =>
    must((await nameSerials(client, [await resolveSerial(client, serial)]))[0], "the item"),
  isProven: false,
  hints: (it) => [suggest("production.trace", serialReference(it))],
  output: (out) => ({
    ...SERIAL_COLUMNS,
    customer: out.participant("Customer", (it) => it.customer ?? it.customerName),
    customerName: out.text("Customer name", (it) => it.customerName).only("json"),
    deliveryNote: out.text("Delivery note", (it) => it.deliveryNote),
    shipment: out.reference("Shipment", "ship", (it) => it.shipment).only("json"),
    despatchedAt: out.time("Despatched", (it) => it.despatchedAt),
    receivedAt: out.time("Received", (it) => it.receivedAt),
    usedIn: out.anyReference("Used in", (it) => it.usedIn),
  }),
});
