import type { Transaction } from "../../../src/engine/transaction.ts";
import { show } from "./names.ts";

const SECOND = 1_000_000_000n;
const TIMESTAMP_LIFE = 300n * SECOND;
const QUOTA_PERIOD = 20n * SECOND;

interface Cost {
  readonly whose: string;
  readonly cost: bigint;
  readonly time: bigint;
  /** It may have looked at more than is known here, and of one that failed it isn't known what it did. */
  readonly isLeast?: boolean;
}

/** L-9: a transfer for each eight events. */
export function costOfEvents({ length }: readonly unknown[]): bigint {
  return BigInt(Math.floor(length / 8));
}

/** L-9: what has a chip's signature checked costs ten. */
export function leastCostOf(kind: string): bigint {
  return ["seal.prove", "seal.bind", "seal.reportClone"].includes(kind) ? 10n : 1n;
}

/** What is asked of a transaction before any of its operations (L-3): its chain, its name, its times, the quota. */
export class Gate {
  private readonly chainId: string;
  private readonly term: (name: string) => bigint;
  /** L-4: by name, the time of the last transaction of the block that had it last; none in the present block. */
  private readonly marks = new Map<string, bigint | undefined>();
  private costs: readonly Cost[] = [];

  constructor(chainId: string, term: (name: string) => bigint) {
    this.chainId = chainId;
    this.term = term;
  }

  /** What it must be refused with before any operation. `payer`: who pays, and by which of its keys; `barred`: why nobody acts, if so. */
  judge(
    transaction: Transaction,
    now: bigint,
    payer: string | undefined,
    barred: string | undefined,
  ): string | undefined {
    if (transaction.chainId !== this.chainId) return "WRONG_CHAIN";
    const mark = `${show(transaction.sender)} ${transaction.at}`;
    const ops = transaction.ops.reduce((sum, { kind }) => sum + leastCostOf(kind), 0n);
    const whose = payer ?? "strangers";
    const wanted = this.timesOf(transaction, now, mark) ?? barred ?? this.quota(whose, ops, now);
    this.marks.set(mark, undefined);
    // L-9: what is refused costs what it asked for, and nothing if it was the quota that refused it.
    if (wanted !== "QUOTA") this.costs = [...this.costs, { whose, cost: ops, time: now }];
    return wanted;
  }

  /** L-9: the last one that was let in went through, and costs what it has made, or looked at: payments need few leaves. */
  succeeded(cost: bigint, isPayment: boolean): void {
    this.changeLast({ cost, isLeast: !isPayment });
  }

  /** L-9: it failed while it ran, and what it had done by then counts too. */
  failed(): void {
    this.changeLast({ isLeast: true });
  }

  /** Whether the quota may have refused the last one all the same: its sender may have spent more than is known. Then it costs nothing. */
  mayBeOver(): boolean {
    const last = this.costs.at(-1);
    const isIt = this.costs.some((it) => it.whose === last?.whose && it.isLeast === true);
    if (isIt) this.changeLast({ cost: 0n });
    return isIt;
  }

  private changeLast(change: Partial<Cost>): void {
    const last = this.costs.at(-1);
    if (last !== undefined) this.costs = [...this.costs.slice(0, -1), { ...last, ...change }];
  }

  private timesOf({ at, validUntil }: Transaction, now: bigint, mark: string): string | undefined {
    if (this.marks.has(mark)) return "REPLAYED";
    if (now + this.term("skew") < at) return "NOT_YET_VALID";
    if (validUntil > at + this.term("window")) return "VALID_TOO_LONG";
    return now > validUntil ? "EXPIRED" : undefined;
  }

  /** L-9: within any 20 s. */
  private quota(whose: string, ops: bigint, now: bigint): "QUOTA" | undefined {
    this.costs = this.costs.filter((it) => it.time + QUOTA_PERIOD >= now);
    const spent = this.costs.filter((it) => it.whose === whose).reduce((sum, it) => sum + it.cost, 0n);
    const most = this.term(whose === "strangers" ? "strangerOps" : "quotaOps");
    return spent + ops > most ? "QUOTA" : undefined;
  }

  /** L-4: names are kept for the life of a stamp after the block's last transaction. */
  endBlock(lastTime: bigint | undefined, clock: bigint): void {
    for (const [mark, time] of this.marks) {
      const last = time ?? lastTime ?? clock;
      if (last + TIMESTAMP_LIFE < clock) this.marks.delete(mark);
      else this.marks.set(mark, last);
    }
  }
}
