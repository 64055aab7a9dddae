import { runNode } from "../../src/app/program.ts";

/** The program as an operator runs it: what it says, and its exit code. */
export const run = (...args: readonly string[]) => runUntil(() => undefined, ...args);

/** Whoever interrupts it gets hold of that as soon as it listens. */
export async function runUntil(onSignal: (stop: () => void) => void, ...args: readonly string[]) {
  const said = { out: "", err: "" };
  const code = await runNode(args, {
    env: {},
    out: (text) => {
      said.out += text;
    },
    err: (text) => {
      said.err += text;
    },
    onSignal,
  });
  return { code, ...said };
}
