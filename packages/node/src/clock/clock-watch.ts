import type { Committee, PeerKey } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, must, type Nanos } from "@touchmark/core";
import type { Log, LogFields } from "../telemetry/log.ts";
import type { Tracking } from "./chrony.ts";

/** N-23: by how much a validator's clock is ahead of this one, as it was measured last. */
export interface LaneClock {
  readonly key: PeerKey;
  /** Nanoseconds; negative where it is behind. */
  readonly offset: number;
  readonly measuredAt: Nanos;
}

export interface ClockReport {
  /** Nanoseconds by which this machine's clock may be off; nothing where there is no chrony. */
  readonly uncertainty: number | undefined;
  readonly lanes: readonly LaneClock[];
}

export interface ClockWatchParts {
  readonly now: () => Nanos;
  readonly committee: () => Committee | undefined;
  readonly tracking: () => Promise<Tracking | undefined>;
  readonly log: Pick<Log, "warn">;
}

/** An answer that took longer says too little of a clock (S-7). */
const ROUND_TRIP_MAX = 2_000_000_000n;
const LOOK_EVERY_MS = 10_000;
/** chronyc is a process: it is asked rarely. */
const ASK_EVERY_LOOKS = 18;
const SAID_AGAIN_MS = 600_000;
/** Of the hold of S-1 and what S-7 allows this is a part; honest clocks are off by a thousandth of it. */
const OFF_LEAST = 50_000_000;
const UNCERTAIN_LEAST = 0.01;
const NANOS_PER_SECOND = 1e9;
const NANOS_PER_MS = 1e6;

/** N-23: what is known of this clock and the others', and alarms in the log while something is wrong with them. */
export class ClockWatch {
  private readonly parts: ClockWatchParts;
  private readonly clocks = new Map<string, LaneClock>();
  private readonly saidAt = new Map<string, number>();
  private tracking: Tracking | undefined;
  private looks = 0;
  private readonly timer: NodeJS.Timeout;

  constructor(parts: ClockWatchParts) {
    this.parts = parts;
    this.timer = setInterval(() => void this.look(), LOOK_EVERY_MS).unref();
    void this.look();
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** S-7: a signed answer to a ping of this node, whose nonce is the time at which it was sent. */
  answered(key: PeerKey, { nonce, time }: { readonly nonce: Nanos; readonly time: Nanos }): void {
    const now = this.parts.now();
    const roundTrip = now - nonce;
    if (roundTrip < 0n || roundTrip > ROUND_TRIP_MAX) return;
    const offset = Number(time + roundTrip / 2n - now);
    // A liar may say any time at all.
    const bounded = Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, offset));
    this.clocks.set(bytesToKey(key), { key, offset: bounded, measuredAt: now });
  }

  get report(): ClockReport {
    const { tracking } = this;
    return {
      uncertainty: tracking === undefined ? undefined : Math.ceil(tracking.uncertainty * NANOS_PER_SECOND),
      lanes: this.lanes,
    };
  }

  /** S-7: this node's clock is so far ahead that it gives no stamps. */
  ahead(by: Nanos): void {
    this.alarm("this clock is ahead of the others': no stamps are given until it isn't", {
      ms: Number(by) / NANOS_PER_MS,
    });
  }

  async look(): Promise<void> {
    if (this.looks % ASK_EVERY_LOOKS === 0) this.tracking = await this.parts.tracking();
    this.looks += 1;
    const { tracking, lanes } = this;
    if (tracking?.isSynchronised === false) this.alarm("the machine's clock follows no source (chrony)", {});
    else if (tracking !== undefined && tracking.uncertainty > UNCERTAIN_LEAST) {
      this.alarm("the machine's clock is uncertain (chrony)", { ms: tracking.uncertainty * 1_000 });
    }
    if (lanes.length < 2) return;
    // Of more than half that tell the truth the middle one is between two that do.
    const offsets = lanes.map(({ offset }) => offset).sort((a, b) => a - b);
    const middle = must(offsets[offsets.length >> 1], "a middle one");
    if (Math.abs(middle) >= OFF_LEAST) {
      this.alarm("this clock is off from the others'", { ms: -middle / NANOS_PER_MS });
    }
    for (const { key, offset } of lanes) {
      const off = offset - middle;
      if (Math.abs(off) < OFF_LEAST) continue;
      this.alarm("a validator's clock is off from the others'", {
        key: bytesToHex(key),
        ms: off / NANOS_PER_MS,
      });
    }
  }

  /** Of those who vote now; whoever has left says nothing of the chain's time. */
  private get lanes(): readonly LaneClock[] {
    const keys = this.parts.committee()?.keys ?? [];
    return keys.flatMap((key) => this.clocks.get(bytesToKey(key)) ?? []);
  }

  private alarm(message: string, fields: LogFields): void {
    const name = `${message} ${fields["key"] ?? ""}`;
    const now = performance.now();
    const saidAt = this.saidAt.get(name);
    if (saidAt !== undefined && now - saidAt < SAID_AGAIN_MS) return;
    this.saidAt.set(name, now);
    this.parts.log.warn(message, fields);
  }
}
