/** Fails if the ledger's rules have changed without a new ledger version. `pnpm check` runs it. */
import { LEDGER_VERSION } from "@touchmark/state";
import { ROOT } from "./release/checkout.ts";
import { findRuleChange } from "./release/rule-check.ts";

const problem = findRuleChange(ROOT, LEDGER_VERSION);
if (problem !== undefined) {
  console.error(problem);
  process.exitCode = 1;
}
