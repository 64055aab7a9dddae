import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";
import { type FileHandle, open } from "node:fs/promises";
import {
  bytesToHex,
  equalBytes,
  hexToBytes,
  isSecretKey,
  type SecretKey,
  toSecretKey,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { createJsonFile, errnoOf, isRecord, KeyFileError, syncParentDirectory } from "./files.ts";

/**
 * N-80: key files. A key file is JSON with a readable algorithm and public key. The secret is encrypted with
 * AES-256-GCM under a key derived from a passphrase with scrypt, and the other fields are authenticated.
 * Storing a key unencrypted must be requested explicitly.
 */
interface EncryptedSecret {
  readonly scheme: typeof ENCRYPTED;
  readonly cost: number;
  readonly salt: string;
  readonly nonce: string;
  readonly box: string;
}

interface PlainSecret {
  readonly scheme: typeof PLAIN;
  readonly box: string;
}

interface KeyFile {
  readonly touchmarkKey: typeof VERSION;
  readonly algorithm: "ed25519";
  readonly publicKey: string;
  readonly secret: EncryptedSecret | PlainSecret;
}

const VERSION = 1;
const ENCRYPTED = "scrypt-aes-256-gcm";
const PLAIN = "plain";
const CIPHER = "aes-256-gcm";

/** The scrypt cost: 128 MiB and about a third of a second per guess. */
const COST = 1 << 17;
const COST_MAX = 1 << 20;
const COST_MIN = 1 << 14;
const BLOCK_SIZE = 8;
const SALT_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const CIPHER_KEY_BYTES = 32;

const FILE_BYTES_MAX = 4_096;
const GROUP_AND_OTHER_BITS = 0o077;

function deriveKey(passphrase: string, salt: Uint8Array, cost: number): Promise<Uint8Array> {
  const options = { N: cost, r: BLOCK_SIZE, p: 1, maxmem: 256 * BLOCK_SIZE * cost };
  return new Promise((resolve, fail) => {
    // Normalise, because the same passphrase can be typed as different code points.
    scrypt(passphrase.normalize("NFKC"), salt, CIPHER_KEY_BYTES, options, (error, key) =>
      error === null ? resolve(key) : fail(error),
    );
  });
}

/** The additional authenticated data for AES-GCM. */
function associatedData(publicKey: string, cost: number, salt: string): Uint8Array {
  return Buffer.from(`touchmark key ${VERSION} ed25519 ${publicKey} ${ENCRYPTED} ${cost} ${salt}`, "utf8");
}

async function encrypt(secret: SecretKey, publicKey: string, passphrase: string): Promise<EncryptedSecret> {
  const salt = randomBytes(SALT_BYTES);
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, await deriveKey(passphrase, salt, COST), nonce);
  cipher.setAAD(associatedData(publicKey, COST, bytesToHex(salt)));
  const box = Buffer.concat([cipher.update(secret.bytes), cipher.final(), cipher.getAuthTag()]);
  return {
    scheme: ENCRYPTED,
    cost: COST,
    salt: bytesToHex(salt),
    nonce: bytesToHex(nonce),
    box: bytesToHex(box),
  };
}

async function decrypt(path: string, file: KeyFile, passphrase: string): Promise<Uint8Array> {
  const { secret, publicKey } = file;
  if (secret.scheme === PLAIN) return parseHex(path, secret.box);
  const [salt, nonce, box] = [secret.salt, secret.nonce, secret.box].map((it) => parseHex(path, it));
  if (salt === undefined || nonce?.length !== NONCE_BYTES || box === undefined || box.length <= TAG_BYTES)
    throw new KeyFileError("KEY_FILE_FORMAT", { path });
  const key = await deriveKey(passphrase, salt, secret.cost);
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(associatedData(publicKey, secret.cost, secret.salt));
  decipher.setAuthTag(box.subarray(box.length - TAG_BYTES));
  try {
    return Buffer.concat([decipher.update(box.subarray(0, box.length - TAG_BYTES)), decipher.final()]);
  } catch (cause) {
    throw new KeyFileError("KEY_PASSPHRASE", { path, cause });
  }
}

function parseHex(path: string, hex: string): Uint8Array {
  const bytes = hexToBytes(hex);
  if (bytes === undefined) throw new KeyFileError("KEY_FILE_FORMAT", { path });
  return bytes;
}

function isSecret(secret: unknown): secret is EncryptedSecret | PlainSecret {
  if (!isRecord(secret) || typeof secret["box"] !== "string") return false;
  if (secret["scheme"] === PLAIN) return Object.keys(secret).length === 2;
  const { scheme, cost, salt, nonce } = secret;
  const isValidCost =
    typeof cost === "number" && cost >= COST_MIN && cost <= COST_MAX && Number.isInteger(Math.log2(cost));
  const hasAllFields =
    Object.keys(secret).length === 5 && typeof salt === "string" && typeof nonce === "string";
  return scheme === ENCRYPTED && isValidCost && hasAllFields;
}

function isKeyFile(value: unknown): value is KeyFile {
  if (!isRecord(value) || Object.keys(value).length !== 4) return false;
  const { touchmarkKey, algorithm, publicKey, secret } = value;
  const isKnown = touchmarkKey === VERSION && algorithm === "ed25519" && typeof publicKey === "string";
  return isKnown && isSecret(secret);
}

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
    if (size > FILE_BYTES_MAX) throw new KeyFileError("KEY_FILE_FORMAT", { path });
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
    throw new KeyFileError("KEY_FILE_FORMAT", { path, cause });
  }
  if (!isKeyFile(parsed)) throw new KeyFileError("KEY_FILE_FORMAT", { path });
  return parsed;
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
  const publicKey = bytesToHex(nativeSigner(secret).publicKey);
  const plain: PlainSecret = { scheme: PLAIN, box: bytesToHex(secret.bytes) };
  const file: KeyFile = {
    touchmarkKey: VERSION,
    algorithm: "ed25519",
    publicKey,
    secret: passphrase === undefined ? plain : await encrypt(secret, publicKey, passphrase),
  };
  try {
    await createJsonFile(path, () => file);
    await syncParentDirectory(path);
  } catch (error) {
    throw ioError(path, error);
  }
}

/** Reads the public key, which needs no passphrase. */
export async function readPublicKey(path: string): Promise<Uint8Array> {
  return parseHex(path, (await readFile(path)).publicKey);
}

/** Calls `passphrase` only if the key is encrypted. */
export async function readKeyFile(path: string, passphrase: () => Promise<string>): Promise<SecretKey> {
  const file = await readFile(path);
  const bytes = await decrypt(path, file, file.secret.scheme === PLAIN ? "" : await passphrase());
  if (!isSecretKey("ed25519", bytes)) throw new KeyFileError("KEY_FILE_FORMAT", { path });
  const secret = toSecretKey("ed25519", bytes);
  // Detect a file whose public key does not belong to its secret.
  if (!equalBytes(nativeSigner(secret).publicKey, parseHex(path, file.publicKey))) {
    throw new KeyFileError("KEY_FILE_FORMAT", { path });
  }
  return secret;
}
