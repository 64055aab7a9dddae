/** A company's partners outside the network, and its deliveries to them. */
import { must } from "@touchmark/core";
import { quantityOutside } from "@touchmark/state";
import * as purchasing from "@touchmark/tasks/internal/purchasing";
import { useState } from "preact/hooks";
import { Read } from "../account/reads.tsx";
import { outputView } from "../reads/read-view.tsx";
import { DocumentButton } from "../records/document-button.tsx";
import { LockedPartnerNames } from "../records/partner-names.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Disclosure } from "../ui/disclosure.tsx";
import { Page } from "../ui/page.tsx";

const { listDeliveries, listPartners } = purchasing;

type DeliveryRows = Awaited<ReturnType<typeof listDeliveries>>["rows"];

/** The rows are the items of one delivery. */
function DeliveryActions({ rows }: { readonly rows: DeliveryRows }) {
  const { note, customer, link } = must(rows[0], "a delivered item");
  const delivery = note.reference;
  return (
    <Disclosure summary={`${delivery} to ${customer}`}>
      <div class="row disclosed">
        <a href={link}>The customer's link</a>
        <DocumentButton
          title="Delivery note"
          read={(it, client) => it.deliveryNoteDocument(client, delivery)}
        />
        {rows.some((it) => quantityOutside(it) > 0) && (
          <>
            <TaskButton task={purchasing.takeBackDelivery} fixed={{ delivery }} />
            <TaskButton task={purchasing.offerDelivery} fixed={{ delivery }} />
          </>
        )}
        <TaskButton task={purchasing.replaceDeliveryLink} fixed={{ delivery }} />
      </div>
    </Disclosure>
  );
}

export function OutsidePage() {
  const [unlocks, setUnlocks] = useState(0);
  return (
    <Page
      title="Outside the network"
      description="Suppliers and customers that are not members. Only your company can read their names."
      actions={
        <>
          <TaskButton task={purchasing.createDelivery} variant="primary" />
          <TaskButton task={purchasing.setPartner} />
        </>
      }
    >
      <Read live read={(client) => listPartners(client, {})} inputs={[unlocks]}>
        {(data) => (
          <>
            {data.isLocked && <LockedPartnerNames onUnlock={() => setUnlocks(unlocks + 1)} />}
            {outputView(listPartners, data, "items")}
          </>
        )}
      </Read>
      <Read live read={(client) => listDeliveries(client, {})} inputs={[unlocks]}>
        {(data) => (
          <>
            {outputView(listDeliveries, data, "items")}
            {outputView(listDeliveries, data, "warnings")}
            {data.rows.length > 0 && (
              <Card
                title="Links and returns"
                description="A customer's link shows its certificates and recalls, without an account."
              >
                {[...Map.groupBy(data.rows, (it) => it.note.reference)].map(([delivery, rows]) => (
                  <DeliveryActions key={delivery} rows={rows} />
                ))}
              </Card>
            )}
          </>
        )}
      </Read>
    </Page>
  );
}
