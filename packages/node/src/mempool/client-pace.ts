import { type Height, MILLISECOND, type Nanos } from "@touchmark/core";

/** So many more may be on their way than got on of late: by that each validator comes to its part, also after a pause. */
const MORE = 64;
/** So long may what gets on take, from the door until it is executed, before fewer are let in. */
const WITHIN = 750n * MILLISECOND;
/** Blocks come in lumps, so how many get on is seen over so many times as long. */
const LOOK_BACK = 2;
/** What is in no block after so long waits for something else than its turn. */
const GIVEN_UP_AFTER = 4_000n * MILLISECOND;

/**
 * N-68: how many transactions of clients may be on their way through a block at a time. Whoever lets in more than
 * the validators can order and execute has them all wait for one another's contents, and with what waits there, leaders
 * look unfair (V-2). What waits at the door costs nothing.
 */
export class ClientPace {
  /** In no block yet, and when each was read, the oldest first. */
  private readonly underWay = new Map<string, Nanos>();
  /** How many are in which block that isn't executed yet. */
  private readonly inBlocks = new Map<Height, number>();
  /** How many were executed when, the oldest first. */
  private readonly executions: { readonly at: Nanos; readonly count: number }[] = [];
  private executedOfLate = 0;

  /**
   * Much on its way bridges a distance. On a machine that is full it only makes lumps, behind which leaders look late, so
   * there it is half as much (ADR 29).
   */
  mayRead(now: Nanos, isStrained = false): boolean {
    const { underWay, executions } = this;
    for (const [key, since] of underWay) {
      if (now - since <= GIVEN_UP_AFTER) break;
      underWay.delete(key);
    }
    const from = now - BigInt(LOOK_BACK) * WITHIN;
    for (let [first] = executions; first !== undefined && first.at < from; [first] = executions) {
      this.executedOfLate -= first.count;
      executions.shift();
    }
    let inAll = underWay.size;
    for (const count of this.inBlocks.values()) inAll += count;
    return inAll < MORE + this.executedOfLate / LOOK_BACK / (isStrained ? 2 : 1);
  }

  read(key: string, now: Nanos): void {
    this.underWay.set(key, now);
  }

  /** It won't be in a block soon. */
  ended(key: string): void {
    this.underWay.delete(key);
  }

  /** These are in a block; among them may be others' too. */
  ordered(height: Height, keys: readonly string[]): void {
    this.inBlocks.set(height, keys.filter((key) => this.underWay.delete(key)).length);
  }

  executed(height: Height, now: Nanos): void {
    const count = this.inBlocks.get(height) ?? 0;
    this.inBlocks.delete(height);
    if (count === 0) return;
    this.executedOfLate += count;
    this.executions.push({ at: now, count });
  }
}
