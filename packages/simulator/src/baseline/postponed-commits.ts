import type { Params, Vote } from "@touchmark/consensus";
import type { Outbox } from "@touchmark/consensus/internal";

/** P-13: a quorum of early FINALs also decides a height, so a signed COMMIT is sent only if it is needed. */
export class PostponedCommits {
  private readonly params: Params;
  private readonly out: Outbox;
  /** By height. They outlive finality, because a Byzantine validator can give its FINAL to this replica alone. */
  private readonly unsent = new Map<number, Vote>();
  /** The latest COMMIT, sent or not, while it waits for a finality certificate. */
  private waiting: { readonly height: number; readonly until: bigint } | undefined;
  /** On slow links every wait would expire. */
  private wasLate = false;

  constructor(params: Params, out: Outbox) {
    this.params = params;
    this.out = out;
  }

  add(commit: Vote, mayPostpone: boolean, now: bigint, finalHeight: number): void {
    const { height } = commit;
    this.endWait(now, finalHeight);
    for (const old of this.unsent.keys()) if (old < height - this.params.window) this.unsent.delete(old);

    const delay = this.params.batchingDelay / 2n;
    this.waiting = { height, until: now + delay };
    if (mayPostpone && delay > 0n && !this.wasLate) this.unsent.set(height, commit);
    else this.out.broadcast(commit);
  }

  has(height: number): boolean {
    return this.unsent.has(height);
  }

  /** Sends this height's COMMIT, if it is still postponed. */
  release(height: number): void {
    const commit = this.unsent.get(height);
    if (commit === undefined) return;
    this.unsent.delete(height);
    this.out.broadcast(commit);
  }

  tick(now: bigint, finalHeight: number): void {
    if (this.waiting === undefined) return;
    if (now >= this.waiting.until || this.waiting.height <= finalHeight) this.endWait(now, finalHeight);
  }

  private endWait(now: bigint, finalHeight: number): void {
    if (this.waiting === undefined) return;
    const { height, until } = this.waiting;
    this.waiting = undefined;
    this.wasLate = height > finalHeight || now > until;
    if (height > finalHeight) this.release(height);
  }

  get nextAt(): bigint | undefined {
    return this.waiting !== undefined && this.has(this.waiting.height) ? this.waiting.until : undefined;
  }
}
