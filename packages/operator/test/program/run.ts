import { runNode } from "../../src/program/program.ts";

/** Runs `touchmark-node` in this process and returns its output and exit code. */
export const run = (...args: readonly string[]) => runUntil(() => undefined, ...args);

/** Like `run`, but passes the node's signal handler to `onSignal`. */
export async function runUntil(onSignal: (stop: () => void) => void, ...args: readonly string[]) {
  const output = { out: "", err: "" };
  const code = await runNode(args, {
    env: {},
    out: (text) => {
      output.out += text;
    },
    err: (text) => {
      output.err += text;
    },
    onSignal,
  });
  return { code, ...output };
}
