/**
 * The forms in which a domain derives rows from events. The state may be later than the event, so a rule reads only
 * fields that never change.
 */
import type { Height, Nanos } from "@touchmark/core";
import {
  type EventHandlers,
  type EventName,
  type EventOf,
  handleEvent,
  isEvent,
  type Named,
  type Receipt,
  type ReceiptHeader,
  type StateView,
} from "@touchmark/state";
import { type NewRow, toMilliseconds } from "./row-rule.ts";

export interface ReceiptContext {
  readonly height: Height;
  /** The number of events in the block before this receipt. */
  readonly firstEvent: number;
  readonly state: StateView;
}

export type ReceiptRule = (receipt: Receipt, context: ReceiptContext) => readonly NewRow[];

interface EventContext {
  readonly height: Height;
  readonly position: number;
  /** In milliseconds. */
  readonly time: number;
  readonly state: StateView;
}

export function timeOfReceipt(receipt: ReceiptHeader): Nanos {
  return receipt.kind === "timer" ? receipt.due : receipt.time;
}

/** A rule that examines each event of these kinds alone. */
export function eventRows<Name extends EventName>(
  names: readonly Name[],
  describe: (event: EventOf<Name>, context: EventContext) => readonly NewRow[],
): ReceiptRule {
  return (receipt, { height, firstEvent, state }) => {
    const rows: NewRow[] = [];
    for (const [at, event] of receipt.events.entries()) {
      if (!isEvent(event, ...names)) continue;
      const time = toMilliseconds(timeOfReceipt(receipt));
      rows.push(...describe(event, { height, position: firstEvent + at, time, state }));
    }
    return rows;
  };
}

export type EventRules<Result> = EventHandlers<StateView, Iterable<Result>>;

/** Several domains may have a rule for the same event. */
export function combineRules<Result>(
  all: readonly EventRules<Result>[],
): (event: Named, state: StateView) => readonly Result[] {
  const names = all.flatMap((it) => Object.keys(it));
  const byEvent = new Map(names.map((name) => [name, all.filter((it) => name in it)]));
  return (event, state) => {
    const results: Result[] = [];
    for (const rules of byEvent.get(event.kind) ?? []) {
      results.push(...(handleEvent(rules, event, state) ?? []));
    }
    return results;
  };
}
