import { type Effect, type Input, type MessageOf, Replica } from "@touchmark/consensus";
import { bytesToHex, equalBytes, Prng, toDigest } from "@touchmark/core";
import { expect, test } from "vitest";
import { type Plan, quietPlan } from "../../src/plan/plan.ts";
import { runPlan, TOUCHMARK } from "../../src/run/run.ts";
import type { CreateAdversary } from "../../src/world/adversary.ts";
import type { RunListener } from "../../src/world/events.ts";
import type { CreateReplica } from "../../src/world/host.ts";
import { MILLIS, SECONDS, toNanos } from "../../src/world/time.ts";

const SEEDS = [1, 2, 3, 4, 5, 6];
const BYZANTINE = 0;
const REPLAYER = "replayed-finals";
const FAULTY_ROOT = toDigest(new Uint8Array(32).fill(7));
const STOP_AT = 3 * SECONDS;
const START_AT = 4 * SECONDS;
const HEIGHTS_AFTER_SPLIT = 10;

/** A run in which half of the validators compute another root, until every host restarts with one program. */
class SplitRun {
  readonly height: number;
  readonly plan: Plan;
  readonly halts = { beforeRestart: 0, afterRestart: 0 };
  /** The Byzantine validator keeps these votes across its restart. */
  readonly abandoned = new Map<number, MessageOf<"final">>();
  replays = 0;
  private readonly faultyHosts: readonly number[];
  private readonly faultyKeys = new Set<string>();

  constructor(seed: number) {
    const prng = new Prng(seed);
    const validators = prng.pick([4, 7]);
    const quiet = quietPlan({ seed, validators });
    const hosts = [...quiet.hosts.keys()];

    this.height = prng.between(2, 20);
    this.faultyHosts = prng.shuffle(hosts.filter((it) => it !== BYZANTINE)).slice(0, validators >> 1);
    this.plan = {
      ...quiet,
      hosts: quiet.hosts.map((it) => (it.key === BYZANTINE ? { ...it, adversary: REPLAYER } : it)),
      links: { ...quiet.links, spread: 5 * MILLIS, duplication: 0.05, reorders: true },
      faults: [
        { at: STOP_AT, kind: "crash", hosts },
        { at: START_AT, kind: "restart", hosts },
      ],
      healedAt: START_AT,
      targetHeight: this.height + HEIGHTS_AFTER_SPLIT,
    };
  }

  readonly listener: RunListener = {
    kinds: new Set(["started"]),
    observe: (event) => {
      const isFaulty = event.kind === "started" && this.faultyHosts.includes(event.host);
      if (isFaulty) this.faultyKeys.add(bytesToHex(event.key));
    },
  };

  /** A simulated host cannot restart after a halt, so the halts are counted here instead. */
  readonly createReplica: CreateReplica = (config, rules) => {
    const replica = new Replica(config, rules);
    const key = bytesToHex(config.signer.publicKey);

    return {
      step: (input) => {
        const phase = input.now < toNanos(START_AT) ? "beforeRestart" : "afterRestart";
        const isFaulty = phase === "beforeRestart" && this.faultyKeys.has(key);

        const effects = replica.step(isFaulty ? this.withFaultyRoot(input) : input);
        if (effects.some((it) => it.kind === "halt")) this.halts[phase]++;
        return effects.filter((it) => it.kind !== "halt");
      },
    };
  };

  /** Sends every abandoned vote to every peer, whenever its own replica executes a block or broadcasts. */
  readonly createAdversary: CreateAdversary = (context) => ({
    intercept: (input, effects) => {
      const vote = input.kind === "message" && input.message.kind === "final" ? input.message : undefined;
      const isAbandoned = vote?.height === this.height && equalBytes(vote.stateRoot, FAULTY_ROOT);
      if (isAbandoned) this.abandoned.set(vote.validator, vote);

      const isActive = input.kind === "executed" || effects.some((it) => it.kind === "broadcast");
      if (input.now < toNanos(START_AT) || !isActive) return effects;

      const replays = [...this.abandoned.values()].flatMap((message) =>
        context.peers().map((to): Effect => ({ kind: "send", to, message })),
      );
      this.replays += replays.length;
      return [...replays, ...effects];
    },
  });

  private withFaultyRoot(input: Input): Input {
    if (input.kind === "speculated" && input.height >= this.height)
      return { ...input, stateRoot: FAULTY_ROOT };
    if (input.kind !== "executed" || input.executed.height < this.height) return input;
    return { ...input, executed: { ...input.executed, stateRoot: FAULTY_ROOT } };
  }
}

test.each(SEEDS)(
  "P-15 seed %i: a split chain resumes, although a Byzantine validator replays the abandoned votes",
  (seed) => {
    const run = new SplitRun(seed);

    const { violations } = runPlan(run.plan, {
      protocol: { ...TOUCHMARK, createReplica: run.createReplica },
      adversaries: new Map([[REPLAYER, run.createAdversary]]),
      listeners: [run.listener],
    });

    expect(violations).toEqual([]);
    expect(run.halts.beforeRestart).toBeGreaterThan(0);
    expect(run.halts.afterRestart).toBe(0);
    expect(run.abandoned.size).toBe(run.plan.validators >> 1);
    expect(run.replays).toBeGreaterThan(0);
  },
);
