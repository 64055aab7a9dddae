import { DAY, HOUR } from "@touchmark/core";
import {
  ALLOWANCE_BYTES_MAX,
  allowanceOf,
  budgetLevel,
  budgetOf,
  LEVEL_MAX,
  PARAMETERS,
  SMALL_BUDGET_BYTES,
  UNPAID_STORAGE_BYTES,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { MESSAGE_QUOTAS, POOLS } from "../../packages/services/test/messages/support.ts";
import { admission, sendOk } from "../../packages/state/test/modules/identity/world.ts";
import { Ledger } from "../../packages/state/test/support/ledger.ts";
import { keyOf } from "../../packages/state/test/support/parties.ts";

/** A customer can register neither a machine nor a validator. */
const KEY_KINDS = ["key", "recovery", "previous", "session"];

/** A limit that starts the day unused also allows its burst. */
function inBusiestDay(perDay: number, burst: bigint): number {
  return (perDay * Number(DAY + burst)) / Number(DAY);
}

test("I-16 I-26 I-27 MS-6 by default, a day's sign-ups at one registrar add less than 1 GB of state, history, files and messages", () => {
  const ledger = new Ledger();
  sendOk(ledger, "Reg", { ...admission(ledger, "Nova"), recoveryCode: keyOf("code") });
  const budget = budgetOf(ledger.view, { account: ledger.id("Reg"), by: "key" });
  const admissionBytes =
    (Number(budgetLevel(ledger.view, budget, ledger.now)) * budget.bytesPerDay) / Number(DAY);
  const { overhead } = allowanceOf(ledger.view, { account: ledger.id("Nova"), by: "key" }, keyOf("Nova"));
  const stateAndHistory = admissionBytes + KEY_KINDS.length * (ALLOWANCE_BYTES_MAX + overhead);
  const perAccount = stateAndHistory + UNPAID_STORAGE_BYTES + POOLS.length * MESSAGE_QUOTAS.author.unpaid;
  const accounts = inBusiestDay(24 * PARAMETERS.admissionsPerHour.defaultValue, HOUR);
  const shared = inBusiestDay(
    PARAMETERS.customerBudgetMiB.defaultValue * 2 ** 20 + SMALL_BUDGET_BYTES,
    LEVEL_MAX,
  );
  expect(accounts * perAccount + shared).toBeLessThan(1e9);
});
