/** The files that orders, offers, RFQs and payments refer to by digest. */

import { InputError } from "@touchmark/client";
import { digestOfSource, type FileInput } from "@touchmark/client/files";
import { bytesToHex, type Digest, type Id } from "@touchmark/core";
import type { TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { type DocumentInput, isSuspended, returnUnstored, textDocument } from "./documents.ts";
import { storeFile } from "./store-file.ts";

export interface HashedFile extends DocumentInput {
  readonly digest: Digest;
}

const NONCE_BYTES = 16;

export async function hashFile(file: FileInput): Promise<HashedFile> {
  if (file.source.size === 0) {
    throw new InputError(`${file.name} is empty`, "Check that it is the right file.");
  }
  return { ...file, digest: await digestOfSource(file.source) };
}

/**
 * Wraps a message in a file, whose digest also covers `evidence`. The random reference stops a reader of the digest
 * from guessing the message.
 */
export async function textFile(
  run: Run,
  text: string,
  evidence: readonly HashedFile[] = [],
): Promise<HashedFile> {
  const nonce = await run.remember("text reference", () =>
    crypto.getRandomValues(new Uint8Array(NONCE_BYTES)),
  );
  const digests = evidence.map((it) => `File SHA-256: ${bytesToHex(it.digest)}\n`).join("");
  const statement = textDocument(`${text}\n\n${digests}Reference: ${bytesToHex(nonce)}\n`);
  return await hashFile({ ...statement, name: "statement.txt" });
}

/** The message of a statement, without the digests and the reference that `textFile` added. */
export function messageOf(text: string): string {
  return text.replace(/\n\n(?:File SHA-256: [0-9a-f]{64}\n)*Reference: [0-9a-f]+\n$/, "");
}

/** Call it after the step that records the digests, so that a declined confirmation stores nothing. */
export async function storeDocuments(
  client: TaskClient,
  run: Run,
  documents: readonly (HashedFile | undefined)[],
  readers: "public" | readonly Id<"acct">[],
): Promise<readonly Id<"file">[]> {
  if (documents.some((it) => it !== undefined) && (await isSuspended(client))) {
    returnUnstored(client, documents);
    return [];
  }
  const access = readers === "public" ? { isPublic: true } : { readers };
  const ids: Id<"file">[] = [];
  for (const it of documents) {
    if (it !== undefined) ids.push((await storeFile(client, { ...it, ...access }, run)).id);
  }
  return ids;
}
