/** The stories in test/tasks have one chain, so the help examples of the channel tasks run on real nodes. */
import { EXIT, run } from "@touchmark/cli";
import type { AnyTask } from "@touchmark/tasks";
import { expect } from "vitest";
import { wordsOf } from "../../../support/devnet.ts";
import { silentIo } from "./channel-network.ts";

/**
 * Runs the task's first example twice, and returns the second output. The first run cannot write its output, so it
 * stays unfinished after its last transaction. The second run must resume it. The caller checks the effect on money.
 */
export async function runExample(
  task: AnyTask,
  { home, url }: { readonly home: string; readonly url: string },
  replacements: Readonly<Record<string, string>> = {},
): Promise<string> {
  const words = wordsOf(task.examples[0]).map((it) => replacements[it] ?? it);
  const argv = ["--home", home, ...task.name.split("."), ...words, "--yes"];
  let out = "";
  const write = (text: string) => {
    out += text;
  };
  const io = { ...silentIo(home), out: write, err: write, env: { TOUCHMARK_NODE: url } };
  await run(argv, { ...io, flush: () => Promise.resolve(new Error("the terminal was closed")) });
  const first = out;
  out = "";
  expect(await run(argv, io), `${first}${out}`).toBe(EXIT.ok);
  // A repeated change of the members finds its vote on the ledger, and has no step to resume.
  if (!["channel.add", "channel.remove"].includes(task.name))
    expect(out, first).toContain("was started earlier");
  return out;
}
