import type { TaskClient } from "@touchmark/tasks";
import type * as Documents from "@touchmark/tasks/internal/documents";
import { Download } from "lucide-preact";
import { ActionButton } from "../account/action-button.tsx";
import { download } from "../ui/download.ts";

interface DocumentButtonProps {
  readonly title: string;
  readonly read: (
    documents: typeof Documents,
    client: TaskClient,
  ) => Promise<Documents.PrintedDocument | readonly Documents.PrintedDocument[]>;
}

/** The PDF is made in this browser, because no node can read the address. */
export function DocumentButton({ title, read }: DocumentButtonProps) {
  const save = async (client: TaskClient): Promise<void> => {
    const documents = await import("@touchmark/tasks/internal/documents");
    for (const content of [await read(documents, client)].flat()) {
      const { bytes } = await documents.documentToPdf(content, documents.canvasFont());
      download(content.fileName, new Uint8Array(bytes));
    }
  };
  return (
    <ActionButton icon={Download} title={title} success="Saved the PDF file." run={save}>
      {title}
    </ActionButton>
  );
}
