/** The stories of the tasks have one chain, so the help examples of the channel tasks run on real nodes. */
import { AsyncLocalStorage } from "node:async_hooks";
import { run } from "@touchmark/cli";
import { Api, ClientError } from "@touchmark/client";
import { equalBytes, isRejection, portableHasher } from "@touchmark/core";
import { decodeTransaction, envelopeSchema, registry, type Transaction } from "@touchmark/state";
import type { AnyTask } from "@touchmark/tasks";
import { expect, vi } from "vitest";
import { type Attempt, repeatUntilFinished } from "../../../support/stories/signed-once.ts";
import { wordsOf } from "../../../support/words.ts";
import { silentIo } from "./channel-network.ts";

interface Network {
  readonly home: string;
  readonly url: string;
}

/** Set for the command, because a relayer can run in this process too. */
const commandScope = new AsyncLocalStorage<true>();

/** Interrupts the command when a node reports a new successful transaction, and withholds that response. */
async function runUntilExecuted(
  words: readonly string[],
  { home, url }: Network,
  earlier: readonly Transaction[],
): Promise<Attempt> {
  const interrupt = new AbortController();
  const executed: Transaction[] = [];
  const requests: Promise<unknown>[] = [];
  const { submit } = Api.prototype;
  const spy = vi.spyOn(Api.prototype, "submit").mockImplementation(function (this: Api, signed, options) {
    if (commandScope.getStore() === undefined) return submit.call(this, signed, options);
    // Without the signal, the outcome of a parallel transaction is recorded too.
    const request = submit.call(this, signed, { wait: "final" }).then((response) => {
      const isKnown = [...earlier, ...executed].some((it) => equalBytes(it.txid, signed.txid));
      if (response.status !== "ok" || isKnown) return response;
      const transaction = decodeTransaction(envelopeSchema(registry), portableHasher, signed.bytes);
      executed.push(isRejection(transaction) ? expect.unreachable() : transaction);
      interrupt.abort("SIGINT");
      throw new ClientError("ABORTED", "the submission");
    });
    requests.push(request);
    return request;
  });
  const runOnce = async (flushError: Error | undefined) => {
    const out: string[] = [];
    const err: string[] = [];
    const code = await run(["--home", home, ...words, "--yes"], {
      ...silentIo(home),
      out: (text) => void out.push(text),
      err: (text) => void err.push(text),
      flush: () => Promise.resolve(flushError),
      env: { TOUCHMARK_NODE: url },
      interrupted: interrupt.signal,
    });
    await Promise.allSettled(requests);
    return { out: out.join(""), err: err.join(""), code, executed };
  };
  try {
    return await commandScope.run(true, async () => {
      // A command that cannot write its output must stay unfinished too.
      const first = await runOnce(new Error("the terminal was closed"));
      return executed.length > 0 ? first : await runOnce(undefined);
    });
  } finally {
    spy.mockRestore();
  }
}

/**
 * Runs the task's first example with an interruption at each transaction, on both chains, and returns the last
 * output. The caller checks the effect on money.
 */
export async function runExample(
  task: AnyTask,
  network: Network,
  replacements: Readonly<Record<string, string>> = {},
  flags = "",
): Promise<string> {
  const example = wordsOf(`${task.examples[0]} ${flags}`).map((it) => replacements[it] ?? it);
  const words = [...task.name.split("."), ...example];
  // A repeated change of the members finds its vote on the ledger, and has no step to resume.
  const mustResume = !["channel.add", "channel.remove"].includes(task.name);
  const attempt = (earlier: readonly Transaction[]) => runUntilExecuted(words, network, earlier);
  const { out, err, interruptions } = await repeatUntilFinished(words.join(" "), attempt, { mustResume });
  expect(interruptions, `${out}${err}`).toBeGreaterThan(0);
  return `${out}${err}`;
}
