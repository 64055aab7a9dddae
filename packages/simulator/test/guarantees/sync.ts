import { defaultParams, type Params } from "@touchmark/consensus";
import { expect } from "vitest";
import { type Plan, quietPlan } from "../../src/plan/plan.ts";
import type { RunEvent, RunListener } from "../../src/world/events.ts";
import { MILLIS, SECONDS, type SimTime, toDuration } from "../../src/world/time.ts";
import { byTime, load, range, runChecked } from "./plans.ts";

const VALIDATORS = 4;
/** The host that goes offline. */
export const LAST = VALIDATORS - 1;
export const JOINER = VALIDATORS;
const EVERY = 50 * MILLIS;
const DOWN_AT = SECONDS;
const VALID_FOR = 100 * SECONDS;

/** One transaction, and so one height, every 50 ms. Host 3 is down for `heights` of them. */
export function offlinePlan(heights: number, params: Partial<Params>): Plan {
  const quiet = quietPlan({ seed: 1, validators: VALIDATORS, transactions: 0 });
  const backAt = DOWN_AT + heights * EVERY;
  const until = backAt + 3 * SECONDS;
  const submissions = load({ from: EVERY, until, every: EVERY, to: range(LAST), validFor: VALID_FOR });
  const faults = [
    { kind: "crash", hosts: [LAST], at: DOWN_AT },
    { kind: "restart", hosts: [LAST], at: backAt },
  ] as const;
  const ends = { healedAt: backAt, deadline: until + 20 * SECONDS, targetHeight: 1 };
  return { ...quiet, params: { ...defaultParams(VALIDATORS), ...params }, submissions, faults, ...ends };
}

/** E-1, E-2: a fifth validator is admitted at height 4, but its host starts much later. */
export function lateJoinerPlan(startsAt: SimTime, params: Partial<Params>): Plan {
  const plan = offlinePlan(0, {
    ttl: toDuration(3 * SECONDS),
    minValidity: toDuration(500 * MILLIS),
    inclusionDelayMax: toDuration(2 * SECONDS),
    ...params,
  });
  const { hosts, links } = quietPlan({ seed: 1, validators: VALIDATORS + 1, transactions: 0 });
  const until = startsAt + 3 * SECONDS;
  const validFor = 2 * SECONDS;
  const submissions = load({ from: EVERY, until, every: EVERY, to: range(VALIDATORS), validFor });
  const faults = byTime([
    { kind: "crash", hosts: [JOINER], at: 1 } as const,
    { kind: "restart", hosts: [JOINER], at: startsAt } as const,
  ]);
  const setChanges = [{ height: 4, joiner: JOINER, leaver: undefined, suspends: false }];
  const ends = { healedAt: startsAt, deadline: until + 30 * SECONDS };
  return { ...plan, joiners: 1, hosts, links, setChanges, submissions, faults, ...ends };
}

/** Records one host's activity since its last start. */
export class HostRecorder implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["started", "adopted", "delivered", "sent"]);
  private readonly host: number;
  adopted: number[] = [];
  delivered: number[] = [];
  sentCounts = new Map<string, number>();
  prepared = 0;
  /** What its FINAL votes have signed, by epoch. */
  readonly validatorsSince: number[] = [];
  /** The highest height delivered by any host. */
  highest = 0;

  constructor(host: number) {
    this.host = host;
  }

  observe(event: RunEvent): void {
    if (event.kind === "delivered") this.highest = Math.max(this.highest, event.block.height);
    if (event.host !== this.host) return;
    if (event.kind === "started") {
      this.adopted = [];
      this.delivered = [];
    } else if (event.kind === "adopted") this.adopted.push(event.height);
    else if (event.kind === "delivered") this.delivered.push(event.block.height);
    else if (event.kind === "sent") {
      const { kind } = event.message;
      this.sentCounts.set(kind, (this.sentCounts.get(kind) ?? 0) + 1);
      if (kind === "prepare") this.prepared += 1;
      if (event.message.kind === "final")
        this.validatorsSince[event.message.epoch] = event.message.validatorsSince;
    }
  }
}

/** Runs the plan, expects no violation and returns the host's activity. */
export function recordHost(plan: Plan, host: number): HostRecorder {
  const seen = new HostRecorder(host);
  const { violations } = runChecked(plan, { listeners: [seen] });
  expect(violations).toEqual([]);
  return seen;
}

export function expectBlockSync(heights: number): void {
  const seen = recordHost(offlinePlan(heights, {}), LAST);
  // It adopts at most its own checkpoint, and then delivers every height in sequence.
  const [first] = seen.delivered;
  expect(seen.adopted.length).toBeLessThanOrEqual(1);
  expect(seen.delivered).toEqual(range(seen.delivered.length, first));
  expect(seen.delivered.length).toBeGreaterThan(heights);
  expect(seen.delivered.at(-1)).toBe(seen.highest);
  expect(seen.prepared).toBeGreaterThan(20);
}
