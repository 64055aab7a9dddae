import { type Id, idToText } from "@touchmark/core";
import { type PurchaseOrder, purchaseOrders, type Shipment, shipments } from "@touchmark/state";
import { createPurchase, despatchShipment, hasDifferences } from "@touchmark/tasks/purchasing";
import { ScanLine } from "lucide-preact";
import { SignedIn } from "../account/signed-in.tsx";
import { ParticipantName } from "../records/links.tsx";
import { RecordList } from "../records/record-list.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Badge, statusBadge } from "../ui/badge.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { capitalize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";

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

/** `of` is the id of a participant or a purchase order. */
export function ShipmentList({ of }: { readonly of: string }) {
  return (
    <RecordList
      label="Shipments"
      kind="ship"
      entity={shipments}
      filter={{ of }}
      compare={(a, b) => Number(b.despatchedAt - a.despatchedAt)}
      empty="No shipments yet."
      columns={[
        { header: "Shipment", cell: (it) => <a href={shipmentHref(it.id)}>{it.record.reference}</a> },
        { header: "From", cell: (it) => <ParticipantName id={it.record.sender} /> },
        { header: "To", cell: (it) => <ParticipantName id={it.record.receiver} /> },
        { header: "Despatched", cell: (it) => <Time value={it.record.despatchedAt} />, wideOnly: true },
        { header: "Status", cell: (it) => <ShipmentBadge shipment={it.record} /> },
      ]}
    />
  );
}

export function ShipmentsPage() {
  const actions = (
    <>
      <ButtonLink variant="primary" icon={ScanLine} href="/receive">
        Receive by scan
      </ButtonLink>
      <TaskButton task={despatchShipment} />
    </>
  );
  return (
    <Page title="Shipments" actions={actions}>
      <SignedIn to="see your shipments">{(me) => <ShipmentList of={me.idText} />}</SignedIn>
    </Page>
  );
}

export function PurchaseOrdersPage() {
  return (
    <Page title="Purchase orders" actions={<TaskButton task={createPurchase} variant="primary" />}>
      <SignedIn to="see your purchase orders">
        {(me) => (
          <RecordList
            label="Purchase orders"
            kind="pord"
            entity={purchaseOrders}
            filter={{ of: me.idText }}
            compare={(a, b) => Number(b.placedAt - a.placedAt)}
            empty="No purchase orders yet."
            columns={[
              {
                header: "Order",
                cell: (it) => (
                  <a href={`/purchase-orders/${idToText("pord", it.id)}`}>{it.record.reference}</a>
                ),
              },
              { header: "Buyer", cell: (it) => <ParticipantName id={it.record.buyer} /> },
              {
                header: "Supplier",
                cell: ({ record }) =>
                  record.supplier ? (
                    <ParticipantName id={record.supplier} />
                  ) : (
                    `${record.outsideSupplier} (outside)`
                  ),
              },
              { header: "Placed", cell: (it) => <Time value={it.record.placedAt} />, wideOnly: true },
              { header: "Status", cell: (it) => <StatusBadge status={it.record.status} /> },
            ]}
          />
        )}
      </SignedIn>
    </Page>
  );
}
