/** Downloads an invoice or a settled order as EN 16931 UBL. The parties file stays in the browser. */
import { InputError } from "@touchmark/client";
import { type Charge, parseParties, ublInvoice } from "@touchmark/standards";
import type { TaskClient } from "@touchmark/tasks";
import { useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { LocalPrompt } from "../../records/local-prompt.tsx";
import { Button } from "../../ui/button.tsx";
import { download } from "../../ui/download.ts";
import { TextField } from "../../ui/forms/fields.tsx";
import { useSubmit } from "../../ui/forms/use-submit.ts";
import { ErrorNotice } from "../../ui/states.tsx";
import { PartiesFileField, readPartiesText } from "./parties-file.tsx";

interface ExportProps {
  readonly read: (client: TaskClient) => Promise<Charge>;
}

/** Its empty values are errors, so the template cannot become an invoice until it is filled in. */
function templateOf({ seller, buyer, isFinancial }: Charge): string {
  const keys = ["name", "street", "city", "postcode", "country", "vat-id"].map((it) => `    ${it}:`);
  return [
    "# Fill in each value. Only name, country and the seller's vat-id are required; remove lines that you leave empty.",
    "parties:",
    ...[`  ${seller.id}: # the seller`, ...keys, `  ${buyer.id}: # the buyer`, ...keys],
    isFinancial ? "finance-vat:" : "vat:",
    "  category: # S for a standard or reduced rate; or Z, E, AE, K, G or O without a rate",
    "  rate: # in percent",
    "",
  ].join("\n");
}

export function ExportPrompt({ read }: ExportProps) {
  const client = useClient();
  const [file, setFile] = useState<File>();
  const [number, setNumber] = useState("");
  const template = useSubmit(async () => download("parties.yaml", templateOf(await read(client))));
  const save = async () => {
    if (file === undefined) {
      throw new InputError("no parties file is chosen", "Choose one, or fill in the template first.");
    }
    const parties = parseParties(file.name, await readPartiesText(file));
    const charge = await read(client);
    download(`${charge.id}.xml`, ublInvoice(charge, parties, number.trim() || undefined));
  };
  return (
    <LocalPrompt
      buttonLabel="Export e-invoice"
      title="Export as an e-invoice"
      submitLabel="Download XML"
      success="You downloaded the e-invoice."
      run={save}
    >
      <p class="muted">
        The file follows EN 16931 (UBL). The ledger has no addresses or VAT details, so they come from your
        parties file. Ledger amounts count as including VAT.
      </p>
      <PartiesFileField file={file} onChange={setFile} />
      <div>
        <Button small onClick={template.submit}>
          Get a template
        </Button>
      </div>
      <TextField
        label="Invoice number"
        hint="Leave it empty to use the id on the ledger."
        value={number}
        onChange={setNumber}
      />
      {template.error !== undefined && <ErrorNotice error={template.error} />}
    </LocalPrompt>
  );
}
