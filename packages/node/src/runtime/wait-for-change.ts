/**
 * Blocks this thread until `words[0]` differs from `value`, or the timeout expires. The loop handles stale
 * wake-ups: the `Atomics.notify` for an earlier change can arrive during the next wait.
 */
export function waitForChange(words: Int32Array, value: number, timeoutMs: number): void {
  const deadline = performance.now() + timeoutMs;
  for (
    let left = timeoutMs;
    left > 0 && Atomics.load(words, 0) === value;
    left = deadline - performance.now()
  ) {
    Atomics.wait(words, 0, value, left);
  }
}
