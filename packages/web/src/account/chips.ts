/** The software chips that the page can use. Two copies of a chip look like a clone, so a chip moves between holders. */
import {
  admitChipRecord,
  type ChipRecord,
  chipIdentity,
  DEFAULT_CHIP_TYPE,
  findSealOfChip,
  InputError,
  newChipRecord,
  parseChipRecord,
  type SealChip,
  SoftwareChip,
} from "@touchmark/client";
import { bytesToHex, equalBytes, hexToBytes } from "@touchmark/core";
import { seals } from "@touchmark/state";
import { getIfReadable, type TaskClient } from "@touchmark/tasks/internal";
import { equipmentStore, type StoredChip } from "../account/equipment-store.ts";
import { isDevnet } from "../network/devnet.ts";
import { download } from "../ui/download.ts";
import { chipBackup, chipBackups, saveChipBackup } from "./chip-backups.ts";
import { DURABLE } from "./database.ts";
import { devnetChipNamed, devnetChips } from "./devnet-chips.ts";

const CHIP_FILE_BYTES_MAX = 4_096;

/** IndexedDB runs these transactions one at a time, also across tabs. The backup is saved before the chip answers. */
async function changeChip(
  uid: string,
  change: (stored: StoredChip | undefined) => StoredChip,
): Promise<ChipRecord> {
  const transaction = (await equipmentStore()).transaction("chips", "readwrite", DURABLE);
  const changed = change(await transaction.store.get(uid));
  await Promise.all([transaction.store.put(changed, uid), transaction.done]);
  await saveChipBackup(uid, changed);
  return changed.record;
}

/** Deletes this browser's copy if another browser has restored the chip since. */
async function dropIfMoved(uid: string): Promise<boolean> {
  const store = await equipmentStore();
  const backup = await chipBackup(uid);
  const stored = await store.get("chips", uid);
  const hasMoved = backup !== undefined && stored !== undefined && backup.arrivedAt > stored.arrivedAt;
  if (hasMoved) await store.delete("chips", uid);
  return hasMoved;
}

async function changeHeldChip(uid: string, change: (stored: StoredChip) => StoredChip): Promise<ChipRecord> {
  await dropIfMoved(uid);
  return await changeChip(uid, (stored) => {
    if (stored === undefined) throw goneError(uid);
    return change(stored);
  });
}

function goneError(uid: string): InputError {
  return new InputError(
    `chip ${uid} has left this browser`,
    "Load its current file, or restore your chips, to use it again.",
    "NOT_FOUND",
  );
}

function chipOfRecord(record: ChipRecord): SoftwareChip {
  return new SoftwareChip(record, (change) =>
    changeHeldChip(record.uid, (stored) => {
      if (stored.isHandedOver) throw goneError(record.uid);
      return { ...stored, record: change(stored.record) };
    }),
  );
}

/** Blank chips have signed least often, so they come first. */
export async function storedChips(): Promise<readonly StoredChip[]> {
  const db = await equipmentStore();
  return (await db.getAll("chips")).sort((a, b) => a.record.counter - b.record.counter);
}

export async function storedChip(uid: Uint8Array): Promise<StoredChip | undefined> {
  const db = await equipmentStore();
  return await db.get("chips", bytesToHex(uid));
}

export async function chipsInReach(): Promise<readonly SealChip[]> {
  const held = (await storedChips()).filter((it) => !it.isHandedOver).map((it) => chipOfRecord(it.record));
  return [...held, ...(isDevnet() ? await devnetChips() : [])];
}

/** A new chip, or the one that was created under this name before. On a devnet, every participant can use it. */
export async function chipNamed(name: string): Promise<SealChip> {
  if (isDevnet()) return await devnetChipNamed(name);
  const known = (await storedChips()).find((it) => it.name === name)?.record;
  // Saving a known chip again completes an attempt that was interrupted before the backup.
  if (known !== undefined) return chipOfRecord(await changeHeldChip(known.uid, (it) => it));
  const record = newChipRecord(DEFAULT_CHIP_TYPE);
  const created = { record, name, isHandedOver: false, arrivedAt: Date.now() };
  return chipOfRecord(await changeChip(record.uid, () => created));
}

/** Refuses a record whose counter is behind the ledger's, such as an old file or an old backup. */
async function admitChip(
  client: TaskClient,
  loaded: ChipRecord,
  backup: StoredChip | undefined,
): Promise<void> {
  const seal = await findSealOfChip(client, chipIdentity(loaded));
  const ledgerCounter = (seal && (await getIfReadable(client, seals, seal)))?.counter ?? 0;
  await changeChip(loaded.uid, (stored) => ({
    name: stored?.name,
    record: admitChipRecord(loaded, stored?.record, ledgerCounter),
    isHandedOver: false,
    arrivedAt: Math.max(Date.now(), (backup?.arrivedAt ?? 0) + 1),
  }));
}

/** Moves the participant's chips here from their backups. The browser that had them stops answering. */
export async function restoreChips(client: TaskClient): Promise<void> {
  const held = new Map((await storedChips()).map((it) => [it.record.uid, it.arrivedAt]));
  const outdated: string[] = [];
  for (const backup of await chipBackups()) {
    if (backup.isHandedOver || backup.arrivedAt <= (held.get(backup.record.uid) ?? 0)) continue;
    await admitChip(client, backup.record, backup).catch((error: unknown) => {
      if (!(error instanceof InputError && error.code === "NOT_GENUINE")) throw error;
      outdated.push(backup.record.uid);
    });
  }
  if (outdated.length > 0) {
    throw new InputError(
      `these backups are older than the last scan of their seals, and were not restored: ${outdated.join(", ")}`,
      "Another copy is in use, or this node has served an old backup. All other chips were restored.",
      "NOT_GENUINE",
    );
  }
}

export async function loadChipFile(client: TaskClient, file: File): Promise<void> {
  const loaded = file.size > CHIP_FILE_BYTES_MAX ? undefined : parseChipRecord(await file.text());
  const uid = loaded && hexToBytes(loaded.uid);
  if (loaded === undefined || uid === undefined) {
    throw new InputError(`${file.name} is not a chip file`, "Choose the JSON file that came with the seal.");
  }
  if (isDevnet() && (await devnetChips()).some((it) => equalBytes(it.uid, uid))) {
    throw new InputError(
      `the devnet already has chip ${loaded.uid}`,
      "You can use it without loading it. A second copy would look like a clone.",
    );
  }
  await admitChip(client, loaded, await chipBackup(loaded.uid));
}

/** The chip stops answering here before its file exists, so the file has its final counter. */
export async function handOverChip(uid: Uint8Array): Promise<void> {
  const name = bytesToHex(uid);
  const record = await changeHeldChip(name, (stored) => ({ ...stored, isHandedOver: true }));
  download(`chip-${name}.json`, JSON.stringify(record, undefined, 2));
}

export async function deleteChip(uid: Uint8Array): Promise<void> {
  const name = bytesToHex(uid);
  if (!(await dropIfMoved(name))) await saveChipBackup(name, undefined);
  const db = await equipmentStore();
  await db.delete("chips", name);
}
