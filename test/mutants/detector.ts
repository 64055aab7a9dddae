import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { Prng } from "@touchmark/core";
import type { Mutant } from "./generate.ts";
import type { Switches } from "./switches.ts";

/** Most runs pass, so mutants share them. One mutant can hide another, so every check has different groups. */
const GROUP_SIZE = 8;
/** A run hangs if its loops iterate this many times as often as without mutants, plus the margin. */
const HANG_FACTOR = 10;
const HANG_MARGIN = 100_000;
const ERROR_LENGTH_MAX = 160;

/** The result of one check, which is a test or a seed. It is one line of a log. */
interface Outcome {
  readonly check: string;
  /** The error that each newly detected mutant caused, by id. */
  readonly detected: Record<string, string>;
  /** The ids of the mutants that the check reached and did not detect. */
  readonly missed: readonly string[];
}

export function readOutcomes(log: string): readonly Outcome[] {
  const lines = existsSync(log) ? readFileSync(log, "utf8").split("\n").slice(0, -1) : [];
  return lines.map((it) => JSON.parse(it));
}

export interface Pass {
  readonly mutants: readonly Mutant[];
  readonly log: string;
  /** A check that needs more loop iterations is left for a later pass. */
  readonly costMax: number;
}

/** Runs checks against the mutants that no earlier check in its log has detected. */
export class Detector {
  private readonly switches: Switches;
  private readonly log: string;
  private readonly costMax: number;
  private readonly logged: ReadonlySet<string>;
  private remaining: readonly { readonly id: string; readonly number: number }[];

  constructor({ mutants, log, costMax }: Pass, switches: Switches) {
    const outcomes = readOutcomes(log);
    this.switches = switches;
    this.log = log;
    this.costMax = costMax;
    this.logged = new Set(outcomes.map((it) => it.check));
    this.remaining = mutants
      .map(({ id }, number) => ({ id, number }))
      .filter(({ id }) => !outcomes.some((it) => id in it.detected));
  }

  /** A mutant is detected if `run` throws with that mutant alone, and passes without it both before and after. */
  async check(check: string, run: () => unknown): Promise<void> {
    if (this.logged.has(check) || this.remaining.length === 0) return;
    this.switches.reached = [];
    const failure = await this.errorOf(run, { active: [], iterationsMax: this.costMax });
    if (this.switches.iterations > this.costMax) return;
    if (failure !== undefined) throw new Error(`${check} fails without mutants: ${failure}`);
    const iterationsMax = HANG_FACTOR * this.switches.iterations + HANG_MARGIN;
    const reached = new Prng(0)
      .fork(check)
      .shuffle(this.remaining.filter((it) => this.switches.reached[it.number]));
    const detected: Outcome["detected"] = {};
    const bisect = async (group: typeof reached): Promise<void> => {
      const active = group.map((it) => it.number);
      const error = await this.errorOf(run, { active, iterationsMax });
      if (error === undefined) return;
      if (group.length > 1) {
        await bisect(group.slice(0, group.length / 2));
        await bisect(group.slice(group.length / 2));
      } else for (const { id } of group) detected[id] = error;
    };
    for (let at = 0; at < reached.length; at += GROUP_SIZE) await bisect(reached.slice(at, at + GROUP_SIZE));
    if (Object.keys(detected).length > 0) await run();
    this.remaining = this.remaining.filter(({ id }) => !(id in detected));
    const missed = reached.map((it) => it.id).filter((id) => !(id in detected));
    appendFileSync(this.log, `${JSON.stringify({ check, detected, missed } satisfies Outcome)}\n`);
  }

  private async errorOf(run: () => unknown, settings: Pick<Switches, "active" | "iterationsMax">) {
    Object.assign(this.switches, settings, { iterations: 0 });
    try {
      await run();
      return undefined;
    } catch (error) {
      return `${error}`.slice(0, ERROR_LENGTH_MAX).replaceAll("\n", " ");
    } finally {
      Object.assign(this.switches, { active: [], iterationsMax: Number.POSITIVE_INFINITY });
    }
  }
}
