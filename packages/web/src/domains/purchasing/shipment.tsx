import { idToText } from "@touchmark/core";
import { readReceiptCharge } from "@touchmark/tasks/internal/invoices";
import { receiveShipment, showShipment } from "@touchmark/tasks/purchasing";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { ExportPrompt } from "../invoices/export-prompt.tsx";
import { PrintLabels } from "../units/print-labels.tsx";
import { AddressedDocument } from "./addressed-document.tsx";
import { ReceiveButton, shipmentHref } from "./lists.tsx";
import { readShipmentView } from "./shipment-view.ts";

export const describe: Describe<"ship"> = async (client, id, me) => {
  const view = await readShipmentView(client, id, me);
  const { packing, isIncoming } = view;
  return {
    ...recordView(showShipment, view),
    hasTrace: true,
    hiddenTasks: [receiveShipment],
    actions: (
      <>
        {isIncoming && <ReceiveButton href={`${shipmentHref(id)}/receive`} />}
        <AddressedDocument
          title="Packing slip"
          read={(it, reader, parties) => it.shipmentPackingSlip(reader, id, parties)}
        />
        {view.isCharged && <ExportPrompt read={(signer) => readReceiptCharge(signer, id)} />}
        {packing.pallets.length > 0 && <PrintLabels shipment={idToText("ship", id)} />}
      </>
    ),
  };
};
