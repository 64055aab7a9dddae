/**
 * N-191: encryption key files. They are `age` identity files with one key per line, oldest first. Rotation
 * adds a key, because shares that were encrypted to an earlier key must stay readable.
 *
 * N-590: With a passphrase, the whole file is encrypted, as by `age --passphrase --armor`.
 */
import { open } from "node:fs/promises";
import {
  type EncryptionKeyPair,
  identityFromText,
  identityToText,
  loadAge,
  newEncryptionKeyPair,
  recipientToText,
} from "@touchmark/light";
import { passphraseIdentity, passphraseRecipient } from "./age-passphrase.ts";
import { writeDurably } from "./durable-files.ts";
import { errnoOf, KeyFileError, requireOwnerOnlyKey } from "./files.ts";

const ARMOR_START = "-----BEGIN AGE ENCRYPTED FILE-----";

/** The encryption key file that belongs to a signing key file: `mia.json` has `mia.encryption.txt`. */
export function encryptionKeyPathOf(keyFile: string): string {
  return `${keyFile.replace(/\.json$/, "")}.encryption.txt`;
}

/** Reads a key file, and throws if others can access it. Returns "" if the file does not exist. */
async function readText(path: string): Promise<string> {
  try {
    await using handle = await open(path, "r");
    requireOwnerOnlyKey(path, (await handle.stat()).mode);
    return (await handle.readFile("utf8")).trim();
  } catch (cause) {
    if (errnoOf(cause) === "ENOENT") return "";
    throw cause instanceof KeyFileError ? cause : new KeyFileError("KEY_FILE_IO", { path, cause });
  }
}

export async function encryptionKeysNeedPassphrase(path: string): Promise<boolean> {
  return (await readText(path)).startsWith(ARMOR_START);
}

async function decrypt(path: string, text: string, passphrase: string | undefined): Promise<string> {
  if (passphrase === undefined) throw new KeyFileError("KEY_FILE_ENCRYPTED", { path });
  const { Decrypter, armor } = await loadAge();
  const decrypter = new Decrypter();
  decrypter.addIdentity(passphraseIdentity(() => Promise.resolve(passphrase)));
  try {
    return await decrypter.decrypt(armor.decode(text), "text");
  } catch (cause) {
    throw new KeyFileError("KEY_PASSPHRASE", { path, cause });
  }
}

async function encrypt(text: string, passphrase: string): Promise<string> {
  const { Encrypter, armor } = await loadAge();
  const encrypter = new Encrypter();
  encrypter.addRecipient(passphraseRecipient(passphrase));
  return armor.encode(await encrypter.encrypt(text));
}

/** Parses one key per line, and skips comments and blank lines. Returns undefined if any other line is not a key. */
export function parseEncryptionKeys(text: string): readonly EncryptionKeyPair[] | undefined {
  const lines = text.split("\n").map((it) => it.trim());
  const keys = lines.filter((it) => it !== "" && !it.startsWith("#")).map(identityFromText);
  return keys.every((it) => it !== undefined) ? keys : undefined;
}

export function formatEncryptionKeys(keys: readonly EncryptionKeyPair[]): string {
  return keys.map((it) => `# public key: ${recipientToText(it.publicKey)}\n${identityToText(it)}\n`).join("");
}

/** Returns no keys if the file does not exist. Calls `passphrase` only if the file is encrypted. */
export async function readEncryptionKeys(
  path: string,
  passphrase?: () => Promise<string | undefined>,
): Promise<readonly EncryptionKeyPair[]> {
  const text = await readText(path);
  const isEncrypted = text.startsWith(ARMOR_START);
  const keys = parseEncryptionKeys(isEncrypted ? await decrypt(path, text, await passphrase?.()) : text);
  if (keys === undefined) throw new KeyFileError("KEY_FILE_FORMAT", { path });
  return keys;
}

/** Replaces the file atomically and durably. Without a passphrase the keys are stored unencrypted. */
export async function writeEncryptionKeys(
  path: string,
  keys: readonly EncryptionKeyPair[],
  passphrase: string | undefined,
): Promise<void> {
  const plain = formatEncryptionKeys(keys);
  const text = passphrase === undefined ? plain : await encrypt(plain, passphrase);
  try {
    writeDurably(path, text);
  } catch (cause) {
    throw new KeyFileError("KEY_FILE_IO", { path, cause });
  }
}

/** Adds a key, and creates the file if necessary. With a passphrase, the earlier keys are encrypted too. */
export async function addEncryptionKey(
  path: string,
  key: EncryptionKeyPair = newEncryptionKeyPair(),
  passphrase?: string,
): Promise<EncryptionKeyPair> {
  const earlier = await readEncryptionKeys(path, () => Promise.resolve(passphrase));
  await writeEncryptionKeys(path, [...earlier, key], passphrase);
  return key;
}

/** The newest key in the file. Creates one if there is none. */
export async function currentEncryptionKey(path: string, passphrase?: string): Promise<EncryptionKeyPair> {
  const keys = await readEncryptionKeys(path, () => Promise.resolve(passphrase));
  return keys.at(-1) ?? (await addEncryptionKey(path, newEncryptionKeyPair(), passphrase));
}
