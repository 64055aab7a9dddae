/** The keys with which machines report their own work. The participant's mailbox has a copy of each (MS-11). */
import { InputError } from "@touchmark/client";
import {
  type AsyncSigner,
  decryptKeyFile,
  importWebCryptoKey,
  KEY_FILE_BYTES_MAX,
  keyFromSeed,
  newKey,
  parseKeyFile,
  publicKeyOfFile,
  signerOf,
  webCryptoSigner,
} from "@touchmark/client/keys";
import {
  bytesToHex,
  equalBytes,
  hexToBytes,
  isSecretKey,
  type SecretKey,
  toSecretKey,
} from "@touchmark/core";
import type { Machine } from "@touchmark/state";
import { canSaveSecrets, loadSecret, saveSecret } from "@touchmark/tasks/internal/messages";
import { callEquipment, isDevnet } from "../network/devnet.ts";
import { currentClient } from "./account.ts";
import { DURABLE } from "./database.ts";
import { equipmentStore } from "./equipment-store.ts";

function secretName(publicKey: Uint8Array): string {
  return `machine key ${bytesToHex(publicKey)}`;
}

async function storeKey(secret: SecretKey): Promise<AsyncSigner> {
  const key = await importWebCryptoKey(secret);
  const client = currentClient();
  if (await canSaveSecrets(client)) await saveSecret(client, secretName(key.publicKey), secret.bytes);
  const transaction = (await equipmentStore()).transaction("machineKeys", "readwrite", DURABLE);
  await Promise.all([transaction.store.put(key, bytesToHex(key.publicKey)), transaction.done]);
  return webCryptoSigner(key);
}

async function newMachineKey(): Promise<AsyncSigner> {
  return await storeKey(newKey());
}

/** It is not stored again, so that signing out of a borrowed browser leaves no machine key there. */
async function savedKey(publicKey: Uint8Array): Promise<AsyncSigner | undefined> {
  const client = currentClient();
  const bytes = (await canSaveSecrets(client)) ? await loadSecret(client, secretName(publicKey)) : undefined;
  const signer = bytes && isSecretKey("ed25519", bytes) ? signerOf(toSecretKey("ed25519", bytes)) : undefined;
  return signer && equalBytes(signer.publicKey, publicKey) ? signer : undefined;
}

/** The signer for a machine's public key, if this browser, the devnet or the mailbox holds the key. */
export async function machineKeys(publicKey: Uint8Array): Promise<AsyncSigner | undefined> {
  const key = bytesToHex(publicKey);
  const db = await equipmentStore();
  const stored = await db.get("machineKeys", key);
  if (stored !== undefined) return webCryptoSigner(stored);
  if (!isDevnet()) return await savedKey(publicKey);
  const { seed } = await callEquipment<{ readonly seed?: string }>("GET", "/machine-key", { key });
  const bytes = seed === undefined ? undefined : hexToBytes(seed);
  return bytes === undefined ? await savedKey(publicKey) : signerOf(keyFromSeed(bytes));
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
  if (parsed === undefined || !equalBytes(publicKeyOfFile(parsed), key)) {
    throw new InputError(`this is not the key file of ${serial}`, "Choose the machine's current key file.");
  }
  const secret = await decryptKeyFile(parsed, passphrase);
  if (typeof secret === "string") {
    throw new InputError("cannot decrypt the key file", "The passphrase is wrong, or the file was modified.");
  }
  await storeKey(secret);
}

/** Supplies the tasks that give a machine a new key. */
export const provideNewKey = () => ({ newKey: newMachineKey });
