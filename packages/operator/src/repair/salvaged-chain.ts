import { rmSync } from "node:fs";
import type { FinalityCertificate } from "@touchmark/consensus";
import { bytesToKey, concatBytes, equalBytes, Height } from "@touchmark/core";
import { BlockHistory } from "@touchmark/node/execution/block-history";
import { LaneHistory } from "@touchmark/node/execution/lane-history";
import { LOG_INDEXES } from "@touchmark/node/execution/segment-reader";
import {
  type LogName,
  type RecordSource,
  readRecord,
  recordWrite,
  tables,
} from "@touchmark/node/execution/tables";
import { unlessDamaged } from "@touchmark/node/storage/damage-reports";
import { decodeMarker, FORMAT_KEY, requireFormat } from "@touchmark/node/storage/disk-format";
import { checkedValue } from "@touchmark/node/storage/level-checksum";
import { viewOfBytes } from "@touchmark/node/storage/level-files/encoding";
import { salvageFiles } from "@touchmark/node/storage/level-files/salvage";
import type { EntryVersion } from "@touchmark/node/storage/level-files/table";
import { LevelStore } from "@touchmark/node/storage/level-store";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { headOf, numberOfKey, SINGLETON_KEY, versions as versionsSpace, type Write } from "@touchmark/state";
import type { Lanes } from "./checks.ts";
import { scanLog } from "./segment-scan.ts";

/** State metadata, and the tables that executing the blocks again does not recompute. */
const SALVAGED_TABLES = new Set([
  0,
  versionsSpace.number,
  ...[tables.finalities, tables.blockIndex, tables.laneIndex].map((it) => it.number),
  ...[tables.first, tables.firstLanes, tables.earliestState].map((it) => it.number),
]);
/** A salvaged value starts with its sequence number. One with nothing after that is a deletion. */
const SEQUENCE_BYTES = 8;
const NUMBER_BYTES = 2;
const WRITE_BATCH_SIZE = 10_000;

interface HeightRange {
  lowest: number;
  highest: number;
}

/** N-407: what is still readable in a damaged chain directory. The directory is never modified. */
export class SalvagedChain implements RecordSource {
  readonly path: string;
  readonly blocks: BlockHistory;
  private readonly lanes: LaneHistory;
  /** The heights that the segment files have. */
  readonly scanned: Readonly<Record<LogName, HeightRange>> = {
    blocks: { lowest: Number.POSITIVE_INFINITY, highest: 0 },
    lanes: { lowest: Number.POSITIVE_INFINITY, highest: 0 },
  };
  private readonly store: LevelStore;

  private constructor(path: string, store: LevelStore) {
    this.path = path;
    this.store = store;
    this.blocks = new BlockHistory(nodeLedger, this);
    this.lanes = new LaneHistory(this);
  }

  /** Collects the entries in a temporary database, because there is one certificate for each height. */
  static async open(path: string): Promise<SalvagedChain> {
    const directory = `${path}.salvage`;
    rmSync(directory, { recursive: true, force: true });
    const chain = new SalvagedChain(path, await LevelStore.open({ path: directory, sync: false }));
    try {
      let marker: EntryVersion | undefined;
      for (const versions of salvageFiles(path)) {
        chain.keepNewest(versions);
        for (const version of versions) {
          if (equalBytes(version.key, FORMAT_KEY) && version.sequence >= (marker?.sequence ?? 0)) {
            marker = version;
          }
        }
      }
      // N-1045: the records of another format would look damaged. The marker itself may be lost.
      if (marker?.value !== undefined) requireFormat(decodeMarker(marker.value, path), path);
      chain.addScannedHeights("blocks");
      chain.addScannedHeights("lanes");
      return chain;
    } catch (error) {
      await chain.close();
      throw error;
    }
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const stored = this.store.get(key);
    return stored === undefined || stored.length === SEQUENCE_BYTES
      ? undefined
      : stored.slice(SEQUENCE_BYTES);
  }

  /** The height of the state. It is too low if the latest writes are among the damage. */
  get stateHeight(): Height {
    return headOf({ get: (key) => this.get(key), entries: () => [] })?.height ?? Height.of(0);
  }

  /** The highest height that the node has executed, or has begun to store. */
  get lastHeight(): Height {
    return Height.of(Math.max(this.stateHeight, this.scanned.blocks.highest));
  }

  get keepsHistory(): boolean {
    return readRecord(this, tables.earliestState, SINGLETON_KEY) !== undefined;
  }

  /** Whether the node had the cut and the batches of this height. */
  hadLanes(height: Height): boolean {
    const { lowest, highest } = this.scanned.lanes;
    return height <= highest && height >= (readRecord(this, tables.firstLanes, SINGLETON_KEY) ?? lowest);
  }

  intactLanes(height: Height): Lanes | undefined {
    if (!this.hadLanes(height)) return undefined;
    return unlessDamaged(() => {
      const found = this.lanes.archived(height);
      return found && { cut: found.cut, batches: found.batches };
    });
  }

  certificate(height: Height): FinalityCertificate | undefined {
    return unlessDamaged(() => readRecord(this, tables.finalities, height));
  }

  /** The intact entries of the link index, file by file. A link is never changed or deleted. */
  *links(): Iterable<readonly Write[]> {
    for (const versions of salvageFiles(this.path)) {
      yield versions.flatMap(({ key, value: stored }) => {
        const isLink = key.length > NUMBER_BYTES && numberOfKey(key) === tables.links.number;
        const value = isLink && stored && unlessDamaged(() => checkedValue(key, stored, this.path));
        return value ? { key, value } : [];
      });
    }
  }

  async close(): Promise<void> {
    this.blocks.close();
    this.lanes.close();
    await this.store.close();
    rmSync(this.store.path, { recursive: true, force: true });
  }

  private keepNewest(versions: readonly EntryVersion[]): void {
    const newest = new Map<string, Write>();
    for (const { key, value: stored, sequence } of versions) {
      if (key.length <= NUMBER_BYTES || !SALVAGED_TABLES.has(numberOfKey(key))) continue;
      const known = newest.get(bytesToKey(key))?.value ?? this.store.get(key);
      if (known !== undefined && viewOfBytes(known).getFloat64(0) >= sequence) continue;
      const value =
        stored === undefined ? new Uint8Array() : unlessDamaged(() => checkedValue(key, stored, this.path));
      if (value !== undefined) newest.set(bytesToKey(key), { key, value: withSequence(sequence, value) });
    }
    this.store.write([...newest.values()]);
  }

  /** A stored index entry is preferred, because it also locates the records after a damaged one. */
  private addScannedHeights(log: LogName): void {
    const range = this.scanned[log];
    const writes = new Map<Height, Write>();
    for (const { height, entry } of scanLog(this.path, log)) {
      range.lowest = Math.min(range.lowest, height);
      range.highest = Math.max(range.highest, height);
      const { key, value = entry } = recordWrite(LOG_INDEXES[log], height, entry);
      if (this.get(key) === undefined) writes.set(height, { key, value: withSequence(0, value) });
      if (writes.size < WRITE_BATCH_SIZE) continue;
      this.store.write([...writes.values()]);
      writes.clear();
    }
    this.store.write([...writes.values()]);
    // The scan misses a height whose first record is damaged.
    while (readRecord(this, LOG_INDEXES[log], Height.of(range.highest + 1)) !== undefined) range.highest++;
  }
}

function withSequence(sequence: number, value: Uint8Array): Uint8Array {
  const bytes = concatBytes(new Uint8Array(SEQUENCE_BYTES), value);
  viewOfBytes(bytes).setFloat64(0, sequence);
  return bytes;
}
