import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";

/** N-57: what is read of a peer's channel for consensus: so many frames a second, and as many at once as that. */
const FRAMES_PER_SECOND = 2_000;
const FRAMES_AT_ONCE = 2 * FRAMES_PER_SECOND;
/** A longer frame counts as several. */
const BYTES_PER_FRAME = 16_384;
/** Whoever has used it all up is read again when it may send so many. */
const FRAMES_TO_GO_ON = FRAMES_PER_SECOND / 4;

export interface FramePaceParts {
  /** Milliseconds, from any moment on. */
  readonly now: () => number;
  pause(peer: PeerKey): void;
  resume(peer: PeerKey): void;
  /** Its frames wait now. */
  flooded(peer: PeerKey): void;
}

interface Allowance {
  frames: number;
  at: number;
  timer: NodeJS.Timeout | undefined;
}

/**
 * N-57: a validator that says more than anybody has to say is read no faster than this: its stream waits, nothing of
 * it is lost, and the others' votes don't stand behind it.
 */
export class FramePace {
  private readonly parts: FramePaceParts;
  private readonly allowances = new Map<string, Allowance>();

  constructor(parts: FramePaceParts) {
    this.parts = parts;
  }

  /** Of how many it remembers what they have said. */
  get known(): number {
    return this.allowances.size;
  }

  stop(): void {
    for (const { timer } of this.allowances.values()) clearTimeout(timer);
  }

  took(peer: PeerKey, bytes: number): void {
    const now = this.parts.now();
    const allowance = this.allowanceOf(peer, now);
    const earned = ((now - allowance.at) * FRAMES_PER_SECOND) / 1_000;
    allowance.frames = Math.min(FRAMES_AT_ONCE, allowance.frames + earned) - 1 - bytes / BYTES_PER_FRAME;
    allowance.at = now;
    if (allowance.frames > 0 || allowance.timer !== undefined) return;
    const ms = ((FRAMES_TO_GO_ON - allowance.frames) * 1_000) / FRAMES_PER_SECOND;
    allowance.timer = setTimeout(() => {
      allowance.timer = undefined;
      this.parts.resume(peer);
    }, ms);
    this.parts.pause(peer);
    this.parts.flooded(peer);
  }

  private allowanceOf(peer: PeerKey, now: number): Allowance {
    const name = bytesToKey(peer);
    const known = this.allowances.get(name);
    if (known !== undefined) return known;
    this.forgetSilent(now);
    const allowance = { frames: FRAMES_AT_ONCE, at: now, timer: undefined };
    this.allowances.set(name, allowance);
    return allowance;
  }

  /** Whoever has been silent for long enough may send as much as a new one: nothing need be known of it. */
  private forgetSilent(now: number): void {
    for (const [name, { frames, at, timer }] of this.allowances) {
      const isFull = frames + ((now - at) * FRAMES_PER_SECOND) / 1_000 >= FRAMES_AT_ONCE;
      if (isFull && timer === undefined) this.allowances.delete(name);
    }
  }
}
