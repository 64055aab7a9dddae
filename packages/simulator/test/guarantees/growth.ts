import type { Block } from "@touchmark/consensus";
import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { type Fault, type Plan, quietPlan } from "../../src/plan/plan.ts";
import type { RunEvent, RunListener } from "../../src/world/events.ts";
import { MILLIS, RUN_EPOCH, SECONDS, type SimTime, toDuration } from "../../src/world/time.ts";
import type { PlannedSetChange } from "../../src/world/world.ts";
import { load, range, runChecked } from "./plans.ts";

const FIRST = 4;
const JOINERS = 4;
const ALL = FIRST + JOINERS;
/** The validator that the last joiner replaces. */
const LEAVER = 1;
const EVERY = 250 * MILLIS;
const EPOCH_HEIGHTS = 14;
const TTL = 2 * SECONDS;
/**
 * Validators join one at a time, because f is 1 up to n = 6. The set grows to 7, and then one member is
 * replaced.
 */
const SET_CHANGES: readonly PlannedSetChange[] = range(JOINERS).map((index) => ({
  height: index * EPOCH_HEIGHTS + 5,
  joiner: FIRST + index,
  leaver: index === JOINERS - 1 ? LEAVER : undefined,
  suspends: false,
}));
const UNTIL = 15 * SECONDS;

function quorumOf(n: number): number {
  const f = Math.floor((n - 1) / 3);
  return Math.ceil((n + f + 1) / 2);
}

const CRASHES = 4;
const HEALED_AT = 2 * SECONDS + CRASHES * 3 * SECONDS;

/** Crashes each initial validator in turn for one second, including the leader. */
function crashes(): readonly Fault[] {
  return range(CRASHES).flatMap((index): readonly Fault[] => {
    const at = 2 * SECONDS + index * 3 * SECONDS;
    const hosts = [index % FIRST];
    return [
      { kind: "crash", hosts, at },
      { kind: "restart", hosts, at: at + SECONDS },
    ];
  });
}

function planOf(seed: number, withCrashes: boolean): Plan {
  const quiet = quietPlan({ seed, validators: ALL, transactions: 0 });
  const params = {
    ...quiet.params,
    ttl: toDuration(TTL),
    minValidity: toDuration(500 * MILLIS),
    inclusionDelayMax: toDuration(SECONDS),
    epochHeights: EPOCH_HEIGHTS,
  };
  const clients = { from: EVERY, until: UNTIL, every: EVERY, to: [0, 2, 3], validFor: TTL - 100 * MILLIS };
  return {
    ...quiet,
    params,
    validators: FIRST,
    joiners: JOINERS,
    setChanges: SET_CHANGES,
    submissions: load(clients),
    faults: withCrashes ? crashes() : [],
    healedAt: withCrashes ? HEALED_AT : 0,
    deadline: UNTIL + 10 * SECONDS,
    targetHeight: JOINERS * EPOCH_HEIGHTS + 5,
  };
}

interface EpochStart {
  readonly epoch: number;
  readonly height: number;
  readonly horizon: bigint;
}

/** Records the first delivery of each height and the validator set changes. */
class GrowthWatch implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["started", "delivered", "executed", "final", "replicaEvent"]);
  private height = 0;
  private at: SimTime = 0;
  /** The longest interval without a new height while clients are submitting. */
  gap: SimTime = 0;
  viewChanges = 0;
  /** The signer counts of each epoch's certificates. */
  readonly signers = new Map<number, Set<number>>();
  readonly epochStarts: EpochStart[] = [];
  readonly horizons = new Map<number, bigint>();
  /** Keyed by host. */
  readonly keys = new Map<number, Uint8Array>();
  /** For each height that requests a change, the next validator set. */
  private readonly nextSets = new Map<number, readonly Uint8Array[]>();

  observe(event: RunEvent): void {
    if (event.kind === "started") this.keys.set(event.host, event.key);
    if (event.kind === "replicaEvent" && event.replicaEvent.kind === "viewChange") this.viewChanges += 1;
    if (event.kind === "executed" && event.executed.nextValidators !== undefined) {
      this.nextSets.set(event.executed.height, event.executed.nextValidators);
    }
    if (event.kind === "final") {
      const { epoch, signers } = event.finality;
      this.signers.set(epoch, (this.signers.get(epoch) ?? new Set()).add(signers.length));
    }
    if (event.kind === "delivered") this.delivered(event.block, Number(event.at - RUN_EPOCH));
  }

  private delivered({ height, epoch, horizon }: Block, at: SimTime): void {
    if (height <= this.height) return;
    this.height = height;
    this.horizons.set(height, horizon);
    if (this.epochStarts.at(-1)?.epoch !== epoch) this.epochStarts.push({ epoch, height, horizon });
    if (at < UNTIL) this.gap = Math.max(this.gap, at - this.at);
    this.at = at;
  }

  /** The validator set of each epoch. */
  get sets(): readonly (readonly Uint8Array[])[] {
    let set: readonly Uint8Array[] = range(FIRST).map((host) => must(this.keys.get(host), "a key"));
    return this.epochStarts.map(({ height }) => {
      set = this.nextSets.get(height - 1) ?? set;
      return set;
    });
  }
}

function expectGrowth(watch: GrowthWatch): void {
  const { sets } = watch;
  const sizes = sets.map((set) => set.length);
  expect([...new Set(sizes)]).toEqual([4, 5, 6, 7]);
  for (const [epoch, size] of sizes.entries()) {
    // The quorum follows the set's size, which grows by at most one per epoch.
    expect([epoch, watch.signers.get(epoch)]).toEqual([epoch, new Set([quorumOf(size)])]);
    expect(size - (sizes[epoch - 1] ?? size)).toBeLessThanOrEqual(1);
  }
  const last = must(sets.at(-1), "the last set");
  const keyOf = (host: number): Uint8Array => must(watch.keys.get(host), "a key");
  for (const host of range(ALL)) expect([host, last.includes(keyOf(host))]).toEqual([host, host !== LEAVER]);
  // E-2: each joiner ran its lane as an observer for at least one TTL after admission.
  for (const { height, joiner = 0 } of SET_CHANGES) {
    const admitted = must(watch.horizons.get(height), "the block that admits the joiner");
    const epoch = sets.findIndex((set) => set.includes(keyOf(joiner)));
    expect(must(watch.epochStarts[epoch], "its epoch").horizon - admitted).toBeGreaterThanOrEqual(
      BigInt(TTL),
    );
  }
}

/** Without faults, an epoch change costs draining the window plus one height. */
const QUIET_GAP = 300 * MILLIS;
/** A crashed leader costs one view timeout, or two if it restarts just as its successor takes over. */
const CRASH_GAP = 5 * SECONDS;

export function growthTests(seeds: readonly number[]): void {
  test.each(seeds)(
    "E-1, E-2 seed %i grows from 4 to 7 validators and replaces one without a delivery gap",
    (seed) => {
      const watch = new GrowthWatch();
      const { violations } = runChecked(planOf(seed, false), { listeners: [watch] });
      expect(violations).toEqual([]);
      expectGrowth(watch);
      expect(watch.gap).toBeLessThan(QUIET_GAP);
      expect(watch.viewChanges).toBe(0);
    },
  );

  test.each(seeds)(
    "E-1, P-7 seed %i makes the same changes while hosts crash and restart in turn",
    (seed) => {
      const watch = new GrowthWatch();
      const { violations } = runChecked(planOf(seed, true), { listeners: [watch] });
      expect(violations).toEqual([]);
      expectGrowth(watch);
      expect(watch.gap).toBeLessThan(CRASH_GAP);
    },
  );
}
