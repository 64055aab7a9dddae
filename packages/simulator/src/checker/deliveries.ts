import type { Block, ExecutionResult } from "@touchmark/consensus";
import type { RunEventOf } from "./property.ts";

/** The first delivery of a height by a correct host. */
export interface DeliveredBlock {
  readonly block: Block;
  readonly host: number;
  readonly at: bigint;
  readonly order: number;
}

/** The chain as delivered by correct hosts. The `agreement` property checks that they all match. */
export class Deliveries {
  private readonly first = new Map<number, DeliveredBlock>();
  private readonly times = new Map<number, Map<number, bigint>>();
  private readonly adoptions = new Map<number, number>();
  private readonly horizons = new Map<number, bigint>();
  private readonly executionResults = new Map<number, ExecutionResult>();
  private highestHeight = 0;

  delivered(event: RunEventOf<"delivered">, order: number): void {
    const { host, block, at } = event;
    if (!this.first.has(block.height)) this.first.set(block.height, { block, host, at, order });
    if (block.height > this.highestHeight) this.highestHeight = block.height;
    if (block.horizon > this.horizonOf(host)) this.horizons.set(host, block.horizon);
    const times = this.times.get(host) ?? new Map<number, bigint>();
    this.times.set(host, times);
    if (!times.has(block.height)) times.set(block.height, at);
  }

  /** Y-1: the host adopted a snapshot at a height that another host delivered. */
  adopted({ host, height }: RunEventOf<"adopted">): void {
    if (height > (this.adoptions.get(host) ?? 0)) this.adoptions.set(host, height);
    const horizon = this.first.get(height)?.block.horizon ?? 0n;
    if (horizon > this.horizonOf(host)) this.horizons.set(host, horizon);
  }

  /** The highest snapshot height that the host adopted. */
  adoptedBy(host: number): number {
    return this.adoptions.get(host) ?? 0;
  }

  executed({ executed }: RunEventOf<"executed">): void {
    if (!this.executionResults.has(executed.height)) this.executionResults.set(executed.height, executed);
  }

  get highest(): number {
    return this.highestHeight;
  }

  at(height: number): DeliveredBlock | undefined {
    return this.first.get(height);
  }

  /** When the host first delivered the height. */
  timeAt(host: number, height: number): bigint | undefined {
    return this.times.get(host)?.get(height);
  }

  horizonOf(host: number): bigint {
    return this.horizons.get(host) ?? 0n;
  }

  executedAt(height: number): ExecutionResult | undefined {
    return this.executionResults.get(height);
  }

  /** The blocks from height 1 up to the first gap. The `agreement` property reports gaps. */
  get chain(): readonly DeliveredBlock[] {
    const chain: DeliveredBlock[] = [];
    for (let height = 1; height <= this.highestHeight; height++) {
      const delivered = this.first.get(height);
      if (delivered === undefined) return chain;
      chain.push(delivered);
    }
    return chain;
  }
}
