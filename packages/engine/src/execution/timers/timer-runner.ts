/**
 * Decides which timer is next, and runs, postpones or parks it (L-10, L-52, L-54). The engine asks for one step at a
 * time, before each transaction and at the end of a block, until nothing is due or the block's timer budget is spent.
 *
 * A pausing timer is one with a `postpone` handler. It ends a period in which someone must respond. An outage is a gap
 * between two blocks that exceeds `outageGap`. After an outage or a voted pause, the affected pausing timers move: each
 * one, and the deadline in its record, is postponed by the time that was lost. A fault in a critical timer stops the
 * node. Any other timer whose handler faults is parked. It stays in the state but leaves the queue, until a vote or an
 * upgrade retries all parked timers.
 *
 * These must stay true:
 *
 * - Moves come first, then retries, then due timers in order of due time and id. While moves are left, transactions
 *   are refused. A party could otherwise lose at a deadline that was about to move.
 * - A timer normally sees its due time as `now`, even if the budget delays it to a later block. A move or a retry sees
 *   the latest time that the ledger has reached.
 * - A due timer can still be waiting when a later transaction runs. An operation must therefore compare a record's
 *   deadline with `now`, and must not assume that the timer has run.
 * - A timer is removed before its handler runs, and a rollback does not restore it. A refusal that the timer declares
 *   ends it for good. Only a fault parks it, so that the money in its record can still be paid out or refunded.
 */
import { Duration, durationBetween, must, Nanos, SECOND } from "@touchmark/core";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import type { Overlay } from "../../store/overlay.ts";
import type { RunContext } from "../context.ts";
import { ledgerHead } from "../ledger-header.ts";
import { type Receipt, toRefusalRecord } from "../receipt.ts";
import type { Registry, TimerEntry, TimerKey } from "../registry.ts";
import { startsWhenDue, versionsOf } from "../versions.ts";
import { pauseScopeOf, recordPause, totalPaused } from "./outages.ts";
import { isRetrying, park, removeTimer, takeNextRetry } from "./parked-timers.ts";
import { pausingTimerCount, TimerQueue } from "./timer-queue.ts";

/** L-93: a low estimate, because nobody can respond until the moves are done. */
const MOVES_PER_SECOND = 1_000n;

interface Dependencies {
  readonly overlay: Overlay;
  readonly registry: Registry;
  readonly context: RunContext;
}

/** One unit of the block's timer budget. It has no receipt if there was nothing to run. */
export interface TimerStep {
  readonly receipt: Receipt | undefined;
}

export class TimerRunner {
  private readonly deps: Dependencies;
  private readonly queue: TimerQueue;
  /** The latest time of a block, transaction or timer so far. */
  private now = Nanos.of(0n);

  constructor(deps: Dependencies) {
    this.deps = deps;
    this.queue = new TimerQueue(deps.overlay, deps.registry);
  }

  /** `time` is the time of the block's header. */
  beginBlock(time: Nanos): void {
    const { overlay, context } = this.deps;
    const previous = overlay.get(ledgerHead, SINGLETON_KEY)?.header.time;
    this.now = previous ?? Nanos.of(0n);
    // Validators can timestamp transactions while they have no quorum, so only the times of blocks show a gap.
    if (previous !== undefined && time - previous > context.parameter("outageGap")) {
      const timeToMove = (BigInt(pausingTimerCount(overlay)) / MOVES_PER_SECOND) * SECOND;
      recordPause(overlay, "business", previous, Nanos.of(time + timeToMove));
      recordPause(overlay, "governance", previous, time);
    }
    overlay.commit();
  }

  /** Call after a transaction or timer has succeeded, and before its writes are committed. */
  applyChanges(): void {
    const { context } = this.deps;
    for (const { kind, key, entry } of context.timerChanges) {
      if (kind === "set") this.queue.add(key, entry);
      else this.queue.remove(key, entry);
    }
    if (context.now > this.now) this.now = context.now;
  }

  /** L-54: the number of records that still have their deadline from before an outage. */
  get movesLeft(): number {
    return this.queue.front.movesLeft;
  }

  /** The time at which consensus must produce a block. `blockTime` has passed, so it means at once. */
  nextDue(blockTime: Nanos | undefined): Nanos | undefined {
    const { overlay } = this.deps;
    if (this.movesLeft > 0 || isRetrying(overlay)) return blockTime;
    const due = this.queue.front.key?.due;
    // L-18: an idle chain also starts an upgrade on time.
    const { scheduled } = versionsOf(overlay);
    if (scheduled === undefined || (due !== undefined && due <= scheduled.time)) return due;
    return startsWhenDue(overlay, scheduled) ? scheduled.time : due;
  }

  /** Postponements come first, then retries, then due timers. Undefined if nothing is left to do. */
  step(isDue: (due: Nanos) => boolean): TimerStep | undefined {
    const { overlay } = this.deps;
    const { movesLeft, key: next } = this.queue.front;
    if (movesLeft > 0) return { receipt: this.process(must(next, "a timer to move")) };
    if (isRetrying(overlay)) {
      const parked = takeNextRetry(overlay);
      overlay.commit();
      return { receipt: parked && this.process(parked.key, parked.parkedAt) };
    }
    return next !== undefined && isDue(next.due) ? { receipt: this.process(next) } : undefined;
  }

  /** How far the timer has to be postponed. */
  private delayOf({ timer, pausedBefore, lateBy = Duration.of(0n) }: TimerEntry): bigint {
    if (pausedBefore === undefined) return 0n;
    const { overlay, registry } = this.deps;
    return totalPaused(overlay, pauseScopeOf(registry.timer(timer.kind))) - pausedBefore + lateBy;
  }

  /** Removes the timer, and then postpones or runs it. `parkedAt` is set for a retry. */
  private process(key: TimerKey, parkedAt?: Nanos): Receipt {
    const { overlay, registry, context } = this.deps;
    const entry = removeTimer(overlay, registry, key);
    this.queue.remove(key, entry);

    const { timer } = entry;
    const definition = registry.timer(timer.kind);
    const delay = this.delayOf(entry);
    const isLate = parkedAt !== undefined || entry.lateBy !== undefined;
    const now = delay > 0n || (isLate && this.now > key.due) ? this.now : key.due;

    const mark = overlay.mark();
    const lateBy = isLate && delay === 0n ? durationBetween(key.due, now) : undefined;
    context.begin(key.id, now, undefined, lateBy);
    context.beginOperation(0, definition.events);

    // The record of a parked timer may have shown a passed deadline, so nobody could respond meanwhile.
    const parkedFor = parkedAt !== undefined && now > parkedAt ? now - parkedAt : 0n;
    const by = Duration.of(delay + parkedFor);
    const refusal = context.runTimerHandler(definition, () => {
      if (delay === 0n) definition.run(context, timer);
      else context.moveTimer(timer, must(definition.postpone?.(context, timer, by), "a postponed deadline"));
    });

    if (refusal === undefined) this.applyChanges();
    else overlay.revert(mark);
    // A deadline that has passed must not move in a later outage.
    if (refusal?.code === "HANDLER_FAULT") {
      park(overlay, registry, key, delay > 0n ? entry : { ...entry, pausedBefore: undefined }, now);
    }
    overlay.commit();

    const outcome = {
      refusal: refusal && toRefusalRecord(refusal, undefined),
      events: refusal ? [] : context.events,
    };
    return { kind: "timer", id: key.id, due: now, timer, ...outcome };
  }
}
