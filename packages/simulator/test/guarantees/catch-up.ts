import { must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { type Fault, type Plan, quietPlan } from "../../src/plan/plan.ts";
import type { RunEvent, RunListener } from "../../src/world/events.ts";
import { MILLIS, RUN_EPOCH, SECONDS, type SimTime } from "../../src/world/time.ts";
import { inSeconds, load, range, runChecked } from "./plans.ts";

interface CatchUpCase {
  readonly name: string;
  readonly validators: number;
  /** Hosts that stay down. They include the peer that sync would try first. */
  readonly dead: readonly number[];
  /** Link delay between the returning validator and the others. */
  readonly distance: SimTime;
}

const NEARBY: CatchUpCase = { name: "", validators: 4, dead: [], distance: MILLIS };
const CASES: readonly CatchUpCase[] = [
  NEARBY,
  { ...NEARBY, name: " 80 ms from its peers", distance: 80 * MILLIS },
  { ...NEARBY, name: " with a dead first sync peer", validators: 7, dead: [0] },
];
/** At this low rate, each transaction gets its own height. */
const EVERY = 50 * MILLIS;
const VALID_FOR = 100 * SECONDS;
const DOWN_AT = SECONDS / 2;
/** Sync must be faster than block production. */
const SYNC_TIME_PER_HEIGHT = 15 * MILLIS;
/** The others' rate is measured for at least this long, however quickly the validator catches up. */
const SPAN_MIN = 2 * SECONDS;

function planOf(heights: number, { validators, dead, distance }: CatchUpCase, returns: boolean): Plan {
  const backAt = DOWN_AT + heights * EVERY;
  const until = backAt + Math.max(SPAN_MIN, heights * SYNC_TIME_PER_HEIGHT);
  const quiet = quietPlan({ seed: 1, validators, transactions: 0 });
  const down = validators - 1;
  const up = range(down - dead.length, dead.length);
  const clients = { from: EVERY, until, every: EVERY, to: up, validFor: VALID_FOR };
  const back: readonly Fault[] = returns ? [{ kind: "restart", hosts: [down], at: backAt }] : [];
  const faults: readonly Fault[] = [{ kind: "crash", hosts: [...dead, down], at: DOWN_AT }, ...back];
  const minDelay = range(validators).map((from) =>
    range(validators).map((to) => (from === down || to === down ? distance : MILLIS)),
  );
  const links = { ...quiet.links, minDelay };
  return { ...quiet, links, submissions: load(clients), faults, healedAt: backAt, deadline: until };
}

/** Heights that count as caught up. A distant host always trails slightly. */
const CAUGHT_UP_WITHIN = 4;

class CatchUpWatch implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["delivered", "replicaEvent"]);
  private readonly down: number;
  private readonly backAt: SimTime;
  private newest = 0;
  private own = 0;
  missed = 0;
  viewChanges = 0;
  caughtUpAfter: SimTime | undefined;
  /** When the other hosts delivered each new height, relative to the restart. */
  readonly heightsAt: SimTime[] = [];

  constructor(down: number, backAt: SimTime) {
    this.down = down;
    this.backAt = backAt;
  }

  observe(event: RunEvent): void {
    const since = Number(event.at - RUN_EPOCH) - this.backAt;
    // P-5: a host that leaves a view alone stops voting, so the returning host must not do so either.
    if (event.kind === "replicaEvent" && event.replicaEvent.kind === "viewChange" && since > 0)
      this.viewChanges += 1;
    if (event.kind !== "delivered") return;
    const { height } = event.block;
    if (event.host === this.down) {
      this.own = Math.max(this.own, height);
      if (since > 0 && this.own + CAUGHT_UP_WITHIN >= this.newest) this.caughtUpAfter ??= since;
      return;
    }
    if (height <= this.newest) return;
    this.newest = height;
    if (since > 0) this.heightsAt.push(since);
    else this.missed = this.newest - this.own;
  }

  /** Heights per second between the restart and `until`. */
  rate(until: SimTime): number {
    return this.heightsAt.filter((at) => at <= until).length / inSeconds(until);
  }
}

function watchRun(heights: number, testCase: CatchUpCase, returns: boolean): CatchUpWatch {
  const plan = planOf(heights, testCase, returns);
  const watch = new CatchUpWatch(testCase.validators - 1, plan.healedAt);
  const { violations } = runChecked(plan, { listeners: [watch] });
  expect(violations).toEqual([]);
  return watch;
}

const RATE_SHARE = 0.9;
/** Dead leaders slow the chain, so the host misses fewer heights than planned. */
const MISSED_SHARE = 0.75;

export function catchUpTests(heights: number, caseCount: number): void {
  test.each(CASES.slice(0, caseCount))(
    `Y-1 a validator$name that was down for ${heights} heights catches up without slowing the others`,
    (testCase) => {
      const watch = watchRun(heights, testCase, true);
      const without = watchRun(heights, testCase, false);
      const elapsed = must(watch.caughtUpAfter, "the time at which it caught up");
      const span = Math.max(elapsed, SPAN_MIN);
      expect(watch.missed).toBeGreaterThanOrEqual(MISSED_SHARE * heights);
      expect(elapsed).toBeLessThan(heights * SYNC_TIME_PER_HEIGHT);
      expect(watch.rate(span)).toBeGreaterThanOrEqual(RATE_SHARE * without.rate(span));
      expect(watch.viewChanges).toBe(0);
    },
  );
}

const WIPE_SPAN = 4 * SECONDS;
const KEPT_MAX = 400;

/** f validators repeatedly lose their disks and restart with an empty or stale WAL. */
function wipePlan(seed: number): Plan {
  const prng = new Prng(seed).fork("wipes");
  const validators = prng.pick([4, 4, 7]);
  const quiet = quietPlan({ seed, validators, transactions: 120 });
  const f = (validators - 1) / 3;
  const victims = prng.shuffle(range(validators)).slice(0, f);
  const faults = victims.flatMap((host): readonly Fault[] => {
    const times = prng.between(1, 3);
    return range(times).flatMap((round): readonly Fault[] => {
      const at = Math.floor((WIPE_SPAN * (round + prng.fraction())) / times) + SECONDS / 2;
      const keptRecords = prng.chance(0.3) ? 0 : prng.below(KEPT_MAX);
      const back = at + prng.between(1, Math.floor(WIPE_SPAN / times / MILLIS / 2)) * MILLIS;
      return [
        { kind: "crash", hosts: [host], at },
        { kind: "wipe", host, keptRecords, at: at + 1 },
        { kind: "restart", hosts: [host], at: back },
      ];
    });
  });
  faults.sort((a, b) => a.at - b.at);
  const healedAt = 2 * WIPE_SPAN;
  return {
    ...quiet,
    faults: [...faults, { kind: "heal", at: healedAt }],
    healedAt,
    deadline: healedAt + 30 * SECONDS,
  };
}

/** Message kinds that a host only ever sends on its own behalf. */
const OWN_MESSAGE_KINDS: ReadonlySet<string> = new Set([
  "preprepare",
  "prepare",
  "commit",
  "final",
  "viewChange",
  "complaint",
  "offer",
]);

/** Records which of those kinds hosts send after losing their WAL. */
class SilenceWatch implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["started", "sent"]);
  private readonly wiped = new Set<number>();
  readonly sentKinds = new Set<string>();
  wipes = 0;

  observe(event: RunEvent): void {
    if (event.kind === "started" && event.how === "wiped") {
      this.wiped.add(event.host);
      this.wipes += 1;
    }
    if (event.kind !== "sent" || !this.wiped.has(event.host)) return;
    if (OWN_MESSAGE_KINDS.has(event.message.kind)) this.sentKinds.add(event.message.kind);
  }
}

/** Batches are covered by the checker's no-double-sign property. */
export function wipeTests(seeds: readonly number[]): void {
  test(`S-3, P-7 a validator with a lost or stale WAL never signs again (${seeds.length} seeds)`, () => {
    let wipes = 0;
    for (const seed of seeds) {
      const watch = new SilenceWatch();
      const { violations, counts } = runChecked(wipePlan(seed), { listeners: [watch] });
      expect([seed, violations]).toEqual([seed, []]);
      expect([seed, [...watch.sentKinds]]).toEqual([seed, []]);
      expect(counts.heights).toBeGreaterThan(20);
      wipes += watch.wipes;
    }
    expect(wipes).toBeGreaterThanOrEqual(seeds.length);
  });
}
