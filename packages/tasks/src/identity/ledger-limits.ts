/** L-9, L-55, L-56: a participant's limits on the ledger, and its use of them. */

import { budgetPercentOf, budgetWaitText, statePercentOf } from "@touchmark/client";
import { formatSize } from "@touchmark/client/text";
import { type Id, SECOND } from "@touchmark/core";
import {
  budgetLevel,
  budgetOf,
  CLIENT_LEVEL_MAX,
  limitOf,
  QUOTA_PERIOD,
  stateUsage,
  storageLimitOf,
  usageOf,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { storageWarnings } from "../runtime/storage-watch.ts";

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
  readonly openObjectsMax: number;
}

/** Only the participant itself and a node's operator can read this. */
export function readLedgerLimits(client: TaskClient, account: Id<"acct">): Promise<LedgerLimits> {
  return withProvenState(client, (state) => {
    const readBudget = (by: "key" | "session" | "machine"): BudgetUse => {
      const level = budgetLevel(state, budgetOf(state, { account, by }), client.now());
      const waitSeconds = Math.max(0, Math.ceil(Number(level - CLIENT_LEVEL_MAX) / Number(SECOND)));
      return { usedPercent: budgetPercentOf(level), waitSeconds };
    };
    return {
      stateBytes: state.get(stateUsage, { account }) ?? 0,
      stateQuotaBytes: storageLimitOf(state, account, "stateQuotaMiB"),
      dailyBudgetBytes: budgetOf(state, { account, by: "key" }).bytesPerDay,
      budgets: { key: readBudget("key"), sessions: readBudget("session"), machines: readBudget("machine") },
      quotaOps: limitOf(state, account, "quotaOps"),
      openObjects: usageOf(state, account).openObjects,
      openObjectsMax: limitOf(state, account, "openObjectsMax"),
    };
  });
}

/** The same figures in words, with a warning for each limit that is nearly used up. */
export function describeLedgerLimits({
  budgets,
  stateBytes,
  stateQuotaBytes,
  dailyBudgetBytes,
  quotaOps,
  openObjects,
  openObjectsMax,
}: LedgerLimits) {
  const used = Object.entries(budgets).map(
    ([name, { usedPercent, waitSeconds }]) =>
      `${name} ${usedPercent}%${waitSeconds === 0 ? "" : ` (wait ${budgetWaitText(waitSeconds)})`}`,
  );
  return {
    state: `${formatSize(stateBytes)} of ${formatSize(stateQuotaBytes)}`,
    dailyBudget: `${formatSize(dailyBudgetBytes)} each for the key, the sessions and the machines`,
    burstUsed: used.join(", "),
    rateQuota: `${quotaOps} units every ${QUOTA_PERIOD / SECOND} seconds`,
    openRecords: `${openObjects} of ${openObjectsMax}`,
    warnings: storageWarnings({
      budgetPercent: Math.max(...Object.values(budgets).map((it) => it.usedPercent)),
      statePercent: statePercentOf(stateBytes, stateQuotaBytes),
    }),
  };
}
