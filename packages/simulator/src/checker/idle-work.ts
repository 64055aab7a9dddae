import { type Params, WalCodec } from "@touchmark/consensus";
import { MILLISECOND, SECOND } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { earliest, latest } from "./helpers.ts";
import type { Property, PropertyName, RunEnd, RunEventOf } from "./property.ts";
import type { RunLog } from "./run-log.ts";

/** Hosts have this long to finish earlier work before the cluster counts as idle. */
const SETTLING_TIME = 3n * SECOND;

/** What one host may spend on one block, or in one period without a block. */
interface Cost {
  readonly messagesPerPeer: number;
  /** A host stores what each validator signs, so its WAL grows with their number. */
  readonly bytesPerValidator: number;
}

const BLOCK_COST: Cost = { messagesPerPeer: 20, bytesPerValidator: 4_000 };
const SECOND_COST: Cost = { messagesPerPeer: 4, bytesPerValidator: 500 };
/** A host without a quorum may repeat its votes for a whole window of heights. */
const RESEND_COST: Cost = { messagesPerPeer: 24, bytesPerValidator: 0 };

type Work = RunEventOf<"sent" | "persisted">;

/**
 * An idle cluster does little work: it creates few blocks, sends few messages and stores few bytes.
 *
 * A cluster is idle while there are no faults, no new transactions and no messages from Byzantine hosts. The
 * limits do not say which block or message is needed. They follow from the intervals that the operator has set, and
 * leave a wide margin, so only work that feeds itself exceeds them.
 */
export class IdleWork implements Property {
  readonly name: PropertyName = "idle-work";
  readonly kinds: readonly RunEventKind[] = [
    "started",
    "submitted",
    "sent",
    "persisted",
    "delivered",
    "adopted",
    "executed",
  ];
  private readonly log: RunLog;
  private idleSince: bigint;
  /** The highest height at the last outside event. A host that delivers up to it is still catching up. */
  private busyHeight = 0;
  private work: Work[] = [];
  private shortestIdleInterval: bigint;

  constructor(log: RunLog) {
    const { healedAt, genesis, params } = log.setup;
    this.log = log;
    this.idleSince = (healedAt ?? genesis.time) + SETTLING_TIME;
    this.shortestIdleInterval = genesis.settings?.idleInterval ?? params.idleInterval;
  }

  observe(event: RunEvent): void {
    if (this.isFromOutside(event)) this.busyHeight = this.log.deliveries.highest;

    if (this.isFromOutside(event) || this.isCatchingUp(event)) {
      this.idleSince = latest(this.idleSince, event.at + SETTLING_TIME);
      this.work = [];
    } else if (event.kind === "executed") {
      const { idleInterval = this.log.setup.params.idleInterval } = event.executed.nextSettings;
      this.shortestIdleInterval = earliest(this.shortestIdleInterval, idleInterval);
    } else if (event.kind === "sent" || event.kind === "persisted") {
      const isCorrect = this.log.hosts.correct(event.host) !== undefined;
      if (isCorrect && event.at >= this.idleSince) this.work.push(event);
    }
  }

  private isFromOutside(event: RunEvent): boolean {
    if (event.kind === "sent") return this.log.hosts.correct(event.host) === undefined;
    if (event.kind === "delivered") return event.block.transactions.length > 0;
    return event.kind === "started" || event.kind === "submitted";
  }

  private isCatchingUp(event: RunEvent): boolean {
    return event.kind === "adopted" || (event.kind === "delivered" && event.block.height <= this.busyHeight);
  }

  finish(end: RunEnd): readonly string[] {
    const { healedAt, params, validators } = this.log.setup;
    const length = end.at - this.idleSince;
    if (healedAt === undefined || length <= 0n) return [];

    const violations: string[] = [];
    const check = (subject: string, amount: number, limit: number): void => {
      if (amount <= limit) return;
      violations.push(
        `${subject} in ${length / MILLISECOND} ms without load or faults: ${amount}, more than ${limit}`,
      );
    };

    const blocks = this.log.deliveries.chain.filter((it) => it.at >= this.idleSince);
    const heights = blocks.map((it) => it.block.height);
    check("empty blocks", blocks.length, this.blocksAllowed(heights, length));

    // A block may be in agreement when the run ends.
    const allowed = costOf(blocks.length + 1, length, params);
    for (const [host, work] of Map.groupBy(this.work, (it) => it.host)) {
      check(`messages from host ${host} to one peer`, messagesToBusiestPeer(work), allowed.messagesPerPeer);
      check(
        `bytes stored by host ${host}`,
        this.bytesOf(work),
        allowed.bytesPerValidator * validators.length,
      );
    }
    return violations;
  }

  /** The operator asks for a block in each idle interval, and the application for one at each of its timers. */
  private blocksAllowed(heights: readonly number[], length: bigint): number {
    const { deliveries, setup } = this.log;
    const timers = new Set(heights.flatMap((it) => deliveries.executedAt(it - 1)?.nextTimerDue ?? []));
    const requests = timers.size + periodsIn(length, this.shortestIdleInterval);

    // Each of them may end an epoch, which takes a window of blocks and the first block of the next epoch.
    return requests * (setup.params.window + 2);
  }

  /** A checkpoint counts without the records that it carries over, which earlier load has caused. */
  private bytesOf(work: readonly Work[]): number {
    const codec = new WalCodec(this.log.setup.chain);
    let bytes = 0;
    for (const event of work) {
      if (event.kind === "persisted") bytes += codec.encode(event.record).records[0]?.length ?? 0;
    }
    return bytes;
  }
}

function periodsIn(length: bigint, period: bigint): number {
  return Number(length / period) + 1;
}

function costOf(blocks: number, length: bigint, { resendInterval }: Params): Cost {
  const seconds = periodsIn(length, SECOND);
  const resends = periodsIn(length, resendInterval);
  const total = (unit: keyof Cost) =>
    blocks * BLOCK_COST[unit] + seconds * SECOND_COST[unit] + resends * RESEND_COST[unit];
  return { messagesPerPeer: total("messagesPerPeer"), bytesPerValidator: total("bytesPerValidator") };
}

function messagesToBusiestPeer(work: readonly Work[]): number {
  const recipients = work.flatMap((it) => (it.kind === "sent" && it.to !== it.host ? it.to : []));
  const byPeer = Map.groupBy(recipients, (it) => it);
  return Math.max(0, ...Array.from(byPeer.values(), (it) => it.length));
}
