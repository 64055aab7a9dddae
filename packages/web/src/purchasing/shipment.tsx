import { idToText } from "@touchmark/core";
import { readReceiptCharge } from "@touchmark/tasks/internal/invoices";
import { showShipment } from "@touchmark/tasks/purchasing";
import { ScanLine } from "lucide-preact";
import type { Describe } from "../declarations/record-view.ts";
import { ExportPrompt } from "../invoices/export-prompt.tsx";
import { recordView } from "../reads/read-view.tsx";
import { DocumentButton } from "../records/document-button.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { PrintLabels } from "../units/print-labels.tsx";
import { shipmentHref } from "./lists.tsx";
import { readShipmentView } from "./shipment-view.ts";

export const describe: Describe<"ship"> = async (client, id, me) => {
  const view = await readShipmentView(client, id, me);
  const { packing, canScan } = view;
  return {
    ...recordView(showShipment, { ...view, sscc: undefined }),
    hasTrace: true,
    actions: (
      <>
        {canScan && (
          <ButtonLink variant="primary" icon={ScanLine} href={`${shipmentHref(id)}/receive`}>
            Receive by scan
          </ButtonLink>
        )}
        <DocumentButton title="Packing slip" read={(it, reader) => it.shipmentPackingSlip(reader, id)} />
        {view.isCharged && <ExportPrompt read={(signer) => readReceiptCharge(signer, id)} />}
        {packing.pallets.length > 0 && <PrintLabels shipment={idToText("ship", id)} />}
      </>
    ),
  };
};
