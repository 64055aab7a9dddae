import { setTimeout } from "node:timers/promises";
import type { Committee, PeerKey } from "@touchmark/consensus";
import { bytesToKey, decode, encode, integer, isRejection } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";

/** N-64: the request that asks a peer for the latest batch that it has from this node's lane. */
export const LANE_REQUEST = "lane";

const REQUEST_TIMEOUT_MS = 2_000;
const RETRY_DELAY_MS = 500;
/** Long enough for this node's first dial to reach a running validator. */
const GRACE_PERIOD_MS = 2_000;

/** The sequence number of the latest known batch in the requester's lane, or 0. */
export const laneNumber = integer(0, Number.MAX_SAFE_INTEGER);

export function encodeLaneResponse(number: number): Uint8Array {
  return encode(laneNumber, number);
}

export interface SigningCheckOptions {
  /** The latest sequence number of this node's lane in its own WAL. */
  readonly ownSeq: number;
  readonly ownKey: PeerKey;
  /** The newest committee that this node has verified. */
  committee(): Pick<Committee, "quorum" | "f" | "keys" | "indexOf">;
  /** False while the configured peers may still show that retired keys have forged or concealed a change. */
  isCommitteeConfirmed(): boolean;
  /** Fetches the peer's changes of the validator set, which can advance `committee`. Never rejects. */
  followChanges(peer: PeerKey): Promise<void>;
  request(peer: PeerKey, name: string, timeoutMs: number): Promise<Uint8Array>;
  /** Whether the peer is connected, so that a retry can succeed. */
  isUp(peer: PeerKey): boolean;
  /** Overrides the wait for the validators beyond a quorum. */
  gracePeriod?(): Promise<void>;
}

/**
 * N-64, S-3: checks at startup that the WAL contains every batch that this validator has signed. Other
 * validators report the latest batch that they have from this node. The check passes when a quorum, counting
 * this node, has none beyond the WAL. It fails when f + 1 have a later one, which means that the WAL is lost
 * or stale. The replica must not run before that, because its checkpoints would hide the loss.
 */
export class SigningCheck {
  private readonly result = Promise.withResolvers<void>();
  readonly passed: Promise<void> = this.result.promise;
  private readonly options: SigningCheckOptions;
  private readonly reported = new Map<string, number>();
  private readonly polled = new Set<string>();
  /** The first quorum may consist of faulty and retired keys, which conceal a change of the set. */
  private grace: "unstarted" | "running" | "over" = "unstarted";
  isDone = false;

  constructor(options: SigningCheckOptions) {
    this.options = options;
    // The check may fail before anything awaits it.
    this.passed.catch(() => undefined);
    // A sole validator needs no peer.
    this.decide();
  }

  peerUp(peer: PeerKey): void {
    if (this.grace === "unstarted") void this.runGracePeriod();
    if (!this.polled.has(bytesToKey(peer))) void this.poll(peer);
  }

  stop(): void {
    this.isDone = true;
  }

  private async runGracePeriod(): Promise<void> {
    this.grace = "running";
    await (this.options.gracePeriod?.() ?? setTimeout(GRACE_PERIOD_MS, undefined, { ref: false }));
    this.grace = "over";
    this.evaluate();
  }

  /** Continues after a response, because the validator set can change while this node waits. */
  private async poll(peer: PeerKey): Promise<void> {
    this.polled.add(bytesToKey(peer));
    while (!this.isDone && this.options.isUp(peer)) {
      await this.options.followChanges(peer);
      const response = await this.options
        .request(peer, LANE_REQUEST, REQUEST_TIMEOUT_MS)
        .catch(() => undefined);
      if (this.isDone) return;
      const number = response === undefined ? undefined : decode(laneNumber, response);
      if (number !== undefined && !isRejection(number) && this.isValidator(peer)) {
        this.reported.set(bytesToKey(peer), number);
      }
      this.evaluate();
      await setTimeout(RETRY_DELAY_MS, undefined, { ref: false });
    }
    this.polled.delete(bytesToKey(peer));
  }

  private isValidator(key: PeerKey): boolean {
    return this.options.committee().indexOf(key) !== undefined;
  }

  private evaluate(): void {
    if (!this.isDone && this.options.isCommitteeConfirmed()) this.decide();
  }

  private decide(): void {
    const { ownSeq, ownKey } = this.options;
    const committee = this.options.committee();
    const numbers = committee.keys.flatMap((it) => this.reported.get(bytesToKey(it)) ?? []);
    if (this.isValidator(ownKey)) numbers.push(ownSeq);
    const higher = numbers.filter((it) => it > ownSeq);
    const hasWaited = this.grace === "over" || numbers.length === committee.keys.length;
    if (higher.length > committee.f) {
      this.isDone = true;
      const detail = `other validators know ${Math.min(...higher)} batches of this node's lane, but its WAL has only ${ownSeq}`;
      this.result.reject(new NodeError("WAL_LOST", { at: "the WAL", detail }));
    } else if (hasWaited && numbers.length - higher.length >= committee.quorum) {
      this.isDone = true;
      this.result.resolve();
    }
  }
}
