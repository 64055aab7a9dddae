import { type Id, idToText } from "@touchmark/core";
import { shipments } from "@touchmark/state";
import {
  cancelPurchase,
  closePurchase,
  confirmPurchase,
  createPurchase,
  creditNoteList,
  despatchShipment,
  purchaseList,
  shipmentList,
} from "@touchmark/tasks/internal/purchasing";
import { ClipboardList, ReceiptText, ScanLine, Truck } from "lucide-preact";
import { Read } from "../account/reads.tsx";
import { declaredList } from "../lists/declared-list.ts";
import { listPage } from "../lists/record-list.tsx";
import { readListing } from "../records/listing.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";

export function shipmentHref(id: Id<"ship">): string {
  return `/shipments/${idToText("ship", id)}`;
}

const SHIPMENTS = declaredList(shipmentList);

/** `of` is the id of a purchase order. */
export function ShipmentList({ of }: { readonly of: string }) {
  return (
    <Card title="Shipments">
      <Read live read={({ api }) => readListing(api, shipments, { of })} inputs={[of]}>
        {({ rows }) => (
          <PagedTable
            label="Shipments"
            columns={SHIPMENTS.columns}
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
  ...SHIPMENTS,
  actions: () => (
    <>
      <ButtonLink variant="primary" icon={ScanLine} href="/receive">
        Receive by scan
      </ButtonLink>
      <TaskButton task={despatchShipment} />
      <ButtonLink href="/outside">Outside the network</ButtonLink>
    </>
  ),
  searchHint: "Reference",
  empty: { icon: Truck, title: "No shipments yet" },
});

export const CreditNotesPage = listPage({
  ...declaredList(creditNoteList),
  searchHint: "Reference",
  empty: { icon: ReceiptText, title: "No credit notes yet" },
});

export const PurchaseOrdersPage = listPage({
  ...declaredList(purchaseList),
  actions: () => (
    <>
      <TaskButton task={createPurchase} variant="primary" />
      <ButtonLink href="/credit-notes">Credit notes</ButtonLink>
    </>
  ),
  searchHint: "Order number",
  isProven: true,
  bulkTasks: [confirmPurchase, closePurchase, cancelPurchase],
  empty: { icon: ClipboardList, title: "No purchase orders yet" },
});
