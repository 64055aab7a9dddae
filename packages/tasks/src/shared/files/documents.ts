/** Operations that refer to a document, such as a report, by its digest. */

import { bytesSource, digestOfSource, type FileInput } from "@touchmark/client/files";
import { bytesToHex, type Digest, type Id, portableHasher, toId } from "@touchmark/core";
import { type Op, participants } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import type { StepReceipt } from "../../runtime/receipt.ts";
import type { Run } from "../../runtime/run.ts";
import { type StoreFileInput, storeFile } from "./store-file.ts";

export type DocumentInput = FileInput & { readonly text?: string };

/** A document that consists of a sentence, such as the reason for a suspension. */
export function textDocument(text: string): DocumentInput {
  return {
    source: bytesSource(new TextEncoder().encode(text)),
    name: "note.txt",
    mediaType: "text/plain",
    text,
  };
}

/** The digest that the ledger records. Without a document, it is the digest of no bytes. */
export async function documentDigest(document: FileInput | undefined): Promise<Digest> {
  return document === undefined
    ? portableHasher.sha256(new Uint8Array())
    : (document.digest ?? (await digestOfSource(document.source)));
}

export interface DocumentResult {
  /** The stored document, if there is one. */
  readonly file: Id<"file"> | undefined;
}

export interface DocumentPlan {
  /** Who may read the document besides the caller. */
  readonly readers: "public" | readonly (Id<"acct"> | undefined)[];
  readonly ops: Op | readonly Op[];
}

/** I-5: a suspended participant cannot store files, which must not keep it from meeting a deadline. */
export async function isSuspended(client: TaskClient): Promise<boolean> {
  return (await client.get(participants, await client.me()))?.status === "SUSPENDED";
}

/** Gives the user the exact bytes of each text, because nothing else matches the digest on the ledger. */
export function returnUnstored(client: TaskClient, documents: readonly (DocumentInput | undefined)[]): void {
  client.warn(
    "Your account is suspended, so your text and files were not stored. Send them unchanged to the other parties yourself.",
  );
  const { saveText } = client.options;
  for (const document of documents) {
    if (document?.text === undefined) continue;
    if (saveText !== undefined) {
      saveText(document.name, document.text);
    } else {
      // A terminal does not preserve white space or control characters.
      const base64 = new TextEncoder().encode(document.text).toBase64();
      client.warn(`This is the only copy of ${document.name}. Decode it from Base64 and keep it: ${base64}`);
    }
  }
}

/** Stores a run's document once. Later calls return the same file. */
export async function storeDocument(
  client: TaskClient,
  run: Run,
  document: StoreFileInput | undefined,
  readers: DocumentPlan["readers"],
): Promise<Id<"file"> | undefined> {
  if (document === undefined) return undefined;
  const id = await run.remember("document", async () => {
    const access =
      readers === "public" ? { isPublic: true } : { readers: readers.filter((it) => it !== undefined) };
    return (await storeFile(client, { ...document, ...access }, run)).id;
  });
  return toId("file", id);
}

/** Runs `plan` and previews its operations, then stores the document, and then submits the operations. */
export async function submitWithDocument(
  client: TaskClient,
  run: Run,
  document: DocumentInput | undefined,
  plan: (digest: Digest) => DocumentPlan | Promise<DocumentPlan>,
): Promise<DocumentResult & { readonly receipt: StepReceipt }> {
  const digest = await documentDigest(document);
  const notes = new Map(document?.text === undefined ? [] : [[bytesToHex(digest), document.text]]);
  const stored = document === undefined || (await isSuspended(client)) ? undefined : document;
  const receipt = await run.submit(
    "with document",
    async () => {
      const { readers, ops } = await plan(digest);
      if (document !== undefined) {
        await client.checkBeforeUpload([ops].flat(), () => run.isSigned("with document"), notes);
      }
      await storeDocument(client, run, stored, readers);
      return ops;
    },
    { isLast: true },
  );
  if (stored !== document) returnUnstored(client, [document]);
  return { receipt, file: await storeDocument(client, run, stored, []) };
}
