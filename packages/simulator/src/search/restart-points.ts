/** Finds the moments at which a restart is most likely to expose a bug: directly after events that are rare. */
import { must, type Prng } from "@touchmark/core";
import { MILLIS, type SimTime } from "../world/time.ts";

/** The first statements of a run, which end with an event at this host. */
export interface RestartPoint {
  readonly beginning: readonly string[];
  readonly host: number;
}

/** The first time that an event happened in a run. */
export interface Occurrence {
  readonly host: number;
  readonly at: SimTime;
}

interface TimedStatement {
  readonly text: string;
  readonly startedAt: SimTime;
  readonly endedAt: SimTime;
}

/** Without this limit, restarts that follow each other would make ever longer scenarios. */
const STATEMENTS_MAX = 100;

/** Repeats a run up to each of its events, as far as the run is cheap to repeat. */
export class RunPrefixes {
  /** By the name of the event. */
  readonly points = new Map<string, RestartPoint>();
  private readonly statements: string[];

  constructor(settings: readonly string[]) {
    this.statements = [...settings];
  }

  /** Adds a statement that has just been executed. `events` are those of the whole run so far. */
  add(statement: TimedStatement, events: ReadonlyMap<string, Occurrence>): void {
    if (this.statements.length >= STATEMENTS_MAX) return;

    for (const [name, { host, at }] of events) {
      if (this.points.has(name)) continue;
      this.points.set(name, { beginning: [...this.statements, ...shortened(statement, at)], host });
    }
    this.statements.push(statement.text);
  }
}

/** Returns statements that do the same up to `until`. */
function shortened({ text, startedAt, endedAt }: TimedStatement, until: SimTime): readonly string[] {
  // A wait that ends with the event survives shrinking better than a fixed time does.
  if (until === endedAt) return [text];

  // One number cannot hold the nanoseconds of a long statement.
  const length = until - startedAt;
  return [`run ${Math.floor(length / MILLIS)} ms`, `run ${length % MILLIS} ns`];
}

interface KnownEvent {
  /** The runs that had the event, including those that restarted a host after it. */
  runs: number;
  point: RestartPoint;
}

/** The rarest of this many events, drawn at random, gets the next restart. */
const CANDIDATES = 4;

/** Counts the events of all runs, and keeps a way to repeat each. */
export class RestartPoints {
  private readonly byName = new Map<string, KnownEvent>();
  private readonly events: KnownEvent[] = [];

  get isEmpty(): boolean {
    return this.events.length === 0;
  }

  add(points: ReadonlyMap<string, RestartPoint>): void {
    for (const [name, point] of points) this.count(name, point);
  }

  private count(name: string, point: RestartPoint): void {
    const known = this.byName.get(name);
    if (known === undefined) {
      const event = { runs: 1, point };
      this.byName.set(name, event);
      this.events.push(event);
      return;
    }

    // The latest run replaces earlier ones, so that one unsuitable cluster cannot hide a bug for ever.
    known.runs += 1;
    known.point = point;
  }

  draw(prng: Prng): RestartPoint {
    const candidates = Array.from({ length: CANDIDATES }, () => prng.pick(this.events));
    return must(candidates.sort((a, b) => a.runs - b.runs)[0], "an event").point;
  }
}
