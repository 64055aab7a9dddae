import { spawnSync } from "node:child_process";
import { assert } from "@touchmark/core";

/** Returns undefined if taskset fails or is not installed, as on systems other than Linux. */
function taskset(...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("taskset", [...args, `${process.pid}`], { encoding: "utf8" });
  return status === 0 ? stdout : undefined;
}

/**
 * Runs `work` with all threads of this process pinned to one core. If pinning is not possible, it prints a
 * warning and runs the work unpinned.
 */
export async function onOneCore<T>(work: () => Promise<T>): Promise<T> {
  // "pid 7's current affinity list: 0,2-3"
  const allowed = taskset("-cp")?.split(" ").at(-1)?.trim() ?? "";
  const [first] = /^\d+/.exec(allowed) ?? [];
  if (first === undefined || taskset("-acp", first) === undefined) {
    process.stderr.write(
      "Cannot pin this process to one core (taskset failed). Some threads may use other cores.\n",
    );
    return await work();
  }
  try {
    return await work();
  } finally {
    assert(taskset("-acp", allowed) !== undefined, "the CPU affinity is restored");
  }
}
