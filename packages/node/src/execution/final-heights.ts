import type { FinalityCertificate } from "@touchmark/consensus";
import { Height } from "@touchmark/core";
import type { ExecutorThread } from "./executor-thread.ts";

/**
 * N-71: announces a height as final only once it is also executed on this node, so that a client
 * can read it immediately.
 */
export class FinalHeights {
  /** The latest announced height. */
  latest = Height.of(0);
  private executedHeight: Height;
  private readonly announce: (height: Height, finality: FinalityCertificate) => void;
  /** Final heights that are not executed yet, ascending. */
  private readonly waiting: { readonly height: Height; readonly finality: FinalityCertificate }[] = [];

  constructor(executed: Height, announce: (height: Height, finality: FinalityCertificate) => void) {
    this.executedHeight = executed;
    this.announce = announce;
  }

  /** Sets `latest` at startup to the highest certified height, which may be below the executed one. */
  async restore({ height, reader }: Pick<ExecutorThread, "height" | "reader">): Promise<void> {
    for (let at = height; at > 0; at = Height.of(at - 1)) {
      if ((await reader.finality(at)) === undefined) continue;
      this.latest = at;
      return;
    }
  }

  executed(height: Height): void {
    this.executedHeight = height;
    this.announceReady();
  }

  final(height: Height, finality: FinalityCertificate): void {
    this.waiting.push({ height, finality });
    this.announceReady();
  }

  private announceReady(): void {
    let next = this.waiting[0];
    while (next !== undefined && next.height <= this.executedHeight) {
      this.waiting.shift();
      // After a restart, the replica reports every height since its checkpoint again.
      if (next.height > this.latest) this.latest = next.height;
      this.announce(next.height, next.finality);
      next = this.waiting[0];
    }
  }
}
