import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import {
  payInvoice,
  RECEIVABLE_COLUMNS,
  readInvoiceCharge,
  showInvoice,
} from "@touchmark/tasks/internal/invoices";
import type { Describe } from "../../declarations/record-view.ts";
import { factsOf, recordView } from "../../reads/read-view.tsx";
import { Card } from "../../ui/card.tsx";
import { ExportPrompt } from "./export-prompt.tsx";
import { RECEIVABLE_ACTIONS } from "./slots.ts";

export const describe: Describe<"inv"> = async (client, id) => {
  const [data, actions] = await Promise.all([
    showInvoice(client, { invoice: id }),
    RECEIVABLE_ACTIONS.load(),
  ]);
  const receivables = data.parts.map((part) => (
    <Card
      key={idToText("rcv", part.id)}
      title={`Receivable ${shortId("rcv", part.id)}`}
      details={factsOf(RECEIVABLE_COLUMNS, part)}
      actions={actions.map((Actions) => <Actions {...part} />)}
    />
  ));
  return {
    ...recordView(showInvoice, data, { receivables }),
    hasFactsFirst: true,
    actions: <ExportPrompt read={(signer) => readInvoiceCharge(signer, id)} />,
    primaryTasks: [payInvoice],
  };
};
