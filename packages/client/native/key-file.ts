import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import { dirname } from "node:path";
import {
  bytesToHex,
  equalBytes,
  hexToBytes,
  isSecretKey,
  type SecretKey,
  toSecretKey,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { KeyFileError } from "./key-file-error.ts";

/**
 * N-80: a key at rest. The file is JSON, so that a person can tell whose it is: algorithm and public key stand in
 * the open; the secret is sealed with AES-256-GCM under a key that scrypt makes of a passphrase, and the seal covers
 * all the rest. A key without a passphrase is kept plain only where that is asked for by name.
 */
interface Sealed {
  readonly scheme: typeof SEALED;
  readonly cost: number;
  readonly salt: string;
  readonly nonce: string;
  readonly box: string;
}

interface Plain {
  readonly scheme: typeof PLAIN;
  readonly box: string;
}

interface KeyFile {
  readonly touchmarkKey: typeof VERSION;
  readonly algorithm: "ed25519";
  readonly publicKey: string;
  readonly secret: Sealed | Plain;
}

const VERSION = 1;
const SEALED = "scrypt-aes-256-gcm";
const PLAIN = "plain";
const CIPHER = "aes-256-gcm";

/** 128 MiB and a third of a second for each guess. */
const COST = 1 << 17;
const COST_MAX = 1 << 20;
const COST_LEAST = 1 << 14;
const BLOCK_SIZE = 8;
const SALT_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const CIPHER_KEY_BYTES = 32;

const FILE_BYTES_MAX = 4_096;
const OWNER_ONLY = 0o600;
const OF_OTHERS = 0o077;

function deriveKey(passphrase: string, salt: Uint8Array, cost: number): Promise<Uint8Array> {
  const options = { N: cost, r: BLOCK_SIZE, p: 1, maxmem: 256 * BLOCK_SIZE * cost };
  return new Promise((resolve, fail) => {
    // The same passphrase can be typed as different bytes.
    scrypt(passphrase.normalize("NFKC"), salt, CIPHER_KEY_BYTES, options, (error, key) =>
      error === null ? resolve(key) : fail(error),
    );
  });
}

/** All that the seal covers beside the secret. */
function sealedFacts(publicKey: string, cost: number, salt: string): Uint8Array {
  return Buffer.from(`touchmark key ${VERSION} ed25519 ${publicKey} ${SEALED} ${cost} ${salt}`, "utf8");
}

async function seal(secret: SecretKey, publicKey: string, passphrase: string): Promise<Sealed> {
  const salt = randomBytes(SALT_BYTES);
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, await deriveKey(passphrase, salt, COST), nonce);
  cipher.setAAD(sealedFacts(publicKey, COST, bytesToHex(salt)));
  const box = Buffer.concat([cipher.update(secret.bytes), cipher.final(), cipher.getAuthTag()]);
  const [salted, nonced, boxed] = [salt, nonce, box].map((it) => bytesToHex(it));
  return { scheme: SEALED, cost: COST, salt: salted ?? "", nonce: nonced ?? "", box: boxed ?? "" };
}

async function unseal(path: string, file: KeyFile, passphrase: string): Promise<Uint8Array> {
  const { secret, publicKey } = file;
  if (secret.scheme === PLAIN) return bytesOf(path, secret.box);
  const [salt, nonce, box] = [secret.salt, secret.nonce, secret.box].map((it) => bytesOf(path, it));
  if (salt === undefined || nonce?.length !== NONCE_BYTES || box === undefined || box.length <= TAG_BYTES)
    throw new KeyFileError("KEY_FILE_FORMAT", { at: path });
  const key = await deriveKey(passphrase, salt, secret.cost);
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(sealedFacts(publicKey, secret.cost, secret.salt));
  decipher.setAuthTag(box.subarray(box.length - TAG_BYTES));
  try {
    return Buffer.concat([decipher.update(box.subarray(0, box.length - TAG_BYTES)), decipher.final()]);
  } catch (cause) {
    throw new KeyFileError("KEY_PASSPHRASE", { at: path, cause });
  }
}

function bytesOf(path: string, hex: string): Uint8Array {
  const bytes = hexToBytes(hex);
  if (bytes === undefined) throw new KeyFileError("KEY_FILE_FORMAT", { at: path });
  return bytes;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isSecret(secret: unknown): secret is Sealed | Plain {
  if (!isRecord(secret) || typeof secret["box"] !== "string") return false;
  if (secret["scheme"] === PLAIN) return Object.keys(secret).length === 2;
  const { scheme, cost, salt, nonce } = secret;
  const isCost =
    typeof cost === "number" && cost >= COST_LEAST && cost <= COST_MAX && Number.isInteger(Math.log2(cost));
  const isWhole = Object.keys(secret).length === 5 && typeof salt === "string" && typeof nonce === "string";
  return scheme === SEALED && isCost && isWhole;
}

function isKeyFile(value: unknown): value is KeyFile {
  if (!isRecord(value) || Object.keys(value).length !== 4) return false;
  const { touchmarkKey, algorithm, publicKey, secret } = value;
  const isKnown = touchmarkKey === VERSION && algorithm === "ed25519" && typeof publicKey === "string";
  return isKnown && isSecret(secret);
}

function ioError(path: string, error: unknown): KeyFileError {
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  if (code === "ENOENT") return new KeyFileError("KEY_FILE_MISSING", { at: path, cause: error });
  if (code === "EEXIST") return new KeyFileError("KEY_FILE_EXISTS", { at: path, cause: error });
  return new KeyFileError("KEY_FILE_IO", { at: path, cause: error });
}

async function readFile(path: string): Promise<KeyFile> {
  let text: string;
  let handle: FileHandle | undefined;
  try {
    handle = await open(path, "r");
    const { size, mode } = await handle.stat();
    if ((mode & OF_OTHERS) !== 0) throw new KeyFileError("KEY_FILE_OPEN", { at: path });
    if (size > FILE_BYTES_MAX) throw new KeyFileError("KEY_FILE_FORMAT", { at: path });
    text = await handle.readFile("utf8");
  } catch (error) {
    throw error instanceof KeyFileError ? error : ioError(path, error);
  } finally {
    await handle?.close();
  }
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw new KeyFileError("KEY_FILE_FORMAT", { at: path, cause });
  }
  if (!isKeyFile(parsed)) throw new KeyFileError("KEY_FILE_FORMAT", { at: path });
  return parsed;
}

/** Writes a new file, for its owner alone, and never over another; without a passphrase the key is kept plain. */
export async function writeKeyFile(
  path: string,
  secret: SecretKey,
  passphrase: string | undefined,
): Promise<void> {
  const publicKey = bytesToHex(nativeSigner(secret).publicKey);
  const plain: Plain = { scheme: PLAIN, box: bytesToHex(secret.bytes) };
  const file: KeyFile = {
    touchmarkKey: VERSION,
    algorithm: "ed25519",
    publicKey,
    secret: passphrase === undefined ? plain : await seal(secret, publicKey, passphrase),
  };
  try {
    const handle = await open(path, "wx", OWNER_ONLY);
    try {
      await handle.writeFile(`${JSON.stringify(file, undefined, 2)}\n`);
      await handle.sync();
    } finally {
      await handle.close();
    }
    const directory = await open(dirname(path), "r");
    try {
      await directory.sync();
    } finally {
      await directory.close();
    }
  } catch (error) {
    throw ioError(path, error);
  }
}

/** Whose key a file holds, which needs no passphrase. */
export async function publicKeyOfFile(path: string): Promise<Uint8Array> {
  return bytesOf(path, (await readFile(path)).publicKey);
}

/** The passphrase is asked for only where the key is sealed. */
export async function readKeyFile(path: string, passphrase: () => Promise<string>): Promise<SecretKey> {
  const file = await readFile(path);
  const bytes = await unseal(path, file, file.secret.scheme === PLAIN ? "" : await passphrase());
  if (!isSecretKey("ed25519", bytes)) throw new KeyFileError("KEY_FILE_FORMAT", { at: path });
  const secret = toSecretKey("ed25519", bytes);
  // A file that was put together of two would sign with another key than it says.
  if (!equalBytes(nativeSigner(secret).publicKey, bytesOf(path, file.publicKey))) {
    throw new KeyFileError("KEY_FILE_FORMAT", { at: path });
  }
  return secret;
}
