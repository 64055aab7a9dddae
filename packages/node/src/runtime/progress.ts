/**
 * N-730: the progress of work that grows with the state or the history. Each thread has at most one listener, so
 * a long loop can report without a callback from every caller above it.
 */

const INTERVAL_MS = 5_000;
const LOG_INTERVAL_MS = 10_000;

export type ProgressListener = (line: string) => void;

let output: { readonly listener: ProgressListener; readonly intervalMs: number } | undefined;
let reportedAt = 0;

/** The first line follows after one interval, so a short command prints none. */
export function setProgressListener(listener: ProgressListener | undefined, intervalMs = INTERVAL_MS): void {
  output = listener && { listener, intervalMs };
  reportedAt = performance.now();
}

/** Cheap enough to call for every item. `step` names the items, as in "Executing blocks". */
export function reportProgress(step: string, done: number | string, total?: number): void {
  if (output === undefined || performance.now() - reportedAt < output.intervalMs) return;
  const share = total ? ` of ${total} (${Math.floor((100 * Number(done)) / total)}%)` : "";
  relayProgress(`${step}: ${done}${share}`);
}

/** Passes on a line from another thread or process. */
export function relayProgress(line: string): void {
  reportedAt = performance.now();
  output?.listener(line);
}

export function* withProgress<T>(step: string, items: Iterable<T>, total?: number): Iterable<T> {
  let done = 0;
  for (const item of items) {
    yield item;
    reportProgress(step, ++done, total);
  }
}

/** For background work that logs its own progress. Passes on one line per interval, so short work logs none. */
export function throttled(listener: ProgressListener): ProgressListener {
  let loggedAt = performance.now();
  return (line) => {
    if (performance.now() - loggedAt < LOG_INTERVAL_MS) return;
    loggedAt = performance.now();
    listener(line);
  };
}
