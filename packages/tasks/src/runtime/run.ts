/**
 * Lets a task with several transactions resume after a crash, without executing any of them twice.
 *
 * A request is a task's name and input, for one key and acting participant on one chain. An attempt is one call that
 * performs the request, and has one `Run` object. The run is what all attempts share: the entries that are stored under
 * an id derived from the request, or from its idempotency key. An entry is a step, which is one signed transaction, a
 * step's request for approval, or a remembered value, such as a salt. Every attempt executes the task from its start,
 * and finds the entries by name.
 *
 * These rules must hold, also for concurrent attempts in other processes:
 *
 * - A step is stored before it is sent, and is signed again only after its transaction has provably failed. It
 *   therefore executes at most once in a run.
 * - A step's name must mean the same work in every attempt. If a task divides a list into steps, it must remember the
 *   list or name each step after its contents. Otherwise a stored step would be mistaken for different work.
 * - A run that may have changed the ledger is kept after an error, unless `endWith` or a request for approval
 *   (`approvals.ts`) has ended it. A finished run is deleted, so the same request then counts as a new one. With an
 *   idempotency key it is kept.
 * - A step is stored only while the values and executed steps that this attempt relies on are still stored. If another
 *   attempt deletes the run after this one has used such an entry, this one fails instead of repeating the remaining
 *   steps.
 *
 * Only the store connects two attempts. A repeat on another device, with another store, is a new request.
 */

import {
  InputError,
  includesEntries,
  isSafeToSignAgain,
  type Outbox,
  type OutboxEntry,
  type Outcome,
  RUN_REQUEST_KEY,
  type RunEntries,
  type RunOutbox,
  type RunStore,
  TransactionError,
} from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { assert, bytesToHex, equalBytes, portableHasher } from "@touchmark/core";
import type { Op, Outflow } from "@touchmark/state";
import type { StepReceipt } from "./receipt.ts";
import { getOrCreate } from "./store.ts";
import type { Summary } from "./summary.ts";

type Operations = Op | readonly Op[];

/**
 * Is called for the preview and the review, and again after the user's last answer, just before signing. Its two
 * results may differ only in deadlines that start at the current time.
 */
type FinishStep = () => Operations | Promise<Operations>;

/** Checks the preconditions, asks for confirmation and returns the operations of one transaction. */
export type BuildStep = () => Operations | FinishStep | Promise<Operations | FinishStep>;

/** Refuses a step because of its goods, or returns its summaries with their warnings. */
type CheckGoods = (summaries: readonly Summary[], ops: readonly Op[]) => Promise<readonly Summary[]>;

export interface StepOptions {
  /** Signs with another key than the client's, such as a machine's. */
  readonly signer?: AsyncSigner | undefined;
  /** Submits the step even if a preview would refuse it. A dry run still shows the preview. */
  readonly skipsPreview?: boolean | undefined;
  /** Whether the task has nothing left to store or sign afterwards. Only such a step may be signed elsewhere. */
  readonly isLast?: boolean | undefined;
}

export interface StepRequest extends StepOptions {
  readonly outbox: Outbox;
  readonly key: string;
  readonly build: BuildStep;
  readonly checkGoods: CheckGoods | undefined;
  /** Whether the task has no other step. */
  readonly isOnly: boolean;
  /** With the client option `capsCost`, the most that the step may cost. The default is nothing. */
  readonly cost?: Outflow | undefined;
  /** Receives the outcome of each transaction that is stored under `key`. */
  readonly onOutcome: (key: string, transaction: Uint8Array, outcome: Outcome) => void;
}

/** The error code of a step that waits for an approver. */
export const APPROVAL_PENDING = "APPROVAL_PENDING";
/** The error code of a step whose request was rejected or has expired. */
export const APPROVAL_ENDED = "APPROVAL_ENDED";

const NAME_DIGITS = 32;
const ONLY_STEP = "only";
const STEP_PREFIX = "step-";
function jsonOf(_: string, value: unknown): unknown {
  if (typeof value === "bigint") return `${value}`;
  return value instanceof Uint8Array ? bytesToHex(value) : value;
}

/** The SHA-256 of a value's JSON, in hex. */
export function jsonDigest(value: unknown): string {
  return bytesToHex(portableHasher.sha256(new TextEncoder().encode(JSON.stringify(value, jsonOf))));
}

/** A name for a value that is safe to use as a file name. */
export function storageName(value: unknown): string {
  return jsonDigest(value).slice(0, NAME_DIGITS);
}

export class Run {
  /** The same for every attempt at the same request. */
  readonly id: string;
  /** Set by `endWith`. */
  isEnded = false;
  /** Runs after each step has been built, before it is signed. */
  afterBuild: (() => Promise<void>) | undefined;
  checkGoods: CheckGoods | undefined;
  private readonly store: RunStore;
  private readonly outbox: RunOutbox;
  private readonly submitStep: (request: StepRequest) => Promise<StepReceipt>;
  private readonly started = new Set<string>();
  /** Sending one of these steps again would make this attempt look like a resumed one. */
  private readonly executed = new Map<string, StepReceipt>();
  /** The transactions that provably never execute. */
  private readonly failed: Uint8Array[] = [];
  /** The values and executed steps that this attempt relies on. They change only if the run is deleted. */
  private readonly required = new Map<string, OutboxEntry>();

  constructor(id: string, store: RunStore, submitStep: (request: StepRequest) => Promise<StepReceipt>) {
    this.id = id;
    this.store = store;
    this.outbox = store.open(id);
    this.submitStep = submitStep;
  }

  /** Whether this, an earlier or a concurrent attempt may have changed the ledger. */
  async hasEffects(): Promise<boolean> {
    return this.mayExecute(await this.outbox.entries());
  }

  /** N-124: deletes the run unless it holds a transaction that may execute, or gets one before the deletion. */
  async removeIfWithoutEffects(): Promise<void> {
    const entries = await this.outbox.entries();
    if (!this.mayExecute(entries)) await this.store.remove(this.id, entries);
  }

  /** Deletes the finished run, but not a new run of the same request that has taken its place. */
  async removeFinished(): Promise<void> {
    const entries = await this.outbox.entries();
    if (includesEntries(entries, [...this.required])) await this.store.remove(this.id, entries);
  }

  /** Binds the run's idempotency key to a request. False if the key belongs to another request. */
  async bindTo(request: string): Promise<boolean> {
    const first = await this.keep(RUN_REQUEST_KEY, () => new TextEncoder().encode(request));
    return new TextDecoder().decode(first) === request;
  }

  /** Returns an error that ends the run although it has changed the ledger. The same request then starts a new run. */
  endWith(error: Error): Error {
    this.isEnded = true;
    return error;
  }

  /** Stores a value, such as a salt, before it is used. A resumed run gets the same value. */
  remember(name: string, make: () => Uint8Array | Promise<Uint8Array>): Promise<Uint8Array> {
    return this.keep(`value-${storageName(name)}`, make);
  }

  /** Whether the step has been signed, by this attempt or an earlier one. */
  async isSigned(step: string): Promise<boolean> {
    return (await this.outbox.get(keyOf(step))) !== undefined;
  }

  /** Whether another attempt has signed the step, and this one has not submitted it. */
  async isSignedEarlier(step: string): Promise<boolean> {
    return !this.started.has(keyOf(step)) && (await this.isSigned(step));
  }

  /**
   * Executes one transaction at most once, and throws `TransactionError` unless it succeeds. If an earlier attempt
   * signed the step, `build` is called only after that transaction has provably failed.
   */
  async submit(step: string, build: BuildStep, options: StepOptions = {}): Promise<StepReceipt> {
    const key = keyOf(step);
    this.started.add(key);
    const buildAgain: BuildStep = async () => {
      const built = await build();
      await this.afterBuild?.();
      return built;
    };
    try {
      const receipt =
        this.executed.get(key) ??
        (await this.submitStep({
          outbox: { get: (it) => this.outbox.get(it), replace: (...change) => this.storeStep(...change) },
          key,
          build: buildAgain,
          checkGoods: this.checkGoods,
          isOnly: step === ONLY_STEP,
          isLast: step === ONLY_STEP,
          onOutcome: (stored, bytes, outcome) => {
            if (isSafeToSignAgain(outcome)) this.failed.push(bytes);
            else if (outcome.kind === "ok") this.required.set(stored, { fingerprint: stored, bytes });
          },
          ...options,
        }));
      this.executed.set(key, receipt);
      return receipt;
    } catch (error) {
      const code = error instanceof InputError ? error.code : undefined;
      // Without further steps there is nothing to resume, and the same payment next month must be a new one.
      if (code === APPROVAL_ENDED || (code === APPROVAL_PENDING && step === ONLY_STEP)) this.isEnded = true;
      throw error;
    }
  }

  /** Like `submit`, for a task that has only one transaction. */
  submitOnly(build: BuildStep, options?: StepOptions): Promise<StepReceipt> {
    assert(!this.started.has(keyOf(ONLY_STEP)), "a task with several transactions must name its steps");
    return this.submit(ONLY_STEP, build, options);
  }

  private mayExecute(entries: RunEntries): boolean {
    return entries.some(
      ([key, { bytes }]) => isStepKey(key) && !this.failed.some((it) => equalBytes(it, bytes)),
    );
  }

  private async keep(key: string, make: () => Uint8Array | Promise<Uint8Array>): Promise<Uint8Array> {
    const bytes = this.required.get(key)?.bytes ?? (await getOrCreate(this.outbox, key, make));
    this.required.set(key, { fingerprint: key, bytes });
    return bytes;
  }

  /** N-124: after another attempt has deleted the run, a step could execute twice, or without its stored secrets. */
  private async storeStep(
    key: string,
    previous: OutboxEntry | undefined,
    entry: OutboxEntry,
  ): Promise<boolean> {
    const required = [...this.required];
    if (await this.outbox.replace(key, previous, entry, required)) return true;
    if (includesEntries(await this.outbox.entries(), required)) return false;
    throw new InputError(
      "another call with the same request ended while this one was running",
      "Nothing more was sent. Check the outcome of the other call before you repeat the request.",
      "CONCURRENT_REQUEST",
    );
  }
}

function keyOf(step: string): string {
  return `${STEP_PREFIX}${storageName(step)}`;
}

/** The entry that holds a step's request for approval. */
export function approvalKeyOf(stepKey: string): string {
  return `${stepKey}-approval`;
}

/** Whether an entry of a run holds a signed transaction. */
export function isStepKey(key: string): boolean {
  return key.startsWith(STEP_PREFIX);
}

export function needsApproval(error: unknown): error is TransactionError {
  return error instanceof TransactionError && error.code === "APPROVAL_NEEDED";
}
