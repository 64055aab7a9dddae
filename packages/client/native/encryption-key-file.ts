/**
 * N-191: encryption key files. They are `age` identity files with one key per line, oldest first. Rotation
 * appends a key, because shares that were encrypted to an earlier key must stay readable.
 */
import { open } from "node:fs/promises";
import {
  type EncryptionKeyPair,
  identityFromText,
  identityToText,
  newEncryptionKeyPair,
  recipientToText,
} from "@touchmark/client/files";
import { errnoOf, KeyFileError, syncParentDirectory } from "./files.ts";

const OWNER_ONLY = 0o600;
const GROUP_AND_OTHER_BITS = 0o077;

/** The encryption key file that belongs to a signing key file: `mia.json` has `mia.encryption.txt`. */
export function encryptionKeyPathOf(keyFile: string): string {
  return `${keyFile.replace(/\.json$/, "")}.encryption.txt`;
}

/** Returns no keys if the file does not exist. */
export async function readEncryptionKeys(path: string): Promise<readonly EncryptionKeyPair[]> {
  let text: string;
  try {
    const handle = await open(path, "r");
    try {
      if (((await handle.stat()).mode & GROUP_AND_OTHER_BITS) !== 0)
        throw new KeyFileError("KEY_FILE_PERMISSIONS", { path });
      text = await handle.readFile("utf8");
    } finally {
      await handle.close();
    }
  } catch (cause) {
    if (errnoOf(cause) === "ENOENT") return [];
    throw cause instanceof KeyFileError ? cause : new KeyFileError("KEY_FILE_IO", { path, cause });
  }
  const lines = text.split("\n").map((it) => it.trim());
  return lines
    .filter((it) => it !== "" && !it.startsWith("#"))
    .map((line) => {
      const key = identityFromText(line);
      if (key === undefined) throw new KeyFileError("KEY_FILE_FORMAT", { path });
      return key;
    });
}

/** Appends a key durably, and creates the file if necessary. */
export async function addEncryptionKey(
  path: string,
  key: EncryptionKeyPair = newEncryptionKeyPair(),
): Promise<EncryptionKeyPair> {
  try {
    const handle = await open(path, "a", OWNER_ONLY);
    try {
      // The first newline ends the last line of a file that was edited by hand.
      await handle.writeFile(`\n# public key: ${recipientToText(key.publicKey)}\n${identityToText(key)}\n`);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await syncParentDirectory(path);
  } catch (cause) {
    throw new KeyFileError("KEY_FILE_IO", { path, cause });
  }
  return key;
}

/** The newest key in the file. Creates one if there is none. */
export async function currentEncryptionKey(path: string): Promise<EncryptionKeyPair> {
  return (await readEncryptionKeys(path)).at(-1) ?? (await addEncryptionKey(path));
}
