/** A company's partners outside the network, and one despatch to such a partner. */
import { idToText } from "@touchmark/core";
import { quantityOutside } from "@touchmark/state";
import * as purchasing from "@touchmark/tasks/internal/purchasing";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { Read, useLiveRead } from "../../account/reads.tsx";
import { factsOf, outputView } from "../../reads/read-view.tsx";
import { LockedPartnerNames } from "../../records/partner-names.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Page, PendingPage } from "../../ui/page.tsx";
import { Redirect } from "../../ui/redirect.ts";
import { AddressedDocument } from "./addressed-document.tsx";
import { ReceiveButton } from "./lists.tsx";

const { listPartners, showShipment } = purchasing;
const BACK = { href: "/shipments", label: "Shipments" };

function Despatch({ reference }: { readonly reference: string }) {
  const load = useLiveRead(
    async (client) =>
      await purchasing.readDeliveryPage(client, await purchasing.findDelivery(client, reference)),
    [reference],
  );
  const title = `Shipment ${reference}`;
  if (load.status !== "done") return <PendingPage title={title} back={BACK} load={load} />;
  const outside = load.value;
  const delivery = reference;
  const data = { outside };
  const isOutside = outside.items.some((it) => quantityOutside(it) > 0);
  const receive = `/receive?${new URLSearchParams({ despatch: reference })}`;
  return (
    <Page
      title={title}
      badge={outputView(showShipment, data, "status")}
      description={showShipment.description?.(data)}
      back={BACK}
      actions={
        <>
          {isOutside && <ReceiveButton href={receive} isReturn={outside.subcontract === undefined} />}
          <AddressedDocument
            title="Delivery note"
            read={(it, client, parties) => it.deliveryNoteDocument(client, reference, parties)}
          />
          {isOutside && <TaskButton task={purchasing.reverseShipment} fixed={{ shipment: reference }} />}
        </>
      }
    >
      {outside.isNameLocked && <LockedPartnerNames onUnlock={load.reload} />}
      {outputView(showShipment, data, "warnings")}
      {outputView(
        showShipment,
        data,
        "goods",
        outside.items.map((it) => (
          <ButtonLink small href={`/trace/${idToText("lot", it.lot)}`}>
            Trace {it.number || it.part}
          </ButtonLink>
        )),
      )}
      <Card title="Details" details={factsOf(showShipment.outputs, data, ["status"])} />
      {outside.link && (
        <Card
          title="The receiver's link"
          description="It shows the certificates and recalls of these goods, without an account. The delivery note has it too."
        >
          <div class="row">
            <a href={outside.link}>Open the link</a>
            <TaskButton small task={purchasing.replaceDeliveryLink} fixed={{ delivery }} />
            {isOutside && <TaskButton small task={purchasing.offerDelivery} fixed={{ delivery }} />}
          </div>
        </Card>
      )}
    </Page>
  );
}

export function DespatchPage() {
  const { reference } = useLocation().query;
  return reference ? <Despatch reference={reference} /> : <Redirect to={BACK.href} />;
}

export function PartnersPage() {
  const [unlocks, setUnlocks] = useState(0);
  return (
    <Page
      title="Partners"
      description="Your suppliers and customers that are not members. Only your company can read their names."
      back={BACK}
      actions={<TaskButton task={purchasing.setPartner} variant="primary" />}
    >
      <Read live read={(client) => listPartners(client, {})} inputs={[unlocks]}>
        {(data) => (
          <>
            {data.isLocked && <LockedPartnerNames onUnlock={() => setUnlocks(unlocks + 1)} />}
            {outputView(listPartners, data, "items")}
          </>
        )}
      </Read>
    </Page>
  );
}
