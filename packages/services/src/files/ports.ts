/** The parts of a node that the file service depends on. */
import type { PeerKey } from "@touchmark/consensus";
import type { Digest, Height, Id } from "@touchmark/core";
import type { LogFields } from "@touchmark/node/telemetry/log";
import type { Content } from "./content.ts";

/** The ledger's file records. Removed files are absent. */
export interface FileLedger {
  readonly finalHeight: Height;
  /** Resolves once the height is final here, or after a short timeout. */
  waitForHeight(height: Height): Promise<unknown>;
  contentOf(id: Id<"file">): Content | undefined;
  isRegistered(content: Content): boolean;
  /** The registered contents in order of digest, or only those with this digest. */
  pages(digest?: Digest): AsyncIterable<readonly Content[]>;
  /** F-12: reports the overdue records of the contents with these names. */
  reportMissing(names: ReadonlySet<string>): Promise<void>;
  /** The keys of the current validator set. */
  validators(): readonly Uint8Array[];
}

export interface FileNetwork {
  peers(): Promise<readonly PeerKey[]>;
  /** Undefined on any failure. */
  request(to: PeerKey, body: Uint8Array): Promise<Uint8Array | undefined>;
  status(): Promise<{ readonly isValidator: boolean; readonly isCaughtUp: boolean }>;
}

export type FileLog = (level: "info" | "warn", message: string, fields: LogFields) => void;
