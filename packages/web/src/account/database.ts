/**
 * The browser's private storage. Each main chain has its own database, so a key is never offered on another network.
 * Its channels share the database, because a member uses the same key in them.
 */
import type { OutboxEntry } from "@touchmark/client";
import type { Geometry, LengthUnit } from "@touchmark/client/files";
import type { KeyFile, WebCryptoKey, WrappedKey } from "@touchmark/client/keys";
import type { Amount, Id } from "@touchmark/core";
import type { SignedOn } from "@touchmark/tasks/internal/identity";
import type { DeliveryAddress } from "@touchmark/tasks/internal/messages";
import { type DBSchema, type IDBPDatabase, openDB } from "idb";
import { network } from "../network/network.ts";

/** A key's participant and session on one chain. */
export interface SignIn {
  /** The participant's id. It is absent until the first sign-in. */
  readonly participant?: string | undefined;
  readonly session?: WebCryptoKey | undefined;
  /** MS-2: it opens the participant's messages and saved secrets. Signing out deletes it. */
  readonly messageSecret?: Uint8Array | undefined;
  /** OP-2: by company, the key of its list of partners. The names are not stored. Signing out deletes the keys. */
  readonly partnerKeys?: Readonly<Record<string, Uint8Array>> | undefined;
}

/** Its own participant and session are those on the chain of the node that served the app. */
export interface StoredKey extends SignIn {
  /** Always encrypted. It is a key file if the key has a passphrase. */
  readonly file: KeyFile | WrappedKey;
  readonly passkey?: WrappedKey | undefined;
  readonly name: string;
  /** The id of the registrar that has not decided on the key's application yet. */
  readonly waitsFor?: string | undefined;
  readonly hasBackup: boolean;
  /** By chain id. */
  readonly channels?: Readonly<Record<string, SignIn>> | undefined;
}

/** I-30: this browser's key of a managed account. */
export interface Device {
  readonly key: WebCryptoKey;
  readonly person: SignedOn;
  /** When the company's server last confirmed the person, in milliseconds since 1970. */
  readonly checkedAt: number;
}

/** An order that the user has chosen but not yet placed. */
export interface Checkout {
  readonly id: string;
  /** In milliseconds since 1970. */
  readonly startedAt: number;
  readonly goods:
    | { readonly kind: "design"; readonly title: string; readonly version: Id<"vers"> }
    | { readonly kind: "file"; readonly title: string; readonly unit: LengthUnit; readonly size: Geometry };
  readonly card: Id<"card">;
  readonly material: string;
  readonly colour: string;
  readonly quantity: number;
  readonly address: Omit<DeliveryAddress, "phone">;
  readonly attempt?: OrderAttempt;
  /** Set while other devices can finish the order. The choices above cannot change meanwhile. */
  readonly ticket?: Id<"file"> | undefined;
}

/** What the checkout page showed when the user last chose to place the order. */
export interface OrderAttempt {
  readonly address: Checkout["address"];
  readonly revision: number;
  readonly maxDueNow: Amount;
  readonly currency: string;
}

/** `owner` comes from `ownerOn`. */
interface Tables extends DBSchema {
  keys: { key: string; value: StoredKey };
  entries: { key: [owner: string, name: string, key: string]; value: OutboxEntry };
  chunks: { key: [owner: string, name: string, index: number]; value: { blob: Blob; savedAt: number } };
  checkout: { key: string; value: Checkout };
  checkoutFile: { key: string; value: File };
  device: { key: "current" | "previous"; value: Device };
  signOnAttempt: { key: "current"; value: { key: WebCryptoKey; next: string } };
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
      db.createObjectStore("checkout");
      db.createObjectStore("checkoutFile");
      db.createObjectStore("device");
      db.createObjectStore("signOnAttempt");
    },
  });
  return opened;
}

/** Names a participant's runs, secrets and spool, so that no other chain can use them. */
export function ownerOn(chainId: string, participant: string): string {
  return chainId === network().trusted.chainId ? participant : `${chainId} ${participant}`;
}

/** The keys that start with these parts. IndexedDB sorts an array after every string and number. */
export function startingWith(...parts: readonly string[]): IDBKeyRange {
  return IDBKeyRange.bound([...parts], [...parts, []]);
}
