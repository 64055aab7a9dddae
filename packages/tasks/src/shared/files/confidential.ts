/** F-15, N-862: named values that validators cannot read. The ledger holds only the salted digest of their file. */

import { InputError, ignoreDenial } from "@touchmark/client";
import { bytesSource, readAllBytes } from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { bytesToHex, DIGEST_BYTES, type Digest, type Id, utf8ToBytes } from "@touchmark/core";
import { fileDigests } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { type Run, storageName } from "../../runtime/run.ts";
import { obtainDirectKey } from "./direct-key.ts";
import { liveFile, withPlaintext } from "./fetch-file.ts";
import { type StoreFileResult, storeFile } from "./store-file.ts";

export type ConfidentialValues = Readonly<Record<string, string>>;

const DOCUMENT_BYTES_MAX = 16 * 1024 * 1024;
/** Validators see a file's size, which must not reveal the length of a name or a price. */
const PADDING_BYTES = 1_024;
const SPACE = 0x20;

/** Stores the values for the caller and `readers`, as steps of `run`. Put the returned digest in the record. */
export async function storeConfidential(
  client: TaskClient,
  run: Run,
  values: ConfidentialValues,
  readers: readonly Id<"acct">[],
): Promise<StoreFileResult> {
  const salt = await run.remember(`salt ${storageName(values)}`, () =>
    crypto.getRandomValues(new Uint8Array(DIGEST_BYTES)),
  );
  const json = utf8ToBytes(JSON.stringify({ salt: bytesToHex(salt), values }, undefined, 2));
  const padded = new Uint8Array(Math.ceil(json.length / PADDING_BYTES) * PADDING_BYTES).fill(SPACE);
  padded.set(json);
  const file = { source: bytesSource(padded), name: "confidential.json", mediaType: "application/json" };
  return await storeFile(client, { ...file, isDirect: true, readers }, run);
}

/** The file that a record names by its digest. Undefined if it was removed, or the node hides it from the caller. */
export function findConfidential(
  client: TaskClient,
  registrant: Id<"acct">,
  digest: Digest,
): Promise<Id<"file"> | undefined> {
  return client.get(fileDigests, { registrant, digest }).catch(ignoreDenial);
}

/** The values match the digest on record, but are their author's word. With `run`, a missing key is requested. */
export async function readConfidential(
  client: TaskClient,
  id: Id<"file">,
  run?: Run,
): Promise<ConfidentialValues> {
  const file = await liveFile(client, id);
  const invalid = (cause?: unknown) =>
    new InputError(
      `${shortId("file", id)} is not a confidential document`,
      "Download it instead.",
      "FILE_MISMATCH",
      { cause },
    );
  if (!file.record.isDirect || file.record.size > DOCUMENT_BYTES_MAX) throw invalid();
  const { key } = await obtainDirectKey(client, file, {}, run);
  const bytes = await withPlaintext(client, file, key, (it) => readAllBytes(it.stream(0)));
  try {
    const entries = Object.entries(JSON.parse(new TextDecoder().decode(bytes)).values);
    return Object.fromEntries(entries.map(([name, value]) => [name, String(value)]));
  } catch (cause) {
    throw invalid(cause);
  }
}

/** F-15: a read requests no key, and shows the rest of its record without one. */
export async function confidentialValues(
  client: TaskClient,
  file: Id<"file"> | undefined,
): Promise<ConfidentialValues | undefined> {
  if (file === undefined || (await client.publicKey().catch(() => undefined)) === undefined) return undefined;
  return await readConfidential(client, file).catch((error: unknown) => {
    if (!(error instanceof InputError)) return ignoreDenial(error);
    client.warn(
      `Confidential content is not shown: ${error.message}. To request its key, download ${shortId("file", file)}.`,
    );
    return undefined;
  });
}
