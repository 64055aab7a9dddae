import type { FinalityCertificate } from "@touchmark/consensus";
import { Height } from "@touchmark/core";
import type { ExecutorThread } from "./executor-thread.ts";

/** N-71: a height is told as final once it is executed and durable here too: whoever hears of it reads it here. */
export class FinalHeights {
  /** The newest that was told. */
  newest = Height.of(0);
  private executedHeight: Height;
  private readonly tell: (height: Height, finality: FinalityCertificate) => void;
  /** Those that are final, and not yet executed here; ascending. */
  private readonly waiting: { readonly height: Height; readonly finality: FinalityCertificate }[] = [];

  constructor(executed: Height, tell: (height: Height, finality: FinalityCertificate) => void) {
    this.executedHeight = executed;
    this.tell = tell;
  }

  /** What was executed before may be a few heights ahead of what q have signed. */
  async begin({ height, reader }: Pick<ExecutorThread, "height" | "reader">): Promise<void> {
    for (let at = height; at > 0; at = Height.of(at - 1)) {
      if ((await reader.finality(at)) === undefined) continue;
      this.newest = at;
      return;
    }
  }

  executed(height: Height): void {
    this.executedHeight = height;
    this.tellAll();
  }

  final(height: Height, finality: FinalityCertificate): void {
    this.waiting.push({ height, finality });
    this.tellAll();
  }

  private tellAll(): void {
    let next = this.waiting[0];
    while (next !== undefined && next.height <= this.executedHeight) {
      this.waiting.shift();
      this.newest = next.height;
      this.tell(next.height, next.finality);
      next = this.waiting[0];
    }
  }
}
