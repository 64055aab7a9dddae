import { must } from "@touchmark/core";
import { type Cluster, NODES, PARTIES } from "../support/cluster.ts";

/** Clients that make payments continuously and fail over between nodes. */
export class Load {
  /** The number of payments per outcome. */
  readonly outcomes = new Map<string, number>();
  private readonly cluster: Cluster;
  private readonly clients: readonly Promise<void>[];
  private isStopped = false;
  private lastAt = Date.now();
  private longestMs = 0;

  constructor(cluster: Cluster, clients: number) {
    this.cluster = cluster;
    this.clients = Array.from({ length: clients }, (_, i) => this.pay(i));
  }

  /** The longest interval without a finalized payment since the previous call. */
  takeGapMs(): number {
    const gap = Math.max(this.longestMs, Date.now() - this.lastAt);
    this.longestMs = 0;
    return gap;
  }

  get paid(): number {
    return this.outcomes.get("ok") ?? 0;
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.clients);
  }

  private async pay(client: number): Promise<void> {
    for (let i = 0; !this.isStopped; i++) {
      const [from, to] = [client % PARTIES, (client + 1 + (i % (PARTIES - 1))) % PARTIES];
      const outcome = await this.cluster.submitWithFailover(
        this.cluster.payment(from, to, 1),
        (client + i) % NODES,
      );
      this.outcomes.set(outcome, (this.outcomes.get(outcome) ?? 0) + 1);
      const now = Date.now();
      this.longestMs = Math.max(this.longestMs, now - this.lastAt);
      this.lastAt = now;
    }
  }
}

/** Prints a measurement. */
export function report(line: string): void {
  process.stdout.write(`${line}\n`);
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

export function itemAt<T>(list: readonly T[], at: number): T {
  return must(list[at], "list item");
}
