import type { Committee, PeerKey } from "@touchmark/consensus";
import { bytesToKey, Height, must } from "@touchmark/core";

/** N-74: which heights the others say are final: by this a node knows whether it is behind. */
export class ToldHeights {
  private readonly told = new Map<string, Height>();

  /** Of a validator's ping: whoever else there is has no say in it. */
  note(from: PeerKey, height: Height): void {
    this.told.set(bytesToKey(from), height);
  }

  /** At least so many are final, whatever f liars say; none while fewer than f + 1 others have spoken. */
  believed({ keys, f }: Committee): Height | undefined {
    const heights = keys.flatMap((key) => this.told.get(bytesToKey(key)) ?? []).sort((a, b) => b - a);
    if (heights.length > f) return must(heights[f], "what f + 1 have reached");
    // The only validator has nobody to hear of.
    return keys.length === 1 ? Height.of(0) : undefined;
  }
}
