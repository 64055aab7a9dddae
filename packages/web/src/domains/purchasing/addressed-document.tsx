/** A document with the addresses of members. They come from a parties file, which stays in this browser. */
import { InputError } from "@touchmark/client";
import { idToText } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import type * as Documents from "@touchmark/tasks/internal/documents";
import { useState } from "preact/hooks";
import { useClient } from "../../account/account.ts";
import { DocumentButton } from "../../records/document-button.tsx";
import { LocalPrompt } from "../../records/local-prompt.tsx";
import { PartiesFileField, readPartiesText } from "../invoices/parties-file.tsx";

const SAVED_NAME = "The saved parties file";

interface AddressedDocumentProps {
  readonly title: string;
  readonly read: (
    documents: typeof Documents,
    client: TaskClient,
    parties: Documents.Parties | undefined,
  ) => Promise<Documents.PrintedDocument | readonly Documents.PrintedDocument[]>;
}

/** Each company that uses this browser has its own file. */
async function storageKey(client: TaskClient): Promise<string> {
  return `touchmark.parties.${idToText("acct", await client.me())}`;
}

function AddressesPrompt() {
  const client = useClient();
  const [file, setFile] = useState<File>();

  const save = async () => {
    if (file === undefined) throw new InputError("no parties file is chosen", "Choose one.");

    const text = await readPartiesText(file);
    const { parseParties } = await import("@touchmark/standards/parties");
    parseParties(file.name, text);

    localStorage.setItem(await storageKey(client), text);
  };

  return (
    <LocalPrompt
      buttonLabel="Addresses"
      title="Print addresses on documents"
      submitLabel="Use this file"
      success="Your documents now have these addresses."
      run={save}
    >
      <p class="muted">
        The ledger has no addresses. Yours and those of other members come from your parties file, as on an
        e-invoice. The address of a partner outside the network comes from its contact details.
      </p>
      <PartiesFileField file={file} onChange={setFile} />
    </LocalPrompt>
  );
}

export function AddressedDocument({ title, read }: AddressedDocumentProps) {
  const readWithParties = async (documents: typeof Documents, client: TaskClient) => {
    const saved = localStorage.getItem(await storageKey(client));
    const parties = saved === null ? undefined : documents.parseParties(SAVED_NAME, saved);
    return await read(documents, client, parties);
  };

  return (
    <>
      <DocumentButton title={title} read={readWithParties} />
      <AddressesPrompt />
    </>
  );
}
