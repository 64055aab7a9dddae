/** Whether the chain advances, and which validators take part, as far as this node can see. Consensus never uses it. */

import { Committee, type Message, type Params, type PeerKey } from "@touchmark/consensus";
import { bytesToHex, bytesToKey, Epoch, equalBytes, must, type Nanos, SECOND } from "@touchmark/core";
import { participants, SINGLETON_KEY, type StateView, validatorSet, validators } from "@touchmark/engine";
import type { ClockMonitor } from "../clock/clock-monitor.ts";
import { toValidatorKeys } from "../execution/chain-genesis.ts";
import { IDLE_MARGIN } from "../gossip/network-height.ts";
import { unlessDamaged } from "../storage/damage-reports.ts";

/** Durations are counted in ticks, so neither a wrong clock nor a pause of this process affects them. */
const TICK_MS = 1_000;
/** How long after a block is final a vote for it may still arrive. */
const VOTE_GRACE_TICKS = 5;
/** Every 3 s, a validator pings the other validators, and answers the ping of a follower. */
const SILENCE_TICKS_MAX = 10;
/** A vote counts at most this far ahead, so that one false vote cannot cover all future blocks. */
const HEIGHTS_AHEAD_MAX = 8;
const KEY_DIGITS = 8;
/** An operator chooses its own name, which must not add a line to a probe's response or to an alert. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

type Absence = "disconnected" | "silent" | "wrong clock" | "behind" | "missing votes";

interface NamedValidator {
  readonly key: PeerKey;
  /** The name of the participant that operates it. */
  readonly name: string;
}

interface ValidatorLiveness extends NamedValidator {
  /** Why the chain cannot rely on it. Undefined if it votes. */
  readonly absence: Absence | undefined;
  /** Undefined on a follower, which receives no votes. */
  readonly missedVotes: number | undefined;
}

export interface Liveness {
  readonly blockAgeSeconds: number;
  readonly isStalled: boolean;
  readonly isClockWrong: boolean;
  /** True if this node had caught up, and its peers cannot confirm that now because the chain has stopped. */
  readonly isWaitingForChain: boolean;
  /** How many more validators can fail. Undefined on a halted node, and on a follower that reaches no quorum. */
  readonly quorumMargin: number | undefined;
  /** Empty if `quorumMargin` is undefined. */
  readonly validators: readonly ValidatorLiveness[];
}

export interface NodeSample {
  readonly finalHeight: number;
  readonly networkHeight: number | undefined;
  readonly peers: readonly PeerKey[];
  /** "starting" lasts until the signing check (N-64) has passed. */
  readonly replica: "starting" | "running" | "stopped";
  readonly params: Pick<Params, "idleInterval" | "window">;
}

interface LivenessOptions {
  readonly key: PeerKey;
  readonly clocks: Pick<ClockMonitor, "networkTime" | "isUnusable" | "fault">;
  sample(): NodeSample;
  validators(): readonly NamedValidator[];
  horizonOf(height: number): Nanos | undefined;
}

interface Tracked extends NamedValidator {
  /** The height of its latest FINAL vote. */
  voted: number;
  /** The final height in its latest ping. */
  reported: number;
  /** It was away up to this height. On an idle chain it could not otherwise count again before the next block. */
  excused: number;
  /** Its votes up to this height should have arrived, and are counted. */
  due: number;
  missedVotes: number;
  /** The tick of its latest message on the current connection. */
  activeAt: number;
}

/** This node's final height and the height of its latest FINAL vote, at one tick. */
interface OwnHeights {
  readonly final: number;
  readonly voted: number;
}

/**
 * N-1001: counts as missed each height up to `due` that is above the validator's latest vote. `validator.due`
 * never decreases, so no height is counted twice.
 */
function countMissedVotes(validator: Tracked, due: number): void {
  const accountedFor = Math.max(validator.due, validator.voted);
  validator.missedVotes += Math.max(0, due - accountedFor);
  validator.due = Math.max(validator.due, due);
}

export function namedValidators(view: StateView): readonly NamedValidator[] {
  return toValidatorKeys(view.get(validatorSet, SINGLETON_KEY)?.current ?? []).map((key) => {
    const record = view.get(validators, key);
    return { key, name: (record && view.get(participants, record.participant)?.name) ?? "" };
  });
}

export function shortKey(key: Uint8Array): string {
  return bytesToHex(key).slice(0, KEY_DIGITS);
}

/** One line for each validator that does not vote, such as "Acme (1f2e3d4c): silent". */
export function describeAbsences(liveness: Liveness): readonly string[] {
  return liveness.validators.flatMap(({ key, name, absence }) =>
    absence ? `${name} (${shortKey(key)}): ${absence}` : [],
  );
}

export function describeStall({ isStalled, blockAgeSeconds }: Liveness): string | undefined {
  return isStalled ? `the latest block is ${Math.floor(blockAgeSeconds)} s old` : undefined;
}

/**
 * N-1000 to N-1002: tracks the age of the latest block and each validator's votes. Messages only update a
 * validator's record, a tick every second counts the votes that are overdue, and `report` derives the rest.
 */
export class LivenessMonitor {
  private readonly options: LivenessOptions;
  private timer: NodeJS.Timeout | undefined;
  private tracked = new Map<string, Tracked>();
  /** C-2: the horizon needs all but f lanes. With three or six validators, that is more than a quorum of votes. */
  private required = 0;
  private ticks = 0;
  private ticksWithPeers = 0;
  private hasKnownNetworkHeight = false;
  /** Whether this node was level with the network when it last knew the network's height. */
  private wasCaughtUp = false;
  private finalHeight = 0;
  private head: { readonly horizon: Nanos; readonly tick: number } | undefined;
  /** This node's heights at the ticks that are still within the grace period, oldest first. */
  private readonly recent: OwnHeights[] = [];

  constructor(options: LivenessOptions) {
    this.options = options;
  }

  start(): void {
    this.tick();
    this.timer = setInterval(() => this.tick(), TICK_MS).unref();
  }

  close(): void {
    clearInterval(this.timer);
  }

  /**
   * N-1001: a certificate holds only the fastest quorum, so votes are recorded as they arrive. Late votes are never
   * verified (M-4), but the connection is authenticated, so a validator can misreport only itself.
   */
  record(from: PeerKey, message: Message): void {
    if (message.kind !== "final" && message.kind !== "ping" && message.kind !== "pong") return;
    const validator = this.tracked.get(bytesToKey(from));
    if (validator === undefined) return;

    validator.activeAt = this.ticks;
    if (message.kind === "ping") validator.reported = message.height;
    if (message.kind === "final") {
      validator.voted = Math.max(
        validator.voted,
        Math.min(message.height, this.finalHeight + HEIGHTS_AHEAD_MAX),
      );
    }
  }

  final(height: number): void {
    this.finalHeight = Math.max(this.finalHeight, height);
  }

  peerDown(key: PeerKey): void {
    const validator = this.tracked.get(bytesToKey(key));
    if (validator !== undefined) validator.activeAt = Number.NEGATIVE_INFINITY;
  }

  /** Samples the node, rereads the validator set and, on a validator, counts the votes that have become overdue. */
  private tick(): void {
    const { finalHeight, networkHeight, peers, params } = this.options.sample();
    if (networkHeight !== undefined) this.wasCaughtUp = finalHeight + params.window >= networkHeight;
    this.ticks++;
    this.ticksWithPeers = peers.length === 0 ? 0 : this.ticksWithPeers + 1;

    this.final(finalHeight);
    unlessDamaged(() => this.readChain());

    // A follower receives no votes, so it has none to count.
    const { own } = this;
    if (own === undefined) return;

    // This node was away for every block up to the first network height that it learns.
    if (!this.hasKnownNetworkHeight) own.excused = Math.max(finalHeight, networkHeight ?? 0);
    this.hasKnownNetworkHeight ||= networkHeight !== undefined;

    const overdue = this.advanceGracePeriod({ final: finalHeight, voted: own.voted });
    for (const validator of this.tracked.values()) {
      if (validator === own) {
        countMissedVotes(own, overdue.final);
        continue;
      }

      // This node cannot know who voted for the blocks that it only downloaded.
      countMissedVotes(validator, Math.min(overdue.final, overdue.voted));
      if (this.isSilent(validator)) validator.excused = finalHeight;
    }
  }

  /** Records this tick's heights, and returns those of `VOTE_GRACE_TICKS` ticks ago, or zeros before then. */
  private advanceGracePeriod(current: OwnHeights): OwnHeights {
    this.recent.push(current);
    if (this.recent.length <= VOTE_GRACE_TICKS) return { final: 0, voted: 0 };
    return must(this.recent.shift(), "the heights of the oldest tick");
  }

  /** Rereads the latest block's time and the validator set. A new validator owes no votes for earlier blocks. */
  private readChain(): void {
    const { finalHeight, options } = this;
    const horizon = options.horizonOf(finalHeight);
    if (horizon !== undefined && horizon !== this.head?.horizon) this.head = { horizon, tick: this.ticks };

    const current = options.validators();
    const initial = {
      voted: 0,
      reported: 0,
      excused: finalHeight,
      due: finalHeight,
      missedVotes: 0,
      activeAt: Number.NEGATIVE_INFINITY,
    };
    this.tracked = new Map(
      current.map(({ key, name }) => [
        bytesToKey(key),
        { ...initial, ...this.tracked.get(bytesToKey(key)), key, name: name.replace(UNPRINTABLE, " ") },
      ]),
    );

    if (current.length === 0) return;
    const keys = current.map((it) => it.key);
    const { n, f } = new Committee(Epoch.of(0), keys);
    this.required = n - f;
  }

  nameOf(key: Uint8Array): string {
    return this.tracked.get(bytesToKey(key))?.name ?? "";
  }

  get report(): Liveness {
    const sample = this.options.sample();
    const connected = new Set(sample.peers.map(bytesToKey));
    const isStopped = sample.replica === "stopped";
    const isFollower = this.own === undefined;

    const items = [...this.tracked].map(([id, validator]) => {
      const { key, name } = validator;
      const absence = equalBytes(key, this.options.key)
        ? this.ownAbsence(validator, sample)
        : this.absenceOf(validator, connected.has(id), sample);
      return { key, name, missedVotes: isFollower ? undefined : validator.missedVotes, absence };
    });

    const margin = items.filter((it) => it.absence === undefined).length - this.required;
    // A follower need not connect to the validators, so too few connections do not show a lost quorum.
    const isKnown = items.length > 0 && !isStopped && !(isFollower && margin < 0);

    const { blockAgeSeconds } = this;
    const isStalled = blockAgeSeconds > Number((sample.params.idleInterval + IDLE_MARGIN) / SECOND);
    const hasChainStopped = !isStopped && (isFollower ? isStalled : margin < 0);

    return {
      blockAgeSeconds,
      isStalled,
      isClockWrong: this.options.clocks.fault?.isWrong === true,
      isWaitingForChain: this.wasCaughtUp && hasChainStopped && this.ticksWithPeers > SILENCE_TICKS_MAX,
      quorumMargin: isKnown ? margin : undefined,
      validators: isKnown ? items : [],
    };
  }

  /** N-1000: the block's certified time survives a restart. The ticks cover a clock that is behind. */
  private get blockAgeSeconds(): number {
    const { head } = this;
    const byClock =
      head === undefined ? 0 : Number(this.options.clocks.networkTime - head.horizon) / Number(SECOND);
    return Math.max(byClock, ((this.ticks - (head?.tick ?? 0)) * TICK_MS) / 1_000);
  }

  private get own(): Tracked | undefined {
    return this.tracked.get(bytesToKey(this.options.key));
  }

  private isSilent({ activeAt }: Tracked): boolean {
    return this.ticks - activeAt > SILENCE_TICKS_MAX;
  }

  private ownAbsence(
    own: Tracked,
    { replica, finalHeight, networkHeight = 0, params }: NodeSample,
  ): Absence | undefined {
    if (replica !== "running") return "silent";
    if (this.options.clocks.isUnusable(own.key)) return "wrong clock";
    if (finalHeight + params.window < networkHeight) return "behind";
    return Math.max(own.voted, own.excused) < own.due ? "missing votes" : undefined;
  }

  /** N-1002: why another validator does not count as voting, or undefined if it does. */
  private absenceOf(validator: Tracked, isConnected: boolean, { replica }: NodeSample): Absence | undefined {
    const { key, voted, reported, excused, due } = validator;
    if (!isConnected) return "disconnected";
    // Until its replica runs, this node reads no messages.
    if (replica !== "running") return undefined;
    if (this.isSilent(validator)) return "silent";
    if (this.options.clocks.isUnusable(key)) return "wrong clock";
    if (voted >= due || this.own === undefined) return undefined;
    if (reported < due) return "behind";
    return excused < due ? "missing votes" : undefined;
  }
}
