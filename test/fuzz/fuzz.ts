/** N-104: fuzzes in a child process, so that a case that hangs or exhausts the heap becomes a result. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";

const HEAP_MIB_MAX = 512;
/** Steps do not include the work inside a regular expression, so backtracking shows only as a hang. */
const HANG_MS = 100_000;

export interface Plan {
  /** The default is all. */
  readonly targets?: readonly string[];
  /** The cases of each target have consecutive seeds from this one. */
  readonly seed: number;
  readonly cases: number;
  /** The size of the enlarged inputs. */
  readonly bytes: number;
  /** Leaves out the OPC UA library, which takes seconds to load. */
  readonly isQuick?: boolean;
}

export interface Result {
  readonly target: string;
  /** A run from this seed reproduces the error. */
  readonly seed: number;
  readonly cases: number;
  readonly accepted: number;
  readonly error?: string;
}

export async function fuzz(plan: Plan, entry = "run-targets.ts"): Promise<readonly Result[]> {
  const args = [
    `--max-old-space-size=${HEAP_MIB_MAX}`,
    join(import.meta.dirname, entry),
    JSON.stringify(plan),
  ];
  // V8 does not count the blocks of cached code.
  const child = spawn(process.execPath, args, { env: { ...process.env, NODE_DISABLE_COMPILE_CACHE: "1" } });
  const [closed, errors] = [once(child, "close"), text(child.stderr)];
  const watchdog = setTimeout(() => child.kill("SIGKILL"), HANG_MS);
  const results: Result[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    const result: Result = JSON.parse(line);
    if (results.at(-1)?.target === result.target) results.pop();
    results.push(result);
    watchdog.refresh();
  }
  await closed;
  clearTimeout(watchdog);
  if (child.exitCode === 0) return results;
  const error = child.killed ? `no progress for ${HANG_MS} ms` : `the process ended: ${await errors}`;
  const last = results.pop();
  if (last === undefined) throw new Error(error);
  return [...results, { ...last, error }];
}
