/** Repeats an interrupted command, and detects a step that it has signed again. */
import { isDeepStrictEqual } from "node:util";
import { equalBytes } from "@touchmark/core";
import type { Transaction } from "@touchmark/state";

export interface Attempt {
  /** The successful transactions of this attempt. The chain does not execute resent bytes again. */
  readonly executed: readonly Transaction[];
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

const ATTEMPTS_MAX = 50;
const RESUMED = "This request was started earlier";

function kindsOf({ ops }: Transaction): string {
  return ops.map((it) => it.kind).join(", ");
}

/**
 * A step that is signed again can differ in a deadline, a salt or the record that a title resolves to. Therefore
 * only an attempt that has resumed may sign the same kinds of operations again, and never the same operations.
 */
function requireSignedOnce(line: string, earlier: readonly Transaction[], { executed, err }: Attempt): void {
  const isSameStep = (a: Transaction, b: Transaction) =>
    err.includes(RESUMED)
      ? equalBytes(a.sender, b.sender) && isDeepStrictEqual(a.ops, b.ops)
      : kindsOf(a) === kindsOf(b);
  const repeated = executed.find((it) => earlier.some((first) => isSameStep(first, it)));
  if (repeated !== undefined)
    throw new Error(`touchmark ${line}\nsigned a step twice after an interruption: ${kindsOf(repeated)}`);
}

/** `attempt` gets the transactions of the earlier attempts, and must interrupt the command at the first new one. */
export async function repeatUntilFinished(
  line: string,
  attempt: (earlier: readonly Transaction[]) => Promise<Attempt>,
  { mustResume = true } = {},
): Promise<Attempt & { readonly interruptions: number }> {
  const earlier: Transaction[] = [];
  for (let interruptions = 0; interruptions < ATTEMPTS_MAX; interruptions++) {
    const result = await attempt(earlier);
    const { executed, code, out, err } = result;
    requireSignedOnce(line, earlier, result);
    earlier.push(...executed);
    if (executed.length > 0) continue;
    const which = interruptions === 0 ? "" : `, repeated after ${interruptions} interruption(s),`;
    if (code !== 0) throw new Error(`touchmark ${line}${which}\nexited with ${code}:\n${out}${err}`);
    if (mustResume && interruptions > 0 && !err.includes(RESUMED))
      throw new Error(`touchmark ${line}${which}\ndid not resume the interrupted request:\n${out}${err}`);
    return { ...result, interruptions };
  }
  throw new Error(`touchmark ${line}\nhas not finished after ${ATTEMPTS_MAX} interruptions`);
}
