/** N-198: downloads a file, decrypts it if necessary, and checks it against its record. */

import { ClientError, ContentError, chunksOf } from "@touchmark/client";
import {
  bytesSource,
  decryptStream,
  digestOfSource,
  downloadFile,
  type EncryptionKeyPair,
  type FileSource,
  readAllBytes,
} from "@touchmark/client/files";
import { shortId } from "@touchmark/client/text";
import { assert, bytesToHex, type Digest, equalBytes, type Id } from "@touchmark/core";
import { contentDigestOf, type FileRecord, fileDigests, files } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { type ObtainedKey, obtainDirectKey } from "./direct-key.ts";
import type { FileRef } from "./file-access.ts";
import {
  faultError,
  isFileFault,
  type KeyRequestOptions,
  keyFromOwnCopy,
  recoverKey,
  removedError,
  requestKey,
} from "./file-key.ts";

type Sink = (bytes: AsyncIterable<Uint8Array>) => Promise<void>;

export interface FetchFileInput extends KeyRequestOptions {
  readonly file: Id<"file">;
  /** Receives the plaintext. It is verified only once the iteration ends, so discard it if that throws. */
  readonly save: Sink;
  /** Receives the verified `age` file, if the file is encrypted. */
  readonly saveCiphertext?: Sink | undefined;
}

export interface FetchFileResult {
  readonly record: FileRecord;
  /** The entry in the access log, and the recovered key. Both are absent for a public file. */
  readonly request?: Id<"freq">;
  readonly key?: EncryptionKeyPair;
}

/** A node's copy can be corrupt. The node repairs it once it has been read from the start. */
const DOWNLOAD_ATTEMPTS = 3;

export async function liveFile(client: TaskClient, id: Id<"file">): Promise<FileRef> {
  const record = await client.require(files, id);
  if (record.status !== "LIVE") throw removedError(id);
  client.options.checkFileType?.(record.mediaType);
  return { id, record };
}

/** With `run`, the request for the key becomes a step of that task, which can fetch only one file. */
export async function fetchFile(
  client: TaskClient,
  input: FetchFileInput,
  run?: Run,
): Promise<FetchFileResult> {
  const file = await liveFile(client, input.file);
  const { record } = file;
  if (record.plainDigest === undefined) {
    await withStoredBytes(client, file, (stored) => input.save(checked(client, stored.stream(0), file)));
    return { record };
  }
  const fetchWithin = async (within: Run) => {
    const obtained = await (record.isDirect ? obtainDirectKey : obtainSharedKey)(client, file, input, within);
    await withStoredBytes(client, file, async (stored) => {
      await input.saveCiphertext?.(checked(client, stored.stream(0), file));
      await input.save(verifiedPlaintext(client, file, stored, obtained.key));
    });
    return { record, ...obtained };
  };
  return await (run === undefined ? client.run("file.fetch", file.id, fetchWithin) : fetchWithin(run));
}

const NOTE_BYTES_MAX = 1_000;

/** The verified text of a short public document, such as the reason for a revocation. */
export async function readPublicNote(
  client: TaskClient,
  registrant: Id<"acct">,
  digest: Digest,
): Promise<string | undefined> {
  const id = await client.get(fileDigests, { registrant, digest });
  if (id === undefined) return undefined;
  const file = await liveFile(client, id);
  const { plainDigest, mediaType, size } = file.record;
  if (plainDigest !== undefined || mediaType !== "text/plain" || size > NOTE_BYTES_MAX) return undefined;
  const bytes = downloadFile(
    client.api,
    { id, digest, size },
    { hasher: client.hasher, signal: client.signal },
  );
  return new TextDecoder().decode(await readAllBytes(checked(client, bytes, file)));
}

async function obtainSharedKey(
  client: TaskClient,
  file: FileRef,
  options: KeyRequestOptions,
  run: Run,
): Promise<ObtainedKey> {
  const request = await requestKey(client, run, file, options);
  const key = await recoverKey(client, file, request).catch(async (error: unknown) => {
    const own = isFileFault(error) ? await keyFromOwnCopy(client, file) : undefined;
    if (own === undefined) throw error;
    client.warn(
      "The custodians did not release the key, so your own copy of it is used. To restore access for others, rekey your files.",
    );
    return own;
  });
  return { request: request.id, key };
}

/** Throws unless the key decrypts the stored file to the plaintext on record. */
export async function verifyKey(client: TaskClient, file: FileRef, key: EncryptionKeyPair): Promise<void> {
  await withStoredBytes(client, file, (stored) => discardBytes(verifiedPlaintext(client, file, stored, key)));
}

/** Downloads the file, and passes on its plaintext, which can be read several times. Its `size` is an upper bound. */
export function withPlaintext<T>(
  client: TaskClient,
  file: FileRef,
  key: EncryptionKeyPair,
  use: (plaintext: FileSource) => Promise<T>,
): Promise<T> {
  return withStoredBytes(client, file, (stored) => {
    const stream = (offset: number) => {
      assert(offset === 0, "a decrypted file is read from its start");
      const chunks = verifiedPlaintext(client, file, stored, key);
      return new ReadableStream<Uint8Array>({
        async pull(controller) {
          const { done, value } = await chunks.next();
          if (done === true) controller.close();
          else controller.enqueue(value);
        },
      });
    };
    return use({ size: stored.size, stream });
  });
}

export async function discardBytes(bytes: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const _ of bytes);
}

/** Resumes from the bytes that the spool has under `name`. Each further attempt uses the next node. */
async function downloadToSpool(
  client: TaskClient,
  { id, record: { digest, size } }: FileRef,
  name: string,
): Promise<void> {
  const { hasher, spool, signal } = client;
  const onProgress = (done: number) => client.progress({ message: "Downloading", done, total: size });
  const apis = await client.rankedApis();

  for (let attempt = 1; ; attempt++) {
    const api = apis[(attempt - 1) % apis.length] ?? client.api;
    const options = { saved: await spool.read(name), hasher, signal, onProgress };
    try {
      await spool.append(name, chunksOf(downloadFile(api, { id, digest, size }, options)));
      return;
    } catch (error) {
      const isCorrupt = error instanceof ClientError && error.code === "FILE_CORRUPT";
      if (isCorrupt) await spool.remove(name);
      const mayRetry = isCorrupt ? attempt < DOWNLOAD_ATTEMPTS : attempt < apis.length && !signal.aborted;
      if (!mayRetry) throw error;
    }
  }
}

/** Downloads to the spool, from which an interrupted download resumes, and then passes on the verified bytes. */
async function withStoredBytes<T>(
  client: TaskClient,
  file: FileRef,
  use: (stored: FileSource) => Promise<T>,
): Promise<T> {
  const { spool } = client;
  const name = `download-${bytesToHex(file.record.digest)}`;
  await downloadToSpool(client, file, name);

  try {
    return await use((await spool.read(name)) ?? bytesSource(new Uint8Array()));
  } finally {
    await spool.remove(name);
  }
}

/** Checks the spooled bytes again, because another process that fetches the same file shares the entry. */
async function* checked(
  client: TaskClient,
  bytes: ReadableStream<Uint8Array>,
  { id, record }: FileRef,
): AsyncGenerator<Uint8Array> {
  const hash = client.hasher.createSha256();
  for await (const chunk of chunksOf(bytes)) {
    hash.update(chunk);
    yield chunk;
  }
  if (!equalBytes(hash.digest(), record.digest)) {
    throw new ContentError("FILE_CORRUPT", shortId("file", id), "the downloaded copy changed");
  }
}

/** The ledger cannot check that the ciphertext holds the plaintext that the owner claims. */
async function* verifiedPlaintext(
  client: TaskClient,
  file: FileRef,
  stored: FileSource,
  key: EncryptionKeyPair,
): AsyncGenerator<Uint8Array> {
  const mismatch = (problem: string) =>
    faultError(file, `${shortId("file", file.id)} ${problem}`, "FILE_MISMATCH");
  const hash = client.hasher.createSha256();
  let done = 0;
  try {
    for await (const chunk of chunksOf(await decryptStream(stored.stream(0), key))) {
      client.checkAborted();
      hash.update(chunk);
      done += chunk.length;
      client.progress({ message: "Decrypting", done, total: stored.size });
      yield chunk;
    }
  } catch (error) {
    // The owner is at fault only if the bytes that failed to decrypt are the ones on record.
    client.checkAborted();
    const isIntact = equalBytes(await digestOfSource(stored, client.hasher), file.record.digest);
    throw isIntact ? mismatch("does not decrypt with the key that its owner shared") : error;
  }
  if (!equalBytes(hash.digest(), contentDigestOf(file.record))) {
    throw mismatch("decrypts to other contents than its record states");
  }
}
