/**
 * The manufacturing workload. The steps of an order depend on each other, so many orders are open at once.
 * Each request is the next step of an order that is not waiting for a response, or starts a new order.
 */
import { type Api, refusalTitle, type SignedTransaction, systemTimer } from "@touchmark/client";
import { type Height, must, type SecretKey } from "@touchmark/core";
import { type Request, type RequestResult, resultOfError } from "./load-run.ts";
import { type ManufacturingPlan, setupError } from "./manufacturing-setup.ts";
import { type Choose, newOrderSteps, type RecentBlock, type Step, type Steps } from "./order-steps.ts";
import {
  afterCleanUpTime,
  allEnded,
  apisOf,
  type Builder,
  builderOf,
  chooseIndex,
  itemAt,
  submit,
} from "./workload.ts";
import type { Workload } from "./workload-api.ts";

/** A chip's challenge must cite a block that is at most `proofAge` old, which is at least a minute. */
const BLOCK_AGE_MAX_MS = 15_000;
/** How long the preflight and the completion of open orders repeat requests that a node did not serve. */
const RETRY_MS_MAX = 60_000;
/** After these results the transaction can never execute, but a new one with the same operations can. */
const SIGN_AGAIN: ReadonlySet<RequestResult> = new Set(["EXPIRED", "QUOTA", "BLOCK_FULL", "RESUMING"]);
/** The pause before a step is repeated outside the test, if the node named none. */
const RETRY_MS = 200;

interface OpenOrder {
  readonly startedAt: number;
  /** The steps use one node until it fails, so that the node has the records that a passport read needs. */
  node: number;
  readonly steps: Steps;
  /** Undefined once the order is complete. */
  step: Step | undefined;
  /** The step's transaction while its outcome is unknown. Signing again could execute the step twice. */
  pending?: SignedTransaction | undefined;
  /** The order's latest final transaction. */
  latest?: { readonly transaction: SignedTransaction; readonly height: Height | undefined };
}

interface Attempt {
  readonly code: RequestResult;
  /** Whether the step has failed for good. */
  readonly isRefused: boolean;
  readonly retryMs: number;
}

/** Whether the order holds money, or may do so because the outcome of its placement is unknown. */
function hasEscrow({ step, pending, latest }: OpenOrder): boolean {
  return step !== undefined && "by" in step && (pending ?? latest) !== undefined;
}

function advance(order: OpenOrder): void {
  const { transaction } = must(order.latest, "the order's first transaction");
  order.step = order.steps.next(transaction).value ?? undefined;
}

/**
 * Schedules the steps of the open orders. An order is out of `ready` while its step is in flight, so it never
 * takes two steps at once. A transaction whose outcome is unknown is sent again, and not signed again.
 */
export class Manufacturing implements Workload {
  private readonly plan: ManufacturingPlan;
  private readonly signal: AbortSignal;
  private readonly apis: readonly Api[];
  private readonly builders = new Map<SecretKey, Builder>();
  /**
   * The orders that can take their next step, oldest first. A stall starts many orders at once. Serving them in
   * turn would keep them at the same step, and the mix of actions would come in waves.
   */
  private readonly ready: OpenOrder[] = [];
  private refused = 0;
  private block: { readonly readAt: number; readonly value: RecentBlock } | undefined;

  /** `signal` aborts the requests in flight. */
  constructor(plan: ManufacturingPlan, signal: AbortSignal) {
    this.plan = plan;
    this.signal = signal;
    this.apis = apisOf(plan.nodes, itemAt(plan.parties.buyer, 0));
  }

  async preflight(): Promise<void> {
    const lists = [this.apis, ...Object.values(this.plan.parties)];
    const trials = Array.from({ length: Math.max(...lists.map((it) => it.length)) }, async (_, index) => {
      const order = this.newOrder(() => index);
      const code = await this.complete(order, this.signal);
      if (order.step === undefined) return;
      if (this.signal.aborted) this.ready.push(order);
      const by = "by" in order.step ? ` by ${order.step.by.name}` : "";
      throw setupError(`preflight ${order.step.action}${by}`, code, refusalTitle(code));
    });
    await allEnded(trials);
  }

  request(seq: number): Request {
    const order =
      this.ready.shift() ?? this.newOrder((dimension, count) => chooseIndex(seq, dimension, count));
    const step = must(order.step, "the next step of an open order");
    const result = this.attempt(order, step, this.signal).then(({ code, isRefused }) => {
      // A read that is repeated at once would take the turns of the transactions while it is rate limited.
      if (code !== "ok" && !("by" in step)) advance(order);
      if (isRefused && "by" in step) {
        this.refused += Number(hasEscrow(order));
      } else if (order.step !== undefined) {
        const lastOlder = this.ready.findLastIndex((it) => it.startedAt < order.startedAt);
        this.ready.splice(lastOlder + 1, 0, order);
      }
      return code;
    });
    return { action: step.action, isRead: !("by" in step), result };
  }

  async finish(): Promise<number> {
    const unsettled = this.ready.splice(0).filter(hasEscrow);
    const signal = afterCleanUpTime(this.signal);
    await Promise.all(unsettled.map((order) => this.complete(order, signal, "passport")));
    return this.refused + unsettled.filter(hasEscrow).length;
  }

  private newOrder(choose: Choose): OpenOrder {
    const steps = newOrderSteps(this.plan, choose);
    return {
      startedAt: performance.now(),
      node: choose(1, this.apis.length),
      steps,
      step: steps.next().value ?? undefined,
    };
  }

  /** Takes the order's steps in sequence, up to the first with the action `until`. Returns the last result. */
  private async complete(order: OpenOrder, signal: AbortSignal, until?: string): Promise<RequestResult> {
    let code = "ok";
    let progressAt = performance.now();
    while (order.step !== undefined && order.step.action !== until) {
      const attempt = await this.attempt(order, order.step, signal);
      code = attempt.code;
      if (code === "ok") progressAt = performance.now();
      if (attempt.isRefused || signal.aborted || performance.now() - progressAt > RETRY_MS_MAX) break;
      if (attempt.retryMs > 0) await systemTimer.sleep(Math.min(attempt.retryMs, RETRY_MS_MAX), signal);
    }
    return code;
  }

  /** Sends the step once, and advances the order if the step succeeds. */
  private async attempt(order: OpenOrder, step: Step, signal: AbortSignal): Promise<Attempt> {
    try {
      const code = await this.send(order, step, signal);
      if (code === "ok") advance(order);
      const isRefused = code !== "ok" && code !== "RECEIVED" && !SIGN_AGAIN.has(code);
      return { code, isRefused, retryMs: code === "ok" ? 0 : RETRY_MS };
    } catch (error) {
      const { code, retryMs } = resultOfError(error);
      // The transaction is about to expire. The node reports its outcome a moment later.
      if (code === "OUTSIDE_WINDOW") return { code, isRefused: false, retryMs: RETRY_MS };
      // The oldest order goes first. On a node that fails at once, it would take every turn.
      if ("by" in step) order.node++;
      return { code, isRefused: retryMs === 0, retryMs };
    }
  }

  private async send(order: OpenOrder, step: Step, signal: AbortSignal): Promise<RequestResult> {
    const api = itemAt(this.apis, order.node);
    if (!("by" in step)) {
      await Promise.all([api.thread(step.unit, { signal }), api.proofs(step.keys, { signal })]);
      return "ok";
    }
    const transaction =
      order.pending ??
      this.builderOf(step.by.key).build(...(await step.ops(() => this.recentBlock(api, order, signal))));
    order.pending = transaction;
    const { code, height } = await submit(api, transaction, signal);
    if (code !== "RECEIVED") order.pending = undefined;
    if (code === "ok") order.latest = { transaction, height };
    return code;
  }

  private async recentBlock(api: Api, { latest }: OpenOrder, signal: AbortSignal): Promise<RecentBlock> {
    const readAt = performance.now();
    if (this.block === undefined || readAt - this.block.readAt > BLOCK_AGE_MAX_MS) {
      const height = must(latest?.height, "the height of the order's latest transaction");
      const { blockHash } = await api.block(height, { limit: 1, signal });
      this.block = { readAt, value: { height, block: blockHash } };
    }
    return this.block.value;
  }

  private builderOf(key: SecretKey): Builder {
    return this.builders.getOrInsertComputed(key, () => builderOf(this.plan.nodes, key, this.apis));
  }
}
