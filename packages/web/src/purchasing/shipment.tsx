import { idToText } from "@touchmark/core";
import * as purchasing from "@touchmark/tasks/purchasing";
import { ScanLine } from "lucide-preact";
import type { Describe } from "../declarations/record-view.ts";
import { DocumentButton } from "../records/document-button.tsx";
import { NamedLink } from "../records/record-link.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { lines } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import { Time } from "../ui/time.tsx";
import { PrintLabels } from "../units/print-labels.tsx";
import { ShipmentBadge, shipmentHref, textColumns } from "./lists.tsx";
import { readShipmentView } from "./shipment-view.ts";

export const describe: Describe<"ship"> = async (client, id, me) => {
  const view = await readShipmentView(client, id, me);
  const { shipment, sender, receiver, carriers, limits, warnings, packing, canScan } = view;
  const { reference, status, order, endedAt } = shipment;
  const outcome = status === "RECEIVED" ? ["accepted", "difference"] : [];
  return {
    name: `Shipment ${reference}`,
    status: <ShipmentBadge shipment={shipment} />,
    description: `From ${sender} to ${receiver}`,
    hasTrace: true,
    actions: (
      <>
        {canScan && (
          <ButtonLink variant="primary" icon={ScanLine} href={`${shipmentHref(id)}/receive`}>
            Receive by scan
          </ButtonLink>
        )}
        <DocumentButton title="Packing slip" read={(it, reader) => it.shipmentPackingSlip(reader, id)} />
        {packing.pallets.length > 0 && <PrintLabels shipment={idToText("ship", id)} />}
      </>
    ),
    facts: [
      ["Purchase order", order && <NamedLink id={idToText("pord", order)} />],
      ["Despatched", <Time value={shipment.despatchedAt} />],
      ["Carriers", lines(carriers)],
      [endedAt === undefined ? "Deadline" : "Ended", <Time value={endedAt ?? shipment.until} />],
      ["Limits", lines(limits)],
    ],
    top: (
      <>
        {warnings.length > 0 && <Notice tone="warning">{lines(warnings)}</Notice>}
        {packing.problem && <Notice tone="warning">{packing.problem}</Notice>}
        <Card
          title="Items"
          description={
            status === "RECEIVED" &&
            "The sender sees this receipt, and is notified of missing or damaged goods."
          }
        >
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
      </>
    ),
    main: (
      <Card title="Pallets as sent">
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
    ),
  };
};
