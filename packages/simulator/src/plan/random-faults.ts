import { assert, type Prng } from "@touchmark/core";
import { MILLIS, SECONDS, type SimTime } from "../world/time.ts";
import type { Fault } from "./plan.ts";

export interface FaultTargets {
  readonly hosts: number;
  /** Only correct hosts crash, since Byzantine hosts already count as faulty. */
  readonly correct: readonly number[];
  /** How many correct hosts may lose their WAL without exceeding f faulty validators. */
  readonly walLossesMax: number;
}

const EPISODES_MAX = 6;
const FIRST_AT = 150 * MILLIS;
const PAUSE_MAX = 1_200 * MILLIS;
const LONG_SHARE = 0.03;
const JUMPS_SHARE = 0.15;
const NO_FAULTS_SHARE = 0.08;
const HEALING_DELAY = 50 * MILLIS;
const EARLIEST_HEALING = SECONDS;

/** The message kinds that a `Bias` can delay or drop. */
const TRAFFIC = [
  "preprepare",
  "prepare",
  "commit",
  "final",
  "viewChange",
  "newView",
  "batch",
  "body",
  "finality",
];

interface Episode {
  readonly prng: Prng;
  readonly targets: FaultTargets;
  readonly at: SimTime;
  readonly until: SimTime;
}

/** Favours host 0, because it is the first leader. */
function victim({ prng, targets }: Episode): number {
  return targets.correct.includes(0) && prng.chance(0.35) ? 0 : prng.pick(targets.correct);
}

function randomSubset(prng: Prng, hosts: readonly number[]): readonly number[] {
  return prng.shuffle(hosts).slice(0, prng.between(1, hosts.length));
}

function all(targets: FaultTargets): readonly number[] {
  return Array.from({ length: targets.hosts }, (_, host) => host);
}

function crashes(episode: Episode): readonly Fault[] {
  const { prng, targets, at, until } = episode;
  const sample = prng.fraction();
  if (sample < 0.55) return downFor([victim(episode)], at, until);
  if (sample < 0.7) return downFor(targets.correct, at, until);
  if (sample < 0.85) {
    // Rolling restarts, which may overlap.
    const step = Math.floor((until - at) / 4);
    return randomSubset(prng, targets.correct).flatMap((host, index) => {
      const from = at + index * step;
      return downFor([host], from, from + step + Math.floor(2 * step * prng.fraction()));
    });
  }
  const flapping = victim(episode);
  const gap = prng.between(5, 60) * MILLIS;
  return [0, 1, 2].flatMap((cycle) => downFor([flapping], at + 2 * cycle * gap, at + (2 * cycle + 1) * gap));
}

function downFor(hosts: readonly number[], at: SimTime, until: SimTime): readonly Fault[] {
  return [
    { kind: "crash", hosts, at },
    { kind: "restart", hosts, at: until },
  ];
}

function partitions({ prng, targets, at, until }: Episode): readonly Fault[] {
  const hosts = all(targets);
  const inside = randomSubset(prng, hosts);
  const outside = hosts.filter((host) => !inside.includes(host));
  const sample = prng.fraction();
  const isOneWay = sample < 0.3;
  const links = isOneWay
    ? [[inside, outside] as const]
    : ([
        [inside, outside],
        [outside, inside],
      ] as const);
  return links.flatMap(([from, to]): readonly Fault[] => [
    { kind: "disconnect", from, to, at },
    { kind: "reconnect", from, to, at: until },
  ]);
}

function biases({ prng, targets, at, until }: Episode): readonly Fault[] {
  const some = (): ReadonlySet<number> | undefined =>
    prng.chance(0.5) ? undefined : new Set(randomSubset(prng, all(targets)));
  const bias = {
    traffic: prng.chance(0.2) ? undefined : new Set(prng.shuffle(TRAFFIC).slice(0, prng.between(1, 3))),
    from: some(),
    to: some(),
    factor: prng.pick([1, 3, 10, 40]),
    loss: prng.pick([0, 0, 0.2, 0.5, 0.9]),
  };
  return [
    { kind: "bias", bias, at },
    { kind: "unbias", bias, at: until },
  ];
}

function slowness(episode: Episode): readonly Fault[] {
  const { prng, at, until } = episode;
  const host = victim(episode);
  const factor = prng.pick([3, 10, 40]);
  const kind = prng.pick(["slowLinks", "slowDisk", "slowExecution"] as const);
  return [
    { kind, host, factor, at },
    { kind, host, factor: 1, at: until },
  ];
}

function clockJumps(episode: Episode): readonly Fault[] {
  const { prng, at, until } = episode;
  const host = victim(episode);
  const by = prng.between(1, prng.pick([20, 400, 2_000])) * MILLIS * prng.pick([-1, 1]);
  return [
    { kind: "clockJump", host, by, at },
    { kind: "clockJump", host, by: -by, at: until },
  ];
}

function walLoss(episode: Episode): readonly Fault[] {
  const { prng, at, until } = episode;
  const host = victim(episode);
  const keptRecords = prng.chance(0.6) ? 0 : prng.below(200);
  const [crash, restart] = downFor([host], at, until);
  assert(crash !== undefined && restart !== undefined, "downFor must return a crash and a restart");
  return [crash, { kind: "wipe", host, keptRecords, at: at + 1 }, restart];
}

function drawEpisode(episode: Episode, hasJumps: boolean): readonly Fault[] {
  const sample = episode.prng.fraction();
  if (hasJumps && sample < 0.25) return clockJumps(episode);
  if (sample < 0.45) return crashes(episode);
  if (sample < 0.7) return partitions(episode);
  if (sample < 0.86) return biases(episode);
  return slowness(episode);
}

/** Generates the faults of a run in time order. The last one is always `heal`. */
export function planFaults(prng: Prng, targets: FaultTargets): readonly Fault[] {
  const faults: Fault[] = [];
  let at = FIRST_AT;
  let lastEnd = EARLIEST_HEALING;
  const episodes = prng.chance(NO_FAULTS_SHARE) ? 0 : prng.between(1, EPISODES_MAX);
  const hasJumps = prng.chance(JUMPS_SHARE);
  const longAt = prng.chance(LONG_SHARE) ? prng.below(Math.max(1, episodes)) : -1;
  const walLossEpisode =
    targets.walLossesMax > 0 && prng.chance(0.3) ? prng.below(Math.max(1, episodes)) : -1;
  for (let number = 0; number < episodes; number++) {
    at += prng.below(PAUSE_MAX);
    const sample = prng.fraction();
    const duration =
      number === longAt
        ? prng.between(15, 50) * SECONDS
        : Math.ceil(20 * MILLIS + 2.5 * SECONDS * sample * sample);
    const episode = { prng, targets, at, until: at + duration };
    faults.push(...(number === walLossEpisode ? walLoss(episode) : drawEpisode(episode, hasJumps)));
  }
  for (const fault of faults) lastEnd = Math.max(lastEnd, fault.at);
  faults.push({ kind: "heal", at: lastEnd + HEALING_DELAY });
  return faults.sort((a, b) => a.at - b.at);
}
