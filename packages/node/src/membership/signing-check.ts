import type { Committee, PeerKey } from "@touchmark/consensus";
import { bytesToKey, decode, encode, integer, isRejection } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";

/** N-64: by this request a node asks how far its own lane is known. */
export const LANE_REQUEST = "lane";

const ASK_WITHIN_MS = 2_000;
const AGAIN_AFTER_MS = 500;

/** The number of the newest batch of the asker's lane; 0 where none is known. */
export const laneNumber = integer(0, Number.MAX_SAFE_INTEGER);

export function laneAnswer(number: number): Uint8Array {
  return encode(laneNumber, number);
}

export interface SigningCheckParts {
  /** How far the own log knows the own lane. */
  readonly own: number;
  /** The set of the newest executed state. */
  readonly committee: Pick<Committee, "quorum" | "f" | "indexOf">;
  ask(peer: PeerKey, name: string, withinMs: number): Promise<Uint8Array>;
  /** Whether it makes sense to ask once more. */
  isUp(peer: PeerKey): boolean;
}

/**
 * N-64, S-3: whether the log has all that this validator's key has signed. What it signed, it has told the others: so
 * before it signs again, so many of them as make a quorum with it have said that they know no more of its lane than
 * its own log does. Where f + 1 know more, the log is lost, or older than what was signed.
 */
export class SigningCheck {
  readonly passed: Promise<void>;
  private readonly parts: SigningCheckParts;
  private readonly told = new Map<string, number>();
  private isOver = false;
  private pass: () => void = () => undefined;
  private fail: (error: NodeError) => void = () => undefined;

  constructor(parts: SigningCheckParts) {
    this.parts = parts;
    this.passed = new Promise((resolve, reject) => {
      this.pass = resolve;
      this.fail = reject;
    });
    // The others may have answered before anybody waits for the outcome.
    this.passed.catch(() => undefined);
    this.judge();
  }

  /** Only who is in the set was told what was signed; what others don't know says nothing. */
  peerUp(peer: PeerKey): void {
    if (this.parts.committee.indexOf(peer) !== undefined) void this.ask(peer);
  }

  stop(): void {
    this.isOver = true;
  }

  private async ask(peer: PeerKey): Promise<void> {
    while (!this.isOver && this.parts.isUp(peer)) {
      const answer = await this.parts.ask(peer, LANE_REQUEST, ASK_WITHIN_MS).catch(() => undefined);
      const number = answer === undefined ? undefined : decode(laneNumber, answer);
      if (number !== undefined && !isRejection(number)) {
        this.told.set(bytesToKey(peer), number);
        this.judge();
        return;
      }
      await new Promise((resolve) => {
        setTimeout(resolve, AGAIN_AFTER_MS);
      });
    }
  }

  private judge(): void {
    if (this.isOver) return;
    const { own, committee } = this.parts;
    const numbers = [...this.told.values()];
    const more = numbers.filter((it) => it > own);
    if (more.length > committee.f) {
      this.isOver = true;
      const what = `others know ${Math.min(...more)} batches of its lane, its log ${own}`;
      this.fail(new NodeError("LOG_LOST", { at: "the log", what }));
    } else if (numbers.length - more.length >= committee.quorum - 1) {
      this.isOver = true;
      this.pass();
    }
  }
}
