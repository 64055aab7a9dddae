/** Collects the rows behind statements and earnings for a group of blocks. */

import { EARNING_SOURCES } from "@touchmark/api";
import { bytesToKey, type Height, type Id, idToText } from "@touchmark/core";
import type { Receipt, StateView } from "@touchmark/state";
import { insert, type Sql } from "../database.ts";
import { timeOfReceipt } from "../event-rule.ts";
import { accountText } from "../ids.ts";
import { type NewRow, toMilliseconds } from "../row-rule.ts";
import { lastHeightOfSet, withHeight } from "./block-sets.ts";
import { type AccountMovement, movementsOf, salesOf } from "./movements.ts";

const EARNINGS: ReadonlySet<string> = new Set(EARNING_SOURCES);

const ADD_BLOCKS =
  "ON CONFLICT (height, participant) DO UPDATE SET blocks = movement_blocks.blocks | excluded.blocks";

interface BlockSet {
  readonly account: Id<"acct">;
  readonly height: number;
  blocks: number;
}

export class StatementRows {
  private readonly blockSets: BlockSet[] = [];
  /** The latest set of each account. */
  private readonly byAccount = new Map<string, BlockSet>();
  private readonly earnings: NewRow[] = [];

  get size(): number {
    return this.blockSets.length + this.earnings.length;
  }

  /** Blocks must be added in ascending order. */
  addBlock(height: Height, receipts: readonly Receipt[], state: StateView): void {
    for (const receipt of receipts) {
      for (const movement of movementsOf(receipt.events, state)) {
        this.addHeight(movement.account, height);
        if (EARNINGS.has(movement.reason) && movement.amount > 0) {
          this.addEarning(height, receipt, movement.reason, movement);
        }
      }
      for (const event of receipt.events) {
        for (const sale of salesOf(event, state)) {
          this.addEarning(height, receipt, "sale", { ...sale, account: sale.seller, amount: sale.earned });
        }
      }
    }
  }

  private addEarning(
    height: Height,
    receipt: Receipt,
    source: string,
    {
      account,
      version,
      currency,
      amount,
    }: Pick<AccountMovement, "account" | "version" | "currency" | "amount">,
  ): void {
    if (amount === 0) return;
    const origin = { source, version: version && idToText("vers", version) };
    const time = toMilliseconds(timeOfReceipt(receipt));
    this.earnings.push({ payee: accountText(account), height, time, ...origin, currency, amount });
  }

  private addHeight(account: Id<"acct">, height: Height): void {
    const key = bytesToKey(account);
    let set = this.byAccount.get(key);
    if (set === undefined || set.height < height) {
      set = { account, height: lastHeightOfSet(height), blocks: 0 };
      this.byAccount.set(key, set);
      this.blockSets.push(set);
    }
    set.blocks = withHeight(set.blocks, height);
  }

  async write(sql: Sql): Promise<void> {
    const rows = this.blockSets.map(({ account, height, blocks }) => {
      return { participant: accountText(account), height, blocks };
    });
    await insert(sql, "movement_blocks", rows, ADD_BLOCKS);
    await insert(sql, "earnings", this.earnings);
  }
}
