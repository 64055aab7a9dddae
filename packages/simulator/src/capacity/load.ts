/** Clients that send batches of transfers to a cluster whose hosts take time to compute. */
import { must, type Prng } from "@touchmark/core";
import type { Delays } from "../fairness/plans.ts";
import { type Plan, quietPlan } from "../plan/plan.ts";
import { Cluster } from "../run/cluster.ts";
import type { Protocol } from "../run/run.ts";
import type { RunEvent } from "../world/events.ts";
import { STORE_SHARE } from "../world/executor.ts";
import type { Hardware, Resources } from "../world/resources.ts";
import { MICROS, SECONDS, type SimTime, toNanos } from "../world/time.ts";
import { createSender, type SimTransaction } from "../world/transactions.ts";

/** The workload of `pnpm bench net`. */
export const TRANSFER_BYTES = 200;
export const BATCH = 100;
const SENDERS = 2_000;
const VALID_FOR = 240 * SECONDS;
const JITTER = 200 * MICROS;

export interface LoadSetup {
  readonly protocol: Protocol;
  readonly seed: number;
  readonly validators: number;
  readonly delays: Delays;
  readonly hardware: Hardware;
}

function planOf({ seed, validators, delays, hardware }: LoadSetup): Plan {
  const quiet = quietPlan({ seed, validators, transactions: 0 });
  const { walSync, executeBlock, executeTransfer } = hardware.costs;
  // The measured costs include storing the block, which the simulated executor adds.
  const withoutStoring = (time: number) => Math.round(time / (1 + STORE_SHARE));
  const delayOf = (from: number, to: number) =>
    must(delays[from % delays.length]?.[to % delays.length], "a delay");
  return {
    ...quiet,
    hardware,
    hosts: quiet.hosts.map((traits) => ({
      ...traits,
      disk: { min: walSync, spread: 0 },
      execution: {
        min: withoutStoring(executeBlock),
        perTransaction: withoutStoring(executeTransfer),
        spread: 0,
      },
    })),
    links: {
      ...quiet.links,
      minDelay: quiet.links.minDelay.map((row, from) => row.map((_, to) => delayOf(from, to))),
      spread: JITTER,
    },
  };
}

interface Request {
  readonly host: number;
  readonly sentAt: SimTime;
  unfinished: number;
  readonly onFinal: (() => void) | undefined;
}

/** A transfer that is final at the validator that received it. */
export interface FinalTransfer {
  readonly latency: SimTime;
  /** The part of the latency before the transfer left the mempool's queue. */
  readonly queued: SimTime;
}

export class Load {
  readonly cluster: Cluster;
  readonly resources: readonly Resources[];
  readonly finals: FinalTransfer[] = [];
  /** The number of transfers sent. */
  sent = 0;
  /** The number of transfers that are final at the first host, whichever host received them. */
  finalAtFirstHost = 0;
  private readonly prng: Prng;
  private readonly senders: readonly Uint8Array[];
  private readonly pending = new Map<SimTransaction, { readonly request: Request; queued?: SimTime }>();
  /** For each host, the transfers in the blocks that are not final yet. */
  private readonly blocks: readonly Map<number, readonly SimTransaction[]>[];

  constructor(setup: LoadSetup) {
    this.cluster = new Cluster({ ...setup.protocol, plan: planOf(setup) });
    const { hosts, world } = this.cluster;
    this.resources = hosts.map((it) => must(it.resources, "the resources of a host"));
    this.prng = world.prng.fork("load");
    this.senders = Array.from({ length: SENDERS }, () => createSender(this.prng, "known", 0));
    this.blocks = hosts.map(() => new Map());
    this.cluster.listen({
      kinds: new Set(["arrived", "delivered", "executed", "final"]),
      observe: (event) => this.observe(event),
    });
    // The validators first confirm each other's clocks (S-7).
    this.run(SECONDS);
  }

  /** Runs for this long, or until `done` returns true. */
  run(length: SimTime, done?: () => boolean): void {
    const { world, failures, now } = this.cluster;
    world.scheduler.run(now + length, done);
    const [failure] = failures;
    if (failure !== undefined) throw new Error(`host ${failure.host}: ${failure.detail}`);
  }

  /** Sends one batch to the next validator. */
  send(onFinal?: () => void): void {
    const { hosts, world, now } = this.cluster;
    const host = must(hosts[(this.sent / BATCH) % hosts.length], "a host");
    const request = { host: host.number, sentAt: now, unfinished: BATCH, onFinal };
    const transfers = Array.from({ length: BATCH }, () => {
      const sender = must(this.senders[this.sent % SENDERS], "a sender");
      this.sent++;
      return world.pool.create(this.prng, sender, toNanos(now + VALID_FOR), TRANSFER_BYTES, false);
    });
    for (const it of transfers) this.pending.set(it, { request });
    const { api, costs } = must(host.resources, "the resources of a host");
    api.work(costs.apiRequest + BATCH * costs.apiTransfer, () => host.submit(...transfers));
  }

  private observe(event: RunEvent): void {
    const { hosts, world, now } = this.cluster;
    const blocks = must(this.blocks[event.host], "the blocks of a host");
    if (event.kind === "arrived") {
      const transfer = world.pool.find(event.txid);
      const pending = transfer && this.pending.get(transfer);
      if (pending !== undefined) pending.queued ??= now - pending.request.sentAt;
    } else if (event.kind === "delivered") {
      const { height, transactions } = event.block;
      blocks.set(
        height,
        transactions.flatMap(({ txid }) => world.pool.find(txid) ?? []),
      );
    } else {
      const { finalHeight, executor } = must(hosts[event.host], "a host");
      for (const [height, transfers] of blocks) {
        if (height > Math.min(finalHeight, executor.newest.height)) break;
        blocks.delete(height);
        if (event.host === 0) this.finalAtFirstHost += transfers.length;
        for (const it of transfers) this.finish(it, event.host);
      }
    }
  }

  private finish(transfer: SimTransaction, host: number): void {
    const { now } = this.cluster;
    const { request, queued = 0 } = this.pending.get(transfer) ?? {};
    if (request?.host !== host) return;
    this.pending.delete(transfer);
    this.finals.push({ latency: now - request.sentAt, queued });
    request.unfinished -= 1;
    if (request.unfinished === 0) request.onFinal?.();
  }
}
