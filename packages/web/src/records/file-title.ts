import { extensionOf, shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import type { Attachment } from "@touchmark/state";
import { type TaskClient, versionTitle } from "@touchmark/tasks/internal";
import { type FileRef, fileUseOf } from "@touchmark/tasks/internal/files";
import { cached } from "./cache.ts";

const ROLE_NAMES: Readonly<Record<Attachment["role"], string>> = {
  content: "design file",
  representation: "other format",
  metadata: "description",
  listing: "confidential description",
  image: "picture",
  terms: "licence terms",
  process: "process description",
  settings: "kit settings",
  report: "kit report",
};

/** The ledger stores no file names, so a file is named after its design, or else by its type and id. */
export async function fileTitle(client: TaskClient, file: FileRef): Promise<string> {
  const use = await fileUseOf(client, file);
  if (use === undefined) return `${shortId("file", file.id)}.${extensionOf(file.record.mediaType)}`;
  const { version, role } = use;
  const title = await cached(client, `title ${idToText("vers", version)}`, () =>
    versionTitle(client, version),
  );
  return `${title}: ${role === undefined ? "replaced file" : ROLE_NAMES[role]}`;
}
