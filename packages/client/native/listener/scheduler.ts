/** N-100: charges callers for the time that their work takes, and decides whose work runs next. */
import { Problem, RETRY_AFTER } from "@touchmark/api";
import { type Metered, TimeMeter } from "./time-meter.ts";

/** The caller that pays for some work. All groups have the same share, however many callers they have. */
export interface Payer {
  /** On an integration server, each API key is a group. */
  readonly group:
    | "submit"
    | "batch"
    | "signIn"
    | "member"
    | "customer"
    | "anonymous"
    | "peer"
    | "local"
    | `key ${string}`;
  readonly id: string;
}

export interface SchedulerClock {
  now(): number;
  /** Calls back in a later iteration of the event loop. Returns a function that cancels the call. */
  after(ms: number, callback: () => void): () => void;
}

const SYSTEM_CLOCK: SchedulerClock = {
  now: () => performance.now(),
  after(ms, callback) {
    const timer = ms > 0 ? setTimeout(callback, Math.ceil(ms)).unref() : setImmediate(callback);
    return () => timer[Symbol.dispose]();
  },
};

export interface SchedulerSettings {
  /** The value of `api.client-time-percent`. */
  readonly clientTimePercent?: number;
  readonly clock?: SchedulerClock;
}

/** The part of one core that a group may use. */
const GROUP_SHARE = 0.5;
/** Used time decays exponentially with this time constant. An idle caller may use its share of it at once. */
const DECAY_MS = 1_000;
export const QUEUE_WAIT_MS = 5_000;
/** The scheduler yields to the event loop after this time. */
const SLICE_MS = 2;
/** The caller with the oldest request is forgotten first. */
const BUDGETS_MAX = 32_768;

/**
 * The recent use of time by one caller or group. One number holds it: the use at time t, as a multiple of the
 * allowed amount, is exp((readyAt - t) / DECAY_MS). It therefore decays without a timer.
 */
class Budget {
  /** When the used time has decayed to the allowed amount. The less was used, the earlier it is. */
  readyAt = -Number.MAX_VALUE;

  charge(ms: number, share: number, now: number): void {
    const used = Math.exp((this.readyAt - now) / DECAY_MS) + ms / (share * DECAY_MS);
    if (used > 0) this.readyAt = now + DECAY_MS * Math.log(used);
  }
}

/** How many turns a caller may have in progress: `perCaller`, or `reserved` once its group has `perGroup`. */
interface Capacity {
  readonly perGroup: number;
  readonly perCaller: number;
  readonly reserved: number;
}

const ONE_PER_GROUP: Capacity = { perGroup: 1, perCaller: 1, reserved: 0 };

const CAPACITIES = {
  /** This thread, which a waiting job does not occupy. */
  api: { perGroup: Number.POSITIVE_INFINITY, perCaller: Number.POSITIVE_INFINITY, reserved: 0 },
  /** A route's handler, which can hold a page of records while it waits. */
  handler: { perGroup: 64, perCaller: 32, reserved: 2 },
  /** A whole file in memory, and the values that are parsed from it. */
  file: ONE_PER_GROUP,
  // No backlog may form on another thread, because the order is not fair there.
  executor: ONE_PER_GROUP,
  index: ONE_PER_GROUP,
  storage: ONE_PER_GROUP,
} satisfies Readonly<Record<string, Capacity>>;

type Resource = keyof typeof CAPACITIES;

/** The turns of one caller for one resource, oldest first. Empty queues are removed. */
interface Queue {
  readonly group: Budget;
  readonly caller: Budget;
  readonly resource: Resource;
  /** The keys of the group and of the caller in `inProgress`. */
  readonly holders: readonly [group: string, caller: string];
  readonly turns: { readonly expiresAt: number; resolve(): void; reject(problem: Problem): void }[];
}

interface Job extends Metered {
  isDone: boolean;
  inTurn<T>(resource: Resource, work: () => T | Promise<T>): Promise<T>;
}

const meter = new TimeMeter<Job>();

/**
 * Runs `work` in the current caller's next turn, and holds the resource until it ends. Use it for each call to
 * another thread, and for heavy work after a wait.
 */
export async function inTurn<T>(resource: Resource, work: () => T | Promise<T>): Promise<T> {
  return await (meter.current === undefined ? work() : meter.current.inTurn(resource, work));
}

/** The function that charges the current caller for time that this thread cannot measure. */
export function currentCharge(): ((ms: number) => void) | undefined {
  return meter.current?.charge;
}

function precedes(a: Queue, b: Queue): boolean {
  if (a.group !== b.group) return a.group.readyAt < b.group.readyAt;
  // A caller finishes its started requests before it starts more.
  return a.caller === b.caller ? b.resource === "api" : a.caller.readyAt < b.caller.readyAt;
}

/**
 * Every turn is charged to two budgets: its caller's and its group's. A turn starts only when both are within
 * their share and its resource has capacity. Among such turns, the group that has used the least of its share
 * goes first, and then the caller that has. A turn that has waited for `QUEUE_WAIT_MS` is rejected.
 */
export class Scheduler {
  /** The total time for which no work ran although some was queued, because its payers had used their shares. */
  throttledMs = 0;
  private throttledSince: number | undefined;
  readonly clock: SchedulerClock;
  clientShare: number;
  private readonly budgets = new Map<string, Budget>();
  private readonly queues = new Map<string, Queue>();
  /** The number of turns in progress. Never zero: such entries are removed. */
  private readonly inProgress = new Map<string, number>();
  private isAwake = false;
  private cancelTimer: (() => void) | undefined;

  constructor({ clientTimePercent = 100, clock = SYSTEM_CLOCK }: SchedulerSettings = {}) {
    this.clock = clock;
    this.clientShare = clientTimePercent / 100;
  }

  /** Runs `work` at the payer's expense. Rejects with RATE_LIMITED if a turn does not come in time. */
  async run<T>(payer: Payer, work: () => T | Promise<T>, clientShare = this.clientShare): Promise<T> {
    const name = `${payer.group} ${payer.id}`;
    const group = this.budgetOf(payer.group);
    const caller = this.budgetOf(name);
    const share = payer.group === "local" ? 1 : clientShare;

    const job: Job = {
      isDone: false,
      now: () => this.clock.now(),
      charge(ms) {
        caller.charge(ms, share, job.now());
        group.charge(ms, Math.max(share, GROUP_SHARE), job.now());
      },
      inTurn: async (resource, step) => {
        const holders = [`${resource} ${payer.group}`, `${resource} ${name}`] as const;
        await this.enqueue(holders[1], { group, caller, resource, holders, turns: [] });
        try {
          return await meter.run(job, step);
        } finally {
          this.count(holders, -1);
          if (resource !== "api") this.wake();
        }
      },
    };

    try {
      return await job.inTurn("api", work);
    } finally {
      job.isDone = true;
    }
  }

  /** Finds or creates a budget, and moves it to the end of the map, which is kept in order of last use. */
  private budgetOf(name: string): Budget {
    const { budgets } = this;
    const budget = budgets.get(name) ?? new Budget();
    budgets.delete(name);
    if (budgets.size >= BUDGETS_MAX) budgets.delete(budgets.keys().next().value ?? name);
    budgets.set(name, budget);
    return budget;
  }

  private count(holders: Queue["holders"], change: number): void {
    for (const holder of holders) {
      const count = (this.inProgress.get(holder) ?? 0) + change;
      if (count > 0) this.inProgress.set(holder, count);
      else this.inProgress.delete(holder);
    }
  }

  private isAtCapacity({ resource, holders: [group, caller] }: Queue): boolean {
    const { perGroup, perCaller, reserved } = CAPACITIES[resource];
    const isGroupFull = (this.inProgress.get(group) ?? 0) >= perGroup;
    return (this.inProgress.get(caller) ?? 0) >= (isGroupFull ? reserved : perCaller);
  }

  private enqueue(name: string, empty: Queue): Promise<void> {
    const queue = this.queues.getOrInsert(name, empty);
    this.wake();
    const expiresAt = this.clock.now() + QUEUE_WAIT_MS;
    return new Promise((resolve, reject) => queue.turns.push({ expiresAt, resolve, reject }));
  }

  private wake(): void {
    if (this.isAwake) return;
    this.isAwake = true;
    this.cancelTimer?.();
    this.clock.after(0, () => this.dispatch(this.clock.now() + SLICE_MS));
  }

  /**
   * Starts one turn after another until `sliceEnd`, and then yields. Sets a timer if no queued turn may
   * start.
   */
  private dispatch(sliceEnd: number): void {
    const now = this.clock.now();
    const { next, wakeAt, isOverShare } = this.select(now);
    this.throttledMs += now - (this.throttledSince ?? now);
    this.throttledSince = next === undefined && isOverShare ? now : undefined;

    if (next === undefined || now >= sliceEnd) {
      this.isAwake = false;
      if (next !== undefined) this.wake();
      else if (this.queues.size > 0) this.cancelTimer = this.clock.after(wakeAt - now, () => this.wake());
      return;
    }

    this.count(next.holders, 1);
    next.turns.shift()?.resolve();
    // This tick follows all pending microtasks, so the turn has been charged before the next one is chosen.
    queueMicrotask(() => process.nextTick(() => this.dispatch(sliceEnd)));
  }

  /** Rejects expired turns, and returns the queue to serve now or the time to look again. */
  private select(now: number) {
    let isOverShare = false;
    let next: Queue | undefined;
    let wakeAt = Number.POSITIVE_INFINITY;
    for (const [name, queue] of this.queues) {
      const { group, caller, turns } = queue;
      while (turns[0] !== undefined && turns[0].expiresAt <= now) {
        turns
          .shift()
          ?.reject(new Problem("RATE_LIMITED", "The request was queued for too long.", RETRY_AFTER));
      }

      const isBlocked = this.isAtCapacity(queue);
      const readyAt = isBlocked ? Number.POSITIVE_INFINITY : Math.max(group.readyAt, caller.readyAt);
      isOverShare ||= turns.length > 0 && !isBlocked && readyAt > now;

      if (turns[0] === undefined) this.queues.delete(name);
      else if (readyAt > now) wakeAt = Math.min(wakeAt, readyAt, turns[0].expiresAt);
      else if (next === undefined || precedes(queue, next)) next = queue;
    }
    return { next, wakeAt, isOverShare };
  }
}
