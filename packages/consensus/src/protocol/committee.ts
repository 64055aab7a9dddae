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

  constructor(epoch: Epoch, keys: readonly ValidatorKey[]) {
    assert(
      isValidatorSet(keys),
      `a validator set must have 1 to ${VALIDATORS_MAX} distinct keys in ascending order`,
    );
    this.epoch = epoch;
    this.keys = keys;
    this.n = keys.length;
    this.f = Math.floor((this.n - 1) / 3);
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
    const index = view % this.n;
    assert(this.isIndex(index), "the leader must be a committee member");
    return index;
  }
}
