/** Asks several sources in order of preference, without waiting long for a frozen one. */
import { setTimeout } from "node:timers/promises";

/** A frozen node accepts a connection and never responds, so the next source is asked after this time. */
const NEXT_SOURCE_DELAY_MS = 1_000;

/**
 * Asks the next source as soon as the previous one has failed or is slow. A slow one can still win.
 * If all fail, it throws the error of the source at the position `reported`.
 */
export async function firstResponse<Source, T>(
  sources: readonly Source[],
  read: (source: Source, signal: AbortSignal) => Promise<T>,
  signal: AbortSignal,
  reported = 0,
): Promise<T> {
  const finished = new AbortController();
  const untilFinished = AbortSignal.any([signal, finished.signal]);
  const attempts: Promise<T>[] = [];

  try {
    for (const source of sources) {
      const attempt = read(source, untilFinished);
      attempts.push(attempt);

      const response = Promise.race([attempt, Promise.any(attempts)]).then(() => true);
      const delay = setTimeout(NEXT_SOURCE_DELAY_MS, false, { signal: untilFinished });
      const hasResponse = await Promise.race([response, delay]).catch(() => false);
      if (hasResponse) break;
    }
    return await Promise.any(attempts);
  } catch (error) {
    throw error instanceof AggregateError ? error.errors[reported] : error;
  } finally {
    finished.abort();
  }
}
