import type { Cut } from "@touchmark/consensus";
import { bytesToKey, Epoch, SECOND } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { latest } from "./helpers.ts";
import type { Property, PropertyName } from "./property.ts";
import type { RunLog } from "./run-log.ts";

/** V-2: the most that a pause of the leader adds to the inclusion delay. */
const PAUSE_MAX = SECOND;
/** P-9, P-10: lag postpones the offer, and extends the inclusion delay, by at most 16 times its length each. */
const LAG_FACTOR = 32n;

/**
 * V-2: a validator does not prepare a cut that ignores its own lane for longer than the inclusion delay. Only the
 * first view is checked, because a failed view lengthens that delay. Runs that could fill a block are not checked.
 */
export class LaneCensorship implements Property {
  readonly name: PropertyName = "lane-censorship";
  readonly kinds: readonly RunEventKind[] = [
    "submitted",
    "received",
    "signed",
    "crashed",
    "clockSet",
    "stalled",
    "replicaEvent",
  ];
  private readonly log: RunLog;
  private readonly firstLeader: number;
  /** A restart or a step of the clock invalidates the times that a host has measured. */
  private readonly exempt = new Set<number>();
  /** When a host first received a proposal, by host and digest. */
  private readonly arrivals = new Map<string, bigint>();
  /** The last height that each host delivered. A vote for a committed cut cannot omit anything more. */
  private readonly delivered = new Map<number, number>();
  /** P-9: each host's oldest batch that has not come back through its disk. */
  private readonly unreturned = new Map<number, { readonly seq: number; readonly at: bigint }>();
  /** P-9: each host's longest stall, or its longest wait for such a batch. */
  private readonly lags = new Map<number, bigint>();
  private readonly submitted = { count: 0, bytes: 0 };
  private readonly violations: string[] = [];

  constructor(log: RunLog) {
    this.log = log;
    const { electionAt, genesis } = log.setup;
    const election = electionAt(genesis.settings?.version ?? 1);
    const keys = genesis.validators;
    const n = genesis.validators.length;
    this.firstLeader = election({ epoch: Epoch.min, keys, n, f: Math.floor((n - 1) / 3) }, 0);
  }

  observe(event: RunEvent): void {
    const { host, at } = event;
    this.measureLag(event);
    if (event.kind === "crashed" || event.kind === "clockSet") this.exempt.add(host);
    else if (event.kind === "submitted") {
      this.submitted.count++;
      this.submitted.bytes += event.bytes;
    } else if (event.kind === "replicaEvent" && event.replicaEvent.kind === "delivered") {
      this.delivered.set(host, event.replicaEvent.height);
    } else if (event.kind === "received" && event.message.kind === "preprepare") {
      const name = `${host} ${this.log.statements.of(event.message)?.value}`;
      if (!this.arrivals.has(name)) this.arrivals.set(name, at);
    } else if (event.kind === "signed" && event.message.kind === "prepare") {
      const { epoch, view, validator, digest } = event.message;
      const cut = this.log.statements.cutOf(bytesToKey(digest));
      const arrivedAt = this.arrivals.get(`${host} ${bytesToKey(digest)}`);
      if (
        epoch === 0 &&
        view === 0 &&
        validator !== this.firstLeader &&
        cut !== undefined &&
        arrivedAt !== undefined
      ) {
        this.check(host, validator, cut, arrivedAt);
      }
    }
  }

  finish(): readonly string[] {
    return this.violations;
  }

  private measureLag(event: RunEvent): void {
    const { host, at } = event;
    if (event.kind === "stalled") this.lags.set(host, latest(this.lagOf(host, at), at - event.since));
    if (!("message" in event) || event.message.kind !== "batch") return;

    const { seq } = event.message.batch;
    const oldest = this.unreturned.get(host);
    if (event.kind === "signed") this.unreturned.set(host, oldest ?? { seq, at });
    else if (event.kind === "received" && event.from === host && seq === oldest?.seq) {
      this.lags.set(host, this.lagOf(host, at));
      this.unreturned.delete(host);
    }
  }

  private lagOf(host: number, now: bigint): bigint {
    return latest(this.lags.get(host) ?? 0n, now - (this.unreturned.get(host)?.at ?? now));
  }

  private check(host: number, lane: number, cut: Cut, arrivedAt: bigint): void {
    const { setup, hosts, statements, batches } = this.log;
    const { blockTransactionsMax, blockBytesMax, liveMax, laneAheadBatches, inclusionDelay } = setup.params;
    const { count, bytes } = this.submitted;

    const key = hosts.correct(host)?.key;
    const seq = cut.tips[lane]?.seq ?? 0;
    const mayBeFull = count >= Math.min(blockTransactionsMax, liveMax / 2) || bytes >= blockBytesMax;
    const advances = statements.cutOf(bytesToKey(cut.parent))?.tips[lane]?.seq !== seq;
    if (key === undefined || this.exempt.has(host) || mayBeFull || advances || seq >= laneAheadBatches) {
      return;
    }
    if (cut.height <= (this.delivered.get(host) ?? 0)) return;

    const sentAt = batches.ownOf(key).find((it) => it.batch.seq === seq + 1)?.own.at;
    if (sentAt === undefined) return;

    // The second inclusion delay is time to offer the batch to the leader.
    const waitMax = 2n * inclusionDelay + PAUSE_MAX + LAG_FACTOR * this.lagOf(host, arrivedAt);
    if (arrivedAt - sentAt > waitMax) {
      this.violations.push(
        `host ${host} prepared height ${cut.height} without its batch ${seq + 1}, which it had sent at ${sentAt}`,
      );
    }
  }
}
