import type { FinalityCertificate, Params } from "@touchmark/consensus";
import { type Epoch, Height, type Nanos, SECOND } from "@touchmark/core";

/** Validators reply to a ping every 3 s, and followers announce a certificate every 2 s. */
const SILENCE_MAX = 10n * SECOND;
/** How late the block of an idle chain (V-3) may be. TouchmarkChainStalled in deploy/alerts.yml has the same value. */
export const IDLE_MARGIN = 30n * SECOND;

/** This node's latest final block. */
export interface Head {
  readonly height: Height;
  readonly horizon: Nanos;
}

/** N-426: a follower's estimate of the network's height. It uses only verified certificates. */
export class NetworkHeight {
  private readonly params: Pick<Params, "idleInterval" | "window">;
  private readonly now: () => Nanos;
  private readonly openEpoch: () => Epoch;
  /** The highest certified height of each epoch. */
  private readonly heights = new Map<Epoch, number>();
  private contactAt: Nanos | undefined;

  constructor(params: NetworkHeight["params"], now: () => Nanos, openEpoch: () => Epoch) {
    this.params = params;
    this.now = now;
    this.openEpoch = openEpoch;
  }

  /** M-5: a certificate stops counting when its epoch ends, because retired keys may have signed it. */
  private get certified(): Height {
    const open = [...this.heights].filter(([epoch]) => epoch >= this.openEpoch());
    return Height.of(Math.max(0, ...open.map(([, height]) => height)));
  }

  /** A peer sent this valid certificate. */
  recordCertificate({ epoch, height }: Pick<FinalityCertificate, "epoch" | "height">): void {
    for (const known of this.heights.keys()) if (known < this.openEpoch()) this.heights.delete(known);
    this.heights.set(epoch, Math.max(height, this.heights.get(epoch) ?? 0));
    this.recordContact();
  }

  /** A validator replied to a ping. If this node is behind, the validator also sends a certificate (P-6). */
  recordContact(): void {
    this.contactAt = this.now();
  }

  /** Whether a certificate proves that there is a later final block than this height. */
  isAbove(height: number): boolean {
    return this.certified > height;
  }

  /**
   * Estimates the network's final height. Returns undefined if this node cannot tell, because its peers are silent
   * or are themselves cut off.
   */
  estimate(head: Head): Height | undefined {
    const { idleInterval, window } = this.params;
    const now = this.now();
    if (this.certified > head.height + window) return this.certified;
    const isSilent = this.contactAt === undefined || now - this.contactAt > SILENCE_MAX;
    if (isSilent || now - head.horizon > idleInterval + IDLE_MARGIN) return undefined;
    return Height.of(Math.max(this.certified, head.height));
  }
}
