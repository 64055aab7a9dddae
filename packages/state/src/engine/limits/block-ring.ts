/** L-16: keeps recent blocks in the state, so that a signed statement can cite one to prove it is fresh. */
import {
  addNanos,
  Duration,
  digestSchema,
  Height,
  MINUTE,
  Nanos,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../../records/engine.ts";
import { keyspace } from "../../store/keyspace.ts";
import type { Overlay } from "../../store/overlay.ts";
import { type Reader, readAll } from "../../store/store.ts";
import type { UndoLog } from "../../store/undo-log.ts";

/** A block is removed only when it is more than RING_BLOCKS behind and older than RING_AGE. */
export const RING_BLOCKS = 1_024;
const RING_AGE: Duration = Duration.of(5n * MINUTE);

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

  constructor(overlay: Overlay, reader: Reader, undo: UndoLog) {
    this.undo = undo;
    this.overlay = overlay;
    const heights = [...readAll(reader, blocks)].map(([height]) => height);
    this.oldest = heights.reduce((min, height) => Math.min(min, height), heights[0] ?? 1);
    this.newest = heights.reduce((max, height) => Math.max(max, height), 0);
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
