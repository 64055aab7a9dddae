import { must, Prng } from "@touchmark/core";
import type { RunOptions, RunResult } from "../run/run.ts";
import { paramsOf, parseScenario, statementsOf } from "../scenario/parse.ts";
import { parseStep } from "../scenario/parse-step.ts";
import { ScenarioRun } from "../scenario/run.ts";
import type { Step } from "../scenario/scenario.ts";
import { ScenarioError } from "../scenario/tokens.ts";
import { drawFocus } from "./focus.ts";
import { HostEvents } from "./host-events.ts";
import { Moves } from "./moves.ts";
import { ProtocolStates } from "./protocol-states.ts";
import { type RestartPoint, RestartPoints, RunPrefixes } from "./restart-points.ts";
import { drawSettings, type Restrictions } from "./settings.ts";

export type SearchOptions = RunOptions & Restrictions;

export interface RandomRun extends RunResult {
  /** The lines of a scenario that repeats the run. */
  readonly lines: readonly string[];
  /** Each protocol state that the run reached, with the number of lines that lead to it. */
  readonly states: ReadonlyMap<string, number>;
}

/** A long run costs as much as about ten short ones. It reaches joiners, full lanes and long outages. */
const LONG_SHARE = 0.04;
const LONG_RUN_HEIGHTS = 20;
const SHORT_RUN_HEIGHTS = 2;
/** The share of the runs without a planned restart that continue an earlier run from a rare state. */
const CONTINUED_SHARE = 0.5;
const LOST_QUORUM_SHARE = 0.2;
const LOST_VALIDATOR_SHARE = 0.3;
/** Longer beginnings are too expensive to repeat. */
const BEGINNING_LINES_MAX = 45;
const BEGINNING_ENTRIES_MAX = 15_000;
/** A continued run starts from the rarest of this many states, drawn at random. */
const CANDIDATES = 8;
/** The share of runs that restart a host directly after a rare event of an earlier run. */
const RESTART_SHARE = 0.3;
/** The share of a search's runs that end with an idle period, and its length. */
const IDLE_SHARE = 0.15;
const IDLE_SECONDS = 12;

interface RunStart {
  /** The settings, and any steps that repeat an earlier run. */
  readonly beginning: readonly string[];
  readonly isLong: boolean;
  readonly firstMove?: ((moves: Moves) => Iterable<string>) | undefined;
}

interface ObservedRun extends RandomRun {
  /** How to repeat the run up to each of its events, by the name of the event. */
  readonly restartPoints: ReadonlyMap<string, RestartPoint>;
}

/** Runs the first lines of a scenario, makes random moves, and then expects the cluster to recover. */
function continueRun(prng: Prng, start: RunStart, options: SearchOptions, endsIdle: boolean): ObservedRun {
  const { beginning, isLong, firstMove } = start;
  const text = beginning.join("\n");
  const scenario = parseScenario(text);
  if (scenario instanceof ScenarioError) throw scenario;
  const observer = new ProtocolStates(paramsOf(scenario).window);
  const events = new HostEvents();
  const listeners = [observer, events, ...(options.listeners ?? [])];
  const run = new ScenarioRun(scenario, { ...options, listeners });

  const isCheap = () => !isLong && run.cluster.world.scheduler.count < BEGINNING_ENTRIES_MAX;
  const firstStepLine = scenario.steps[0]?.line ?? Number.POSITIVE_INFINITY;
  const prefixes = new RunPrefixes(text.split("\n").slice(0, firstStepLine - 1));
  const execute = (step: Step): void => {
    const startedAt = run.cluster.now;
    run.execute(step);
    if (step.kind === "recovery" || !isCheap()) return;
    prefixes.add({ text: step.text, startedAt, endedAt: run.cluster.now }, events.first);
  };
  for (const step of scenario.steps) execute(step);

  const lines = [...beginning];
  const states = new Map<string, number>();
  const play = (move: Iterable<string>): void => {
    for (const line of move) {
      lines.push(line);
      for (const tokens of statementsOf(line)) execute(parseStep(tokens, run.cluster.hosts.length - 1));
      if (states.size === observer.reached.size) continue;
      for (const state of observer.reached) {
        if (!states.has(state)) states.set(state, isCheap() ? lines.length : Number.POSITIVE_INFINITY);
      }
    }
  };

  const moves = new Moves(prng, run, observer);
  // Leaving out some kinds of move makes the others follow each other more often.
  const all = moves.all(isLong);
  const omitted = new Set(all.filter(() => prng.chance(0.1)));
  const kept = all.filter((it) => !omitted.has(it));

  if (isLong) play(moves.load(45, prng.pick([50, 150, 300])));
  else if (scenario.steps.length === 0 && prng.chance(0.5)) play([...moves.load(), "run 200 ms"]);
  if (firstMove !== undefined) play(firstMove(moves));

  const shortCountMax = scenario.steps.length > 0 ? 3 : 6;
  const countMax = isLong ? 10 : shortCountMax;
  const count = firstMove === undefined ? prng.between(1, countMax) : prng.between(0, 1);
  for (let played = 0; played < count; played++) {
    const move = prng.pick(kept.length > 0 ? kept : all);
    play(move());
  }

  // Only protocols that use Touchmark's WAL can be recovered from it.
  const hasWal = options.protocol.properties.includes("checkpoints");
  if (hasWal && prng.chance(LOST_QUORUM_SHARE)) play(moves.loseQuorum());
  if (prng.chance(LOST_VALIDATOR_SHARE)) play(moves.loseValidator());
  const idle = endsIdle ? ` then idle for ${IDLE_SECONDS} s` : "";
  play([`expect recovery with ${isLong ? LONG_RUN_HEIGHTS : SHORT_RUN_HEIGHTS} more heights${idle}`]);

  return { ...run.finish(), lines, states, restartPoints: prefixes.points };
}

function runFromSeed(seed: number, options: SearchOptions, endsIdle: boolean): ObservedRun {
  const prng = new Prng(seed);
  const isLong = prng.chance(LONG_SHARE);
  const focus = isLong ? undefined : drawFocus(seed, options);
  const restrictions = {
    ...options,
    prunes: options.protocol.hasSnapshots,
    epochs: options.epochs !== false && options.protocol.hasEpochs,
    ...focus?.restrictions,
  };
  const beginning = [...drawSettings(prng, seed, isLong, restrictions)];
  return continueRun(prng, { beginning, isLong, firstMove: focus?.move }, options, endsIdle);
}

/** Generates a scenario from a seed and runs it. The same seed and options always give the same run. */
export function runSeed(seed: number, options: SearchOptions): RandomRun {
  const { restartPoints: _, ...run } = runFromSeed(seed, options, false);
  return run;
}

interface KnownState {
  runs: number;
  /** The first lines of the latest run that reached the state cheaply. */
  beginning: readonly string[] | undefined;
}

/** Runs random scenarios, and favours those that reach protocol states that few others have reached. */
export class Search {
  private readonly options: SearchOptions;
  private readonly known = new Map<string, KnownState>();
  private readonly continuable: KnownState[] = [];
  private readonly restartPoints = new RestartPoints();

  constructor(options: SearchOptions) {
    this.options = options;
  }

  /** The run depends on the seed and on the earlier runs, so only its `lines` reproduce it. */
  next(seed: number): RandomRun {
    const prng = new Prng(seed).fork("search");
    const hasIdleLimits = this.options.protocol.properties.includes("idle-work");
    const endsIdle = hasIdleLimits && new Prng(seed).fork("idle").chance(IDLE_SHARE);
    const start = this.drawRestart(seed) ?? this.drawContinuation(prng);
    const { restartPoints, ...run } =
      start === undefined
        ? runFromSeed(seed, this.options, endsIdle)
        : continueRun(prng, start, this.options, endsIdle);

    if (run.violations.length === 0) this.restartPoints.add(restartPoints);
    this.countStates(run, start !== undefined);
    return { ...run, seed };
  }

  private drawRestart(seed: number): RunStart | undefined {
    const prng = new Prng(seed).fork("restart");
    if (this.restartPoints.isEmpty || !prng.chance(RESTART_SHARE)) return undefined;

    const { beginning, host } = this.restartPoints.draw(prng);
    return { beginning, isLong: false, firstMove: (moves) => moves.restartAfterEvent(host) };
  }

  private drawContinuation(prng: Prng): RunStart | undefined {
    if (this.continuable.length === 0 || !prng.chance(CONTINUED_SHARE)) return undefined;
    return { beginning: this.rareBeginning(prng), isLong: false };
  }

  private countStates(run: RandomRun, isContinued: boolean): void {
    for (const [name, lines] of run.states) {
      const state = this.known.get(name) ?? { runs: 0, beginning: undefined };
      this.known.set(name, state);
      state.runs += 1;
      // The last line is the recovery, which nothing can follow.
      if (lines > Math.min(BEGINNING_LINES_MAX, run.lines.length - 1) || run.violations.length > 0) continue;
      if (lines >= (state.beginning?.length ?? Number.POSITIVE_INFINITY) && isContinued) continue;
      if (state.beginning === undefined) this.continuable.push(state);
      state.beginning = run.lines.slice(0, lines);
    }
  }

  private rareBeginning(prng: Prng): readonly string[] {
    const candidates = Array.from({ length: CANDIDATES }, () => prng.pick(this.continuable));
    return must(candidates.reduce((a, b) => (b.runs < a.runs ? b : a)).beginning, "a beginning");
  }
}
