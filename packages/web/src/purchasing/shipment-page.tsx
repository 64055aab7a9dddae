import { idToText } from "@touchmark/core";
import { shipments } from "@touchmark/state";
import { tasksIn } from "@touchmark/tasks";
import * as purchasing from "@touchmark/tasks/purchasing";
import { ScanLine } from "lucide-preact";
import { useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { cached } from "../records/cache.ts";
import { parseId, recordHref } from "../records/ids.ts";
import { CopyableId } from "../records/links.tsx";
import { isMe } from "../records/own-records.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { lines } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import { Time } from "../ui/time.tsx";
import { PrintLabels } from "../units/print-labels.tsx";
import { ShipmentBadge, shipmentHref, textColumns } from "./lists.tsx";

export const BACK = { href: "/shipments", label: "Shipments" };
const TASKS = tasksIn(purchasing);

/** The shipment in the page's address. Its packing list never changes, so it is downloaded once. */
export function useShipment() {
  const [idText, me] = [useRoute().params["shipment"], useMe()];
  return useLiveRead(async (client) => {
    const page = await purchasing.readShipmentPage(client, parseId("ship", idText));
    const { shipment } = page;
    const packing = await cached(client, `packing ${idText}`, () => purchasing.readPacking(client, shipment));
    const canScan =
      isMe(me, shipment.receiver) && purchasing.isUnderway(shipment) && packing.pallets.length > 0;
    return { ...page, packing, canScan };
  });
}

export function ShipmentPage() {
  const load = useShipment();
  if (load.status !== "done") return <PendingPage title="Shipment" back={BACK} load={load} />;
  const { id, shipment, sender, receiver, carriers, limits, warnings, packing, canScan } = load.value;
  const { reference, status, order, endedAt } = shipment;
  const outcome = status === "RECEIVED" ? ["accepted", "difference"] : [];
  const actions = (
    <>
      {canScan && (
        <ButtonLink variant="primary" icon={ScanLine} href={`${shipmentHref(id)}/receive`}>
          Receive by scan
        </ButtonLink>
      )}
      {packing.pallets.length > 0 && <PrintLabels shipment={idToText("ship", id)} />}
      <RecordTasks tasks={TASKS} entity={shipments} id={id} record={shipment} />
    </>
  );
  return (
    <Page
      title={`Shipment ${reference}`}
      badge={<ShipmentBadge shipment={shipment} />}
      description={`From ${sender} to ${receiver}`}
      back={BACK}
      actions={actions}
    >
      {warnings.length > 0 && <Notice tone="warning">{lines(warnings)}</Notice>}
      {packing.problem && <Notice tone="warning">{packing.problem}</Notice>}
      <Card title="Items">
        <PagedTable
          label="Items"
          columns={textColumns(
            ["item", "part", "batch", "sent", ...outcome],
            outcome.length > 0 ? ["item", "batch"] : [],
          )}
          rows={purchasing.itemRows(shipment, packing)}
          keyOf={(it) => `${it["item"]}`}
        />
      </Card>
      <Card title="Pallets">
        <PagedTable
          label="Pallets"
          rows={packing.pallets}
          keyOf={(it) => it.sscc}
          empty="No pallets are listed."
          columns={[
            { header: "SSCC", cell: (it) => it.sscc },
            {
              header: "Contents",
              cell: (it) =>
                lines(it.contents.map((content) => purchasing.describeContent(packing.goods, content))),
            },
            { header: "Cases", cell: (it) => it.cases.length, number: true, wideOnly: true },
          ]}
        />
      </Card>
      <Card
        title="Details"
        details={[
          ["Purchase order", order && <a href={recordHref(idToText("pord", order))}>Open the order</a>],
          ["Despatched", <Time value={shipment.despatchedAt} />],
          ["Carriers", lines(carriers)],
          [endedAt === undefined ? "Deadline" : "Ended", <Time value={endedAt ?? shipment.until} />],
          ["Limits", lines(limits)],
          ["Id", <CopyableId kind="ship" id={id} />],
        ]}
      />
    </Page>
  );
}
