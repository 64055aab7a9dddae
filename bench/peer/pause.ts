/** Measures how long a system finalizes no transfer after a fault. Every system gets the same faults. */
import type { Driver } from "../net/method.ts";
import { until } from "../until.ts";
import { SteadyStream } from "./steady-stream.ts";

/** CometBFT's proposer changes with every block, so each validator leads within this time. */
const ROTATION_MS_MAX = 3_000;
const LEADER_POLL_MS = 5;
const LEADER_ATTEMPTS_MAX = 5;
/** One rotation reaches the killed proposer, and CometBFT reports the failed round a block later. */
const ROTATIONS_MAX = 2;

export interface PauseTimes {
  /** The load before the fault. */
  readonly warmUpMs: number;
  /** The load after the first recovery, which shows whether the chain pauses again. */
  readonly observeMs: number;
  /** A chain that needs longer to finalize its backlog fails the benchmark. */
  readonly waitMsMax: number;
  /** Successive runs take turns, because the length decides when TCP next retransmits after the partition. */
  readonly partitionsMs: readonly number[];
}

export const FULL_TIMES: PauseTimes = {
  warmUpMs: 4_000,
  observeMs: 2_000,
  waitMsMax: 120_000,
  partitionsMs: [10_000, 15_000, 5_000],
};
export const TINY_TIMES: PauseTimes = { ...FULL_TIMES, warmUpMs: 100, observeMs: 100, partitionsMs: [1_000] };

/** Validators are identified by their index. */
export interface FaultTarget {
  readonly driver: Driver;
  readonly p2pPorts: readonly number[];
  /** The current leader or proposer. */
  readLeader(): Promise<number>;
  /** Sends SIGKILL, and resolves when the process has exited. */
  kill(node: number): Promise<void>;
  /** The view changes or failed rounds so far. */
  viewChanges(): Promise<number>;
}

/** Ends a partition. Resolves to whether the partition dropped a packet. */
export type Heal = () => Promise<boolean>;

/** Injects a fault, and waits until the backlog is final. Returns the time from which pauses count. */
type Fault = (stream: SteadyStream) => Promise<number>;

async function measurePause(target: FaultTarget, times: PauseTimes, fault: Fault): Promise<number> {
  const stream = new SteadyStream(target.driver, [...target.p2pPorts.keys()], times.waitMsMax);
  try {
    await until(performance.now() + times.warmUpMs);
    await stream.untilCaughtUp();

    const from = await fault(stream);
    await until(performance.now() + times.observeMs);

    stream.stop();
    await stream.untilCaughtUp();
    return stream.longestPauseAfter(from);
  } finally {
    stream.stop();
  }
}

async function leadsSoon(target: FaultTarget, node: number): Promise<boolean> {
  const deadline = performance.now() + ROTATION_MS_MAX;
  while (performance.now() < deadline) {
    if ((await target.readLeader()) === node) return true;
    await until(performance.now() + LEADER_POLL_MS);
  }
  return false;
}

/** Returns a validator that leads now, and on which no client waits. A client's failover is not measured. */
async function drainLeader(target: FaultTarget, stream: SteadyStream): Promise<number> {
  for (let attempt = 0; attempt < LEADER_ATTEMPTS_MAX; attempt++) {
    const leader = await target.readLeader();
    stream.receivers = [...target.p2pPorts.keys()].filter((it) => it !== leader);
    await stream.untilCaughtUp();

    if (await leadsSoon(target, leader)) return leader;
  }
  throw new Error(`The leader changed ${LEADER_ATTEMPTS_MAX} times before the kill. Use an idle host.`);
}

/** A proposer that dies just after its proposal is missed only at its next turn. */
async function untilLeaderFails(
  target: FaultTarget,
  stream: SteadyStream,
  changesBefore: number,
): Promise<void> {
  const blocksMax = ROTATIONS_MAX * target.p2pPorts.length;
  for (let block = 0; block < blocksMax; block++) {
    await stream.untilCaughtUp();
    if ((await target.viewChanges()) > changesBefore) return;
  }
  throw new Error("No view or round failed after the kill, so the killed validator was not the leader.");
}

/** Returns the longest pause in milliseconds after the kill. The leader stays down. */
export function pauseAfterKill(target: FaultTarget, times: PauseTimes): Promise<number> {
  return measurePause(target, times, async (stream) => {
    const changesBefore = await target.viewChanges();
    const leader = await drainLeader(target, stream);

    const killedAt = performance.now();
    await target.kill(leader);
    await untilLeaderFails(target, stream, changesBefore);
    return killedAt;
  });
}

/** Returns the longest pause in milliseconds after the partition has healed. */
export function pauseAfterPartition(
  target: FaultTarget,
  times: PauseTimes,
  partition: { readonly ms: number; start(ports: readonly number[]): Promise<Heal> },
): Promise<number> {
  return measurePause(target, times, async (stream) => {
    const heal = await partition.start(target.p2pPorts);
    const startedAt = performance.now();
    await until(startedAt + partition.ms);

    const healedAt = performance.now();
    const hasDropped = await heal();
    if (!hasDropped) throw new Error("The partition dropped no packet between the validators.");

    const completed = stream.countCompleted(startedAt, healedAt);
    if (completed > 0)
      throw new Error(`${completed} transfers became final during the partition, so it left a quorum.`);

    await stream.untilCaughtUp();
    return healedAt;
  });
}
