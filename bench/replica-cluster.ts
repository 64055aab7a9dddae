import {
  defaultParams,
  type Effect,
  type Input,
  isValidatorKey,
  type Message,
  ownMessage,
  Replica,
  type ReplicaConfig,
  type ValidatorKey,
} from "@touchmark/consensus";
import { assert, compareBytes, Height, must, Nanos, type Prng, toDigest, toTxid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { executedOf } from "@touchmark/simulator";

/**
 * Replicas without signatures, network or disk. Time goes in steps of a millisecond, which is also what a message takes.
 * Signatures are 64 bytes that nobody looks at; digests are real.
 */
const GENESIS = 1_790_000_000_000_000_000n;
const STEP = 1_000_000n;
const VALID_FOR = 60_000_000_000n;
const TRANSACTION_BYTES = 300;
const SIGNATURE = new Uint8Array(64).fill(7);
const NS_PER_MS = 1e6;

/** An input, as soon as its time is known. */
type Pending = (now: Nanos) => Input;

export interface Seat {
  readonly key: ValidatorKey;
  readonly config: ReplicaConfig;
  readonly replica: Replica;
  wakeAt: bigint | undefined;
  /** Until then its core has something else to do, and what comes waits. */
  busyUntil: bigint;
  inbox: Pending[];
}

export interface Handled {
  readonly seat: Seat;
  readonly input: Input;
  readonly effects: readonly Effect[];
  /** What the replica itself took. */
  readonly nanos: number;
}

/** Sees all that is done. It says how many nanoseconds of the validator's core that takes. */
export type Watch = (handled: Handled) => number;

function createConfigs(
  prng: Prng,
  validators: number,
): readonly { key: ValidatorKey; config: ReplicaConfig }[] {
  const keys = Array.from({ length: validators }, () => prng.bytes(32)).filter(isValidatorKey);
  keys.sort(compareBytes);
  const chain = { chainId: "bench", hasher: nativeHasher };
  const [digest, stateRoot] = [toDigest(prng.bytes(32)), toDigest(prng.bytes(32))];
  const genesis = { digest, time: Nanos.of(GENESIS), stateRoot, validators: keys };
  const params = defaultParams(validators);
  return keys.map((key) => {
    const signer = { algorithm: "ed25519" as const, publicKey: key, sign: () => SIGNATURE };
    return { key, config: { chain, params, genesis, signer } };
  });
}

export class ReplicaCluster {
  readonly seats: readonly Seat[];
  private readonly prng: Prng;
  private readonly watch: Watch;
  private now: bigint = GENESIS;
  private refs = 0;

  constructor(prng: Prng, validators: number, watch: Watch) {
    this.prng = prng;
    this.watch = watch;
    const admission = { accepts: () => true };
    const recovered = { records: [], stateHeight: Height.of(0), admission, observeOnly: false };
    const start: Pending = (now) => ({ now, kind: "start", recovered });
    this.seats = createConfigs(prng, validators).map((it) => {
      return {
        ...it,
        replica: new Replica(it.config),
        wakeAt: undefined,
        busyUntil: GENESIS,
        inbox: [start],
      };
    });
  }

  /** The next millisecond, in which so many transactions arrive at every validator. */
  step(arriving: number): void {
    this.now += STEP;
    const due = this.seats.map((seat) => seat.inbox.splice(0));
    for (let i = 0; i < arriving; i++) this.arrive(due);
    this.seats.forEach((seat, at) => {
      const inputs = must(due[at], "a validator's inputs");
      const isFree = (): boolean => seat.busyUntil < this.now + STEP;
      let done = 0;
      for (; done < inputs.length && isFree(); done++) this.give(seat, must(inputs[done], "an input"));
      seat.inbox.unshift(...inputs.slice(done));
      if (seat.wakeAt !== undefined && seat.wakeAt <= this.now && isFree()) {
        seat.wakeAt = undefined;
        this.give(seat, (now) => ({ now, kind: "tick" }));
      }
    });
  }

  /** A transaction is whole, and checked, everywhere within one step. */
  private arrive(due: readonly Pending[][]): void {
    const txid = toTxid(this.prng.bytes(32));
    const validUntil = Nanos.of(this.now + VALID_FOR);
    const transaction = { txid, sender: this.prng.bytes(4), validUntil, bytes: TRANSACTION_BYTES };
    for (const inputs of due) {
      this.refs += 1;
      const ref = this.refs;
      inputs.push(
        (now) => ({ now, kind: "arrived", refs: [ref] }),
        (now) => ({ now, kind: "checked", contents: [{ ref, transaction }] }),
      );
    }
  }

  private give(seat: Seat, pending: Pending): void {
    const input = pending(Nanos.of(this.now));
    const startedAt = performance.now();
    const effects = seat.replica.step(input);
    const nanos = (performance.now() - startedAt) * NS_PER_MS;
    const takes = BigInt(Math.round(this.watch({ seat, input, effects, nanos })));
    seat.busyUntil = (seat.busyUntil > this.now ? seat.busyUntil : this.now) + takes;
    for (const effect of effects) this.perform(seat, effect);
  }

  private perform(seat: Seat, effect: Effect): void {
    if (effect.kind === "broadcast") for (const to of this.seats) this.post(seat, to, effect.message);
    else if (effect.kind === "send") {
      for (const to of this.seats) if (to.key === effect.to) this.post(seat, to, effect.message);
    } else if (effect.kind === "wake") seat.wakeAt = effect.at;
    else if (effect.kind === "deliver") {
      const executed = executedOf(effect.block);
      seat.inbox.push((now) => ({ now, kind: "executed", executed }));
    } else
      assert(effect.kind !== "halt" && effect.kind !== "fetch", "nothing is missing and nobody is wrong");
  }

  private post(from: Seat, to: Seat, message: Message): void {
    to.inbox.push((now) => ({ now, kind: "message", from: from.key, message: ownMessage(message) }));
  }
}
