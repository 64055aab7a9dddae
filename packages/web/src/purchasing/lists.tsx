import { type Id, idToText } from "@touchmark/core";
import { type PurchaseOrder, purchaseOrders, type Shipment, shipments } from "@touchmark/state";
import {
  cancelPurchase,
  closePurchase,
  confirmPurchase,
  createPurchase,
  despatchShipment,
  hasDifferences,
} from "@touchmark/tasks/purchasing";
import { ClipboardList, ScanLine, Truck } from "lucide-preact";
import { Read } from "../account/reads.tsx";
import { columnsOf } from "../lists/columns.tsx";
import { ANY } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { StaffTaskButton } from "../lists/staff-task-button.tsx";
import { ParticipantName } from "../records/links.tsx";
import { readListing } from "../records/listing.ts";
import { Badge, statusBadge } from "../ui/badge.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { capitalize } from "../ui/text.ts";

export const StatusBadge = statusBadge<PurchaseOrder["status"] | Shipment["status"]>({
  PLACED: ["Not confirmed", "warning"],
  CONFIRMED: ["Confirmed", "info"],
  COMPLETED: ["Completed", "success"],
  CLOSED: ["Closed", "neutral"],
  CANCELLED: ["Cancelled", "neutral"],
  IN_TRANSIT: ["In transit", "info"],
  QUARANTINED: ["In quarantine", "danger"],
  RECEIVED: ["Received", "success"],
  TAKEN_BACK: ["Taken back", "neutral"],
});

export function ShipmentBadge({ shipment }: { readonly shipment: Shipment }) {
  if (hasDifferences(shipment)) return <Badge tone="warning">Differences found</Badge>;
  return <StatusBadge status={shipment.status} />;
}

export function shipmentHref(id: Id<"ship">): string {
  return `/shipments/${idToText("ship", id)}`;
}

/** A phone hides the columns in `wideOnly`. */
export function textColumns(
  names: readonly string[],
  wideOnly: readonly string[],
): Column<Readonly<Record<string, string>>>[] {
  return names.map((name) => ({
    header: capitalize(name),
    cell: (row) => <bdi>{row[name]}</bdi>,
    wideOnly: wideOnly.includes(name),
  }));
}

const [ship, order] = [columnsOf(shipments), columnsOf(purchaseOrders)];

const SHIPMENT_COLUMNS = [
  ship.link("Shipment", (it) => it.reference),
  { ...ship.party("From", (it) => it.sender), wideOnly: false },
  { ...ship.party("To", (it) => it.receiver), wideOnly: false },
  ship.time("Despatched", (it) => it.despatchedAt),
  ship.status((it) => <ShipmentBadge shipment={it} />),
];

/** `of` is the id of a purchase order. */
export function ShipmentList({ of }: { readonly of: string }) {
  return (
    <Card>
      <Read live read={({ api }) => readListing(api, shipments, { of })} inputs={[of]}>
        {({ rows }) => (
          <PagedTable
            label="Shipments"
            columns={SHIPMENT_COLUMNS}
            rows={rows.toSorted((a, b) => Number(b.record.despatchedAt - a.record.despatchedAt))}
            keyOf={(it) => idToText("ship", it.id)}
            empty="No shipments yet."
          />
        )}
      </Read>
    </Card>
  );
}

export const ShipmentsPage = listPage({
  entity: shipments,
  title: "Shipments",
  actions: () => (
    <>
      <ButtonLink variant="primary" icon={ScanLine} href="/receive">
        Receive by scan
      </ButtonLink>
      <StaffTaskButton task={despatchShipment} />
    </>
  ),
  searchHint: "Reference",
  roles: { [ANY]: "All", receiver: "Incoming", sender: "Outgoing" },
  badge: StatusBadge,
  columns: SHIPMENT_COLUMNS,
  empty: { icon: Truck, title: "No shipments yet" },
});

export const PurchaseOrdersPage = listPage({
  entity: purchaseOrders,
  title: "Purchase orders",
  actions: () => <StaffTaskButton task={createPurchase} variant="primary" />,
  searchHint: "Order number",
  roles: { [ANY]: "All", buyer: "Buying", supplier: "Supplying" },
  badge: StatusBadge,
  columns: [
    order.link("Order", (it) => it.reference),
    order.party("Buyer", (it) => it.buyer),
    {
      header: "Supplier",
      cell: ({ record }) =>
        record.supplier ? <ParticipantName id={record.supplier} /> : `${record.outsideSupplier} (outside)`,
    },
    order.time("Placed", (it) => it.placedAt),
    order.status((it) => <StatusBadge status={it.status} />),
  ],
  isProven: true,
  bulkTasks: [confirmPurchase, closePurchase, cancelPurchase],
  empty: { icon: ClipboardList, title: "No purchase orders yet" },
});
