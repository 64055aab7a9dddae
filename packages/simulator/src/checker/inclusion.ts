import type { Block } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import { settingsOf, withBlockLimits } from "./epoch-settings.ts";
import { nameOfTransaction } from "./helpers.ts";
import { atEnd, type Property } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import { Claims } from "./timestamps.ts";

/**
 * Censorship resistance: once a block's horizon reaches the upper bound of a transaction's consensus
 * timestamp (`TimestampBounds.late`), the transaction must be in that block or an earlier one, unless:
 * - It had expired at the parent's horizon.
 * - The block is full (C-2): it advances the horizon by only 1 ns and cannot fit the largest pending
 *   transaction. The `ordering-linearizability` property checks that no later transaction took its place.
 */
export function inclusion(log: RunLog): Property {
  return atEnd("inclusion", () => findOmitted(log));
}

function findOmitted(log: RunLog): readonly string[] {
  const claims = new Claims(log, log.timestamps);
  const violations: string[] = [];
  let horizon: bigint = log.setup.genesis.time;
  for (const { block } of log.deliveries.chain) {
    for (const { txid } of block.transactions) claims.markOrdered(bytesToKey(txid));
    const set = log.sets.of(block.epoch);
    const first = set === undefined ? undefined : claims.firstOpen(set, horizon);
    // C-2: a block that does not advance the horizon must be empty, so it cannot omit anything.
    const isRequired = first !== undefined && block.horizon > horizon && first.late <= block.horizon;
    if (isRequired && !(block.horizon === horizon + 1n && isFull(log, block, claims))) {
      violations.push(
        `height ${block.height} with horizon ${block.horizon} omits ${nameOfTransaction(first.key)}, ` +
          `which correct validators had sighted by ${first.late}`,
      );
    }
    horizon = block.horizon;
  }
  return violations;
}

function isFull(log: RunLog, block: Block, claims: Claims): boolean {
  const { blockTransactionsMax, blockBytesMax } = withBlockLimits(
    log.setup.params,
    settingsOf(log, block.epoch),
  );
  if (block.transactions.length >= blockTransactionsMax) return true;
  let largest = 0;
  for (const { key, submitted } of log.transactions.all) {
    if (submitted !== undefined && !claims.isOrdered(key)) largest = Math.max(largest, submitted.bytes);
  }
  const bytesOf = (txid: Uint8Array): number => log.transactions.get(bytesToKey(txid))?.submitted?.bytes ?? 0;
  return block.transactions.reduce((sum, it) => sum + bytesOf(it.txid), largest) > blockBytesMax;
}
