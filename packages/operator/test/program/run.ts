import { type ProgramIo, runNode } from "../../src/program/program.ts";

/** Runs `touchmark-node` in this process and returns its output and exit code. */
export const run = (...args: readonly string[]) => runWith({}, ...args);

/** Like `run`, but replaces parts of the process environment. */
export async function runWith(io: Partial<ProgramIo>, ...args: readonly string[]) {
  const output = { out: "", err: "" };
  const code = await runNode(args, {
    env: {},
    out: (text) => {
      output.out += text;
    },
    err: (text) => {
      output.err += text;
    },
    onSignal: () => undefined,
    ...io,
  });
  return { code, ...output };
}
