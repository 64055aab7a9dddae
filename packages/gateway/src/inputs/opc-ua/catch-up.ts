/** Fills the time between a variable's last stored value and a live value from the server's history. */
import type { Nanos } from "@touchmark/core";
import { isAt, type Mark, markOf } from "./position.ts";
import type { Sample } from "./sample.ts";

/** The server keeps no history of a variable, or does not let this user read it. */
export class NoHistoryError extends Error {}

/** The history of one variable. Its methods throw `NoHistoryError`. */
export interface History {
  /** Whether the history has a value at or before this time, so that no later value has been discarded. */
  reachesBack(time: Nanos): Promise<boolean>;
  /** The first values in a period, oldest first. The bounds are inclusive, and may be rounded outwards. */
  read(from: Nanos, to: Nanos): Promise<{ readonly samples: readonly Sample[]; readonly hasMore: boolean }>;
}

export interface PossibleGap {
  readonly time: Nanos;
  readonly problem: string;
}

function samplesAfter(samples: readonly Sample[], mark: Mark): readonly Sample[] {
  const at = samples.findLastIndex((it) => isAt(it, mark));
  return at === -1 ? samples.filter((it) => it.time > mark.time) : samples.slice(at + 1);
}

async function* readBetween(history: History, last: Mark, live: Sample): AsyncGenerator<Sample> {
  const end = markOf(live);
  for (let mark = last; ;) {
    const { samples, hasMore } = await history.read(mark.time, end.time);
    const fresh = samplesAfter(samples, mark);
    for (const sample of fresh) {
      if (sample.time > end.time || isAt(sample, end)) return;
      yield sample;
    }
    if (!hasMore) return;
    const newest = fresh.at(-1);
    if (newest === undefined) throw new NoHistoryError("too many values have the same timestamp");
    mark = markOf(newest);
  }
}

async function* missedSamples(
  history: History,
  last: Mark,
  live: Sample,
): AsyncGenerator<Sample | PossibleGap> {
  const problem = "the server's history does not reach back that far";
  let isGapPending = !(await history.reachesBack(last.time));
  for await (const sample of readBetween(history, last, live)) {
    if (isGapPending) yield { time: sample.time, problem };
    isGapPending = false;
    yield sample;
  }
  if (isGapPending) yield { time: live.time, problem };
}

/** Yields the changes between two consecutive live values that were too short to be sampled, and then `live`. */
export async function* withShortChanges(history: History, last: Mark, live: Sample): AsyncGenerator<Sample> {
  try {
    if (live.time > last.time) yield* readBetween(history, last, live);
  } catch (error) {
    if (!(error instanceof NoHistoryError)) throw error;
  }
  yield live;
}

/** Yields the values after `last` up to and including `live`, and a gap wherever values may be missing. */
export async function* catchUp(
  history: History,
  last: Mark,
  live: Sample,
): AsyncGenerator<Sample | PossibleGap> {
  // Every change has a new source timestamp, so this proves that nothing was missed.
  if (isAt(live, last)) return;
  try {
    if (live.time < last.time) yield { time: live.time, problem: "the server's clock was set back" };
    else yield* missedSamples(history, last, live);
  } catch (error) {
    if (!(error instanceof NoHistoryError)) throw error;
    yield { time: live.time, problem: `its history cannot be read (${error.message})` };
  }
  yield live;
}
