/**
 * Counts node starts and browser pages, by appending one line for each to a log file.
 *
 * A node is counted when its command is spawned, so the count does not depend on how long the node lives. Any other
 * script may start nodes itself, and therefore runs with this module preloaded. The preload is an argument, because
 * sandboxes clear the environment.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { ChildProcess } from "node:child_process";
import { appendFileSync, existsSync, readFileSync } from "node:fs";

export interface Counts {
  readonly nodes: number;
  readonly pages: number;
}

/** `touchmark node start` or a node program's `start`, also after a wrapper command or in a shell script. */
const NODE_START = /(?:node|(?<!stub-node)\.m?[jt]s)'? '?start\b(?! --help)/;
/** A script other than the node program, which starts no further nodes. */
const OTHER_SCRIPT = /^[^-].*(?<!node\.m?[jt]s)$/;

const scopedLog = new AsyncLocalStorage<string>();
let defaultLog = new URL(import.meta.url).searchParams.get("log") ?? undefined;

/** Nothing is counted before this call. */
export function setLog(log: string): void {
  defaultLog = log;
}

/** Uses another log for everything that `action` starts. */
export function withLog<T>(log: string, action: () => T): T {
  return scopedLog.run(log, action);
}

export function countPage(): void {
  const log = scopedLog.getStore() ?? defaultLog;
  if (log !== undefined) appendFileSync(log, "page\n");
}

export function readCounts(log: string): Counts {
  const lines = existsSync(log) ? readFileSync(log, "utf8").split("\n") : [];
  const count = (kind: string) => lines.filter((it) => it === kind).length;
  return { nodes: count("node"), pages: count("page") };
}

/** Returns the command to run. */
function countCommand(args: readonly string[], log: string): readonly string[] {
  if (NODE_START.test(args.join(" "))) {
    appendFileSync(log, "node\n");
    return args;
  }
  const script = args.indexOf(process.execPath) + 1;
  if (script === 0 || !OTHER_SCRIPT.test(args[script] ?? "")) return args;
  return args.toSpliced(
    script,
    0,
    `--import=${new URL(`?${new URLSearchParams({ log })}`, import.meta.url)}`,
  );
}

// `spawn`, `exec`, `execFile` and `fork` all call this method.
const spawn = Reflect.get(ChildProcess.prototype, "spawn");
Reflect.set(
  ChildProcess.prototype,
  "spawn",
  function (this: ChildProcess, options: { args: readonly string[] }) {
    const log = scopedLog.getStore() ?? defaultLog;
    if (log !== undefined) options.args = countCommand(options.args, log);
    return Reflect.apply(spawn, this, [options]);
  },
);
