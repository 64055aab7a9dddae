import type { Params } from "@touchmark/consensus";

const [LEAST, MOST] = [64, 8_192];
/** A thread that has a core for itself checks more than these within a quarter of the hold. */
const AT_EASE = 256;

/**
 * S-1: how many contents are read and checked at a time. What isn't checked within the hold counts as never held, and
 * its check was for nothing; so whoever reads more than its threads can check in time, checks all of it for nothing,
 * and is given it again. How fast they are is seen by how long each check takes: while that is under a quarter of the
 * hold, one more is let in with each verdict; over half of it, one less.
 */
export class CheckingPace {
  private readonly hold: bigint;
  private most = LEAST;

  constructor({ verifyHold }: Pick<Params, "verifyHold">) {
    this.hold = verifyHold;
  }

  /** Whether the machine is full, or hasn't shown yet that it isn't: some two hundred quick verdicts end that. */
  get isStrained(): boolean {
    return this.most < AT_EASE;
  }

  mayRead(checking: number): boolean {
    return checking < this.most;
  }

  checked(took: bigint): void {
    if (4n * took <= this.hold) this.most = Math.min(MOST, this.most + 1);
    else if (2n * took > this.hold) this.most = Math.max(LEAST, this.most - 1);
  }
}
