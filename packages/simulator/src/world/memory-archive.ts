import {
  type ArchivedBlock,
  type ArchiveStore,
  type BatchId,
  batchDigest,
  type Chain,
  type LaneBatch,
} from "@touchmark/consensus";
import { bytesToKey, type Height } from "@touchmark/core";

/** Y-1: models the final blocks on a host's disk. */
export class MemoryArchive implements ArchiveStore {
  private readonly chain: Chain;
  private readonly heightsMax: number;
  private readonly blocks = new Map<number, ArchivedBlock>();
  private readonly batches = new Map<string, LaneBatch>();

  /** An archive node has no `heightsMax`. */
  constructor(chain: Chain, heightsMax = Number.POSITIVE_INFINITY) {
    this.chain = chain;
    this.heightsMax = heightsMax;
  }

  keep(block: ArchivedBlock): void {
    const { height } = block.cut;
    if (this.blocks.has(height)) return;
    this.blocks.set(height, block);
    for (const batch of block.batches) this.batches.set(this.keyOf(batch), batch);
    this.remove(height - this.heightsMax);
  }

  /** Blocks become durable with the state, so a crash loses those above the recovered state's height. */
  rollBack(stateHeight: number): void {
    for (const height of this.blocks.keys()) if (height > stateHeight) this.remove(height);
  }

  block(height: Height): ArchivedBlock | undefined {
    return this.blocks.get(height);
  }

  batch({ digest }: BatchId): LaneBatch | undefined {
    return this.batches.get(bytesToKey(digest));
  }

  private remove(height: number): void {
    for (const batch of this.blocks.get(height)?.batches ?? []) this.batches.delete(this.keyOf(batch));
    this.blocks.delete(height);
  }

  private keyOf(batch: LaneBatch): string {
    return bytesToKey(batchDigest(this.chain, batch));
  }
}
