/** N-591: The backup file, a tar archive in the `age` format. `age --decrypt FILE | tar -x` opens it. */
import { createHash, randomBytes } from "node:crypto";
import {
  accessSync,
  constants,
  createReadStream,
  createWriteStream,
  existsSync,
  linkSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import {
  ageHeaderLimit,
  type EncryptionKeyPair,
  identityToText,
  loadAge,
  newEncryptionKeyPair,
  recipientToText,
} from "@touchmark/client/files";
import { createDirectory, passphraseIdentity, passphraseRecipient } from "@touchmark/client/native";
import { syncDirectoryOf } from "@touchmark/node/runtime/durable-file";
import { NodeError } from "@touchmark/node/runtime/errors";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { createTarDecoder, createTarPacker, type TarPackController } from "modern-tar";

/** Keeps the header below the size that a reader accepts (N-190). */
export const RECIPIENTS_MAX = 16;

export type Encryption = { readonly passphrase: string } | { readonly recipients: readonly Uint8Array[] };

export interface Decryption {
  readonly identities: readonly EncryptionKeyPair[];
  /** Called only if the file is encrypted with a passphrase. */
  passphrase(): Promise<string>;
}

/** A file on disk, or text that must not be written to the disk unencrypted. */
export type Entry = { readonly name: string } & ({ readonly path: string } | { readonly text: string });

/** Must consume `body`, or throw. */
export type EntryHandler = (name: string, size: number, body: ReadableStream<Uint8Array>) => Promise<void>;

const OWNER_ONLY = 0o600;
const NAME_CHARS_MAX = 255;
/** No part of a name starts with a dot, so a name cannot leave the directory into which it is extracted. */
const SAFE_NAME = /^\w[\w.-]*(?:\/\w[\w.-]*)*$/;

export function invalidBackup(at: string, detail: string, cause?: unknown): NodeError {
  return new NodeError("BACKUP_INVALID", { at, detail, cause });
}

export function sizeOf(entry: Entry): number {
  return "text" in entry ? Buffer.byteLength(entry.text) : statSync(entry.path).size;
}

function streamOf(path: string): ReadableStream<Uint8Array> {
  return ReadableStream.from<Uint8Array>(createReadStream(path));
}

async function pack(entries: Iterable<Entry>, tar: TarPackController): Promise<void> {
  for (const entry of entries) {
    const header = { name: entry.name, size: sizeOf(entry), type: "file", mode: OWNER_ONLY } as const;
    const body = "text" in entry ? ReadableStream.from([Buffer.from(entry.text)]) : streamOf(entry.path);
    await body.pipeTo(tar.add(header));
  }
  tar.finalize();
}

function hashing(onChunk?: (bytes: number) => void): {
  readonly stream: TransformStream<Uint8Array, Uint8Array>;
  digest(): string;
} {
  const hash = createHash("sha256");
  const stream = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller) {
      hash.update(chunk);
      onChunk?.(chunk.length);
      controller.enqueue(chunk);
    },
  });
  return { stream, digest: () => hash.digest("hex") };
}

function byteProgress(step: string, total: number): (bytes: number) => void {
  let done = 0;
  return (bytes) => {
    done += bytes;
    // The total of a new archive leaves out its headers.
    reportProgress(`${step}, MB`, Math.ceil(done / 1e6), Math.ceil(Math.max(done, total) / 1e6));
  };
}

/** Returns what opens the file. The host has no secret of a recipient, so a temporary key is added. */
async function encryptTo(
  path: string,
  plain: ReadableStream<Uint8Array>,
  to: Encryption,
): Promise<Decryption> {
  const encrypter = new (await loadAge()).Encrypter();
  const temporary = newEncryptionKeyPair();
  if ("passphrase" in to) {
    encrypter.addRecipient(passphraseRecipient(to.passphrase));
  } else {
    for (const key of [...to.recipients, temporary.publicKey]) encrypter.addRecipient(recipientToText(key));
  }

  const file = createWriteStream(path, { flags: "wx", mode: OWNER_ONLY, flush: true });
  const encrypted = await encrypter.encrypt(plain);
  await pipeline(Readable.from(encrypted), file);
  return {
    identities: [temporary],
    passphrase: () => Promise.resolve("passphrase" in to ? to.passphrase : ""),
  };
}

/** A link fails if `to` exists, which a rename would overwrite. Some file systems have no links. */
function moveWithoutReplacing(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch (cause) {
    if (existsSync(to)) throw new NodeError("DESTINATION_EXISTS", { at: to, cause });
    renameSync(from, to);
  }
}

/**
 * N-593: Only ciphertext reaches the destination. The file gets its name after it has been read back and
 * decrypted to the bytes that were written. Returns the file's SHA-256.
 */
export async function writeArchive(
  to: string,
  entries: Iterable<Entry>,
  encryption: Encryption,
  expectedBytes = 0,
): Promise<string> {
  const temporary = `${to}.${randomBytes(4).toHex()}.new`;
  try {
    const { readable, controller } = createTarPacker();
    pack(entries, controller).catch((error: unknown) => controller.error(error));
    const written = hashing(byteProgress("Encrypting the backup", expectedBytes));
    const stored = hashing();
    const read = hashing(byteProgress("Checking the backup", expectedBytes));
    const decryption = await encryptTo(temporary, readable.pipeThrough(written.stream), encryption);
    const plain = await decrypt(to, streamOf(temporary).pipeThrough(stored.stream), decryption);
    await plain.pipeThrough(read.stream).pipeTo(new WritableStream());
    if (read.digest() !== written.digest()) throw new Error("the file differs from what was written");
    moveWithoutReplacing(temporary, to);
    syncDirectoryOf(to);
    return stored.digest();
  } catch (cause) {
    if (cause instanceof NodeError && cause.code === "DESTINATION_EXISTS") throw cause;
    throw new NodeError("BACKUP_FAILED", { at: to, detail: messageOf(cause), cause });
  } finally {
    rmSync(temporary, { force: true });
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : `${error}`;
}

async function decrypt(
  at: string,
  ciphertext: ReadableStream<Uint8Array>,
  { identities, passphrase }: Decryption,
): Promise<ReadableStream<Uint8Array>> {
  const decrypter = new (await loadAge()).Decrypter();
  let asked: Promise<string> | undefined;
  let isOpenedByNone = false;

  for (const key of identities) decrypter.addIdentity(identityToText(key));
  decrypter.addIdentity(
    passphraseIdentity(() => {
      asked = passphrase();
      return asked;
    }),
  );
  // Identities are tried in order, so reaching this one distinguishes a wrong key from a damaged header.
  decrypter.addIdentity({
    unwrapFileKey() {
      isOpenedByNone = true;
      return null;
    },
  });

  try {
    return await decrypter.decrypt(ciphertext.pipeThrough(ageHeaderLimit()));
  } catch (cause) {
    // Rethrows the caller's own error if it has no passphrase.
    await asked;
    if (!isOpenedByNone) throw readError(at, "it is not an age file, or its header is damaged", cause);

    const wrongKey =
      identities.length === 0 ? "it is encrypted to a recipient" : "it is for another recipient";
    throw new NodeError("BACKUP_KEY_WRONG", {
      at,
      detail: asked === undefined ? wrongKey : "wrong passphrase",
      cause,
    });
  }
}

function readError(at: string, detail: string, cause: unknown): NodeError {
  if (cause instanceof NodeError) return cause;
  const isSystem = cause instanceof Error && "syscall" in cause;
  return isSystem
    ? new NodeError("HOME_IO", { at, detail: cause.message, cause })
    : invalidBackup(at, detail, cause);
}

function requireReadable(path: string): void {
  try {
    if (!statSync(path, { throwIfNoEntry: false })?.isFile()) throw invalidBackup(path, "no such file");
    accessSync(path, constants.R_OK);
  } catch (cause) {
    throw readError(path, "it cannot be read", cause);
  }
}

/**
 * N-594: Passes on regular files with safe names, and throws for any other entry. A truncated file
 * is noticed only at its end, so the caller must discard everything if this throws. Returns the file's SHA-256.
 */
export async function readArchive(
  path: string,
  decryption: Decryption,
  onEntry: EntryHandler,
): Promise<string> {
  requireReadable(path);
  const stored = hashing(byteProgress("Unpacking the backup", statSync(path).size));
  const plain = await decrypt(path, streamOf(path).pipeThrough(stored.stream), decryption);
  const names = new Set<string>();
  try {
    for await (const { header, body } of plain.pipeThrough(createTarDecoder({ strict: true }))) {
      const { name, size, type } = header;
      const shown = JSON.stringify(name.slice(0, NAME_CHARS_MAX));
      if (type !== "file") throw invalidBackup(path, `${shown} is not a regular file`);
      if (name.length > NAME_CHARS_MAX || !SAFE_NAME.test(name) || names.has(name)) {
        throw invalidBackup(path, `${shown} is an unsafe or repeated name`);
      }
      // There can be millions of data files, so `extract` detects their repeats.
      if (!name.startsWith("data/")) names.add(name);
      await onEntry(name, size, body);
    }
    return stored.digest();
  } catch (cause) {
    if (cause instanceof Error && "code" in cause && cause.code === "EEXIST") {
      throw invalidBackup(path, "a file name is repeated", cause);
    }
    throw readError(path, "it is truncated or was changed, or is not a tar archive", cause);
  }
}

/** `name` must come from `readArchive`. */
export async function extract(
  directory: string,
  name: string,
  body: ReadableStream<Uint8Array>,
): Promise<void> {
  const path = join(directory, name);
  createDirectory(dirname(path));
  await pipeline(Readable.from(body), createWriteStream(path, { flags: "wx", mode: OWNER_ONLY }));
}
