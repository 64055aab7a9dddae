import type { Message } from "@touchmark/consensus";
import type { RunEvent } from "../world/events.ts";

/** Y-1: checks the snapshots that one correct host downloads and adopts. */
export class Adoptions {
  /** The heights that the host has delivered, or was offered with a proof from its current validators. */
  private readonly proven = new Set<number>();
  /** Lower bounds on the replica's position. A restart can move it back. */
  private height = 0;
  private epoch = 0;

  /** Returns a description of the violation, if there is one. */
  observe(event: RunEvent): string | undefined {
    if (event.kind === "started") [this.height, this.epoch] = [0, 0];
    else if (event.kind === "delivered") {
      [this.height, this.epoch] = [event.block.height, event.block.epoch];
      this.proven.add(this.height);
    } else if (event.kind === "received") {
      const { message, rejection } = event;
      if (message.kind === "snapshot" && rejection === undefined && message.knownEpoch >= this.epoch) {
        this.proven.add(message.manifest.height);
      }
    } else if (event.kind === "sent") return this.send(event.message);
    else if (event.kind === "adopted") return this.adopt(event.height);
    return undefined;
  }

  private send(message: Message): string | undefined {
    if (message.kind === "ping") this.epoch = message.epoch;
    return message.kind === "getChunks" ? this.checkProof(message.height) : undefined;
  }

  private adopt(height: number): string | undefined {
    const before = this.height;
    this.height = height;
    if (height <= before) return `adopted a snapshot of height ${height} when it was at height ${before}`;
    return this.checkProof(height);
  }

  private checkProof(height: number): string | undefined {
    if (this.proven.has(height)) return undefined;
    return `trusted a snapshot of height ${height} without a proof from the validators of its own epoch`;
  }
}
