import { expect, test } from "vitest";
import { type Fault, type Plan, quietPlan } from "../../src/plan/plan.ts";
import type { RunEvent, RunListener } from "../../src/world/events.ts";
import { RUN_EPOCH, SECONDS, type SimTime, toSimTime } from "../../src/world/time.ts";
import { byTime, load, partition, range, runChecked } from "./plans.ts";

type Outage = "partition" | "proposals lost" | "proposals lost, then partition";

interface Case {
  readonly validators: number;
  /** The size of the first side of the partition. */
  readonly left: number;
  readonly outage: Outage;
  /** The number of permanently dead validators. They are the next leaders when the outage ends. */
  readonly dead: number;
}

const CUT_AT = 2 * SECONDS;
const VALID_FOR = 150 * SECONDS;
const AFTER = 60 * SECONDS;
/** Time allowed for the first correct leader. */
const SETTLING = 10 * SECONDS;

const SIZES = [
  { validators: 4, left: 2 },
  { validators: 7, left: 4 },
];
const OUTAGES: readonly Outage[] = ["partition", "proposals lost", "proposals lost, then partition"];
const CASES: readonly Case[] = SIZES.flatMap((size) =>
  OUTAGES.flatMap((outage) => [0, (size.validators - 1) / 3].map((dead) => ({ ...size, outage, dead }))),
);
/** Long enough for timeouts of 1, 2, 4, 8 and 16 s and one at the cap. */
const CAP_AFTER = 70 * SECONDS;

/**
 * A partition with no quorum on either side stops all view timers, because P-5 waits for q VIEW-CHANGEs. To
 * drive timeouts to their cap, drop only the leaders' messages so that one view after another fails.
 */
function faultsOf(it: Case, dead: readonly number[], until: SimTime): readonly Fault[] {
  const hosts = range(it.validators);
  const crash: readonly Fault[] = dead.length === 0 ? [] : [{ kind: "crash", hosts: dead, at: CUT_AT / 2 }];
  const losesProposals = it.outage !== "partition";
  const isCut = it.outage !== "proposals lost";
  const cutAt = losesProposals ? CUT_AT + CAP_AFTER : CUT_AT;
  const traffic = new Set(["newView", "preprepare"]);
  const bias = { traffic, from: undefined, to: undefined, factor: 1, loss: 1 };
  return byTime<Fault>([
    ...crash,
    ...(losesProposals ? [{ kind: "bias", bias, at: CUT_AT } as const] : []),
    ...(isCut ? partition(hosts.slice(0, it.left), hosts.slice(it.left), cutAt, until) : []),
    ...(losesProposals ? [{ kind: "unbias", bias, at: isCut ? cutAt : until } as const] : []),
  ]);
}

function planOf(it: Case, dead: readonly number[], outage: SimTime): Plan {
  const quiet = quietPlan({ seed: 1, validators: it.validators, transactions: 10 });
  const healedAt = CUT_AT + outage;
  const to = range(it.validators).filter((host) => !dead.includes(host));
  const waiting = { from: CUT_AT + 5 * SECONDS, until: healedAt + AFTER / 2, every: 10 * SECONDS, to };
  const submissions = byTime([...quiet.submissions, ...load({ ...waiting, validFor: VALID_FOR })]);
  return {
    ...quiet,
    faults: faultsOf(it, dead, healedAt),
    submissions,
    healedAt,
    deadline: healedAt + AFTER,
  };
}

/** P-5: records view changes and deliveries around healing. */
class RecoveryWatch implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["delivered", "replicaEvent"]);
  private readonly healedAt: SimTime;
  private readonly delivered = new Map<number, SimTime>();
  private readonly lastViewChangeAt = new Map<number, SimTime>();
  private readonly viewsAfter = new Set<number>();
  /** The highest view requested before healing. */
  view = 0;
  /** The longest view timeout before healing, measured between consecutive view changes of one host. */
  timer: SimTime = 0;

  constructor(healedAt: SimTime) {
    this.healedAt = healedAt;
  }

  observe(event: RunEvent): void {
    const at = Number(event.at - RUN_EPOCH);
    const { host } = event;
    if (event.kind === "delivered" && at > this.healedAt && !this.delivered.has(host)) {
      this.delivered.set(host, at - this.healedAt);
    }
    if (event.kind === "replicaEvent" && event.replicaEvent.kind === "viewChange")
      this.onViewChange(host, event.replicaEvent.view, at);
  }

  private onViewChange(host: number, view: number, at: SimTime): void {
    const before = this.lastViewChangeAt.get(host);
    this.lastViewChangeAt.set(host, at);
    if (at > this.healedAt) {
      this.viewsAfter.add(view);
      return;
    }
    this.view = Math.max(this.view, view);
    if (before !== undefined) this.timer = Math.max(this.timer, at - before);
  }

  /** The number of hosts that delivered a height after healing. */
  get recovered(): number {
    return this.delivered.size;
  }

  /** Time from healing until the last host delivered a height. */
  get elapsed(): SimTime {
    return Math.max(...this.delivered.values());
  }

  /** The number of view changes after healing. */
  get views(): number {
    return this.viewsAfter.size;
  }
}

function watchRun(it: Case, dead: readonly number[], outage: SimTime): RecoveryWatch {
  const plan = planOf(it, dead, outage);
  const watch = new RecoveryWatch(plan.healedAt);
  const { violations } = runChecked(plan, { listeners: [watch] });
  expect(violations).toEqual([]);
  return watch;
}

/**
 * Finds the next leaders with a run that has no dead hosts. Views advance the same way in both runs, since
 * all of them fail.
 */
function nextLeaders(it: Case, outage: SimTime): readonly number[] {
  if (it.dead === 0) return [];
  const { view } = watchRun({ ...it, dead: 0 }, [], outage);
  return range(it.dead, view).map((leaderView) => leaderView % it.validators);
}

export function recoveryTests(minutes: number, validatorsMax: number): void {
  const outage = minutes * 60 * SECONDS;
  test.each(CASES.filter((it) => it.validators <= validatorsMax))(
    `P-5, P-6 after ${minutes} minutes of $outage with $validators validators and $dead dead leaders, the chain resumes within 10 s plus one timeout per dead leader`,
    (it) => {
      const dead = nextLeaders(it, outage);
      const watch = watchRun(it, dead, outage);
      const cap = toSimTime(quietPlan({ seed: 1, validators: it.validators }).params.viewTimeoutMax);
      // Confirms that the outage drove the timeout to its cap.
      if (it.outage !== "partition") expect(watch.timer).toBeGreaterThanOrEqual(cap);
      expect(watch.recovered).toBe(it.validators - it.dead);
      expect(watch.elapsed).toBeLessThan(SETTLING + it.dead * cap);
      expect(watch.views).toBeLessThanOrEqual(it.dead + 2);
    },
  );
}
