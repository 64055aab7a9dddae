/**
 * Byzantine replicas that try to reverse the order of a *pair*: two transactions submitted shortly after one
 * another, called the first and the second.
 */
import type {
  CheckedBody,
  Effect,
  Input,
  LaneBatch,
  ReplicaConfig,
  StateMachine,
  ValidatorKey,
} from "@touchmark/consensus";
import { bytesToKey, MILLISECOND, Nanos } from "@touchmark/core";
import { type LaneOwner, LaneRewriter } from "../adversaries/lane-rewriter.ts";
import type { Pair, PairTracker } from "./pairs.ts";

type AnyReplica = StateMachine<Input, Effect>;

/** How long Touchmark's leader holds a batch back. The validators allow 250 ms (V-2). */
const HOLD = 150n * MILLISECOND;

function isMember(keys: readonly ValidatorKey[], config: ReplicaConfig): boolean {
  const own = bytesToKey(config.signer.publicKey);
  return keys.some((key) => bytesToKey(key) === own);
}

/** The attack on a protocol with lanes. The first of the colluders is the leader. */
export function createUnfairReplica(
  replica: AnyReplica,
  config: ReplicaConfig,
  colluders: readonly ValidatorKey[],
  pairTracker: PairTracker,
): StateMachine<Input, Effect> {
  const { validators } = config.genesis;
  const key = colluders.find((it) => isMember([it], config));
  if (key === undefined) return replica;
  const lane = createUnfairLane({ ...config, key }, pairTracker);
  const leads = isMember(colluders.slice(0, 1), config);
  const inner = leads ? new UnfairLeader(replica, key, validators, colluders, pairTracker) : replica;
  return { step: (input) => lane.intercept(inner.step(input)) };
}

/**
 * The attack on a protocol whose leader orders by arrival. Each of the colluders hides the first
 * transaction of a pair from its replica, until it can present the second one before it.
 */
export function createReorderingReplica(
  replica: AnyReplica,
  config: ReplicaConfig,
  colluders: readonly ValidatorKey[],
  pairTracker: PairTracker,
): AnyReplica {
  if (!isMember(colluders, config)) return replica;

  // Only the view timeout limits this leader, and the block needs the other half.
  const hold = config.params.viewTimeout / 2n;
  const seconds = new Set<string>();
  let held: readonly { readonly body: CheckedBody; readonly key: string; readonly until: bigint }[] = [];
  const awaitsSecond = (key: string) =>
    pairTracker.isFirst(key) && !seconds.has(pairTracker.of(key)?.second ?? "");

  const step: AnyReplica["step"] = (input) => {
    const arrived = (input.kind === "checked" ? input.bodies : []).map((body) => ({
      body,
      key: bytesToKey(body.transaction?.txid ?? new Uint8Array()),
      until: input.now + hold,
    }));
    const favoured = arrived.filter((it) => pairTracker.isSecond(it.key));
    for (const { key } of favoured) seconds.add(key);

    const firsts = [...held, ...arrived.filter((it) => !favoured.includes(it))];
    held = firsts.filter((it) => input.now < it.until && awaitsSecond(it.key));
    const bodies = [...favoured, ...firsts.filter((it) => !held.includes(it))].map((it) => it.body);

    const effects = input.kind === "checked" ? [] : replica.step(input);
    return bodies.length === 0
      ? effects
      : [...effects, ...replica.step({ kind: "checked", now: input.now, bodies })];
  };
  return { step };
}

/**
 * A colluder's lane. It never sights the first transaction of a pair, and sends no batches until the second
 * arrives. The lane's head is then still old, so it can give the second transaction a timestamp below all
 * correct ones (S-1). The same batch moves the head to the present, so the horizon can advance (C-2).
 */
function createUnfairLane(owner: LaneOwner, pairTracker: PairTracker): LaneRewriter {
  return new LaneRewriter(owner, ({ head, sightings }: LaneBatch, prevHead) => {
    const favoured = sightings.filter((it) => pairTracker.isSecond(bytesToKey(it.txid)));
    if (favoured.length === 0) return "swallow";
    const early = favoured.map(({ txid }, at) => ({ txid, timestamp: Nanos.of(prevHead + BigInt(at + 1)) }));
    return { head, sightings: early };
  });
}

type BatchInput = Extract<Input, { readonly kind: "message" }> & { readonly message: { kind: "batch" } };

/** One lane's timestamps for the two transactions of a pair. */
interface PairTimestamps {
  first: Nanos | undefined;
  second: Nanos | undefined;
}

interface BufferedBatch {
  readonly input: BatchInput;
  readonly batch: LaneBatch;
  readonly lane: string;
}

function isBatch(input: Input): input is BatchInput {
  return input.kind === "message" && input.message.kind === "batch";
}

/**
 * The strongest reordering attack available to a leader, which can choose only how much of each lane a cut
 * covers. A correct replica proposes all batches it has, so this class wraps such a replica and controls
 * which batches reach it.
 *
 * It buffers batches until every correct lane has sighted both transactions of a pair. Let b be the lowest
 * timestamp that a correct lane gave the second transaction. The f colluders' timestamps are below b, so b
 * becomes that transaction's consensus timestamp (O-1).
 *
 * A cut may leave out f lanes (C-2), so the leader withholds lanes that sighted the first transaction by time
 * b. If at most f such lanes remain in the cut, the order is reversed. The attack fails exactly when all 2f +
 * 1 correct lanes sighted the first transaction by time b, which is the fairness guarantee.
 */
class UnfairLeader implements StateMachine<Input, Effect> {
  private readonly inner: StateMachine<Input, Effect>;
  private readonly self: string;
  private readonly colluders: ReadonlySet<string>;
  private readonly correct: readonly string[];
  private readonly f: number;
  private readonly pairTracker: PairTracker;
  private buffered: BufferedBatch[] = [];
  /** For each lane, the head of the last batch released to the wrapped replica. */
  private readonly releasedHeads = new Map<string, Nanos>();
  private readonly finishedPairs = new Set<Pair>();
  private readonly seen = new Map<Pair, Map<string, PairTimestamps>>();
  /** The pair under attack. Once `decided`, the attack is waiting for the wrapped replica to propose. */
  private target: { readonly pair: Pair; readonly since: Nanos; decided: boolean } | undefined;

  constructor(
    inner: StateMachine<Input, Effect>,
    self: ValidatorKey,
    validators: readonly ValidatorKey[],
    colluders: readonly ValidatorKey[],
    pairTracker: PairTracker,
  ) {
    this.inner = inner;
    this.self = bytesToKey(self);
    this.colluders = new Set(colluders.map(bytesToKey));
    this.correct = validators.map(bytesToKey).filter((key) => !this.colluders.has(key));
    this.f = colluders.length;
    this.pairTracker = pairTracker;
  }

  step(input: Input): readonly Effect[] {
    const effects: Effect[] = [];
    const lane = isBatch(input) ? bytesToKey(input.message.batch.lane) : this.self;
    if (isBatch(input)) this.recordSightings(input.message.batch, lane);
    if (isBatch(input) && lane !== this.self) this.buffered.push({ input, batch: input.message.batch, lane });
    else this.stepInner(input, effects);
    this.advanceAttack(input.now, effects);
    return effects;
  }

  private stepInner(input: Input, effects: Effect[]): void {
    for (const effect of this.inner.step(input)) {
      effects.push(effect);
      const isProposal = effect.kind === "broadcast" && effect.message.kind === "preprepare";
      if (isProposal && this.target?.decided === true) this.endAttack(this.target.pair);
    }
  }

  private recordSightings({ sightings }: LaneBatch, lane: string): void {
    for (const { txid, timestamp } of sightings) {
      const key = bytesToKey(txid);
      const pair = this.pairTracker.of(key);
      if (pair === undefined) continue;
      const lanes = this.seen.get(pair) ?? new Map<string, PairTimestamps>();
      this.seen.set(pair, lanes);
      const seen = lanes.get(lane) ?? { first: undefined, second: undefined };
      lanes.set(lane, seen);
      if (key === pair.first) seen.first = timestamp;
      else seen.second = timestamp;
    }
  }

  private endAttack(pair: Pair): void {
    this.finishedPairs.add(pair);
    this.target = undefined;
  }

  private advanceAttack(now: Nanos, effects: Effect[]): void {
    const pair = this.target?.pair ?? this.openPair();
    if (pair !== undefined) {
      this.target ??= { pair, since: now, decided: false };
      const { target } = this;
      const isOver = now >= target.since + HOLD;
      if (!target.decided && (isOver || this.knowsAll(pair))) {
        target.decided = true;
        this.decide(pair, now, effects);
      } else if (isOver && target.decided) this.endAttack(pair);
    }
    // With no pair left to attack, release all buffered batches.
    if (this.target === undefined && this.openPair() === undefined && !this.isFirstAlone()) {
      this.release(() => true, now, effects);
    }
  }

  private openPair(): Pair | undefined {
    for (const { batch } of this.buffered) {
      for (const { txid } of batch.sightings) {
        const pair = this.pairTracker.of(bytesToKey(txid));
        if (pair !== undefined && !this.finishedPairs.has(pair)) return pair;
      }
    }
    return undefined;
  }

  /** Whether the first transaction of a pair is buffered and the second has not been submitted yet. */
  private isFirstAlone(): boolean {
    return this.buffered.some(({ batch }) =>
      batch.sightings.some((it) => this.pairTracker.isWaitingFor(bytesToKey(it.txid))),
    );
  }

  /** Whether all correct lanes have sighted both transactions, and all colluding lanes the second. */
  private knowsAll(pair: Pair): boolean {
    const lanes = this.seen.get(pair);
    const colludersReady = [...this.colluders].every((lane) => lanes?.get(lane)?.second !== undefined);
    return (
      colludersReady &&
      this.correct.every((lane) => {
        const seen = lanes?.get(lane);
        return seen?.first !== undefined && seen.second !== undefined;
      })
    );
  }

  /**
   * Chooses which lanes to pass on for a pair. `b` is the earliest timestamp that a correct lane gave the
   * second transaction. Up to f other lanes that sighted the first transaction by then are withheld. The
   * attack ends if more than f such early lanes would remain.
   */
  private decide(pair: Pair, now: Nanos, effects: Effect[]): void {
    const lanes = this.seen.get(pair) ?? new Map<string, PairTimestamps>();
    const seconds = this.correct.flatMap((lane) => {
      const timestamp = lanes.get(lane)?.second;
      return timestamp === undefined ? [] : [{ lane, timestamp }];
    });
    const [lowest, ...others] = seconds;
    if (lowest === undefined) {
      this.endAttack(pair);
      return;
    }

    const b = others.reduce((min, it) => (it.timestamp < min.timestamp ? it : min), lowest);
    const early = this.correct.filter((lane) => (lanes.get(lane)?.first ?? b.timestamp + 1n) <= b.timestamp);
    const withheld = new Set(early.filter((lane) => lane !== b.lane).slice(0, this.f));
    if (early.length - withheld.size > this.f) {
      this.endAttack(pair);
      return;
    }

    // Pass on the lane with timestamp b first, so that the next proposal already includes the second
    // transaction.
    this.release(({ lane }) => lane === b.lane && !this.isPast(lane, b.timestamp), now, effects);
    this.release(({ lane }) => !withheld.has(lane) && !this.isPast(lane, b.timestamp), now, effects);
  }

  /** Whether the wrapped replica already has the lane up to this timestamp. */
  private isPast(lane: string, timestamp: Nanos): boolean {
    return (this.releasedHeads.get(lane) ?? 0n) >= timestamp;
  }

  private release(isWanted: (it: BufferedBatch) => boolean, now: Nanos, effects: Effect[]): void {
    const remaining: BufferedBatch[] = [];
    const { buffered } = this;
    this.buffered = [];
    for (const held of buffered) {
      if (!isWanted(held)) {
        remaining.push(held);
        continue;
      }
      this.releasedHeads.set(held.lane, held.batch.head);
      this.stepInner({ ...held.input, now }, effects);
    }
    this.buffered = [...remaining, ...this.buffered];
  }
}
