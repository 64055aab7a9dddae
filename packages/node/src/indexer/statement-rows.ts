/** N-291, N-292: collects the rows behind statements and earnings for a group of blocks. */
import { EARNING_SOURCES } from "@touchmark/client";
import { bytesToKey, type Height, type Id, idToText, type Nanos } from "@touchmark/core";
import type { Receipt, StateView } from "@touchmark/state";
import { insert, type Sql } from "./database.ts";
import { accountText } from "./ids.ts";
import { movementsOf } from "./movements.ts";
import { type NewRow, toMilliseconds } from "./rows.ts";

const EARNINGS: ReadonlySet<string> = new Set(EARNING_SOURCES);

export function timeOfReceipt(receipt: Receipt): Nanos {
  return receipt.kind === "timer" ? receipt.due : receipt.time;
}

export class StatementRows {
  private readonly blocks: NewRow[] = [];
  private readonly earnings: NewRow[] = [];

  get size(): number {
    return this.blocks.length + this.earnings.length;
  }

  /** Transfers can be most of a chain's events, so an account gets one row for each block, not for each movement. */
  addBlock(height: Height, receipts: readonly Receipt[], state: StateView): void {
    const accounts = new Map<string, Id<"acct">>();
    for (const receipt of receipts) {
      for (const movement of receipt.events.flatMap((it) => movementsOf(it, state))) {
        const { account, reason, currency, amount, version } = movement;
        accounts.set(bytesToKey(account), account);
        if (amount < 0 || !EARNINGS.has(reason)) continue;
        const origin = { source: reason, version: version && idToText("vers", version) };
        const time = toMilliseconds(timeOfReceipt(receipt));
        this.earnings.push({ payee: accountText(account), height, time, ...origin, currency, amount });
      }
    }
    for (const it of accounts.values()) this.blocks.push({ participant: accountText(it), height });
  }

  async write(sql: Sql): Promise<void> {
    await insert(sql, "movement_blocks", this.blocks);
    await insert(sql, "earnings", this.earnings);
  }
}
