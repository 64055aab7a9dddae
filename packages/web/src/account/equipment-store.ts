/** The machine keys and software chips that this browser holds. */
import type { ChipRecord } from "@touchmark/client";
import type { WebCryptoKey } from "@touchmark/client/keys";
import { type DBSchema, type IDBPDatabase, openDB } from "idb";
import { currentChain } from "../network/chains.ts";

export interface StoredChip {
  readonly record: ChipRecord;
  /** A chip that was handed over never answers here. Its record stays, because the download may have failed. */
  readonly isHandedOver: boolean;
  /** When the chip came to this browser, in milliseconds. The copy that arrived last is the one that answers. */
  readonly arrivedAt: number;
  /** Set for a chip that this browser created, so that a resumed run finds it again. */
  readonly name?: string | undefined;
}

interface Schema extends DBSchema {
  /** By the public key in hexadecimal. */
  machineKeys: { key: string; value: WebCryptoKey };
  /** By the UID in hexadecimal. */
  chips: { key: string; value: StoredChip };
}

const SCHEMA_VERSION = 1;

let opened: Promise<IDBPDatabase<Schema>> | undefined;

export function equipmentStore(): Promise<IDBPDatabase<Schema>> {
  opened ??= openDB<Schema>(`touchmark-equipment-${currentChain().trusted.chainId}`, SCHEMA_VERSION, {
    upgrade(database) {
      database.createObjectStore("machineKeys");
      database.createObjectStore("chips");
    },
  });
  return opened;
}
