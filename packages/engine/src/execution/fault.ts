/** L-50: a fault is a bug in one operation or timer. The engine contains it, unless continuing is unsafe. */
import { AssertionFailed, type Digest } from "@touchmark/core";

export interface HandlerFault {
  /** The name of the operation or timer. */
  readonly handler: string;
  /** The txid or the timer's id. */
  readonly cause: Digest;
  /** For the operator only. Its text can differ between nodes, so it must never reach a receipt. */
  readonly error: unknown;
}

/** L-51: stops the node even if a handler throws it. */
export class FatalError extends AssertionFailed {}

/**
 * V8 and Node report these without an error class of their own. Only the start of a message counts, because other
 * errors can quote a sender's text.
 */
const EXHAUSTION =
  /^(?:Maximum call stack size|Array buffer allocation failed|Failed to allocate|Out of memory|ENOMEM|WebAssembly\.|Invalid regular expression: .*: (?:Stack overflow|Maximum call stack size exceeded)$)/i;

/** L-51: exhaustion depends on the host, so another node could run the same handler to its end. */
export function isFatal(thrown: unknown): boolean {
  return thrown instanceof FatalError || (thrown instanceof Error && EXHAUSTION.test(thrown.message));
}
