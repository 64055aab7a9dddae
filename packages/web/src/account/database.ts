/** The browser's private storage. Each chain has its own database, so a key is never offered on another chain. */
import type { KeyFile, OutboxEntry, Role, WebCryptoKey } from "@touchmark/client";
import { type DBSchema, type IDBPDatabase, openDB } from "idb";
import { network } from "../network/network.ts";

export interface StoredKey {
  /** N-263: always encrypted. */
  readonly file: KeyFile;
  readonly name: string;
  /** The participant's id. It is absent until the first sign-in. */
  readonly participant?: string | undefined;
  readonly application?: Application | undefined;
  readonly hasBackup: boolean;
  readonly session?: WebCryptoKey | undefined;
}

export interface Application {
  /** The signed request as JSON, in the format of `touchmark participant request`. */
  readonly request: string;
  /** The roles that the applicant would like. They are not signed. */
  readonly roles: readonly Role[];
}

/** `owner` is a participant's id. */
interface Tables extends DBSchema {
  keys: { key: string; value: StoredKey };
  entries: { key: [owner: string, name: string, key: string]; value: OutboxEntry };
  chunks: { key: [owner: string, name: string, index: number]; value: { blob: Blob; savedAt: number } };
}

const VERSION = 1;

/** A transaction with this option completes only once its data is on the disk. */
export const DURABLE = { durability: "strict" } as const;

let opened: Promise<IDBPDatabase<Tables>> | undefined;

export function database(): Promise<IDBPDatabase<Tables>> {
  opened ??= openDB<Tables>(`touchmark ${network().trusted.chainId}`, VERSION, {
    upgrade(db) {
      db.createObjectStore("keys", { keyPath: "file.publicKey" });
      db.createObjectStore("entries");
      db.createObjectStore("chunks");
    },
  });
  return opened;
}

/** The keys that start with these parts. IndexedDB sorts an array after every string and number. */
export function startingWith(...parts: readonly string[]): IDBKeyRange {
  return IDBKeyRange.bound([...parts], [...parts, []]);
}
