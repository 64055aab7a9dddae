import { readCreditCharge } from "@touchmark/tasks/internal/invoices";
import { showCreditNote } from "@touchmark/tasks/purchasing";
import type { Describe } from "../declarations/record-view.ts";
import { ExportPrompt } from "../invoices/export-prompt.tsx";
import { recordView } from "../reads/read-view.tsx";

export const describe: Describe<"crdn"> = async (client, id) => ({
  ...recordView(showCreditNote, await showCreditNote(client, { creditNote: id })),
  actions: <ExportPrompt read={(signer) => readCreditCharge(signer, id)} />,
});
