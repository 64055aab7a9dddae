/**
 * N-197: stores a file for any task. The ledger gets a record with the file's digest, and only nodes get the bytes.
 *
 * A file is public or encrypted. An encrypted file has a new key of its own, the file key. Its record has two digests:
 * `digest` is that of the ciphertext, and `plainDigest` that of the plaintext. The registration carries the file key in
 * encrypted form: a copy for the owner, and a share for each custodian, which is a validator's operator. A direct file
 * has no custodians, so only its owner's side can give the key to a reader. `file-key.ts` is the reader's side.
 *
 *   encrypt into the spool -> register -> upload -> wait for replication -> grant access to the readers
 *
 * The spool is the client's local storage for ciphertext. A file is replicated once f + 1 validators hold it, where f
 * is the number of faulty ones that the chain tolerates. The registration and the grants are steps of a run
 * (`runtime/run.ts`), so an interrupted call resumes. That depends on these rules:
 *
 * - Encryption is randomised, so the registered ciphertext cannot be made again. It must be in the spool before the
 *   registration is signed, and stay until it is replicated or the registration has provably failed.
 * - Encryption happens while the step is built, so a resumed run with a signed registration does not repeat it.
 * - The file key is never saved in the clear. After the registration, it is recovered from a copy or from the shares.
 * - The plaintext is hashed again while it is encrypted. If the file had changed since it was first read, the record
 *   would have a `plainDigest` that no reader could match.
 */

import { chunksOf, InputError, isSafeToSignAgain, op, TransactionError } from "@touchmark/client";
import {
  digestOfSource,
  encryptOwnerCopy,
  encryptReleasedKey,
  encryptStream,
  type FileInput,
  type FileSource,
  newEncryptionKeyPair,
  recipientOfSigningKey,
  uploadFile,
  waitForCopies,
} from "@touchmark/client/files";
import { formatSize, mediaTypeOf } from "@touchmark/client/text";
import { bytesToHex, bytesToKey, type Digest, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  FILE_BYTES_MAX,
  FILE_CHARGE_BYTES_MIN,
  type FileRecord,
  files,
  keys,
  limitFor,
  participants,
  storageUsage,
} from "@touchmark/state";
import { field } from "../../fields/field.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { custodiansFor, shareKey } from "./custodians.ts";
import { bindingOf, decryptionKeyOf, keyFromOwnCopy, unlockKey } from "./file-key.ts";

export interface StoreFileInput extends FileInput {
  /** Stores the file unencrypted. */
  readonly isPublic?: boolean | undefined;
  /** F-13: gives the custodians no share of the key. */
  readonly isDirect?: boolean | undefined;
  /** I-5: the disputed order for which a suspended party stores the file. The ledger grants access. */
  readonly evidenceFor?: Id<"ordr"> | undefined;
  /** The participants that are granted access to an encrypted file. */
  readonly readers?: readonly Id<"acct">[] | undefined;
}

export interface StoreFileResult {
  readonly id: Id<"file">;
  /** The digest and size of the plaintext. */
  readonly digest: Digest;
  readonly size: number;
}

interface Upload extends StoreFileInput {
  readonly digest: Digest;
  readonly mediaType: string;
}

const MIB = 1024 * 1024;
/** `age` adds 16 bytes to every 64 KiB, and a short header. */
const ENCRYPTED_SIZE_RATIO = 1.000_25;

export const WITHOUT_CUSTODIANS = field
  .flag(
    "Keep the key from the validators",
    "By default, validators release the key for you, and a few of them, such as any 2 of 4 and including former ones, can decrypt the file together. With this option they cannot. But you or your agent must be online to answer each request, and if you lose your key, nobody can recover the file",
  )
  .flag("without-custodians");

/** Resolves once f + 1 validators hold the file. With `run`, the steps become part of that task. */
export async function storeFile(
  client: TaskClient,
  input: StoreFileInput,
  run?: Run,
): Promise<StoreFileResult> {
  const { source, name, isPublic = false, readers = [], mediaType = mediaTypeOf(name) } = input;
  checkSize(name, source.size);

  client.progress({ message: `Reading ${name}` });
  const digest = input.digest ?? (await digestOfSource(source, client.hasher));
  const upload = { ...input, digest, mediaType };

  const step = `store ${bytesToHex(digest)} ${mediaType} ${input.isDirect ? "direct" : isPublic}`;
  const store = async (within: Run) => {
    const { id, record } = await registerOnce(client, within, step, upload);
    await transfer(client, id, record, upload);
    if (!isPublic) await grantAccess(client, within, id, readers);
    return { id, digest, size: source.size };
  };
  return await (run === undefined ? client.run("file.store", { step, readers }, store) : store(run));
}

/** Lets a task find out before its first step whether `storeFile` would reject the file. */
export async function checkStorable(client: TaskClient, file: StoreFileInput): Promise<void> {
  const size = file.isPublic === true ? file.source.size : Math.ceil(file.source.size * ENCRYPTED_SIZE_RATIO);
  checkSize(file.name, size);
  await checkQuota(client, file.name, size);
  if (file.isPublic !== true) await custodiansFor(client, file);
}

function checkSize(name: string, size: number): void {
  if (size === 0) throw new InputError(`${name} is empty`, "Check that it is the right file.");
  if (size > FILE_BYTES_MAX) {
    throw new InputError(
      `${name} needs ${formatSize(size)} of storage, which is above the limit of ${formatSize(FILE_BYTES_MAX)}`,
      "Compress or split the file. Encryption adds 0.03% to its size.",
    );
  }
}

/** The bytes of files that the caller may store. */
export async function storageQuotaOf(client: TaskClient): Promise<number> {
  const me = await client.require(participants, await client.me());
  return limitFor(me, "storageQuotaMiB", await client.parameter("storageQuotaMiB")) * MIB;
}

async function checkQuota(client: TaskClient, name: string, size: number): Promise<void> {
  const used = (await client.get(storageUsage, await client.me())) ?? 0;
  const left = (await storageQuotaOf(client)) - used;
  const needed = Math.max(size, FILE_CHARGE_BYTES_MIN);
  if (needed <= left) return;
  throw new InputError(
    `${name} needs ${formatSize(needed)} of storage quota, but you have ${formatSize(Math.max(0, left))} left`,
    "Remove files that you no longer need.",
    "STORAGE_QUOTA",
  );
}

function spoolName(ciphertext: Digest): string {
  return `upload-${bytesToHex(ciphertext)}`;
}

/** Registers the file again only if the user has removed the record of an earlier attempt. */
async function registerOnce(client: TaskClient, run: Run, step: string, upload: Upload) {
  for (let attempt = 0; ; attempt++) {
    const receipt = await register(client, run, `${step} ${attempt}`, upload);
    const id = receipt.event("file.registered").file;
    const record = await client.require(files, id);
    if (record.status === "LIVE") return { id, record };
  }
}

/** A later attempt encrypts the file again, so the ciphertext of a failed registration would only fill the spool. */
async function register(client: TaskClient, run: Run, step: string, upload: Upload) {
  let digest: Digest | undefined;
  try {
    return await run.submit(step, async () => {
      const built = await registration(client, upload);
      digest = built.digest;
      return built;
    });
  } catch (error) {
    if (digest !== undefined && error instanceof TransactionError && isSafeToSignAgain(error.outcome)) {
      await client.spool.remove(spoolName(digest));
    }
    throw error;
  }
}

/** The file's key is not saved: once this operation is signed, the shares and copies in it hold the key. */
async function registration(client: TaskClient, upload: Upload) {
  const { name, source, mediaType, digest: plainDigest } = upload;
  // F-9: a machine key has its own operation and limits.
  const isMachine = (await client.get(keys, await client.publicKey()))?.kind === "machine";
  const kind = isMachine ? "file.registerTelemetry" : "file.register";
  if (!isMachine) await checkQuota(client, name, source.size);

  if (upload.isPublic === true) {
    return op(kind, { size: source.size, mediaType, digest: plainDigest, encryption: undefined });
  }

  const custodians = await custodiansFor(client, upload);
  const signingKey = await client.publicKey();
  if (upload.isDirect && decryptionKeyOf(await unlockKey(client, signingKey)) === undefined) {
    throw new InputError(
      `your key can only sign, so it could never open ${name}`,
      "Use a key file, or custodians.",
    );
  }

  const key = newEncryptionKeyPair();
  const { digest, size } = await encryptToSpool(client, upload, key.publicKey);
  const binding = { chainId: client.chainId, registrant: await client.me(), digest };
  const custody = await shareKey(client, key, binding, { ...custodians, owners: [binding.registrant] });

  const ownerCopies = [...custody.ownerCopies];
  // A delegate needs the key for the grants that follow.
  if (upload.isDirect && client.options.for !== undefined) {
    ownerCopies.push(await encryptOwnerCopy(key, binding, signingKey));
  }

  const encryption = { plainDigest, ...custody, ownerCopies };
  const order = upload.evidenceFor;
  if (order !== undefined) return op("file.registerEvidence", { order, size, mediaType, digest, encryption });
  return op(kind, { size, mediaType, digest, encryption });
}

/** Encryption is randomised, so an upload can only resume from a saved copy of the ciphertext. */
async function encryptToSpool(client: TaskClient, upload: Upload, publicKey: Uint8Array) {
  const { name, source } = upload;
  const plain = client.hasher.createSha256();
  const encrypted = client.hasher.createSha256();
  let size = 0;

  const hashPlaintext = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      plain.update(chunk);
      controller.enqueue(chunk);
    },
  });
  async function* ciphertext(): AsyncGenerator<Uint8Array> {
    const plaintext = source.stream(0).pipeThrough(hashPlaintext);
    for await (const chunk of chunksOf(await encryptStream(plaintext, publicKey))) {
      client.checkAborted();
      encrypted.update(chunk);
      size += chunk.length;
      client.progress({ message: `Encrypting ${name}`, done: size, total: source.size });
      yield chunk;
    }
  }

  const temporary = `encrypting-${bytesToHex(publicKey)}`;
  try {
    await client.spool.append(temporary, ciphertext());
    checkSize(name, size);
    if (!equalBytes(plain.digest(), upload.digest)) {
      throw new InputError(`${name} changed while it was being read`, "Wait until it is saved, then repeat.");
    }

    const digest = encrypted.digest();
    await client.spool.rename(temporary, spoolName(digest));
    return { digest, size };
  } finally {
    await client.spool.remove(temporary);
  }
}

async function transfer(client: TaskClient, id: Id<"file">, record: FileRecord, upload: Upload) {
  const { api, chainId, hasher, signal, spool } = client;
  const { digest, size } = record;
  const { name } = upload;
  const file = { id, digest, size };

  const source = record.plainDigest === undefined ? upload.source : await spool.read(spoolName(digest));
  const onProgress = (done: number) => client.progress({ message: `Uploading ${name}`, done, total: size });
  const options = { chainId, hasher, signer: await client.signer(), signal, onProgress };

  await uploadFile(api, file, source ?? lostSource(id, size, name), options);
  await waitForCopies(api, file, {
    signal,
    onProgress: ({ copies, required }) =>
      client.progress({ message: `Replicating ${name}`, done: copies, total: required }),
  });
  await spool.remove(spoolName(digest));
}

/** A resumed run has no ciphertext after a finished upload. The source is read only if the node lacks bytes. */
function lostSource(id: Id<"file">, size: number, name: string): FileSource {
  return {
    size,
    stream() {
      throw new InputError(
        `the upload of ${name} cannot resume, because its encrypted copy was deleted`,
        "Remove the file, and then store it again.",
        "UPLOAD_LOST",
        { fix: suggest("file.remove", idToText("file", id)) },
      );
    },
  };
}

/** F-6: lets participants read an encrypted file, as steps of `run`. The owner and duplicates are skipped. */
export async function grantAccess(
  client: TaskClient,
  run: Run,
  file: Id<"file">,
  readers: readonly Id<"acct">[],
): Promise<void> {
  const me = await client.me();
  const others = new Map(readers.filter((it) => !equalBytes(it, me)).map((it) => [bytesToKey(it), it]));
  for (const batch of batchesOf([...others.values()])) {
    await run.submit(`grant ${[file, ...batch].map(bytesToHex).join()}`, () => grantsOf(client, file, batch));
  }
}

/** F-13: the grant of a direct file carries its key if the caller has it, so that the reader need not wait. */
async function grantsOf(client: TaskClient, id: Id<"file">, grantees: readonly Id<"acct">[]) {
  const file = { id, record: await client.require(files, id) };
  const fileKey = file.record.isDirect ? await keyFromOwnCopy(client, file) : undefined;
  const grantTo = async (grantee: Id<"acct">) => {
    if (fileKey === undefined) return op("file.grant", { file: id, grantee });
    const { key } = await client.require(participants, grantee);
    const encrypted = encryptReleasedKey(fileKey, bindingOf(client, file), recipientOfSigningKey(key));
    return op("file.grant", { file: id, grantee, copy: { key, encrypted } });
  };
  return await Promise.all(grantees.map(grantTo));
}
