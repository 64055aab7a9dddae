import { Nanos } from "@touchmark/core";
import type { Vote } from "../protocol/messages.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { FinalVoting } from "./final-voting.ts";
import type { Instances } from "./instance.ts";
import type { OpenChain } from "./open-chain.ts";

/** A COMMIT waits for half of `batchingDelay`, which is at most an eighth of a slow height's time (P-8). */
const DELAY_DIVISOR = 2n;

interface PostponedCommitsContext {
  readonly state: ReplicaState;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "find">;
  readonly finalVoting: Pick<FinalVoting, "allowsEarlyFinal">;
}

/**
 * P-13: a quorum of early FINALs also decides a height, so COMMITs are sent only if a validator needs them.
 * Each is signed and in the WAL as usual. To every other rule, it is a message that the network delays or loses.
 */
export class PostponedCommits {
  private readonly context: PostponedCommitsContext;
  /** By height. They outlive finality, because a Byzantine validator can give its FINAL to this replica alone. */
  private readonly unsent = new Map<number, Vote>();
  /** The latest COMMIT, sent or not, while it waits for a finality certificate. */
  private waiting: { readonly height: number; readonly until: Nanos } | undefined;
  /** With slow links or large blocks every wait would expire, and cost an extra packet and disk write. */
  private wasLate = false;

  constructor(context: PostponedCommitsContext) {
    this.context = context;
  }

  /** Sends or postpones a COMMIT that is in the WAL. */
  add(commit: Vote): void {
    const { now, out, params } = this.context.state;
    this.endWait();
    for (const height of this.unsent.keys()) {
      if (height < commit.height - params.window) this.unsent.delete(height);
    }
    const delay = params.batchingDelay / DELAY_DIVISOR;
    if (delay > 0n) this.waiting = { height: commit.height, until: Nanos.of(now + delay) };
    if (delay > 0n && this.mayPostpone(commit)) this.unsent.set(commit.height, commit);
    else out.broadcast(commit);
  }

  private mayPostpone({ height, digest }: Vote): boolean {
    const { state, instances, open, finalVoting } = this.context;
    if (this.wasLate || height !== state.highestFinalHeight + 1) return false;
    const { commits, decided } = instances.at(height);
    if (!commits.isEmpty || decided !== undefined) return false;
    const cut = open.find(digest);
    // The block after a full one is proposed at once, and cannot be executed until this one is delivered.
    return cut !== undefined && cut.point?.full !== true && finalVoting.allowsEarlyFinal(cut);
  }

  has(height: number): boolean {
    return this.unsent.has(height);
  }

  /** Sends this height's COMMIT, if it is still postponed. */
  release(height: number): void {
    const commit = this.unsent.get(height);
    if (commit === undefined) return;
    this.unsent.delete(height);
    this.context.state.out.broadcast(commit);
  }

  tick(): void {
    const { now, highestFinalHeight } = this.context.state;
    const { waiting } = this;
    if (waiting !== undefined && (now >= waiting.until || waiting.height <= highestFinalHeight)) {
      this.endWait();
    }
  }

  private endWait(): void {
    if (this.waiting === undefined) return;
    const { now, highestFinalHeight } = this.context.state;
    const { height, until } = this.waiting;
    this.waiting = undefined;
    this.wasLate = height > highestFinalHeight || now > until;
    if (height > highestFinalHeight) this.release(height);
  }

  get nextAt(): Nanos | undefined {
    return this.waiting !== undefined && this.has(this.waiting.height) ? this.waiting.until : undefined;
  }
}
