/**
 * N-80: the key file format, which the CLI and the web app share. A key file is JSON with a readable algorithm
 * and public key. The secret is encrypted with AES-256-GCM under a key derived from a passphrase with scrypt,
 * and the other fields are authenticated.
 */
import { scryptAsync } from "@noble/hashes/scrypt.js";
import {
  bytesToHex,
  hexToBytes,
  isObject,
  isSecretKey,
  portableSigner,
  type SecretKey,
  type Signer,
  toSecretKey,
  utf8ToBytes,
} from "@touchmark/core";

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

export type SealedSecret = EncryptedSecret | PlainSecret;

export interface KeyFile {
  readonly touchmarkKey: typeof VERSION;
  readonly algorithm: "ed25519";
  readonly publicKey: string;
  readonly secret: SealedSecret;
}

/** The slow parts, for which Node has faster implementations. */
export interface KeyFileCrypto {
  scrypt(passphrase: string, salt: Uint8Array, options: ScryptOptions): Promise<Uint8Array>;
  signerOf(secret: SecretKey): Signer;
}

interface ScryptOptions {
  readonly N: number;
  readonly r: number;
  readonly p: number;
  readonly dkLen: number;
  readonly maxmem: number;
}

export const KEY_FILE_BYTES_MAX = 4_096;

const VERSION = 1;
const ENCRYPTED = "scrypt-aes-256-gcm";
const PLAIN = "plain";
const CIPHER = "AES-GCM";

/** The scrypt cost: 128 MiB and about a third of a second per guess. */
const COST = 131_072;
const COST_MAX = 1_048_576;
const COST_MIN = 16_384;
const BLOCK_SIZE = 8;
const SALT_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const CIPHER_KEY_BYTES = 32;

/**
 * The passphrase selects the lowest cost, because a setting or an environment variable could be left on by
 * accident and weaken a real key.
 */
const TEST_PASSPHRASE_PREFIX = "insecure test passphrase";

/** N-80: the scrypt cost of a new file. */
export function scryptCostOf(passphrase: string): number {
  return passphrase.startsWith(TEST_PASSPHRASE_PREFIX) ? COST_MIN : COST;
}

const PORTABLE: KeyFileCrypto = { scrypt: scryptAsync, signerOf: portableSigner };

/** The arguments for AES-GCM. */
async function cipherOf(
  { scrypt }: KeyFileCrypto,
  passphrase: string,
  context: string,
  { cost, salt, nonce }: Omit<EncryptedSecret, "box">,
) {
  const options = { N: cost, r: BLOCK_SIZE, p: 1, dkLen: CIPHER_KEY_BYTES, maxmem: 256 * BLOCK_SIZE * cost };
  // Normalise, because the same passphrase can be typed as different code points.
  const derived = Uint8Array.from(await scrypt(passphrase.normalize("NFKC"), bytesOf(salt), options));
  const key = await crypto.subtle.importKey("raw", derived, CIPHER, false, ["encrypt", "decrypt"]);
  const header = utf8ToBytes(`touchmark key ${VERSION} ed25519 ${context} ${ENCRYPTED} ${cost} ${salt}`);
  return { key, algorithm: { name: CIPHER, iv: bytesOf(nonce), additionalData: Uint8Array.from(header) } };
}

/** For fields that `parseKeyFile` has checked. */
function bytesOf(hex: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(hexToBytes(hex) ?? []);
}

function randomHex(bytes: number): string {
  return bytesToHex(crypto.getRandomValues(new Uint8Array(bytes)));
}

/** Encrypts the bytes and authenticates `context`. Without a passphrase they are stored unencrypted. */
export async function sealSecret(
  bytes: Uint8Array,
  context: string,
  passphrase: string | undefined,
  using: KeyFileCrypto,
): Promise<SealedSecret> {
  if (passphrase === undefined) return { scheme: PLAIN, box: bytesToHex(bytes) };
  const salt = randomHex(SALT_BYTES);
  const nonce = randomHex(NONCE_BYTES);
  const settings = { scheme: ENCRYPTED, cost: scryptCostOf(passphrase), salt, nonce } as const;
  const { key, algorithm } = await cipherOf(using, passphrase, context, settings);
  const box = await crypto.subtle.encrypt(algorithm, key, Uint8Array.from(bytes));
  return { ...settings, box: bytesToHex(new Uint8Array(box)) };
}

/** Decrypts a sealed secret. Returns undefined if the passphrase or the context is wrong. */
export async function unsealSecret(
  secret: SealedSecret,
  context: string,
  passphrase: string,
  using: KeyFileCrypto,
): Promise<Uint8Array | undefined> {
  const box = bytesOf(secret.box);
  if (secret.scheme === PLAIN) return box;
  const { key, algorithm } = await cipherOf(using, passphrase, context, secret);
  const plain = await crypto.subtle.decrypt(algorithm, key, box).catch(() => undefined);
  return plain && new Uint8Array(plain);
}

/** Without a passphrase the key is stored unencrypted. */
export async function encryptKeyFile(
  secret: SecretKey,
  passphrase: string | undefined,
  using = PORTABLE,
): Promise<KeyFile> {
  const publicKey = bytesToHex(using.signerOf(secret).publicKey);
  const header = { touchmarkKey: VERSION, algorithm: "ed25519", publicKey } as const;
  return { ...header, secret: await sealSecret(secret.bytes, publicKey, passphrase, using) };
}

export function isKeyFileEncrypted({ secret }: Pick<KeyFile, "secret">): boolean {
  return secret.scheme === ENCRYPTED;
}

export function publicKeyOfFile({ publicKey }: Pick<KeyFile, "publicKey">): Uint8Array {
  return bytesOf(publicKey);
}

/** Returns the key or an error code. A modified file gives the same error as a wrong passphrase. */
export async function decryptKeyFile(
  { secret, publicKey }: KeyFile,
  passphrase: string,
  using = PORTABLE,
): Promise<SecretKey | "KEY_PASSPHRASE" | "KEY_FILE_FORMAT"> {
  const bytes = await unsealSecret(secret, publicKey, passphrase, using);
  if (bytes === undefined) return "KEY_PASSPHRASE";
  if (!isSecretKey("ed25519", bytes)) return "KEY_FILE_FORMAT";
  const key = toSecretKey("ed25519", bytes);
  // Detect a file whose public key does not belong to its secret.
  return bytesToHex(using.signerOf(key).publicKey) === publicKey ? key : "KEY_FILE_FORMAT";
}

/** The number of bytes in a hex string, or -1 for any other value. */
function hexLength(value: unknown): number {
  return (typeof value === "string" ? hexToBytes(value)?.length : undefined) ?? -1;
}

export function isSealedSecret(secret: unknown): secret is SealedSecret {
  if (!isObject(secret)) return false;
  const { scheme, cost, salt, nonce, box } = secret;
  const fields = Object.keys(secret).length;
  if (scheme === PLAIN) return fields === 2 && hexLength(box) >= 0;
  const isValidCost =
    typeof cost === "number" && cost >= COST_MIN && cost <= COST_MAX && Number.isInteger(Math.log2(cost));
  const hasValidBytes =
    hexLength(salt) >= 0 && hexLength(nonce) === NONCE_BYTES && hexLength(box) > TAG_BYTES;
  return scheme === ENCRYPTED && fields === 5 && isValidCost && hasValidBytes;
}

function isKeyFile(value: unknown): value is KeyFile {
  if (!isObject(value) || Object.keys(value).length !== 4) return false;
  const { touchmarkKey, algorithm, publicKey, secret } = value;
  return (
    touchmarkKey === VERSION && algorithm === "ed25519" && hexLength(publicKey) >= 0 && isSealedSecret(secret)
  );
}

/** Parses and validates the JSON of a key file. Returns undefined if it is invalid. */
export function parseKeyFile(text: string): KeyFile | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    return isKeyFile(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}
