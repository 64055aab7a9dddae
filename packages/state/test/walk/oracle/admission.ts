import type { Named } from "../../../src/engine/registry.ts";
import type { Transaction } from "../../../src/engine/transaction.ts";
import { show } from "./encoding.ts";

const SECOND = 1_000_000_000n;
const TIMESTAMP_LIFE = 300n * SECOND;
const QUOTA_PERIOD = 20n * SECOND;
/** More than any operation of a walk costs. */
const OPERATION_COST_MAX = 100n;
const ESSENTIAL_CHIP_OPERATIONS = ["seal.reportClone", "meter.submit"];

interface Cost {
  readonly quotaKey: string | undefined;
  readonly sender: string;
  readonly cost: bigint;
  readonly time: bigint;
  /** The oracle cannot see the work of a handler. It knows the exact cost only of transfers. */
  readonly costMax: bigint;
}

/** L-9: an operation that verifies a chip signature costs at least ten units. */
function minCostOf({ kind }: Named): bigint {
  return ["seal.prove", "seal.bind", "seal.reportClone", "meter.submit", "code.use"].includes(kind)
    ? 10n
    : 1n;
}

/** L-3: the checks that run before any operation: chain id, replay, validity window and quota. */
export class AdmissionModel {
  private readonly chainId: string;
  private readonly getParameter: (name: string) => bigint;
  /**
   * L-4: maps each replay mark to the time of the last transaction in its latest block. Undefined during that
   * block.
   */
  private readonly marks = new Map<string, bigint | undefined>();
  private costs: readonly Cost[] = [];

  constructor(chainId: string, getParameter: (name: string) => bigint) {
    this.chainId = chainId;
    this.getParameter = getParameter;
  }

  /**
   * The refusal code expected before any operation runs, if any. `payer` identifies the quota to charge.
   * `senderRefusal` is the result of the sender checks.
   */
  expectedRefusal(
    transaction: Transaction,
    now: bigint,
    payer: string | undefined,
    senderRefusal: string | undefined,
  ): string | undefined {
    if (transaction.chainId !== this.chainId) return "WRONG_CHAIN";
    const sender = show(transaction.sender);
    const mark = `${sender} ${transaction.at}`;
    const ops = transaction.ops.reduce((sum, op) => sum + minCostOf(op), 0n);
    // L-9: a single essential operation needs only one free unit.
    const needed = ESSENTIAL_CHIP_OPERATIONS.includes(transaction.ops.map((it) => it.kind).join()) ? 1n : ops;
    const expected =
      this.checkTimes(transaction, now, mark) ?? senderRefusal ?? this.checkQuota(payer, sender, needed, now);
    this.marks.set(mark, undefined);
    // L-9: a refused transaction is charged its declared cost, unless the quota itself refused it.
    const isLowerBound =
      transaction.ops.some((it) => it.kind !== "pay.transfer") || transaction.for !== undefined;
    if (expected !== "QUOTA")
      this.costs = [
        ...this.costs,
        {
          quotaKey: payer,
          sender,
          cost: ops,
          time: now,
          costMax: isLowerBound ? ops * OPERATION_COST_MAX : ops,
        },
      ];
    return expected;
  }

  /**
   * Whether a QUOTA refusal of the last transaction is plausible because some of the payer's costs are only
   * lower bounds. If so, cancels its charge.
   */
  mayExceedQuota(): boolean {
    const last = this.costs.at(-1);
    const costs = this.costs.filter((it) => it.quotaKey === last?.quotaKey);
    const limit = this.getParameter(last?.quotaKey === "unregistered" ? "unregisteredOps" : "quotaOps");
    const isUncertain =
      costs.some((it) => it.costMax > it.cost) &&
      costs.reduce((sum, it) => sum + it.costMax, 0n) > limit / 2n;
    if (isUncertain) this.changeLast({ cost: 0n });
    return isUncertain;
  }

  private changeLast(change: Partial<Cost>): void {
    const last = this.costs.at(-1);
    if (last !== undefined) this.costs = [...this.costs.slice(0, -1), { ...last, ...change }];
  }

  private checkTimes({ at, validUntil }: Transaction, now: bigint, mark: string): string | undefined {
    if (this.marks.has(mark)) return "REPLAYED";
    if (now + this.getParameter("skew") < at) return "NOT_YET_VALID";
    if (validUntil > at + this.getParameter("window")) return "VALID_TOO_LONG";
    return now > validUntil ? "EXPIRED" : undefined;
  }

  /** L-9: the quota applies to a sliding 20-second window. One session or machine counts for at most half. */
  private checkQuota(
    quotaKey: string | undefined,
    sender: string,
    ops: bigint,
    now: bigint,
  ): "QUOTA" | undefined {
    this.costs = this.costs.filter((it) => it.time + QUOTA_PERIOD >= now);
    const bySender = new Map<string, bigint>();
    for (const it of this.costs)
      if (it.quotaKey === quotaKey) bySender.set(it.sender, (bySender.get(it.sender) ?? 0n) + it.cost);
    const limit = this.getParameter(quotaKey === "unregistered" ? "unregisteredOps" : "quotaOps");
    const perSender = / (?:session|machine|staff|appointee)$/.test(quotaKey ?? "") ? limit / 2n : limit;
    const spent = [...bySender.values()].reduce((sum, it) => sum + (it < perSender ? it : perSender), 0n);
    return spent + ops > limit || (bySender.get(sender) ?? 0n) + ops > perSender ? "QUOTA" : undefined;
  }

  /** L-4: replay marks expire one timestamp lifetime after their block's last transaction. */
  endBlock(lastTime: bigint | undefined, clock: bigint): void {
    for (const [mark, time] of this.marks) {
      const last = time ?? lastTime ?? clock;
      if (last + TIMESTAMP_LIFE < clock) this.marks.delete(mark);
      else this.marks.set(mark, last);
    }
  }
}
