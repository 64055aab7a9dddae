import { bytesToHex, type Digest, type Id, idToText } from "@touchmark/core";
import { shipments } from "@touchmark/state";
import {
  cancelPurchase,
  closePurchase,
  confirmPurchase,
  createPurchase,
  creditNoteList,
  describePartner,
  purchaseList,
  receiveShipment,
  shipmentList,
} from "@touchmark/tasks/internal/purchasing";
import { ClipboardList, PackageCheck, ReceiptText } from "lucide-preact";
import { Read, useRead } from "../../account/reads.tsx";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { readListing } from "../../records/listing.ts";
import { useIsPermitted } from "../../tasks/permission.ts";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { PartnerText } from "../../ui/partner-text.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";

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

export function ReceiveButton({
  href = "/receive",
  isReturn,
}: {
  readonly href?: string;
  readonly isReturn?: boolean;
}) {
  if (!useIsPermitted()(receiveShipment)) return null;
  return (
    <ButtonLink variant={isReturn ? undefined : "primary"} icon={PackageCheck} href={href}>
      {isReturn ? "Receive a return" : receiveShipment.title}
    </ButtonLink>
  );
}

export const CreditNotesPage = listPage({
  ...declaredList(creditNoteList),
  searchHint: "Reference",
  empty: { icon: ReceiptText, title: "No credit notes yet" },
});

function OutsideSupplier({ reference }: { readonly reference: Digest }) {
  const load = useRead((client) => describePartner(client, reference), [bytesToHex(reference)]);
  return <PartnerText text={valueOfLoad(load) ?? ""} />;
}

export const PurchaseOrdersPage = listPage({
  ...declaredList(purchaseList, {
    cells: {
      supplier: ({ record: { outsideSupplier: it } }, declared) =>
        it ? <OutsideSupplier reference={it} /> : declared,
    },
  }),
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
