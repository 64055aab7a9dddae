/** N-80: key files on disk. Storing a key unencrypted must be requested explicitly. */
import { scrypt } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import {
  decryptKeyFile,
  encryptKeyFile,
  isKeyFileEncrypted,
  KEY_FILE_BYTES_MAX,
  type KeyFile,
  type KeyFileCrypto,
  parseKeyFile,
  publicKeyOfFile,
} from "@touchmark/client/keys";
import type { SecretKey } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { createJsonFile, errnoOf, KeyFileError, syncParentDirectory } from "./files.ts";

const GROUP_AND_OTHER_BITS = 0o077;

const NATIVE: KeyFileCrypto = {
  signerOf: nativeSigner,
  scrypt: (passphrase, salt, { dkLen, ...options }) =>
    new Promise((resolve, fail) => {
      scrypt(passphrase, salt, dkLen, options, (error, key) => (error === null ? resolve(key) : fail(error)));
    }),
};

function ioError(path: string, error: unknown): KeyFileError {
  const code = errnoOf(error);
  if (code === "ENOENT") return new KeyFileError("KEY_FILE_MISSING", { path, cause: error });
  if (code === "EEXIST") return new KeyFileError("KEY_FILE_EXISTS", { path, cause: error });
  return new KeyFileError("KEY_FILE_IO", { path, cause: error });
}

async function readFile(path: string): Promise<KeyFile> {
  let text: string;
  let handle: FileHandle | undefined;
  try {
    handle = await open(path, "r");
    const { size, mode } = await handle.stat();
    if ((mode & GROUP_AND_OTHER_BITS) !== 0) throw new KeyFileError("KEY_FILE_PERMISSIONS", { path });
    if (size > KEY_FILE_BYTES_MAX) throw new KeyFileError("KEY_FILE_FORMAT", { path });
    text = await handle.readFile("utf8");
  } catch (error) {
    throw error instanceof KeyFileError ? error : ioError(path, error);
  } finally {
    await handle?.close();
  }
  const file = parseKeyFile(text);
  if (file === undefined) throw new KeyFileError("KEY_FILE_FORMAT", { path });
  return file;
}

/**
 * Writes a new file with mode 0600 and never overwrites one. Without a passphrase the key is stored
 * unencrypted.
 */
export async function writeKeyFile(
  path: string,
  secret: SecretKey,
  passphrase: string | undefined,
): Promise<void> {
  const file = await encryptKeyFile(secret, passphrase, NATIVE);
  try {
    await createJsonFile(path, () => file);
    await syncParentDirectory(path);
  } catch (error) {
    throw ioError(path, error);
  }
}

/** Reads the public key, which needs no passphrase. */
export async function readPublicKey(path: string): Promise<Uint8Array> {
  return publicKeyOfFile(await readFile(path));
}

/** Calls `passphrase` only if the key is encrypted. */
export async function readKeyFile(path: string, passphrase: () => Promise<string>): Promise<SecretKey> {
  const file = await readFile(path);
  const secret = await decryptKeyFile(file, isKeyFileEncrypted(file) ? await passphrase() : "", NATIVE);
  if (typeof secret === "string") throw new KeyFileError(secret, { path });
  return secret;
}
