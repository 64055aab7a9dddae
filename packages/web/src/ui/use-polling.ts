import { useEffect } from "preact/hooks";

const POLL_MS = 5_000;

/** Reloads figures that change without a new block, while the tab is visible. */
export function usePolling(reload: () => void, isActive = true, intervalMs = POLL_MS): void {
  useEffect(() => {
    if (!isActive) return undefined;
    const timer = setInterval(() => document.hidden || reload(), intervalMs);
    return () => clearInterval(timer);
  }, [reload, isActive, intervalMs]);
}
