/** Decides which timer is next, and runs, postpones or parks it (L-10, L-52, L-54). */
import { Duration, durationBetween, must, Nanos } from "@touchmark/core";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import type { Overlay } from "../../store/overlay.ts";
import { type Reader, readAll } from "../../store/store.ts";
import type { UndoLog } from "../../store/undo-log.ts";
import type { RunContext } from "../context.ts";
import { ledgerHead } from "../ledger-header.ts";
import { type Receipt, toRefusalRecord } from "../receipt.ts";
import type { Registry, TimerEntry, TimerKey } from "../registry.ts";
import { versions } from "../versions.ts";
import { PAUSE_SCOPES, pauseScopeOf, recordPause, totalPaused } from "./outages.ts";
import { isRetrying, park, removeTimer, retryParkedTimers, takeNextRetry } from "./parked-timers.ts";
import { TimerQueue } from "./timer-queue.ts";

interface Dependencies {
  readonly overlay: Overlay;
  readonly registry: Registry;
  readonly context: RunContext;
  readonly undo: UndoLog;
}

/** One unit of the block's timer budget. It has no receipt if there was nothing to run. */
export interface TimerStep {
  readonly receipt: Receipt | undefined;
}

export class TimerRunner {
  private readonly deps: Dependencies;
  private readonly queue: TimerQueue;
  /** Contains every timer that has yet to be postponed. Other timers are skipped when they reach the top. */
  private toPostpone: TimerQueue;
  /** The latest time of a block, transaction or timer so far. */
  private now = Nanos.of(0n);

  constructor(deps: Dependencies, reader: Reader) {
    this.deps = deps;
    this.queue = new TimerQueue(deps.undo);
    this.toPostpone = new TimerQueue(deps.undo);
    for (const [key, entry] of readAll(reader, deps.registry.timerSpace)) {
      if (entry.parked !== undefined) continue;
      this.queue.push(key);
      if (this.delayOf(entry) > 0n) this.toPostpone.push(key);
    }
  }

  /** `time` is the time of the block's header. */
  beginBlock(time: Nanos): void {
    const { overlay, context } = this.deps;
    const previous = overlay.get(ledgerHead, SINGLETON_KEY)?.header.time;
    this.now = previous ?? Nanos.of(0n);
    // Validators can timestamp transactions while they have no quorum, so only the times of blocks show a gap.
    if (previous !== undefined && time - previous > context.parameter("outageGap")) {
      for (const scope of PAUSE_SCOPES) recordPause(overlay, scope, previous, time);
      this.beginPostponing();
    }
    if (overlay.get(versions, SINGLETON_KEY)?.some((it) => it.from === context.height))
      retryParkedTimers(overlay);
    overlay.commit();
  }

  /** Call after a transaction or timer has succeeded. */
  applyChanges(): void {
    const { context } = this.deps;
    const { set, removed } = context.takeTimerChanges();
    for (const key of set) {
      this.queue.push(key);
      if (this.needsPostponing(key)) this.toPostpone.push(key);
    }
    for (let i = 0; i < removed; i++) this.queue.markRemoved();
    if (context.now > this.now) this.now = context.now;
  }

  /** L-54: while this is true, some records still have their deadline from before an outage. */
  get isPostponing(): boolean {
    return this.toPostpone.peek(this.needsPostponing) !== undefined;
  }

  /** The time at which consensus must produce a block. `blockTime` has passed, so it means at once. */
  nextDue(blockTime: Nanos | undefined): Nanos | undefined {
    this.queue.compact(this.isPending);
    return this.isPostponing || isRetrying(this.deps.overlay)
      ? blockTime
      : this.queue.peek(this.isPending)?.due;
  }

  /** Postponements come first, then retries, then due timers. Undefined if nothing is left to do. */
  step(isDue: (due: Nanos) => boolean): TimerStep | undefined {
    const { overlay } = this.deps;
    const postponed = this.toPostpone.peek(this.needsPostponing);
    if (postponed !== undefined) return { receipt: this.process(postponed) };
    if (isRetrying(overlay)) {
      const parked = takeNextRetry(overlay);
      overlay.commit();
      return { receipt: parked && this.process(parked.key, parked.parkedAt) };
    }
    const next = this.queue.peek(this.isPending);
    return next !== undefined && isDue(next.due) ? { receipt: this.process(next) } : undefined;
  }

  private beginPostponing(): void {
    const { toPostpone } = this;
    this.deps.undo.recorder?.push(() => {
      this.toPostpone = toPostpone;
    });
    this.toPostpone = this.queue.copy();
  }

  private pendingEntry(key: TimerKey): TimerEntry | undefined {
    const entry = this.deps.overlay.get(this.deps.registry.timerSpace, key);
    return entry?.parked === undefined ? entry : undefined;
  }

  private readonly isPending = (key: TimerKey): boolean => this.pendingEntry(key) !== undefined;

  private readonly needsPostponing = (key: TimerKey): boolean => {
    const entry = this.pendingEntry(key);
    return entry !== undefined && this.delayOf(entry) > 0n;
  };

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
    if (entry.parked === undefined) this.queue.markRemoved();
    const { timer } = entry;
    const definition = registry.timer(timer.kind);
    const delay = this.delayOf(entry);
    const isLate = parkedAt !== undefined || entry.lateBy !== undefined;
    const now = delay > 0n || (isLate && this.now > key.due) ? this.now : key.due;
    const paused = totalPaused(overlay, "business");
    const mark = overlay.mark();
    context.begin(key.id, now, undefined, isLate && delay === 0n ? durationBetween(key.due, now) : undefined);
    context.beginOperation(0, definition.events);
    // The record of a parked timer may have shown a passed deadline, so nobody could respond meanwhile.
    const by = Duration.of(delay + (parkedAt !== undefined && now > parkedAt ? now - parkedAt : 0n));
    const refusal = context.runTimerHandler(definition, () => {
      if (delay === 0n) definition.run(context, timer);
      else context.moveTimer(timer, must(definition.postpone?.(context, timer, by), "a postponed deadline"));
    });
    if (refusal === undefined) this.applyChanges();
    else overlay.revert(mark);
    // L-58: the timer has executed a proposal for a pause.
    if (totalPaused(overlay, "business") > paused) this.beginPostponing();
    // A deadline that has passed must not move in a later outage.
    if (refusal?.code === "HANDLER_FAULT")
      park(overlay, registry, key, delay > 0n ? entry : { ...entry, pausedBefore: undefined }, now);
    overlay.commit();
    const outcome = {
      refusal: refusal && toRefusalRecord(refusal, undefined),
      events: refusal ? [] : context.events,
    };
    return { kind: "timer", id: key.id, due: now, timer, ...outcome };
  }
}
