import type { Ledger } from "../support/ledger.ts";
import { violationsOf } from "../walk/invariants.ts";

/** Includes that every deadline in a record has its timer, and that every hold belongs to an open record. */
export function violations(ledger: Ledger): readonly string[] {
  return violationsOf(ledger.store, ledger.registry).map((it) => it.detail);
}
