/** The files that orders, offers, RFQs and payments refer to by digest. */

import { InputError } from "@touchmark/client";
import { bytesSource, digestOfSource, type FileInput } from "@touchmark/client/files";
import { bytesToHex, type Digest, type Id } from "@touchmark/core";
import type { TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { isSuspended, NOT_STORED } from "./documents.ts";
import { storeFile } from "./store-file.ts";

export interface HashedFile extends FileInput {
  readonly digest: Digest;
}

const NONCE_BYTES = 16;

export async function hashFile(file: FileInput): Promise<HashedFile> {
  if (file.source.size === 0)
    throw new InputError(`${file.name} is empty`, "Check that it is the right file.");
  return { ...file, digest: await digestOfSource(file.source) };
}

/** Wraps a message in a file. The random reference stops a reader of the digest from guessing it. */
export async function textFile(run: Run, text: string): Promise<HashedFile> {
  const nonce = await run.remember("text reference", () =>
    crypto.getRandomValues(new Uint8Array(NONCE_BYTES)),
  );
  const bytes = new TextEncoder().encode(`${text}\n\nReference: ${bytesToHex(nonce)}\n`);
  return await hashFile({ source: bytesSource(bytes), name: "statement.txt", mediaType: "text/plain" });
}

/** The message of a statement, without the reference that `textFile` added. */
export function messageOf(text: string): string {
  return text.replace(/\n\nReference: [0-9a-f]+\n$/, "");
}

/** Call it after the step that records the digests, so that a declined confirmation stores nothing. */
export async function storeDocuments(
  client: TaskClient,
  run: Run,
  documents: readonly (HashedFile | undefined)[],
  readers: "public" | readonly Id<"acct">[],
): Promise<readonly Id<"file">[]> {
  if (documents.some((it) => it !== undefined) && (await isSuspended(client))) {
    client.warn(NOT_STORED);
    return [];
  }
  const access = readers === "public" ? { isPublic: true } : { readers };
  const ids: Id<"file">[] = [];
  for (const it of documents)
    if (it !== undefined) ids.push((await storeFile(client, { ...it, ...access }, run)).id);
  return ids;
}
