/** L-16: keeps recent blocks in the state, so that a signed statement can cite one to prove it is fresh. */
import { addNanos, digestSchema, Height, Nanos, tuple, type ValueOf } from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../../records/engine.ts";
import { TIMESTAMP_TTL } from "../../records/parameters.ts";
import { keyspace, SINGLETON_KEY } from "../../store/keyspace.ts";
import type { Overlay } from "../../store/overlay.ts";
import type { UndoLog } from "../../store/undo-log.ts";
import { ledgerHead } from "../ledger-header.ts";

/** A block is removed only when it is more than RING_BLOCKS behind and older than RING_AGE. */
export const RING_BLOCKS = 1_024;
/** L-92: the ring must include every block that still has replay markers. */
const RING_AGE = TIMESTAMP_TTL;

const blockRecord = tuple({ hash: digestSchema, time: Nanos.schema, receiptsRoot: digestSchema });
export type BlockRecord = ValueOf<typeof blockRecord>;
export const blocks = keyspace("blocks", ENGINE_KEYSPACES.blocks, Height.schema, blockRecord, "public");

/** The most blocks removed per block added. More than one, so that the ring shrinks after a burst. */
const EVICTIONS_MAX = 4;

export class BlockRing {
  private readonly overlay: Overlay;
  private readonly undo: UndoLog;
  private oldest: number;
  private newest: number;

  constructor(overlay: Overlay, undo: UndoLog) {
    this.undo = undo;
    this.overlay = overlay;
    this.newest = overlay.get(ledgerHead, SINGLETON_KEY)?.header.height ?? 0;
    // The ring has no gaps, so a binary search finds its start.
    this.oldest = 1;
    for (let present = this.newest; this.oldest < present;) {
      const middle = Math.floor((this.oldest + present) / 2);
      if (overlay.get(blocks, Height.of(middle)) === undefined) this.oldest = middle + 1;
      else present = middle;
    }
  }

  *heights(): Iterable<Height> {
    for (let height = this.oldest; height <= this.newest; height++) yield Height.of(height);
  }

  /** The height of the last executed block. */
  get height(): Height {
    return Height.of(this.newest);
  }

  add(height: Height, record: BlockRecord): void {
    const { oldest, newest } = this;
    this.undo.recorder?.push(() => {
      this.oldest = oldest;
      this.newest = newest;
    });
    this.overlay.put(blocks, height, record);
    this.newest = height;
    for (let i = 0; i < EVICTIONS_MAX && this.canEvict(record.time); i++) {
      this.overlay.remove(blocks, Height.of(this.oldest));
      this.oldest++;
    }
  }

  private canEvict(now: Nanos): boolean {
    if (this.newest - this.oldest < RING_BLOCKS) return false;
    const record = this.overlay.get(blocks, Height.of(this.oldest));
    return record === undefined || addNanos(record.time, RING_AGE) < now;
  }
}
