import { equalBytes, ZERO_DIGEST } from "@touchmark/core";
import { acceptsSender } from "../world/transactions.ts";
import type { OwnSend, SeenBatch } from "./batches.ts";
import { latest, nameOfLane, nameOfTransaction } from "./helpers.ts";
import { atEnd, type Property } from "./property.ts";
import type { RunLog } from "./run-log.ts";

type OwnBatch = SeenBatch & { readonly own: OwnSend };

/**
 * S-1 to S-3: the lanes of correct hosts are well formed, including across restarts.
 * - There is one batch per sequence number, linked to its predecessor. The first links to the zero digest.
 * - Timestamps strictly increase, lie above the previous head and are at most their own batch's head. Heads
 *   never decrease.
 * - A sighted transaction had arrived at the host, and its timestamp is no earlier than that arrival.
 * - The timestamp is below validUntil, by at most the TTL (S-2 a).
 * - The ledger accepts the sender at some height. Byzantine lanes alone cannot override that check (S-2 b).
 * - A transaction is sighted again only after its earlier timestamp fell a TTL behind a delivered horizon
 *   (O-2).
 */
export function laneIntegrity(log: RunLog): Property {
  return atEnd("lane-integrity", () =>
    log.batches.ownLanes.flatMap((lane) => {
      const check = new LaneCheck(log, lane);
      for (const seen of log.batches.ownOf(lane)) check.checkBatch(seen);
      return check.violations;
    }),
  );
}

class LaneCheck {
  readonly violations: string[] = [];
  private readonly log: RunLog;
  private readonly lane: string;
  private readonly timestamps = new Map<string, bigint>();
  private previous: OwnBatch | undefined;
  private last: bigint;

  constructor(log: RunLog, lane: string) {
    this.log = log;
    this.lane = lane;
    this.last = log.setup.genesis.time;
  }

  checkBatch(seen: OwnBatch): void {
    const { seq, head } = seen.batch;
    if (this.previous?.batch.seq === seq) {
      this.report(seq, "was signed in two different versions");
      return;
    }
    this.checkLink(seen);
    if (head < this.last) this.report(seq, `has head ${head}, below ${this.last}`);
    this.checkTimestamps(seen);
    if (head > this.last) this.last = head;
    this.previous = seen;
  }

  private checkLink({ batch }: OwnBatch): void {
    const { seq, prev } = batch;
    if (seq < 1) this.report(seq, "has a sequence number below 1");
    if (seq > 1 && this.previous?.batch.seq !== seq - 1) return;
    const expected = seq === 1 ? ZERO_DIGEST : this.previous?.digest;
    if (expected !== undefined && !equalBytes(prev, expected)) {
      this.report(seq, "does not link to the previous batch");
    }
  }

  private checkTimestamps(seen: OwnBatch): void {
    const { batch, transactions, own } = seen;
    transactions.forEach((key, i) => {
      const timestamp = batch.sightings[i]?.timestamp ?? 0n;
      const reasons = [
        timestamp <= this.last ? `not above ${this.last}` : undefined,
        timestamp > batch.head ? `above its head ${batch.head}` : undefined,
        this.repetition(key, own),
        this.inadmissible(key, timestamp, own),
      ];
      for (const reason of reasons) {
        if (reason !== undefined) {
          this.report(batch.seq, `sights ${nameOfTransaction(key)} with timestamp ${timestamp}, ${reason}`);
        }
      }
      this.last = latest(this.last, timestamp);
      this.timestamps.set(key, timestamp);
    });
  }

  private repetition(key: string, own: OwnSend): string | undefined {
    const known = this.timestamps.get(key);
    if (known === undefined || known + this.log.setup.params.ttl <= own.horizon) return undefined;
    return `but already sighted it at ${known}`;
  }

  /**
   * Why a correct lane should not have sighted the transaction at `timestamp`. Undefined if it was allowed
   * to.
   */
  private inadmissible(key: string, timestamp: bigint, own: OwnSend): string | undefined {
    const seen = this.log.transactions.get(key);
    const arrivals = (seen?.arrivals.get(own.host) ?? []).filter((it) => it.order < own.order);
    const wasSet = this.log.transactions.clockSetBetween(
      own.host,
      arrivals[0]?.order ?? own.order,
      own.order,
    );
    if (!wasSet && arrivals.every((it) => timestamp < it.clock)) return "before the transaction arrived";

    if (seen?.submitted === undefined) return undefined;
    const { sender, validUntil } = seen.submitted;
    if (!acceptsSender(sender, Number.POSITIVE_INFINITY)) return "although its sender is unknown";
    if (timestamp >= validUntil) return `not below its validUntil ${validUntil}`;
    if (validUntil > timestamp + this.log.setup.params.ttl) {
      return `more than TTL before its validUntil ${validUntil}`;
    }
    return undefined;
  }

  private report(seq: number, detail: string): void {
    this.violations.push(`${nameOfLane(this.lane)}: batch ${seq} ${detail}`);
  }
}
