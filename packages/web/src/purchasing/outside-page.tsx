/** A company's partners outside the network, and its deliveries to them. */
import * as purchasing from "@touchmark/tasks/internal/purchasing";
import { useState } from "preact/hooks";
import { ActionButton } from "../account/action-button.tsx";
import { Read } from "../account/reads.tsx";
import { StaffTaskButton } from "../lists/staff-task-button.tsx";
import { outputView } from "../reads/read-view.tsx";
import { DocumentButton } from "../records/document-button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";

const { listDeliveries, listPartners } = purchasing;

function DeliveryActions({ delivery, link }: { readonly delivery: string; readonly link: string }) {
  return (
    <div class="row entry">
      <a href={link}>{delivery}</a>
      <DocumentButton
        title="Delivery note"
        read={(it, client) => it.deliveryNoteDocument(client, delivery)}
      />
      <StaffTaskButton task={purchasing.takeBackDelivery} fixed={{ delivery }} />
      <StaffTaskButton task={purchasing.offerDelivery} fixed={{ delivery }} />
      <StaffTaskButton task={purchasing.replaceDeliveryLink} fixed={{ delivery }} />
    </div>
  );
}

export function OutsidePage() {
  const [unlocks, setUnlocks] = useState(0);
  const unlock = (
    <ActionButton
      title="Show names"
      success="Read the list again."
      run={async (client) => {
        await listPartners(client, {});
        setUnlocks(unlocks + 1);
      }}
    >
      Show names
    </ActionButton>
  );
  return (
    <Page
      title="Outside the network"
      description="Suppliers and customers that are not members. Only your company can read their names."
      actions={
        <>
          <StaffTaskButton task={purchasing.createDelivery} variant="primary" />
          <StaffTaskButton task={purchasing.setPartner} />
        </>
      }
    >
      <Read live read={(client) => listPartners(client, {})} inputs={[unlocks]}>
        {(data) => outputView(listPartners, data, "items", data.isLocked && unlock)}
      </Read>
      <Read live read={(client) => listDeliveries(client, {})} inputs={[unlocks]}>
        {(data) => (
          <>
            {outputView(listDeliveries, data, "items")}
            {outputView(listDeliveries, data, "warnings")}
            {data.rows.length > 0 && (
              <Card title="Links and returns">
                {[...new Map(data.rows.map((it) => [it.note.reference, it.link]))].map(([delivery, link]) => (
                  <DeliveryActions key={delivery} delivery={delivery} link={link} />
                ))}
              </Card>
            )}
          </>
        )}
      </Read>
    </Page>
  );
}
