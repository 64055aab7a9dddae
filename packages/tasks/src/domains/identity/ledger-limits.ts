/** L-9, L-55, L-56: a participant's limits on the ledger, and its use of them. */

import { budgetPercentOf } from "@touchmark/client";
import { type Id, type Nanos, SECOND } from "@touchmark/core";
import {
  budgetLevel,
  budgetOf,
  CLIENT_LEVEL_MAX,
  importAllowanceOf,
  limitOf,
  stateUsage,
  storageLimitOf,
  usageOf,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";

interface BudgetUse {
  /** Of one hour's share. Above 100, validators accept only payments and essential transactions. */
  readonly usedPercent: number;
  /** How long it takes until they accept all transactions again. */
  readonly waitSeconds: number;
}

export interface LedgerLimits {
  readonly stateBytes: number;
  readonly stateQuotaBytes: number;
  /** The participant's key, its sessions and its machines each have a budget of this size. */
  readonly dailyBudgetBytes: number;
  readonly budgets: Readonly<Record<"key" | "sessions" | "machines", BudgetUse>>;
  readonly quotaOps: number;
  readonly openObjects: number;
  /** Includes the objects that the import allowance has covered. */
  readonly openObjectsMax: number;
  readonly importAllowance: Readonly<
    Record<"usedBytes" | "leftBytes" | "usedObjects" | "leftObjects", number>
  > & {
    /** Set while the allowance has not started yet (L-101). */
    readonly startsAt: Nanos | undefined;
  };
}

/** Only the participant itself and a node's operator can read this. */
export function readLedgerLimits(client: TaskClient, account: Id<"acct">): Promise<LedgerLimits> {
  return withProvenState(client, (state) => {
    const readBudget = (by: "key" | "session" | "machine"): BudgetUse => {
      const level = budgetLevel(state, budgetOf(state, { account, by }), client.now());
      const waitSeconds = Math.max(0, Math.ceil(Number(level - CLIENT_LEVEL_MAX) / Number(SECOND)));
      return { usedPercent: budgetPercentOf(level), waitSeconds };
    };
    const { used, left, startsAt } = importAllowanceOf(state, account, client.now());
    return {
      stateBytes: state.get(stateUsage, { account }) ?? 0,
      stateQuotaBytes: storageLimitOf(state, account, "stateQuotaMiB"),
      dailyBudgetBytes: budgetOf(state, { account, by: "key" }).bytesPerDay,
      budgets: { key: readBudget("key"), sessions: readBudget("session"), machines: readBudget("machine") },
      quotaOps: limitOf(state, account, "quotaOps"),
      openObjects: usageOf(state, account).openObjects,
      openObjectsMax: limitOf(state, account, "openObjectsMax") + used.objects,
      importAllowance: {
        usedBytes: used.bytes,
        leftBytes: left.bytes,
        usedObjects: used.objects,
        leftObjects: left.objects,
        startsAt: startsAt !== undefined && startsAt > client.now() ? startsAt : undefined,
      },
    };
  });
}
