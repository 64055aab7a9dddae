import { useEffect, useState } from "preact/hooks";

const TYPING_PAUSE_MS = 250;

/** The value as of the last pause in the typing, for a read that costs too much to repeat on every key. */
export function useAfterPause<T>(value: T): T {
  const [delayed, setDelayed] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setDelayed(value), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return delayed;
}
