import { availableParallelism } from "node:os";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Height } from "@touchmark/core";
import type { NodeError } from "../runtime/errors.ts";
import { VerifierPool } from "../verify/verifier-pool.ts";

/** So many transactions are handed to the threads at once; whoever executes is never further ahead than twice as many. */
const SPAN = 1_024;

/** The first place at which a chain isn't what it was signed as. */
export interface Difference {
  readonly height: Height;
  readonly what: string;
}

interface Unsigned {
  readonly height: Height;
  readonly index: number;
  readonly code: string;
}

/** N-110: whether senders have signed what is executed again, judged by threads of their own meanwhile. */
export class SenderCheck {
  private readonly pool: VerifierPool;
  private readonly failed: Promise<never>;
  private verdicts: Promise<void>[] = [];
  private before: Promise<unknown> = Promise.resolve();
  /** Few: whoever executes ends at the first that is known. */
  private readonly unsigned: Unsigned[] = [];
  private judged = 0;

  constructor(chainId: string) {
    const { promise, reject } = Promise.withResolvers<never>();
    const onFailure = (error: NodeError): void => reject(error);
    // This thread executes: the threads have the other cores.
    this.pool = new VerifierPool({ chainId, threads: Math.max(1, availableParallelism() - 1), onFailure });
    this.failed = promise;
    // Whoever waits for a verdict hears of it.
    promise.catch(() => undefined);
  }

  /** How many were judged. */
  get count(): number {
    return this.judged;
  }

  /** The first in the chain's order, of those that are known by now: threads answer in any order. */
  get first(): Difference | undefined {
    const [first] = this.unsigned.toSorted((a, b) => a.height - b.height || a.index - b.index);
    if (first === undefined) return undefined;
    const { height, index, code } = first;
    return { height, what: `transaction ${index} isn't what its sender signed: ${code}` };
  }

  async take(height: Height, contents: readonly Uint8Array[]): Promise<void> {
    for (const [index, bytes] of contents.entries()) this.verdicts.push(this.judge(height, index, bytes));
    if (this.verdicts.length < SPAN) return;
    const { before, verdicts } = this;
    // Nothing of them is kept by whoever still waits for a failure.
    this.before = Promise.all(verdicts).then(() => undefined);
    this.verdicts = [];
    // The pool hands on what came within a turn.
    await nextTurn();
    await Promise.race([before, this.failed]);
  }

  /** Once everything that was taken is judged. */
  async end(): Promise<void> {
    await Promise.race([Promise.all([this.before, ...this.verdicts]), this.failed]);
  }

  close(): Promise<void> {
    return this.pool.close();
  }

  private judge(height: Height, index: number, bytes: Uint8Array): Promise<void> {
    return new Promise((done) => {
      this.pool.transaction(bytes, ({ code }) => {
        this.judged++;
        if (code !== undefined) this.unsigned.push({ height, index, code });
        done();
      });
    });
  }
}
