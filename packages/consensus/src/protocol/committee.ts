import { assert, type Brand, bytesToKey, compareBytes, type Epoch, equalBytes, must } from "@touchmark/core";
import { VALIDATORS_MAX } from "./params.ts";

/** A validator's index in its epoch's committee, which is sorted by key. */
export type ValidatorIndex = Brand<number, "ValidatorIndex">;

export type ValidatorKey = Brand<Uint8Array, "ValidatorKey">;

export const VALIDATOR_KEY_BYTES = 32;

export function isValidatorKey(bytes: Uint8Array): bytes is ValidatorKey {
  return bytes.length === VALIDATOR_KEY_BYTES;
}

export function isValidatorIndex(value: number): value is ValidatorIndex {
  return Number.isInteger(value) && value >= 0 && value < VALIDATORS_MAX;
}

function toValidatorIndex(value: number): ValidatorIndex {
  assert(isValidatorIndex(value), `validator index ${value} is out of range`);
  return value;
}

/** Whether the keys are distinct, sorted in ascending order and within the size limit. */
export function isValidatorSet(keys: readonly ValidatorKey[]): boolean {
  if (keys.length < 1 || keys.length > VALIDATORS_MAX) return false;
  return keys.every((key, i) => i === 0 || compareBytes(must(keys[i - 1], "key"), key) < 0);
}

export function isSameSet(a: readonly ValidatorKey[], b: readonly ValidatorKey[]): boolean {
  return a.length === b.length && a.every((key, i) => equalBytes(key, b[i] ?? key));
}

/** The input of an election, which all correct nodes agree on. */
export type Electorate = Pick<Committee, "epoch" | "keys" | "n" | "f">;

/** Nothing checks a fork's types, and sorting the keys in place would change every validator's index. */
export function readOnlyElectorate({ epoch, keys, n, f }: Electorate): Electorate {
  return { epoch, keys: Object.freeze([...keys]), n, f };
}

/**
 * P-20: returns the leader of a view, as an index into `keys`. Views start at 0 in each epoch.
 * - The result must depend only on the arguments.
 * - It must be defined and fast for every view, because a peer can name any view.
 * - Successive views must soon have f + 1 different leaders, or faulty ones could lead forever.
 */
export type Election = (electorate: Electorate, view: number) => number;

export const roundRobin: Election = ({ n }, view) => view % n;

/** The maximum number of Byzantine validators among `n`. */
export function faultsTolerated(n: number): number {
  return Math.floor((n - 1) / 3);
}

/** The validators of one epoch, with the fault and quorum thresholds for their number. */
export class Committee {
  readonly epoch: Epoch;
  readonly keys: readonly ValidatorKey[];
  readonly n: number;
  /** The maximum number of Byzantine validators: ⌊(n − 1) / 3⌋. */
  readonly f: number;
  /** The quorum size: ⌈(n + f + 1) / 2⌉. Any two quorums share f + 1 validators, and so a correct one. */
  readonly quorum: number;
  private readonly indexByKey: ReadonlyMap<string, ValidatorIndex>;
  readonly election: Election;
  /** A replica asks for its view's leader many times in each step, and an election may be costly. */
  private lastElected: { readonly view: number; readonly leader: ValidatorIndex } | undefined;

  /** Certificates do not depend on the leader, so a caller that verifies only those can omit `election`. */
  constructor(epoch: Epoch, keys: readonly ValidatorKey[], election = roundRobin) {
    assert(
      isValidatorSet(keys),
      `a validator set must have 1 to ${VALIDATORS_MAX} distinct keys in ascending order`,
    );
    this.epoch = epoch;
    this.keys = keys;
    this.election = election;
    this.n = keys.length;
    this.f = faultsTolerated(this.n);
    this.quorum = Math.ceil((this.n + this.f + 1) / 2);
    this.indexByKey = new Map(keys.map((key, i) => [bytesToKey(key), toValidatorIndex(i)]));
  }

  get indexes(): readonly ValidatorIndex[] {
    return [...this.indexByKey.values()];
  }

  indexOf(key: Uint8Array): ValidatorIndex | undefined {
    return this.indexByKey.get(bytesToKey(key));
  }

  isIndex(value: number): value is ValidatorIndex {
    return Number.isInteger(value) && value >= 0 && value < this.n;
  }

  keyOf(index: ValidatorIndex): ValidatorKey {
    return must(this.keys[index], "validator");
  }

  /** P-5: the leader changes only with the view. */
  leaderOf(view: number): ValidatorIndex {
    if (this.lastElected?.view === view) return this.lastElected.leader;
    const leader = this.election(readOnlyElectorate(this), view);
    assert(
      this.isIndex(leader),
      `P-20: the election must return an index from 0 to ${this.n - 1}, got ${leader} for view ${view}`,
    );
    this.lastElected = { view, leader };
    return leader;
  }
}
