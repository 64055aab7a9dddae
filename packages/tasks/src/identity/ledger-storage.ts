/** L-55, L-56: a participant's use of the nodes' disks, apart from files. */

import { formatSize } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import {
  budgetUsage,
  CLIENT_LEVEL_MAX,
  dailyBudgetOf,
  levelAt,
  limitFor,
  participants,
  stateUsage,
  storageLimits,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

const MIB = 1_048_576;
const PERCENT = 100;

export interface LedgerStorage {
  readonly stateBytes: number;
  readonly stateQuotaBytes: number;
  /** The participant's key, its sessions and its machines each have a budget of this size. */
  readonly dailyBudgetBytes: number;
  /** At 100, validators accept the budget's transactions only as fast as it refills. */
  readonly usedPercent: Readonly<Record<"key" | "sessions" | "machines", number>>;
}

/** Only the participant itself and a node's operator can read this. */
export async function readLedgerStorage(client: TaskClient, account: Id<"acct">): Promise<LedgerStorage> {
  const usedPercentOf = async (by: "key" | "session" | "machine"): Promise<number> => {
    const emptyAt = await client.get(budgetUsage, {
      payer: { account, by },
      isReserve: false,
      key: undefined,
    });
    return Math.min(
      PERCENT,
      Math.round((PERCENT * Number(levelAt(emptyAt, client.now()))) / Number(CLIENT_LEVEL_MAX)),
    );
  };
  const [record, raised, stateBytes = 0, dailyBudgetMiB, stateQuotaMiB, key, sessions, machines] =
    await Promise.all([
      client.require(participants, account),
      client.get(storageLimits, account),
      client.get(stateUsage, { account }),
      client.parameter("dailyBudgetMiB"),
      client.parameter("stateQuotaMiB"),
      usedPercentOf("key"),
      usedPercentOf("session"),
      usedPercentOf("machine"),
    ]);
  const bytesOf = (name: "dailyBudgetMiB" | "stateQuotaMiB", value: number) =>
    Math.max(limitFor(record, name, value), raised?.[name] ?? 0) * MIB;
  return {
    stateBytes,
    stateQuotaBytes: bytesOf("stateQuotaMiB", stateQuotaMiB),
    dailyBudgetBytes: dailyBudgetOf(record.status, bytesOf("dailyBudgetMiB", dailyBudgetMiB)),
    usedPercent: { key, sessions, machines },
  };
}

/** The same figures in words. */
export function describeLedgerStorage({ usedPercent, ...bytes }: LedgerStorage) {
  return {
    state: `${formatSize(bytes.stateBytes)} of ${formatSize(bytes.stateQuotaBytes)}`,
    dailyBudget: `${formatSize(bytes.dailyBudgetBytes)} each for the key, the sessions and the machines`,
    burstUsed: `key ${usedPercent.key}%, sessions ${usedPercent.sessions}%, machines ${usedPercent.machines}%`,
  };
}
