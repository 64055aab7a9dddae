/** N-80: key files on disk. Storing a key unencrypted must be requested explicitly. */
import { scrypt } from "node:crypto";
import { open } from "node:fs/promises";
import { bytesToHex, type SecretKey, type Signer } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import {
  type AsyncSigner,
  decryptKeyFile,
  encryptKeyFile,
  isKeyFileEncrypted,
  KEY_FILE_BYTES_MAX,
  type KeyFile,
  type KeyFileCrypto,
  parseKeyFile,
  publicKeyOfFile,
  sealSecret,
  unsealSecret,
  withDecryptionKey,
} from "@touchmark/light";
import { createJsonFile, errnoOf, KeyFileError, requireOwnerOnlyKey, syncParentDirectory } from "./files.ts";
import {
  type HsmKeyOrigin,
  type HsmLocation,
  HsmSigner,
  loadPkcs11,
  PinGuard,
  provisionHsmKey,
} from "./hsm-key.ts";
import { HSM_KEY_FILE_VERSION, type HsmKeyFile, parseHsmKeyFile, pinContextOf } from "./hsm-key-file.ts";

/** Like `signerOf`, but without the table that the portable code builds before its first signature. */
export function nativeSignerOf(secret: SecretKey): AsyncSigner<Uint8Array> {
  return withDecryptionKey(nativeSigner(secret), secret);
}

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

async function readFile(path: string): Promise<KeyFile | HsmKeyFile> {
  let text: string;
  try {
    await using handle = await open(path, "r");
    const { size, mode } = await handle.stat();
    requireOwnerOnlyKey(path, mode);
    if (size > KEY_FILE_BYTES_MAX) throw new KeyFileError("KEY_FILE_FORMAT", { path });
    text = await handle.readFile("utf8");
  } catch (error) {
    throw error instanceof KeyFileError ? error : ioError(path, error);
  }
  const file = parseKeyFile(text) ?? parseHsmKeyFile(text);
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

export async function keyNeedsPassphrase(path: string): Promise<boolean> {
  const file = await readFile(path);
  return isKeyFileEncrypted("pin" in file ? { secret: file.pin } : file);
}

/** Throws unless the passphrase opens the key file. It does not need the HSM that the file may name. */
export async function checkPassphrase(path: string, passphrase: string): Promise<void> {
  const file = await readFile(path);
  if (!("pin" in file)) {
    await readKeyFile(path, () => Promise.resolve(passphrase));
  } else if ((await unsealSecret(file.pin, pinContextOf(file), passphrase, NATIVE)) === undefined) {
    throw new KeyFileError("KEY_PASSPHRASE", { path });
  }
}

/** Calls `passphrase` only if the key is encrypted. */
export async function readKeyFile(path: string, passphrase: () => Promise<string>): Promise<SecretKey> {
  const file = await readFile(path);
  if ("pin" in file) throw new KeyFileError("KEY_IN_HSM", { path });
  const secret = await decryptKeyFile(file, isKeyFileEncrypted(file) ? await passphrase() : "", NATIVE);
  if (typeof secret === "string") throw new KeyFileError(secret, { path });
  return secret;
}

export async function isHsmKeyFile(path: string): Promise<boolean> {
  return "pin" in (await readFile(path));
}

/** N-570: Opens a validator key, which is either in the key file or in the HSM that the file names. */
export async function openSigner(path: string, passphrase: () => Promise<string>): Promise<Signer> {
  const file = await readFile(path);
  if (!("pin" in file)) return nativeSigner(await readKeyFile(path, passphrase));
  const given = isKeyFileEncrypted({ secret: file.pin }) ? await passphrase() : "";
  const pin = await unsealSecret(file.pin, pinContextOf(file), given, NATIVE);
  if (pin === undefined) throw new KeyFileError("KEY_PASSPHRASE", { path });
  const guard = new PinGuard(path, JSON.stringify(file));
  const library = await loadPkcs11(file.module);
  return new HsmSigner({ library, location: file, pin, guard }, publicKeyOfFile(file));
}

interface NewHsmKey {
  readonly location: HsmLocation;
  readonly origin: HsmKeyOrigin;
  readonly pin: string;
  /** Encrypts the PIN. Undefined stores it unencrypted. */
  readonly passphrase: string | undefined;
}

/** Creates or finds a key in an HSM, and writes a new key file for it. Returns the public key in hex. */
export async function writeHsmKeyFile(path: string, key: NewHsmKey): Promise<string> {
  const { location, origin, passphrase } = key;
  const access = { library: await loadPkcs11(location.module), location, pin: Buffer.from(key.pin) };
  try {
    // The file is created first, so that an invalid path leaves the token unchanged.
    const file = await createJsonFile(path, async (): Promise<HsmKeyFile> => {
      const publicKey = bytesToHex(provisionHsmKey({ ...access, guard: undefined }, origin).publicKey);
      const header = { touchmarkHsmKey: HSM_KEY_FILE_VERSION, publicKey, ...location } as const;
      return { ...header, pin: await sealSecret(access.pin, pinContextOf(header), passphrase, NATIVE) };
    });
    await syncParentDirectory(path);
    return file.publicKey;
  } catch (error) {
    throw error instanceof KeyFileError ? error : ioError(path, error);
  }
}
