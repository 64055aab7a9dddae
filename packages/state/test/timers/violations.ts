import { allEntries } from "../../src/engine/all-entries.ts";
import type { Ledger } from "../support/ledger.ts";
import { violationsOf } from "../walk/invariants.ts";
import { WalkStore } from "../walk/store.ts";

/** Includes that every deadline in a record has its timer, and that every hold belongs to an open record. */
export function violations(ledger: Ledger): readonly string[] {
  const store = new WalkStore();
  store.write([...allEntries(ledger.store)]);
  return violationsOf(store, ledger.registry).map((it) => it.detail);
}
