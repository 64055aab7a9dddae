import { closeSync, existsSync, fsyncSync, openSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import type { DurableRecord, PeerKey } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { LogPort } from "../consensus/ports.ts";
import { NodeError } from "../runtime/errors.ts";

export interface SigningGuardOptions {
  readonly path: string;
  /** Those that the start has found. */
  readonly records: readonly DurableRecord[];
  /** Whether this node's key has a seat: who has none signs nothing, and may lose its log. */
  readonly hasSeat: boolean;
}

/**
 * N-12, S-3: a validator whose log is lost must not sign again, for it doesn't know what it has signed. That it ever
 * had a log stands in a file of its own, which is written when the first record is durable and before anything leaves:
 * so where the file is there and the log is empty, the log is lost. And the log says how far each lane has come, for
 * validators whose file is lost too (N-64).
 */
export class SigningGuard implements LogPort {
  private readonly log: LogPort;
  private readonly path: string;
  private isSaid: boolean;
  /** By lane, the highest number of a batch. */
  private readonly numbers = new Map<string, number>();

  constructor(log: LogPort, { path, records, hasSeat }: SigningGuardOptions) {
    this.log = log;
    this.path = path;
    const hasSigned = existsSync(path);
    if (hasSigned && records.length === 0) throw new NodeError("LOG_LOST", { at: path });
    this.isSaid = hasSigned || !hasSeat;
    for (const record of records) this.note(record);
  }

  append(record: DurableRecord): number {
    const place = this.log.append(record);
    this.note(record);
    if (!this.isSaid) {
      this.isSaid = true;
      // Callbacks run in the order in which they came: whatever leaves comes after this one.
      this.log.whenDurable(() => this.say());
    }
    return place;
  }

  whenDurable(run: () => void): void {
    this.log.whenDurable(run);
  }

  truncateBefore(place: number): void {
    this.log.truncateBefore(place);
  }

  /** The number of the newest batch that the log knows of this lane; 0 where it knows none. */
  numberOf(lane: PeerKey): number {
    return this.numbers.get(bytesToKey(lane)) ?? 0;
  }

  private note(record: DurableRecord): void {
    if (record.kind === "batch") {
      this.noteLane(record.batch.lane, record.batch.seq);
    } else if (record.kind === "checkpoint") {
      const { memory, kept } = record.checkpoint;
      for (const { key, tip } of [...memory.order.lanes, ...memory.past]) this.noteLane(key, tip.seq);
      for (const it of kept) this.note(it);
    }
  }

  private noteLane(lane: Uint8Array, number: number): void {
    const name = bytesToKey(lane);
    if (number > (this.numbers.get(name) ?? 0)) this.numbers.set(name, number);
  }

  private say(): void {
    const file = openSync(this.path, "w", 0o600);
    writeSync(file, '{ "hasSigned": true }\n');
    fsyncSync(file);
    closeSync(file);
    const directory = openSync(dirname(this.path), "r");
    fsyncSync(directory);
    closeSync(directory);
  }
}
