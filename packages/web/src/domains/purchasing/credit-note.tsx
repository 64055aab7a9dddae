import { readCreditCharge } from "@touchmark/tasks/internal/invoices";
import { showCreditNote } from "@touchmark/tasks/purchasing";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { ExportPrompt } from "../invoices/export-prompt.tsx";

export const describe: Describe<"crdn"> = async (client, id) => ({
  ...recordView(showCreditNote, await showCreditNote(client, { creditNote: id })),
  actions: <ExportPrompt read={(signer) => readCreditCharge(signer, id)} />,
});
