/** The keys with which machines report their own work. */
import { InputError } from "@touchmark/client";
import {
  type AsyncSigner,
  decryptKeyFile,
  importWebCryptoKey,
  KEY_FILE_BYTES_MAX,
  keyFromSeed,
  newWebCryptoKey,
  parseKeyFile,
  publicKeyOfFile,
  signerOf,
  type WebCryptoKey,
  webCryptoSigner,
} from "@touchmark/client/keys";
import { bytesToHex, equalBytes, hexToBytes } from "@touchmark/core";
import type { Machine } from "@touchmark/state";
import { callEquipment, isDevnet } from "../network/devnet.ts";
import { DURABLE } from "./database.ts";
import { equipmentStore } from "./equipment-store.ts";

async function storeKey(key: WebCryptoKey): Promise<AsyncSigner> {
  const transaction = (await equipmentStore()).transaction("machineKeys", "readwrite", DURABLE);
  await Promise.all([transaction.store.put(key, bytesToHex(key.publicKey)), transaction.done]);
  return webCryptoSigner(key);
}

export async function newMachineKey(): Promise<AsyncSigner> {
  return await storeKey(await newWebCryptoKey());
}

/** The signer for a machine's public key, if this browser or the devnet holds the key. */
export async function machineKeys(publicKey: Uint8Array): Promise<AsyncSigner | undefined> {
  const key = bytesToHex(publicKey);
  const stored = await (await equipmentStore()).get("machineKeys", key);
  if (stored !== undefined) return webCryptoSigner(stored);
  if (!isDevnet()) return undefined;
  const { seed } = await callEquipment<{ readonly seed?: string }>("GET", "/machine-key", { key });
  const bytes = seed === undefined ? undefined : hexToBytes(seed);
  return bytes && signerOf(keyFromSeed(bytes));
}

export async function hasMachineKey({ key }: Machine): Promise<boolean> {
  return (await machineKeys(key)) !== undefined;
}

/** Accepts only this machine's key, so that a participant key is never stored without its passphrase. */
export async function loadMachineKey(
  { key, serial }: Machine,
  file: File,
  passphrase: string,
): Promise<void> {
  const parsed = file.size > KEY_FILE_BYTES_MAX ? undefined : parseKeyFile(await file.text());
  if (parsed === undefined || !equalBytes(publicKeyOfFile(parsed), key))
    throw new InputError(`this is not the key file of ${serial}`, "Choose the machine's current key file.");
  const secret = await decryptKeyFile(parsed, passphrase);
  if (typeof secret === "string")
    throw new InputError("cannot decrypt the key file", "The passphrase is wrong, or the file was modified.");
  await storeKey(await importWebCryptoKey(secret));
}
