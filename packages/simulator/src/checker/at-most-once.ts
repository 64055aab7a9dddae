import type { OrderedTransaction } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { nameOfTransaction } from "./helpers.ts";
import type { Property, PropertyName } from "./property.ts";
import type { RunLog } from "./run-log.ts";

/**
 * O-2, O-4: checks that a transaction is ordered at most once across all correct hosts, and never after the
 * horizon has reached its validUntil. It must be marked expired exactly when its time in the block is past
 * its validUntil.
 */
export class AtMostOnce implements Property {
  readonly name: PropertyName = "at-most-once";
  readonly kinds: readonly RunEventKind[] = ["delivered"];
  private readonly log: RunLog;
  private readonly heights = new Map<string, number>();
  private readonly violations: string[] = [];

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    if (event.kind !== "delivered" || this.log.hosts.correct(event.host) === undefined) return;
    const { block } = event;
    const inThisBlock = new Set<string>();
    for (const { txid } of block.transactions) {
      const key = bytesToKey(txid);
      const known = this.heights.get(key);
      if (known === undefined) this.heights.set(key, block.height);
      const isRepeated = inThisBlock.has(key) || (known !== undefined && known !== block.height);
      inThisBlock.add(key);
      if (!isRepeated) continue;
      this.violations.push(
        `${nameOfTransaction(txid)} is ordered at height ${known ?? block.height} and again at ${block.height}`,
      );
    }
  }

  finish(): readonly string[] {
    let horizon: bigint = this.log.setup.genesis.time;
    for (const { block } of this.log.deliveries.chain) {
      for (const transaction of block.transactions) this.checkExpiry(transaction, block.height, horizon);
      horizon = block.horizon;
    }
    return this.violations;
  }

  private checkExpiry(
    { txid, time, expired }: OrderedTransaction,
    height: number,
    parentHorizon: bigint,
  ): void {
    const submitted = this.log.transactions.get(bytesToKey(txid))?.submitted;
    if (submitted === undefined) return;
    const { validUntil } = submitted;
    const subject = `${nameOfTransaction(txid)}, valid until ${validUntil},`;
    if (validUntil <= parentHorizon) {
      this.violations.push(`${subject} is ordered at height ${height}, after horizon ${parentHorizon}`);
    }
    if (expired !== time > validUntil) {
      this.violations.push(
        `${subject} has time ${time} at height ${height} and is ${expired ? "" : "not "}marked expired`,
      );
    }
  }
}
