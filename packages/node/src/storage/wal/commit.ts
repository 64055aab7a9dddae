import type { LoggedChunk } from "@touchmark/consensus";
import type { Txid } from "@touchmark/core";
import type { StoredRecord } from "./wal-format.ts";

/** What becomes durable together, and what happens then. */
export class Commit {
  readonly records: StoredRecord[] = [];
  readonly chunks: LoggedChunk[] = [];
  /** By `bytesToKey` of the txid, as is what is dropped. */
  readonly contents = new Map<string, { readonly txid: Txid; readonly bytes: Uint8Array }>();
  readonly dropped = new Map<string, Txid>();
  readonly callbacks: (() => void)[] = [];

  /** Whether somebody may come to wait for it. Nobody does for what is dropped. */
  get storesAnything(): boolean {
    return this.records.length > 0 || this.contents.size > 0;
  }

  get isEmpty(): boolean {
    return !this.storesAnything && this.dropped.size === 0;
  }
}
