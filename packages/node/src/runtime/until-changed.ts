/**
 * This thread stands still until the first word is another than this one, or that time is over. Whoever changes it calls
 * `Atomics.notify` a moment later; if this thread saw the change before it slept, that call wakes it from its next sleep,
 * and then nothing has changed yet.
 */
export function untilChanged(words: Int32Array, from: number, withinMs: number): void {
  const endsAt = performance.now() + withinMs;
  for (let left = withinMs; left > 0 && Atomics.load(words, 0) === from; left = endsAt - performance.now())
    Atomics.wait(words, 0, from, left);
}
