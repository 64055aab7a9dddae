import {
  type Block,
  DEFAULT_SETTINGS,
  type EpochSettings,
  type ExecutionResult,
  type Genesis,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  addNanos,
  bytesToKey,
  compareBytes,
  type Digest,
  type Duration,
  Epoch,
  Height,
  type Nanos,
  type Txid,
  u64ToBytes,
} from "@touchmark/core";
import { Mixer } from "./crypto.ts";
import { MILLIS, toDuration } from "./time.ts";
import { acceptsSender } from "./transactions.ts";

/** A scheduled change to the validator set of the model state (E-1, E-2). */
export interface SetChange {
  /** The height at which the change is triggered. */
  readonly height: number;
  /**
   * This key becomes a joiner at `height`. It can declare itself ready to enter the validator set once the
   * horizon has advanced by `ttl`, the maximum validity period of a transaction.
   */
  readonly joiner: ValidatorKey | undefined;
  readonly leaver: ValidatorKey | undefined;
  /** The block suspends a validator, which ends the epoch `window` heights later. */
  readonly suspends: boolean;
}

/** E-10: a vote that takes effect in the model state at this height. */
export interface SettingsChange {
  readonly height: number;
  readonly settings: Partial<EpochSettings>;
}

interface Timer {
  readonly due: Nanos;
  readonly cause: Txid;
}

interface AdmittedJoiner {
  readonly key: ValidatorKey;
  readonly horizon: Nanos;
}

/**
 * The model application's state after a height. States are immutable and shared, so each block is executed
 * once per run.
 */
export interface ModelState {
  readonly height: Height;
  readonly epoch: Epoch;
  readonly root: Digest;
  readonly blockHash: Digest;
  /** Sorted by due time, then by cause. */
  readonly timers: readonly Timer[];
  /** The validator set of this height's epoch. */
  readonly validators: readonly ValidatorKey[];
  /** The set that the next epoch would have if it started now. */
  readonly nextValidators: readonly ValidatorKey[];
  readonly nextSettings: EpochSettings;
  readonly joiners: readonly AdmittedJoiner[];
  /** E-2: the joiners that have declared themselves ready. */
  readonly ready: readonly ValidatorKey[];
  /** S-5: the validators with evidence against them on the chain. */
  readonly suspended: readonly ValidatorKey[];
  readonly executed: ExecutionResult;
}

/** One in this many transactions sets a timer. */
const TIMER_SHARE = 8;
const TIMER_STEP = 20 * MILLIS;

function compareTimers(a: Timer, b: Timer): number {
  if (a.due !== b.due) return a.due < b.due ? -1 : 1;
  return compareBytes(a.cause, b.cause);
}

/** O-4: hashes the block's transactions and due timers into the state root. Returns the remaining timers. */
function runTimers(parent: ModelState, block: Block, mixer: Mixer): readonly Timer[] {
  const timers = [...parent.timers];
  for (const { txid, time, expired } of block.transactions) {
    mixer.absorb(txid);
    if (expired || (txid[0] ?? 0) % TIMER_SHARE !== 0) continue;
    const delay = toDuration(1 + (txid[1] ?? 0) * TIMER_STEP);
    timers.push({ due: addNanos(time, delay), cause: txid });
  }
  timers.sort(compareTimers);
  const open = timers.findIndex((it) => it.due > block.timersUntil);
  const firedCount = open < 0 ? timers.length : open;
  for (const timer of timers.slice(0, firedCount)) mixer.absorb(timer.cause).absorb(u64ToBytes(timer.due));
  return timers.slice(firedCount);
}

/** Decodes the two kinds of transaction that affect the validator set. */
export interface ModelTransactions {
  /** E-2: the joiner that this transaction declares ready. */
  readyBy(txid: Txid): ValidatorKey | undefined;
  /** S-5: the validator that this transaction proves faulty. */
  accusedBy(txid: Txid): ValidatorKey | undefined;
}

/**
 * A minimal application that all simulated executors run. It models only timers, validator sets and settings.
 */
export class ModelLedger {
  readonly genesis: ModelState;
  private readonly changes: readonly SetChange[];
  private readonly votes: readonly SettingsChange[];
  private readonly ttl: Duration;
  private readonly transactions: ModelTransactions;
  private readonly byRoot = new Map<string, ModelState>();
  private readonly known = new WeakMap<ModelState, Map<string, ModelState>>();
  private readonly mixer = new Mixer();

  constructor(
    genesis: Genesis,
    changes: readonly SetChange[],
    ttl: Duration,
    transactions: ModelTransactions,
    votes: readonly SettingsChange[] = [],
  ) {
    this.votes = votes;
    this.changes = changes;
    this.ttl = ttl;
    this.transactions = transactions;

    const { digest, stateRoot, validators } = genesis;
    const set = { validators, nextValidators: validators, joiners: [], ready: [], suspended: [] };
    const state = {
      height: Height.of(0),
      epoch: Epoch.of(0),
      root: stateRoot,
      blockHash: digest,
      timers: [],
      nextSettings: genesis.settings ?? DEFAULT_SETTINGS,
      ...set,
    };
    this.genesis = { ...state, executed: toExecuted(state, false) };
  }

  apply(parent: ModelState, block: Block): ModelState {
    const key = bytesToKey(block.blockHash);
    const children = this.known.get(parent) ?? new Map<string, ModelState>();
    this.known.set(parent, children);
    const known = children.get(key);
    if (known !== undefined) return known;
    const state = this.execute(parent, block);
    children.set(key, state);
    this.byRoot.set(bytesToKey(state.root), state);
    return state;
  }

  /** Y-1: looks up a state that any host has computed. */
  stateOf(root: Digest): ModelState | undefined {
    return this.byRoot.get(bytesToKey(root));
  }

  private settingsAfter(parent: ModelState, block: Block): ModelState["nextSettings"] {
    let { nextSettings } = parent;
    for (const { height, settings } of this.votes) {
      if (height === block.height) nextSettings = { ...nextSettings, ...settings };
    }
    return nextSettings;
  }

  private execute(parent: ModelState, block: Block): ModelState {
    const { mixer } = this;
    mixer.reset().absorb(parent.root).absorb(block.blockHash);
    const timers = runTimers(parent, block, mixer);

    const validators = block.epoch === parent.epoch ? parent.validators : parent.nextValidators;
    const changes = this.changes.filter((it) => it.height <= block.height);
    const suspended = this.suspendedAfter(parent, block, validators);
    const isPlanned = changes.some((it) => it.suspends && it.height === block.height);
    const suspends = isPlanned || suspended.length > parent.suspended.length;

    const joiners = this.joinersAfter(parent, block, changes, validators);
    const declared = block.transactions.flatMap(({ txid }) => this.transactions.readyBy(txid) ?? []);
    const ready = joiners
      .filter((it) => parent.ready.includes(it.key) || declared.includes(it.key))
      .filter((it) => block.horizon >= it.horizon + this.ttl)
      .map((it) => it.key);

    // A replaced validator stays until its replacement is ready.
    const present = [...validators, ...ready];
    const leavers = changes
      .filter((it) => it.joiner === undefined || present.includes(it.joiner))
      .flatMap((it) => (it.leaver === undefined ? [] : [it.leaver]));

    const state = {
      height: block.height,
      epoch: block.epoch,
      root: mixer.digest(),
      blockHash: block.blockHash,
      timers,
      validators,
      nextValidators: nextValidatorSet(validators, ready, leavers),
      nextSettings: this.settingsAfter(parent, block),
      joiners,
      ready,
      suspended,
    };
    return { ...state, executed: toExecuted(state, suspends) };
  }

  /** S-5: evidence suspends a validator or joiner once. It stays in the set until it is replaced. */
  private suspendedAfter(
    parent: ModelState,
    block: Block,
    validators: readonly ValidatorKey[],
  ): readonly ValidatorKey[] {
    const signers = [...validators, ...parent.joiners.map((it) => it.key)];
    const suspended = [...parent.suspended];
    for (const { txid, expired } of block.transactions) {
      const accused = expired ? undefined : this.transactions.accusedBy(txid);
      if (accused !== undefined && signers.includes(accused) && !suspended.includes(accused)) {
        suspended.push(accused);
      }
    }
    return suspended;
  }

  private joinersAfter(
    parent: ModelState,
    block: Block,
    changes: readonly SetChange[],
    validators: readonly ValidatorKey[],
  ): readonly AdmittedJoiner[] {
    const admitted = [...parent.joiners];
    for (const { height, joiner } of changes) {
      if (joiner !== undefined && height === block.height) {
        admitted.push({ key: joiner, horizon: block.horizon });
      }
    }
    return admitted.filter((it) => !validators.includes(it.key));
  }
}

function nextValidatorSet(
  validators: readonly ValidatorKey[],
  ready: readonly ValidatorKey[],
  leavers: readonly ValidatorKey[],
): readonly ValidatorKey[] {
  const staying = validators.filter((key) => !leavers.includes(key));
  if (ready.length === 0 && staying.length === validators.length) return validators;
  return [...staying, ...ready].sort(compareBytes);
}

function toExecuted(state: Omit<ModelState, "executed">, suspends: boolean): ExecutionResult {
  return {
    height: state.height,
    stateRoot: state.root,
    nextTimerDue: state.timers[0]?.due,
    nextValidators: state.nextValidators === state.validators ? undefined : state.nextValidators,
    nextSettings: state.nextSettings,
    joiners: state.joiners.map((it) => it.key),
    suspends,
    suspended: state.suspended,
    admission: { accepts: (sender) => acceptsSender(sender, state.height) },
  };
}
