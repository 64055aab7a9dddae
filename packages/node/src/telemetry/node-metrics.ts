import { monitorEventLoopDelay } from "node:perf_hooks";
import type { Fact } from "@touchmark/consensus";
import type { Height } from "@touchmark/core";
import type { NodeStatus } from "../api/ports.ts";
import type { ClockReport } from "../clock/clock-watch.ts";
import { Metrics } from "./metrics.ts";
import { type DeliveredBlock, StageTimes } from "./stages.ts";

type Standing = Pick<NodeStatus, "peers" | "halted" | "finalHeight" | "toldHeight">;

const NANOS_PER_SECOND = 1e9;
const NANOS_PER_MS = 1e6;
const MICROS_PER_SECOND = 1e6;
/** Each look wakes the process, a hundred a second would be most of what an idle node does. */
const DELAY_EVERY_MS = 50;

/** N-77: what a node measures of itself, stage by stage. N-103: deploy/grafana.json shows all of it. */
export class NodeMetrics {
  private readonly metrics = new Metrics();
  private readonly facts = this.metrics.counter(
    "touchmark_facts_total",
    "what the replica tells of itself, by kind",
  );
  private readonly refusals = this.metrics.counter(
    "touchmark_refused_total",
    "what peers sent and was refused, by code",
  );
  private readonly ordered = this.metrics.counter(
    "touchmark_transactions_total",
    "transactions in delivered blocks",
  );
  private readonly heights = this.metrics.gauge("touchmark_height", "the newest height, by stage");
  readonly stages = new StageTimes(
    this.metrics.histogram(
      "touchmark_stage_seconds",
      "how long each transaction was in each stage of its way",
    ),
  );
  private readonly faults = this.metrics.counter(
    "touchmark_peer_faults_total",
    "what peers did that no honest node does, by kind",
  );
  private readonly bans = this.metrics.counter("touchmark_bans_total", "bans that began, by what came last");
  private readonly holding = this.metrics.gauge("touchmark_banned", "keys and hosts that are banned");
  private readonly offsets = this.metrics.gauge(
    "touchmark_clock_offset_seconds",
    "how far each validator's clock is ahead of this one, by its place in the set",
  );
  private readonly uncertainty = this.metrics.gauge(
    "touchmark_clock_uncertainty_seconds",
    "how far this machine's clock may be off, by chrony",
  );
  private readonly stateShare = this.metrics.gauge(
    "touchmark_state_fetched_ratio",
    "how much of a state that was behind is here",
  );

  private readonly peers = this.metrics.gauge("touchmark_peers", "peers that are connected");
  private readonly halted = this.metrics.gauge(
    "touchmark_halted",
    "1 where this node says nothing more, and its log says why",
  );
  private readonly endsAt = this.metrics.gauge(
    "touchmark_ends_at_height",
    "where this node stops for want of a newer program, if members have voted for one",
  );

  constructor() {
    const delay = monitorEventLoopDelay({ resolution: DELAY_EVERY_MS });
    delay.enable();
    this.metrics.gauge(
      "touchmark_event_loop_delay_seconds",
      "how late the loop was, 99th percentile since this was last read",
      (gauge) => {
        // What is recorded is the time between two looks.
        const nanos = delay.count === 0 ? 0 : delay.percentile(99) - DELAY_EVERY_MS * NANOS_PER_MS;
        gauge.set(Math.max(0, nanos) / NANOS_PER_SECOND);
        delay.reset();
      },
    );
    this.metrics.gauge("touchmark_memory_bytes", "resident memory", (gauge) =>
      gauge.set(process.memoryUsage.rss()),
    );
    this.metrics.gauge("touchmark_cpu_seconds", "processor time of all threads since the start", (gauge) => {
      const { user, system } = process.cpuUsage();
      gauge.set((user + system) / MICROS_PER_SECOND);
    });
  }

  /** N-47: between 0 and 1. */
  stateFetched(share: number): void {
    this.stateShare.set(share);
  }

  fact(fact: Fact): void {
    this.facts.add({ kind: fact.kind });
    if (fact.kind === "prepared") this.stages.prepared(fact.height);
  }

  refused(code: string): void {
    this.refusals.add({ code });
  }

  /** N-23; `placeOf` says where a key stands in the set. */
  clocks({ uncertainty, lanes }: ClockReport, placeOf: (key: Uint8Array) => number | undefined): void {
    this.offsets.clear();
    for (const { key, offset } of lanes) {
      this.offsets.set(offset / NANOS_PER_SECOND, { validator: `${placeOf(key)}` });
    }
    this.uncertainty.clear();
    if (uncertainty !== undefined) this.uncertainty.set(uncertainty / NANOS_PER_SECOND);
  }

  /** As it is when somebody asks. `first`: where the blocks begin that are here. */
  standing(
    { peers, halted, finalHeight, toldHeight }: Standing,
    first: Height,
    endsAt: Height | undefined,
  ): void {
    this.peers.set(peers);
    this.halted.set(halted === undefined ? 0 : 1);
    this.heights.set(first, { stage: "first" });
    this.heights.set(finalHeight, { stage: "final" });
    if (toldHeight !== undefined) this.heights.set(toldHeight, { stage: "told" });
    this.endsAt.clear();
    if (endsAt !== undefined) this.endsAt.set(endsAt);
  }

  /** N-56 */
  fault(fault: string): void {
    this.faults.add({ fault });
  }

  /** A ban has begun, by what came last, or ended; so many hold now. */
  banned(holding: number, why?: string): void {
    if (why !== undefined) this.bans.add({ why });
    this.holding.set(holding);
  }

  delivered(block: DeliveredBlock): void {
    this.ordered.add({}, block.transactions.length);
    this.heights.set(block.height, { stage: "delivered" });
    this.stages.delivered(block);
  }

  executed(height: Height, writeMs: number): void {
    this.heights.set(height, { stage: "executed" });
    this.stages.executed(height, writeMs);
  }

  final(height: Height): void {
    this.heights.set(height, { stage: "final" });
    this.stages.announced(height);
  }

  toText(): string {
    return this.metrics.toText();
  }
}
