import { run } from "../../../../packages/operator/test/program/run.ts";

/** Runs a `touchmark-node` command in this process and returns its output. Rejects on a non-zero exit code. */
export async function nodeCommand(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await run(...args);
  if (code !== 0) throw new Error(`${args[0]}: ${out}${err}`);
  return out;
}
