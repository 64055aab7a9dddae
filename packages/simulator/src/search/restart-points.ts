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

export interface TimedStatement {
  readonly text: string;
  readonly startedAt: SimTime;
  readonly endedAt: SimTime;
}

/** Repeats a run up to the event. Returns undefined if the event came after the last statement. */
function pointAt(
  settings: readonly string[],
  statements: readonly TimedStatement[],
  { host, at }: Occurrence,
): RestartPoint | undefined {
  const index = statements.findIndex((it) => it.endedAt >= at);
  const interrupted = statements[index];
  if (interrupted === undefined) return undefined;

  const earlier = statements.slice(0, index).map((it) => it.text);
  // A statement that ends with the event is more likely than a fixed time to survive shrinking.
  if (interrupted.endedAt === at) return { beginning: [...settings, ...earlier, interrupted.text], host };

  // One number cannot hold the nanoseconds of a long statement.
  const length = at - interrupted.startedAt;
  const rest = [`run ${Math.floor(length / MILLIS)} ms`, `run ${length % MILLIS} ns`];
  return { beginning: [...settings, ...earlier, ...rest], host };
}

/** `statements` are the first steps of a run, and `events` its events by name. */
export function pointsOf(
  settings: readonly string[],
  statements: readonly TimedStatement[],
  events: ReadonlyMap<string, Occurrence>,
): ReadonlyMap<string, RestartPoint> {
  const points = new Map<string, RestartPoint>();
  for (const [name, occurrence] of events) {
    const point = pointAt(settings, statements, occurrence);
    if (point !== undefined) points.set(name, point);
  }
  return points;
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
