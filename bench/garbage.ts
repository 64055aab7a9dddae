import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** V8 exposes `gc` only in contexts created after the flag is set. */
function loadCollector(): () => void {
  setFlagsFromString("--expose-gc");
  const collect: unknown = runInNewContext("gc");
  if (typeof collect !== "function")
    throw new Error("this Node version does not expose the garbage collector");
  return () => {
    collect();
  };
}

/**
 * Runs a full collection, so that a run does not pay for the previous benchmark's garbage or for promoting
 * its own inputs.
 */
export const collectGarbage: () => void = loadCollector();
