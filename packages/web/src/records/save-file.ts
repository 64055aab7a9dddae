import type { Id } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import { fetchFile } from "@touchmark/tasks/files";
import { download } from "../ui/download.ts";

/** Downloads a file and decrypts it if necessary. Nothing is saved until all of it has been verified. */
export async function saveFile(client: TaskClient, file: Id<"file">, name: string): Promise<void> {
  // A browser can move blobs to disk, so a large file need not fit in memory.
  const parts: Blob[] = [];
  const save = async (plaintext: AsyncIterable<Uint8Array>) => {
    for await (const chunk of plaintext) parts.push(new Blob([new Uint8Array(chunk)]));
  };
  await fetchFile(client, { file, save });
  download(name, ...parts);
}
