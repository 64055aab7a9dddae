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
import { executedOf, speculatedOf } from "@touchmark/simulator";

/**
 * Replicas without signatures, network or disk. Time advances in steps of one millisecond, which is also the
 * message delay. Signatures are unchecked constants. Digests are real.
 */
const GENESIS = 1_790_000_000_000_000_000n;
const STEP = 1_000_000n;
const VALID_FOR = 60_000_000_000n;
const TRANSACTION_BYTES = 300;
const SIGNATURE = new Uint8Array(64).fill(7);
const NS_PER_MS = 1e6;

/** An input that still needs its time. */
type Pending = (now: Nanos) => Input;

export interface Validator {
  readonly key: ValidatorKey;
  readonly config: ReplicaConfig;
  readonly replica: Replica;
  wakeAt: bigint | undefined;
  /** Inputs queue until this time, because the validator's core is busy. */
  busyUntil: bigint;
  inbox: Pending[];
}

export interface Step {
  readonly validator: Validator;
  readonly input: Input;
  readonly effects: readonly Effect[];
  /** The time spent in the replica. */
  readonly nanos: number;
}

/** Observes each step and returns the CPU time, in nanoseconds, to charge to the validator. */
export type StepObserver = (handled: Step) => number;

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
  readonly validators: readonly Validator[];
  private readonly prng: Prng;
  private readonly observer: StepObserver;
  private now: bigint = GENESIS;
  private refs = 0;

  constructor(prng: Prng, validators: number, observer: StepObserver) {
    this.prng = prng;
    this.observer = observer;
    const admission = { accepts: () => true };
    const recovered = { records: [], stateHeight: Height.of(0), admission, observeOnly: false };
    const start: Pending = (now) => ({ now, kind: "start", recovered });
    this.validators = createConfigs(prng, validators).map((it) => {
      return {
        ...it,
        replica: new Replica(it.config),
        wakeAt: undefined,
        busyUntil: GENESIS,
        inbox: [start],
      };
    });
  }

  /** Advances one millisecond, in which `arriving` transactions reach every validator. */
  step(arriving: number): void {
    this.now += STEP;
    const due = this.validators.map((validator) => validator.inbox.splice(0));
    for (let i = 0; i < arriving; i++) this.arrive(due);
    this.validators.forEach((validator, at) => {
      const inputs = must(due[at], "a validator's inputs");
      const isFree = (): boolean => validator.busyUntil < this.now + STEP;
      let done = 0;
      for (; done < inputs.length && isFree(); done++)
        this.deliver(validator, must(inputs[done], "an input"));
      validator.inbox.unshift(...inputs.slice(done));
      if (validator.wakeAt !== undefined && validator.wakeAt <= this.now && isFree()) {
        validator.wakeAt = undefined;
        this.deliver(validator, (now) => ({ now, kind: "tick" }));
      }
    });
  }

  /** A transaction arrives and is verified at every validator within one step. */
  private arrive(due: readonly Pending[][]): void {
    const txid = toTxid(this.prng.bytes(32));
    const validUntil = Nanos.of(this.now + VALID_FOR);
    const transaction = { txid, sender: this.prng.bytes(4), validUntil, bytes: TRANSACTION_BYTES };
    for (const inputs of due) {
      this.refs += 1;
      const ref = this.refs;
      inputs.push(
        (now) => ({ now, kind: "arrived", refs: [ref] }),
        (now) => ({ now, kind: "checked", bodies: [{ ref, transaction }] }),
      );
    }
  }

  private deliver(validator: Validator, pending: Pending): void {
    const input = pending(Nanos.of(this.now));
    const startedAt = performance.now();
    const effects = validator.replica.step(input);
    const nanos = (performance.now() - startedAt) * NS_PER_MS;
    const cost = BigInt(Math.round(this.observer({ validator, input, effects, nanos })));
    validator.busyUntil = (validator.busyUntil > this.now ? validator.busyUntil : this.now) + cost;
    for (const effect of effects) this.perform(validator, effect);
  }

  private perform(validator: Validator, effect: Effect): void {
    if (effect.kind === "broadcast")
      for (const to of this.validators) this.post(validator, to, effect.message);
    else if (effect.kind === "send") {
      for (const to of this.validators) if (to.key === effect.to) this.post(validator, to, effect.message);
    } else if (effect.kind === "wake") validator.wakeAt = effect.at;
    else if (effect.kind === "deliver") {
      const executed = executedOf(effect.block);
      validator.inbox.push((now) => ({ now, kind: "executed", executed }));
    } else if (effect.kind === "speculate") {
      const result = speculatedOf(effect.block);
      validator.inbox.push((now) => ({ now, kind: "speculated", ...result }));
    } else
      assert(
        effect.kind !== "halt" && effect.kind !== "fetch",
        "no replica halts or lacks a transaction body",
      );
  }

  private post(from: Validator, to: Validator, message: Message): void {
    to.inbox.push((now) => ({ now, kind: "message", from: from.key, message: ownMessage(message) }));
  }
}
