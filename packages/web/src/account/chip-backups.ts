/** MS-11: the copies of software chips in the participant's mailbox. A copy never answers until it is restored. */
import { parseChipRecord } from "@touchmark/client";
import { bytesToUtf8, utf8ToBytes } from "@touchmark/core";
import { canSaveSecrets, listSecrets, loadSecret, saveSecret } from "@touchmark/tasks/internal/messages";
import { currentClient } from "./account.ts";
import type { StoredChip } from "./equipment-store.ts";

const PREFIX = "chip ";

/** Only the participant can have signed these bytes. */
function parseBackup(bytes: Uint8Array): StoredChip | undefined {
  const saved: StoredChip = JSON.parse(bytesToUtf8(bytes) ?? "{}");
  return parseChipRecord(JSON.stringify(saved.record)) && saved;
}

/** Undefined deletes the copy. It does nothing for a visitor. */
export async function saveChipBackup(uid: string, chip: StoredChip | undefined): Promise<void> {
  const client = currentClient();
  const bytes = utf8ToBytes(chip === undefined ? "" : JSON.stringify(chip));
  if (await canSaveSecrets(client)) await saveSecret(client, PREFIX + uid, bytes);
}

export async function chipBackup(uid: string): Promise<StoredChip | undefined> {
  const client = currentClient();
  const bytes = (await canSaveSecrets(client)) ? await loadSecret(client, PREFIX + uid) : undefined;
  return bytes && parseBackup(bytes);
}

export async function chipBackups(): Promise<readonly StoredChip[]> {
  return [...(await listSecrets(currentClient(), PREFIX)).values()].flatMap((it) => parseBackup(it) ?? []);
}
