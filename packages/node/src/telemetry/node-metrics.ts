import { availableParallelism } from "node:os";
import { monitorEventLoopDelay } from "node:perf_hooks";
import type { ReplicaEvent } from "@touchmark/consensus";
import { equalBytes, type Height, SECOND } from "@touchmark/core";
import { type StateView, type Upgrade, versionsOf, votersOf } from "@touchmark/engine";
import type { Gauge } from "prom-client";
import { supportedVersion } from "../runtime/release.ts";
import { busySeconds } from "../runtime/thread-activity.ts";
import { workTotals } from "../runtime/work-counters.ts";
import { Metrics } from "./metrics.ts";
import { type DeliveredBlock, StageTimes } from "./stages.ts";

interface StatusSample {
  readonly peers: number;
  readonly halted: string | undefined;
  readonly finalHeight: Height;
  readonly networkHeight: Height | undefined;
}

interface LivenessSample {
  readonly blockAgeSeconds: number;
  readonly isClockWrong: boolean;
  readonly quorumMargin: number | undefined;
  readonly validators: readonly {
    readonly key: Uint8Array;
    readonly absence: string | undefined;
    readonly missedVotes: number | undefined;
  }[];
}

/** The first digits of a validator's key, and the name of its operator. */
const VALIDATOR_LABELS = ["validator", "name"] as const;
type LabelsOf = (key: Uint8Array) => Record<(typeof VALIDATOR_LABELS)[number], string>;

/** N-23: Clock measurements, in nanoseconds. */
interface ClockSample {
  readonly time: bigint;
  readonly uncertainty: number | undefined;
  readonly futureLanes: number;
  readonly lanes: readonly { readonly key: Uint8Array; readonly offset: number }[];
}

const GOSSIP_RESULTS = ["accept", "ignore", "reject"] as const;

const NANOS_PER_SECOND = 1e9;
const NANOS_PER_MS = 1e6;
const MICROS_PER_SECOND = 1e6;
/** Event loop sampling interval. At the default of 10 ms, sampling would dominate an idle node's CPU use. */
const DELAY_SAMPLE_MS = 50;

/** The metrics of the consensus thread. deploy/grafana.json must show every one of them. */
export class NodeMetrics {
  private readonly metrics = new Metrics();
  readonly stages = new StageTimes(
    this.metrics.histogram("stage_seconds", "Transaction latency by stage", ["stage"]),
  );
  private readonly events = new Map<string, number>();
  private readonly rejections = this.metrics.counter(
    "peer_messages_rejected_total",
    "Rejected peer messages",
    ["code"],
  );
  private readonly transactions = this.metrics.counter("transactions_total", "Ordered transactions");
  private readonly heights = this.metrics.gauge("height", "Block height by stage", ["stage"]);
  private readonly faults = this.metrics.counter("peer_faults_total", "Peer protocol violations", ["fault"]);
  private readonly bans = this.metrics.counter("bans_total", "Bans imposed", ["reason"]);
  private readonly bannedPeers = this.metrics.gauge("banned_peers", "Currently banned keys and addresses");
  private readonly offsets = this.metrics.gauge(
    "clock_offset_seconds",
    "Clock of each validator minus the local clock",
    VALIDATOR_LABELS,
  );
  private readonly times = this.metrics.gauge("clock_time_seconds", "Unix time of the node and of its host", [
    "clock",
  ]);
  private readonly blockAge = this.metrics.gauge("block_age_seconds", "Age of the latest final block");
  private readonly idleInterval = this.metrics.gauge(
    "idle_interval_seconds",
    "Time between the blocks of an idle chain",
  );
  private readonly quorumMargin = this.metrics.gauge("quorum_margin", "Voting validators minus the quorum");
  private readonly voting = this.metrics.gauge(
    "validator_voting",
    "1 if the validator takes part in consensus",
    VALIDATOR_LABELS,
  );
  private readonly missedVotes = this.metrics.counter(
    "validator_missed_votes_total",
    "Final blocks for which the validator's vote did not arrive",
    VALIDATOR_LABELS,
  );
  private readonly doubleSigns = this.metrics.gauge(
    "double_sign_timestamp_seconds",
    "Time at which this node obtained proof that the validator signed conflicting batches",
    VALIDATOR_LABELS,
  );
  private readonly uncertainty = this.metrics.gauge("clock_uncertainty_seconds", "Error bound from chrony");
  private readonly clockFault = this.metrics.gauge("clock_fault", "1 if the validators contradict the clock");
  private readonly futureLanes = this.metrics.gauge(
    "future_lanes",
    "Validators whose lanes are in the future",
  );
  private readonly stateFetched = this.metrics.gauge("state_fetched_ratio", "State sync progress, 0 to 1");
  private readonly peers = this.metrics.gauge("peers", "Connected peers");
  private readonly gossipPeers = this.metrics.gauge("gossip_peers", "Connected followers that gossip");
  private readonly gossipMessages = this.metrics.counter(
    "gossip_messages_total",
    "Gossip messages received, without duplicates",
    ["topic", "result"],
  );
  private readonly outbox = this.metrics.gauge("outbox_transactions", "Transactions in a follower's outbox");
  private readonly halted = this.metrics.gauge("halted", "1 if the node has halted");
  private readonly signerUnavailable = this.metrics.gauge(
    "signer_unavailable",
    "1 while the node waits for its signer",
  );
  private readonly damagedReads = this.metrics.counter("damaged_reads_total", "Reads of damaged stored data");
  private readonly faultyRuns = this.metrics.counter(
    "handler_faults_total",
    "Operations and timers that hit a bug",
  );
  private readonly parkedTimers = this.metrics.gauge(
    "parked_timers",
    "Timers that wait for a retry or a refund",
  );
  private readonly deadlinesToMove = this.metrics.gauge(
    "deadlines_to_move",
    "Deadlines to extend before transactions resume",
  );
  private readonly upgradeRequired = this.metrics.gauge(
    "upgrade_required",
    "1 if this node cannot run the scheduled upgrade",
  );
  private readonly upgradeReady = this.metrics.gauge(
    "upgrade_ready",
    "1 if the validator is ready for the scheduled upgrade",
    VALIDATOR_LABELS,
  );
  private readonly ledgerVersion = this.metrics.gauge("ledger_version", "Ledger version by stage", ["stage"]);
  private readonly upgradeTime = this.metrics.gauge(
    "upgrade_timestamp_seconds",
    "Time of the scheduled upgrade",
  );
  private readonly cpu = this.metrics.counter("cpu_seconds_total", "CPU time of all threads");
  private readonly sent = new Map<string, number>();

  constructor() {
    for (const gauge of [this.uncertainty, this.stateFetched, this.upgradeTime]) gauge.remove();
    const delay = monitorEventLoopDelay({ resolution: DELAY_SAMPLE_MS });
    delay.enable();
    this.metrics.sampledGauge(
      "event_loop_delay_seconds",
      "Event loop delay, p99 since the last scrape",
      () => {
        // The monitor records the time between samples, which includes the sampling interval.
        const nanos = delay.count === 0 ? 0 : delay.percentile(99) - DELAY_SAMPLE_MS * NANOS_PER_MS;
        delay.reset();
        return Math.max(0, nanos) / NANOS_PER_SECOND;
      },
    );
    this.metrics.sampledGauge("resident_memory_bytes", "Resident memory", () => process.memoryUsage.rss());
    this.metrics.sampledGauge("cpu_cores", "Cores that the process may use", availableParallelism);
    this.metrics.sampledCounter("thread_busy_seconds_total", "Time in which a thread had work", busySeconds);
    this.metrics.sampledCounter("replica_events_total", "Consensus events", () => this.events);
    this.metrics.sampledCounter("messages_sent_total", "Messages sent, one per recipient", () => this.sent);
    this.metrics.sampledCounter("work_total", "Signatures, synced writes and thread messages", workTotals);
  }

  /** Prometheus computes no increase for the first sample of a series, so it would miss the first of each event. */
  startAtZero(faults: readonly string[], topics: readonly string[]): void {
    // The other codes are too many to list, and a faulty peer repeats them.
    this.rejections.inc({ code: "BAD_SIGNATURE" }, 0);
    this.events.set("viewChange", 0);

    for (const fault of faults) {
      this.faults.inc({ fault }, 0);
      this.bans.inc({ reason: fault }, 0);
    }
    for (const topic of topics) {
      for (const result of GOSSIP_RESULTS) this.gossipMessages.inc({ topic, result }, 0);
    }
  }

  messagesSent(kind: string, count: number): void {
    this.sent.set(kind, (this.sent.get(kind) ?? 0) + count);
  }

  stateFetchProgress(ratio: number): void {
    this.stateFetched.set(ratio);
  }

  replicaEvent(event: ReplicaEvent): void {
    this.events.set(event.kind, (this.events.get(event.kind) ?? 0) + 1);
    if (event.kind === "prepared") this.stages.prepared(event.height);
  }

  /** S-5: only the lane of a validator or a joiner can be proven faulty, which bounds the labels. */
  doubleSigned(labels: ReturnType<LabelsOf>): void {
    this.doubleSigns.setToCurrentTime(labels);
  }

  signerLost(): void {
    this.signerUnavailable.set(1);
  }

  damagedRead(): void {
    this.damagedReads.inc();
  }

  handlerFaults(count: number): void {
    this.faultyRuns.inc(count);
  }

  updateTimers(parked: number, toMove: number): void {
    this.parkedTimers.set(parked);
    this.deadlinesToMove.set(toMove);
  }

  messageRejected(code: string): void {
    this.rejections.inc({ code });
  }

  updateLiveness(sample: LivenessSample, idleInterval: bigint, labelsOf: LabelsOf): void {
    this.blockAge.set(sample.blockAgeSeconds);
    this.idleInterval.set(Number(idleInterval) / NANOS_PER_SECOND);
    this.clockFault.set(Number(sample.isClockWrong));
    setOrRemove(this.quorumMargin, sample.quorumMargin);
    this.voting.reset();
    this.missedVotes.reset();
    for (const { key, absence, missedVotes } of sample.validators) {
      this.voting.set(labelsOf(key), Number(absence === undefined));
      if (missedVotes !== undefined) this.missedVotes.inc(labelsOf(key), missedVotes);
    }
  }

  updateClocks(sample: ClockSample, labelsOf: LabelsOf): void {
    this.times.set({ clock: "node" }, Number(sample.time) / NANOS_PER_SECOND);
    this.times.set({ clock: "system" }, (Date.now() * NANOS_PER_MS) / NANOS_PER_SECOND);
    const { uncertainty, lanes, futureLanes } = sample;
    this.futureLanes.set(futureLanes);
    this.offsets.reset();
    for (const { key, offset } of lanes) this.offsets.set(labelsOf(key), offset / NANOS_PER_SECOND);
    setOrRemove(this.uncertainty, uncertainty && uncertainty / NANOS_PER_SECOND);
  }

  updateStatus(status: StatusSample, earliestHeight: Height): void {
    this.peers.set(status.peers);
    this.halted.set(status.halted === undefined ? 0 : 1);
    this.heights.set({ stage: "earliest" }, earliestHeight);
    this.heights.set({ stage: "final" }, status.finalHeight);
    if (status.networkHeight === undefined) this.heights.remove({ stage: "network" });
    else this.heights.set({ stage: "network" }, status.networkHeight);
  }

  updateVersions(view: StateView, canRun: (upgrade: Upgrade) => boolean, labelsOf: LabelsOf): void {
    const { active, scheduled } = versionsOf(view);
    this.ledgerVersion.reset();
    this.ledgerVersion.set({ stage: "active" }, active);
    this.ledgerVersion.set({ stage: "supported" }, supportedVersion());
    setOrRemove(this.upgradeTime, scheduled && Number(scheduled.time / SECOND));
    this.upgradeRequired.set(scheduled === undefined || canRun(scheduled.upgrade) ? 0 : 1);
    this.upgradeReady.reset();
    if (scheduled === undefined) return;
    const { upgrade, ready } = scheduled;
    if (upgrade.kind === "ledger") this.ledgerVersion.set({ stage: "scheduled" }, upgrade.version);
    for (const { key } of votersOf(view)) {
      this.upgradeReady.set(labelsOf(key), ready.some((it) => equalBytes(it, key)) ? 1 : 0);
    }
  }

  updateGossip(peers: number, outboxSize: number): void {
    this.gossipPeers.set(peers);
    this.outbox.set(outboxSize);
  }

  gossipMessage(topic: string, result: (typeof GOSSIP_RESULTS)[number]): void {
    this.gossipMessages.inc({ topic, result });
  }

  peerFault(fault: string): void {
    this.faults.inc({ fault });
  }

  /** `reason` is set when a ban starts and omitted when one ends. */
  bansChanged(activeBans: number, reason?: string): void {
    if (reason !== undefined) this.bans.inc({ reason });
    this.bannedPeers.set(activeBans);
  }

  delivered(block: DeliveredBlock): void {
    this.transactions.inc(block.transactions.length);
    this.heights.set({ stage: "delivered" }, block.height);
    this.stages.delivered(block);
  }

  executed(height: Height, writeMs: number): void {
    this.heights.set({ stage: "executed" }, height);
    this.stages.executed(height, writeMs);
  }

  final(height: Height): void {
    this.heights.set({ stage: "final" }, height);
    this.stages.announced(height);
  }

  toText(): Promise<string> {
    const { user, system } = process.cpuUsage();
    // A counter cannot be set directly.
    this.cpu.reset();
    this.cpu.inc((user + system) / MICROS_PER_SECOND);
    return this.metrics.toText();
  }
}

/** An unknown value is omitted instead of being reported as 0. */
function setOrRemove(gauge: Gauge<never>, value: number | undefined): void {
  if (value === undefined) gauge.remove();
  else gauge.set(value);
}
