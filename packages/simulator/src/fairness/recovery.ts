/** Measures how long a protocol pauses after its leader crashes. */
import { bytesToKey, Prng } from "@touchmark/core";
import { Cluster } from "../run/cluster.ts";
import type { Protocol } from "../run/run.ts";
import type { RunEvent, RunListener } from "../world/events.ts";
import { MILLIS, SECONDS, type SimTime, toNanos } from "../world/time.ts";
import { assertClean } from "./measurements.ts";
import { type PairsOptions, pairsPlan, submit } from "./plans.ts";

/** The crash follows the warm-up at a random time, so that the seeds cover every phase of the timers. */
const WARM_UP = SECONDS;
const CRASH_SPREAD = SECONDS;
/** Transactions arrive at random, about 20 per second. */
const SUBMIT_GAP_MAX = 100 * MILLIS;
const PAUSE_MAX = 30 * SECONDS;

/** Finds the longest time after the crash in which no transaction becomes final at any validator. */
class Pauses implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["submitted", "delivered", "final"]);
  longest: SimTime = 0;
  /** The number of final blocks with a transaction that was submitted after the crash. */
  newBlocks = 0;
  private lastFinalAt: bigint;
  private readonly crashAt: bigint;
  private readonly submittedAfter = new Set<string>();
  private readonly transactions = new Map<number, readonly string[]>();
  private finalHeight = 0;

  constructor(crashAt: SimTime) {
    this.crashAt = toNanos(crashAt);
    this.lastFinalAt = this.crashAt;
  }

  pauseAt(now: bigint): SimTime {
    return Number(now - this.lastFinalAt);
  }

  observe(event: RunEvent): void {
    if (event.kind === "submitted" && event.at > this.crashAt) {
      this.submittedAfter.add(bytesToKey(event.txid));
    }
    if (event.kind === "delivered") {
      this.transactions.set(
        event.block.height,
        event.block.transactions.map((it) => bytesToKey(it.txid)),
      );
    }

    if (event.kind !== "final" || event.height <= this.finalHeight) return;
    this.finalHeight = event.height;
    const transactions = this.transactions.get(event.height) ?? [];
    if (event.at < this.crashAt || transactions.length === 0) return;

    this.longest = Math.max(this.longest, this.pauseAt(event.at));
    this.lastFinalAt = event.at;
    if (transactions.some((it) => this.submittedAfter.has(it))) this.newBlocks += 1;
  }
}

/**
 * Crashes validator 0, which leads first, under a steady load. Returns the longest pause in milliseconds, or
 * infinity if the protocol does not recover. The load and the crash replace those of the options.
 */
export function measureRecovery(protocol: Protocol, options: Omit<PairsOptions, "pairs">): number {
  const { seed, validators } = options;
  const prng = new Prng(seed).fork("recovery");
  const crashAt = WARM_UP + prng.below(CRASH_SPREAD);
  const faults = [{ kind: "crash", at: crashAt, hosts: [0] }] as const;
  const plan = { ...pairsPlan({ ...options, pairs: 0, outages: [] }), faults };

  const cluster = new Cluster({ ...protocol, plan });
  const pauses = new Pauses(crashAt);
  cluster.listen(pauses);

  // Where leaders take turns, the crashed validator's turn comes within one block for each validator.
  while (pauses.newBlocks <= validators) {
    cluster.run(cluster.now + 1 + prng.below(SUBMIT_GAP_MAX));
    assertClean(cluster);
    if (pauses.pauseAt(toNanos(cluster.now)) > PAUSE_MAX) return Number.POSITIVE_INFINITY;
    cluster.submit(submit(cluster.now, prng.between(1, validators - 1), options.transactionBytes));
  }
  return pauses.longest / MILLIS;
}
