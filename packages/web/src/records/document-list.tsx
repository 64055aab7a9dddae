/** The documents of an order or an RFQ. A short text is shown as text, and any other file is saved. */
import { extensionOf } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { fetchFile, messageOf } from "@touchmark/tasks/internal/files";
import type { ListedDocument } from "@touchmark/tasks/internal/trade";
import { FileText } from "lucide-preact";
import { useState } from "preact/hooks";
import { ActionButton } from "../account/action-button.tsx";
import { download } from "../ui/download.ts";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { ParticipantName } from "./links.tsx";
import "./trade.css";

const SHOWN_BYTES_MAX = 16 * 1024;

const PURPOSES: Readonly<Record<ListedDocument["purpose"], string>> = {
  contract: "Contract",
  configuration: "Instructions",
  dispute: "Reason for the dispute",
  ruling: "Reasons for the ruling",
  note: "Note or file",
};

/** Returns the text to show, or saves the file. Nothing is used until `fetchFile` has verified all of it. */
async function openDocument(client: TaskClient, file: Id<"file">, name: string): Promise<string | undefined> {
  let parts: Uint8Array<ArrayBuffer>[] = [];
  const save = async (chunks: AsyncIterable<Uint8Array>): Promise<void> => {
    parts = [];
    for await (const chunk of chunks) parts.push(chunk.slice());
  };
  const { mediaType } = (await fetchFile(client, { file, save })).record;
  const blob = new Blob(parts);
  if (mediaType === "text/plain" && blob.size <= SHOWN_BYTES_MAX) return messageOf(await blob.text());
  download(`${name}.${extensionOf(mediaType)}`, blob);
  return undefined;
}

function DocumentItem({
  document: { purpose, by, file },
  canRead,
}: {
  readonly document: ListedDocument;
  readonly canRead: boolean;
}) {
  const [text, setText] = useState<string>();
  return (
    <li class="stack-tight">
      <div class="item-row">
        <FileText size={18} />
        <p>
          {PURPOSES[purpose]}{" "}
          <span class="muted">
            from <ParticipantName id={by} />
          </span>
        </p>
        {(file === undefined || !canRead) && <span class="muted small">Not available to you</span>}
        {file !== undefined && canRead && text === undefined && (
          <ActionButton
            small
            title="Open the document"
            success="The document matches the ledger's record."
            run={(client) => openDocument(client, file, purpose)}
            onDone={setText}
          >
            Open
          </ActionButton>
        )}
      </div>
      {text !== undefined && <blockquote class="prose message">{text}</blockquote>}
    </li>
  );
}

const CSV_COLUMNS: readonly Column<ListedDocument>[] = [
  { header: "Document", cell: (it) => PURPOSES[it.purpose] },
  { header: "From", cell: (it) => <ParticipantName id={it.by} /> },
  { header: "File", cell: (it) => it.file && idToText("file", it.file) },
];

interface DocumentListProps {
  readonly documents: readonly ListedDocument[];
  readonly canRead: (document: ListedDocument) => boolean;
}

export function DocumentList({ documents, canRead }: DocumentListProps) {
  // Old notes leave the list, so an opened text must follow its file and not its position.
  return (
    <>
      <ul class="items">
        {documents.map((it, at) => (
          <DocumentItem
            key={`${at} ${it.file && idToText("file", it.file)}`}
            document={it}
            canRead={canRead(it)}
          />
        ))}
      </ul>
      <DownloadCsv label="Documents" columns={CSV_COLUMNS} rows={documents} />
    </>
  );
}
