/** Detects a step that a repeated command has signed again. */
import { isDeepStrictEqual } from "node:util";
import { equalBytes } from "@touchmark/core";
import type { Transaction } from "@touchmark/state";

interface Attempt {
  /** The successful transactions of the interrupted attempts. */
  readonly earlier: readonly Transaction[];
  /** The successful transactions of this attempt. The chain does not execute resent bytes again. */
  readonly executed: readonly Transaction[];
  /** Whether this attempt reported that it continues an earlier one. */
  readonly hasResumed: boolean;
}

function kindsOf({ ops }: Transaction): string {
  return ops.map((it) => it.kind).join(", ");
}

/**
 * A step that is signed again can differ in a deadline, a salt or the record that a title resolves to. Therefore
 * only an attempt that has resumed may sign the same kinds of operations again, and never the same operations.
 */
export function requireSignedOnce(line: string, { earlier, executed, hasResumed }: Attempt): void {
  const isSameStep = (a: Transaction, b: Transaction) =>
    hasResumed
      ? equalBytes(a.sender, b.sender) && isDeepStrictEqual(a.ops, b.ops)
      : kindsOf(a) === kindsOf(b);
  const repeated = executed.find((it) => earlier.some((first) => isSameStep(first, it)));
  if (repeated !== undefined)
    throw new Error(`touchmark ${line}\nsigned a step twice after an interruption: ${kindsOf(repeated)}`);
}
