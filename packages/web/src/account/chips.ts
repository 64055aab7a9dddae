/** The software chips that the page can use. Two copies of a chip look like a clone, so a chip moves between holders. */
import {
  admitChipRecord,
  type ChipRecord,
  DEFAULT_CHIP_TYPE,
  InputError,
  newChipRecord,
  parseChipRecord,
  type SealChip,
  SoftwareChip,
} from "@touchmark/client";
import { bytesToHex, equalBytes, hexToBytes } from "@touchmark/core";
import { seals, sealUids } from "@touchmark/state";
import { getIfReadable, type TaskClient } from "@touchmark/tasks";
import { equipmentStore, type StoredChip } from "../account/equipment-store.ts";
import { isDevnet } from "../network/devnet.ts";
import { download } from "../ui/download.ts";
import { DURABLE } from "./database.ts";
import { devnetChipNamed, devnetChips } from "./devnet-chips.ts";

const CHIP_FILE_BYTES_MAX = 4_096;

/** IndexedDB runs these transactions one at a time, also across tabs. */
async function changeChip(
  uid: string,
  change: (stored: StoredChip | undefined) => StoredChip,
): Promise<ChipRecord> {
  const transaction = (await equipmentStore()).transaction("chips", "readwrite", DURABLE);
  const changed = change(await transaction.store.get(uid));
  await Promise.all([transaction.store.put(changed, uid), transaction.done]);
  return changed.record;
}

function goneError(uid: string): InputError {
  return new InputError(
    `chip ${uid} has left this browser`,
    "Load its current file to use it again.",
    "NOT_FOUND",
  );
}

function chipOfRecord(record: ChipRecord): SoftwareChip {
  return new SoftwareChip(record, (change) =>
    changeChip(record.uid, (stored) => {
      if (stored === undefined || stored.isHandedOver) throw goneError(record.uid);
      return { ...stored, record: change(stored.record) };
    }),
  );
}

/** Blank chips have signed least often, so they come first. */
export async function storedChips(): Promise<readonly StoredChip[]> {
  return (await (await equipmentStore()).getAll("chips")).sort((a, b) => a.record.counter - b.record.counter);
}

export async function storedChip(uid: Uint8Array): Promise<StoredChip | undefined> {
  return await (await equipmentStore()).get("chips", bytesToHex(uid));
}

export async function chipsInReach(): Promise<readonly SealChip[]> {
  const held = (await storedChips()).filter((it) => !it.isHandedOver).map((it) => chipOfRecord(it.record));
  return [...held, ...(isDevnet() ? await devnetChips() : [])];
}

/** A new chip, or the one that was created under this name before. On a devnet, every participant can use it. */
export async function chipNamed(name: string): Promise<SealChip> {
  if (isDevnet()) return await devnetChipNamed(name);
  const record =
    (await storedChips()).find((it) => it.name === name)?.record ?? newChipRecord(DEFAULT_CHIP_TYPE);
  return chipOfRecord(
    await changeChip(record.uid, (stored) => stored ?? { record, name, isHandedOver: false }),
  );
}

export async function loadChipFile(client: TaskClient, file: File): Promise<void> {
  const loaded = file.size > CHIP_FILE_BYTES_MAX ? undefined : parseChipRecord(await file.text());
  const uid = loaded && hexToBytes(loaded.uid);
  if (loaded === undefined || uid === undefined)
    throw new InputError(`${file.name} is not a chip file`, "Choose the JSON file that came with the seal.");
  if (isDevnet() && (await devnetChips()).some((it) => equalBytes(it.uid, uid)))
    throw new InputError(
      `the devnet already has chip ${loaded.uid}`,
      "You can use it without loading it. A second copy would look like a clone.",
    );
  const seal = await client.get(sealUids, uid);
  const ledgerCounter = (seal && (await getIfReadable(client, seals, seal)))?.counter ?? 0;
  await changeChip(bytesToHex(uid), (stored) => ({
    name: stored?.name,
    record: admitChipRecord(loaded, stored?.record, ledgerCounter),
    isHandedOver: false,
  }));
}

/** The chip stops answering here before its file exists, so the file has its final counter. */
export async function handOverChip(uid: Uint8Array): Promise<void> {
  const name = bytesToHex(uid);
  const record = await changeChip(name, (stored) => {
    if (stored === undefined) throw goneError(name);
    return { ...stored, isHandedOver: true };
  });
  download(`chip-${name}.json`, JSON.stringify(record, undefined, 2));
}

export async function deleteChip(uid: Uint8Array): Promise<void> {
  await (await equipmentStore()).delete("chips", bytesToHex(uid));
}
