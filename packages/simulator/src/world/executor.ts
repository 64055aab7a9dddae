import type { Block, FinalityCertificate, SpeculativeResult } from "@touchmark/consensus";
import { type Digest, equalBytes, must, type Prng } from "@touchmark/core";
import type { ModelLedger, ModelState } from "./model-state.ts";
import type { Scheduler, SimTime } from "./time.ts";

export interface ExecutionSpeed {
  readonly min: SimTime;
  readonly spread: SimTime;
  readonly perTransaction: SimTime;
}

export interface ExecutorPorts {
  /** Calls `done` after a task of this length. */
  readonly compute: (time: SimTime, done: () => void) => void;
  /** Receives the state after a delivered block. */
  readonly onExecuted: (state: ModelState) => void;
  /** P-11: receives the state root of a block that may never be delivered. */
  readonly onSpeculated: (result: SpeculativeResult) => void;
  /** Called when the replica passes on a block that a correct replica never would. */
  readonly onInvalidBlock: (diagnosis: string) => void;
}

/** Installing a snapshot takes this multiple of the time to execute a block. */
const INSTALL_FACTOR = 20;
/** P-11: storing the result of a speculative execution takes this share of the time to execute the block. */
export const STORE_SHARE = 0.2;

type Task =
  | { readonly kind: "block" | "speculate"; readonly block: Block }
  /** Y-1: continue from the state at this height. */
  | { readonly kind: "adopt"; readonly finality: FinalityCertificate };

/**
 * Executes a host's delivered blocks in order, each after a delay. State is persisted later than the WAL, so
 * it may be behind after a restart. The replica then redelivers blocks, and results for known heights are
 * reused.
 */
export class Executor {
  private readonly ledger: ModelLedger;
  private readonly scheduler: Scheduler;
  private readonly prng: Prng;
  private readonly speed: ExecutionSpeed;
  private readonly ports: ExecutorPorts;
  private readonly states = new Map<number, ModelState>();
  private newestState: ModelState;
  /** The highest height whose state is known to be durable. A crash never rolls back below it. */
  private durableHeight = 0;
  private queue: Task[] = [];
  /** The hash of the block that was executed speculatively, until the next task ends. */
  private speculated: Digest | undefined;
  /** Incremented to cancel the callbacks of `whenDurable`. */
  private incarnation = 0;
  private factor = 1;

  constructor(
    ledger: ModelLedger,
    scheduler: Scheduler,
    prng: Prng,
    speed: ExecutionSpeed,
    ports: ExecutorPorts,
  ) {
    this.ledger = ledger;
    this.scheduler = scheduler;
    this.prng = prng;
    this.speed = speed;
    this.ports = ports;
    this.newestState = ledger.genesis;
    this.states.set(0, ledger.genesis);
  }

  get newest(): ModelState {
    return this.newestState;
  }

  slow(factor: number): void {
    const isFaster = factor < this.factor;
    this.factor = factor;
    // Otherwise the block in progress would keep the host slow long after the fault has ended.
    if (isFaster) this.startNext();
  }

  deliver(block: Block): void {
    this.enqueue({ kind: "block", block });
  }

  /** P-11: a speculative execution delays the blocks that are delivered after it. */
  speculate(block: Block): void {
    this.enqueue({ kind: "speculate", block });
  }

  /** Y-1: discards queued blocks and installs the snapshot. */
  adopt(finality: FinalityCertificate): void {
    this.incarnation += 1;
    this.queue = [];
    this.enqueue({ kind: "adopt", finality });
  }

  /** Runs the callback once the state at `height` is durable, unless the host crashes first. */
  whenDurable(height: number, run: () => void): void {
    const { incarnation } = this;
    const delay = this.speed.min + this.prng.below(this.speed.min + this.speed.spread + 1);
    this.scheduler.after(delay * this.factor, () => {
      if (incarnation !== this.incarnation || !this.states.has(height)) return;
      this.durableHeight = Math.max(this.durableHeight, height);
      run();
    });
  }

  /**
   * Rolls back to a random state at or above the durable height. A node flushes its state about once a
   * second, so this loses at least as much as a real crash, including heights that were reported final.
   */
  crash(): void {
    const heights = [...this.states.keys()].filter((height) => height >= this.durableHeight);
    this.rollBack(this.prng.pick(heights));
  }

  wipe(): void {
    this.durableHeight = 0;
    this.states.set(0, this.ledger.genesis);
    this.rollBack(0);
  }

  private rollBack(newest: number): void {
    this.incarnation += 1;
    this.queue = [];
    this.speculated = undefined;
    for (const height of this.states.keys()) if (height > newest) this.states.delete(height);
    this.newestState = must(this.states.get(newest), "the state to roll back to");
  }

  private enqueue(task: Task): void {
    this.queue.push(task);
    if (this.queue.length === 1) this.startNext();
  }

  private startNext(): void {
    const [task] = this.queue;
    if (task === undefined) return;
    this.ports.compute(Math.ceil(this.timeFor(task) * this.factor), () => {
      // The task was cancelled, or it was started again and has finished.
      if (this.queue[0] !== task) return;
      this.queue.shift();
      this.speculated = task.kind === "speculate" ? task.block.blockHash : undefined;
      this.startNext();
      if (task.kind === "adopt") this.install(task.finality);
      else if (task.kind === "block") this.execute(task.block);
      else this.executeSpeculatively(task.block);
    });
  }

  private timeFor(task: Task): number {
    const sample = this.prng.fraction();
    const { min, perTransaction, spread } = this.speed;
    const jitter = spread * sample * sample * sample;
    if (task.kind === "adopt") {
      return this.states.has(task.finality.height) ? min : INSTALL_FACTOR * (min + jitter);
    }
    const time = min + perTransaction * task.block.transactions.length + jitter;
    const isExecuted = this.speculated !== undefined && equalBytes(this.speculated, task.block.blockHash);
    return isExecuted ? time * STORE_SHARE : time;
  }

  /** Y-1: verifies the state against the certified root, and makes it durable before reporting it. */
  private install({ height, stateRoot }: FinalityCertificate): void {
    const state = this.states.get(height) ?? this.ledger.stateOf(stateRoot);
    if (state === undefined || state.height !== height || !equalBytes(state.root, stateRoot)) {
      this.ports.onInvalidBlock(`no state at height ${height} matches the certified root`);
      return;
    }
    this.store(state);
    this.durableHeight = Math.max(this.durableHeight, height);
    this.ports.onExecuted(state);
  }

  private store(state: ModelState): void {
    this.states.set(state.height, state);
    if (state.height > this.newestState.height) this.newestState = state;
  }

  private execute(block: Block): void {
    const known = this.states.get(block.height);
    if (known !== undefined) {
      if (equalBytes(known.blockHash, block.blockHash)) this.ports.onExecuted(known);
      else this.ports.onInvalidBlock(`two blocks delivered at height ${block.height}`);
      return;
    }
    const state = this.stateAfter(block, "delivered");
    if (state === undefined) return;
    this.store(state);
    this.ports.onExecuted(state);
  }

  private executeSpeculatively(block: Block): void {
    const { height, blockHash } = block;
    const state = this.stateAfter(block, "speculated");
    if (state !== undefined) this.ports.onSpeculated({ height, blockHash, stateRoot: state.root });
  }

  private stateAfter(block: Block, how: "delivered" | "speculated"): ModelState | undefined {
    const parent = this.states.get(block.height - 1);
    if (parent !== undefined && equalBytes(parent.blockHash, block.parentBlockHash)) {
      return this.ledger.apply(parent, block);
    }
    this.ports.onInvalidBlock(
      `the block ${how} at height ${block.height} does not extend the previous block`,
    );
    return undefined;
  }
}
