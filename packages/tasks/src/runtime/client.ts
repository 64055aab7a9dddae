/**
 * `TaskClient` is everything that a task needs to act for one participant on one chain. The host is the program that
 * creates it, such as the CLI, the web app or a server. Tasks never prompt or print by themselves: the host supplies
 * those actions as hooks in `TaskClientOptions`.
 *
 * `get`, `getMany` and `require` verify a proof, and never return state from before the client's last successful step.
 * A task therefore sees its own writes. Only an absence can lack a proof: see `get`. Lists and searches through `api`
 * have no proof, so a task must read a record that it finds there with a proof before it relies on it.
 *
 * A step is one transaction of a task. Unless the run has already stored it (see `run.ts`), it takes this path:
 *
 *   build     The task checks its preconditions, queues its summaries and returns the operations.
 *   preview   The ledger's rules run on proven state. A refusal ends the step before the summaries are shown.
 *   confirm   The user accepts each summary, which states what the step does and costs.
 *   review    The host sees the operations, and may choose another key, such as a session's.
 *   sign      Deadlines can be computed again first, because the user may have taken minutes to answer.
 *   submit    The signed bytes are stored, and then sent until their outcome is proven or the submitter gives up.
 *
 * Without a preview, and in a dry run, summaries are shown during the build. `confirmNow` and `checkBeforeUpload` also
 * show them early. A dry run stops after the preview.
 *
 * Some refusals, such as a full block, make the step start again. Every such retry must go through `submitOnce`, which
 * signs new bytes only if the stored ones provably never execute. Any other way to sign could execute the step twice.
 */

import { EXCERPT_ENTRIES_MAX } from "@touchmark/api";
import {
  type Api,
  ApiError,
  buildTransaction,
  ClientError,
  currentNodeApi,
  DEFAULT_VALIDITY,
  failureDetails,
  InputError,
  isSafeToSignAgain,
  NodeSelector,
  type Outcome,
  op,
  previewError,
  type RunStore,
  readProvenEntries,
  requireValidOps,
  type SealChip,
  Submitter,
  submitOnce,
  systemTimer,
  TransactionError,
} from "@touchmark/client";
import {
  type FileInput,
  type Mesh,
  type ModelReader,
  memorySpool,
  readModel,
  type Sheet,
  type Spool,
} from "@touchmark/client/files";
import type { AsyncSigner } from "@touchmark/client/keys";
import {
  LightClient,
  type LightCrypto,
  ProofBuilder,
  type ReadOptions,
  type TrustPoint,
  withSharedStore,
} from "@touchmark/client/light";
import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import {
  addNanos,
  Duration,
  type Id,
  isRejection,
  MILLISECOND,
  Nanos,
  portableHasher,
  SECOND,
  type StreamHasher,
  validate,
} from "@touchmark/core";
import type { QifDocument } from "@touchmark/standards/qif";
import {
  type BusinessTime,
  currencies,
  type Entity,
  INITIAL_VERSIONS,
  isCurrencyCode,
  type Keyspace,
  keys,
  machines,
  type Op,
  PARAMETERS,
  type ParameterName,
  type ParameterValue,
  type Preview,
  parameters,
  pausedUpTo,
  pauses,
  QUOTA_PERIOD,
  registry,
  SINGLETON_KEY,
  sessions,
  storeKey,
  type Versions,
  versions,
} from "@touchmark/state";
import { costIn, submitForCompany } from "./approvals.ts";
import { batchesOf } from "./batches.ts";
import { Confirmations } from "./confirmations.ts";
import { ALREADY_SIGNED, DryRunStop, dryRunStore } from "./dry-run.ts";
import { keyText, nounOf } from "./ids.ts";
import { preview } from "./preview.ts";
import { StepReceipt } from "./receipt.ts";
import { explainRefusal } from "./refusals.ts";
import {
  type BuildStep,
  needsApproval,
  Run,
  type StepOptions,
  type StepRequest,
  storageName,
} from "./run.ts";
import type { Progress, StepContext } from "./step-context.ts";
import { StorageWatch } from "./storage-watch.ts";
import { getOrCreate, memoryStore } from "./store.ts";
import type { Summary } from "./summary.ts";
import { requireAcceptedTerms } from "./terms.ts";

/** A key that is unlocked only if something must be signed. */
export interface LockedKey {
  publicKey(): Promise<Uint8Array>;
  signer(): Promise<AsyncSigner>;
}

/** A transaction that is about to be signed. */
export interface StepToSign {
  readonly ops: readonly Op[];
  /** Set if the task has chosen the key, such as a machine's. The `review` hook cannot replace that key. */
  readonly signer: AsyncSigner | undefined;
  /** Why the ledger refused this step under the key that `review` returned before. */
  readonly refusal: string | undefined;
  /** See `StepOptions`. */
  readonly isLast?: boolean | undefined;
  /** N-614: a message that lets others act in the participant's name. It needs the participant's own key. */
  readonly isAuthorization?: boolean;
}

/** A length of time from now, or a fixed time. Neither changes when a request is repeated. */
export type Deadline = Duration | { readonly at: Nanos };

/** A question that the option `flag` also answers, with `prefix` before the value. */
export interface Prompt {
  readonly text: string;
  readonly flag: string;
  readonly prefix: string;
  /** The most likely choice is first. */
  readonly choices: readonly { readonly value: string; readonly label: string }[];
  readonly allowsOtherValues?: boolean;
}

/** The costly work on a file, other than measuring a model. A server runs it in a worker, or limits it. */
export interface FileParsers {
  readonly readQif: (file: FileInput, units?: readonly string[]) => Promise<QifDocument>;
  readonly readSheets: (file: FileInput) => Promise<readonly [Sheet, ...Sheet[]]>;
  readonly renderThumbnail: (mesh: Mesh) => Promise<Uint8Array>;
}

export interface TaskClientOptions {
  /** The nodes in order of preference. The first one that is current serves reads (N-164). */
  readonly apis: readonly Api[];
  /** Reads even from a first node that is behind. Clients with the same one see each other's transactions at once. */
  readonly readsFromFirstNode?: boolean | undefined;
  /** From `trustGenesis`. */
  readonly trusted: TrustPoint;
  /** The default is portable. In Node, `NATIVE_CRYPTO` is much faster. */
  readonly crypto?: (LightCrypto & { readonly hasher: StreamHasher }) | undefined;
  /** Not needed for reading. */
  readonly key?: AsyncSigner | LockedKey | undefined;
  /** Unlocks a local key by its public key: a machine's, or a replaced one that still opens copies of file keys. */
  readonly localKey?: ((publicKey: Uint8Array) => Promise<AsyncSigner | undefined>) | undefined;
  /** MS-2: the message secret that a browser keeps with its session. The default derives it from `key`. */
  readonly messageSecret?: (() => Promise<Uint8Array | undefined>) | undefined;
  /** The seal chips that the host can scan. The default is none. */
  readonly chips?: (() => Promise<readonly SealChip[]>) | undefined;
  /** The same user's client in a channel or, without an id, on the main chain. Undefined if the host has no node of that chain. */
  readonly clientOn?: ((channel: Id<"chan"> | undefined) => Promise<TaskClient | undefined>) | undefined;
  /** The participant to act for, under a delegation. */
  readonly for?: Id<"acct"> | undefined;
  /** The default is in memory, so an interrupted process cannot resume and loses its bid salts. */
  readonly store?: RunStore | undefined;
  /** The default is in memory, so it suits only small files. */
  readonly spool?: Spool | undefined;
  /** The default cannot measure STEP files. In Node, `readModelInNode` can. */
  readonly readModel?: ModelReader | undefined;
  /** By default, these run on the calling thread. */
  readonly parsers?: Partial<FileParsers> | undefined;
  /** Called before a task reads or manages a stored file. It throws to refuse. */
  readonly checkFileType?: ((mediaType: string) => void) | undefined;
  /** Resolves to false to cancel. The default refuses another party's terms, except those in `acceptTerms`. */
  readonly confirm?: ((summary: Summary) => Promise<boolean>) | undefined;
  /**
   * The host asks for a separate answer if a summary has `needsAcknowledgement`. By default, such a step needs the
   * task's field `acknowledgeWarnings`.
   */
  readonly asksForAcknowledgement?: boolean | undefined;
  /** Returns the summaries that `confirm` gets for a step, from the task's own and the step's operations. */
  readonly completeSummaries?:
    | ((client: TaskClient, summaries: readonly Summary[], ops: readonly Op[]) => Promise<readonly Summary[]>)
    | undefined;
  /**
   * Resolves to one value for each prompt. By default, the task fails and names the options to set. For such an
   * error, `findLater` returns the prompts that follow if each one gets its first choice.
   */
  readonly ask?:
    | ((
        prompts: readonly Prompt[],
        findLater: () => Promise<readonly Prompt[]>,
      ) => Promise<readonly string[]>)
    | undefined;
  /** Without `confirm`, the `terms` of a summary that the caller has checked. */
  readonly acceptTerms?: string | undefined;
  /**
   * Shows a step before it is signed, and throws to cancel it. It may return another key of the same
   * participant, such as a session's. If the step exceeds that key's scope, it is reviewed once more.
   */
  readonly review?: ((step: StepToSign) => Promise<AsyncSigner | undefined>) | undefined;
  /**
   * By default, a step that the ledger would refuse throws before it is confirmed and signed. With false, the
   * executed transaction throws the same error.
   */
  readonly preview?: boolean | undefined;
  /** The key that will sign these operations elsewhere, if the client's key will not. Previews use it as the sender. */
  readonly externalSender?:
    | ((ops: readonly Op[], isLast?: boolean) => Promise<Uint8Array | undefined>)
    | undefined;
  /** Throws `DryRunStop` instead of signing, and never changes `store`. It can leave files in `spool`. */
  readonly dryRun?: boolean | undefined;
  /** Receives the operations that will follow an upload, for its review. `notes` has short texts by hex digest. */
  readonly onPlanned?: ((ops: readonly Op[], notes?: ReadonlyMap<string, string>) => void) | undefined;
  /** Receives the operations of each signed transaction. A step that has passed `review` can still fail before that. */
  readonly onSigned?: ((ops: readonly Op[]) => void) | undefined;
  /** Receives the outcome of each transaction that a step sends, before the task continues. */
  readonly onOutcome?: ((outcome: Outcome) => Promise<void>) | undefined;
  /** Ends each transaction with `pay.cap`, so that its signed bytes state the most that it can cost. Only for staff. */
  readonly capsCost?: boolean | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Receives problems that do not stop the task, such as a storage limit that is 80% used. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /** Saves a statement that nodes cannot store for the user. By default, a warning contains the file. */
  readonly saveText?: ((name: string, text: string) => void) | undefined;
  /** Looks up the user's own names for participants. They take precedence over names on the ledger. */
  readonly alias?: ((name: string) => Promise<Id<"acct"> | undefined>) | undefined;
  /** Looks up the name of a managed account, which is not on the ledger. */
  readonly staffName?: ((id: Id<"acct">) => Promise<string | undefined>) | undefined;
  /** OP-2: asks the sign-on server for the key of the company's list of partners, encrypted to `recipient`. */
  readonly partnerKey?:
    | ((
        recipient: Uint8Array,
      ) => Promise<{ readonly serverKey: Uint8Array; readonly copy: Uint8Array | undefined }>)
    | undefined;
  /** OP-2: the keys of lists of partners, by company. A browser keeps them with its session. */
  readonly keptPartnerKeys?:
    | {
        get(company: string): Uint8Array | undefined;
        set(company: string, secret: Uint8Array): Promise<void>;
      }
    | undefined;
  /** Decrypts without asking the user, in a client that only reads. */
  readonly readingKey?: AsyncSigner | undefined;
  /** Makes a finished task return its earlier result when it is called again with the same key. */
  readonly idempotencyKey?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for each transaction. */
  readonly timeoutMs?: number | undefined;
}

export const SECRETS_OUTBOX = "secrets";
const RESUMED = "This request was started earlier. The steps that were signed then are not repeated.";
/** The node that serves reads can be a moment behind the node that executed the last step. */
const STALE_RETRIES_MAX = 20;
const STALE_RETRY_MS = 100;
/** L-54, L-99: the refusals that end by themselves, each with its progress message. */
const WAIT_MESSAGES: ReadonlyMap<string | undefined, string> = new Map([
  ["RESUMING", "Waiting for the chain to extend its deadlines"],
  ["BLOCK_FULL", "Waiting for your share of a block to refill"],
]);
/** The delay doubles with each retry, to about a minute in total. */
const WAIT_RETRIES_MAX = 7;
const WAIT_RETRY_MS = 500;
/** A cost can rise between two transactions, for example by interest. */
const CAP_RETRIES_MAX = 3;
const BUSY_WAIT_MS_MAX = 2_000;
const RECENT_KEYS_MAX = 32;
/** L-8: the refusals that a session key can get for a step that the participant's key may sign. */
const SCOPE_REFUSALS: readonly (string | undefined)[] = [
  "SPENDING_LIMIT",
  "OUT_OF_SCOPE",
  "SESSION_OVER",
  "NOT_PERMITTED",
];

interface BuiltStep {
  /** For the preview and the review. */
  readonly ops: readonly Op[];
  /** Returns the operations to sign. */
  finish(): Promise<readonly Op[]>;
}

async function buildStep(build: BuildStep): Promise<BuiltStep> {
  const built = await build();
  const finish = async () => {
    const ops = [typeof built === "function" ? await built() : built].flat();
    requireValidOps(ops);
    return ops;
  };
  return { ops: await finish(), finish };
}

export class TaskClient implements StepContext {
  readonly options: TaskClientOptions;
  /** Reads from a current node. */
  readonly api: Api;
  /** The first node's URL, for links. Unlike `api.url`, it does not change when that node is behind. */
  readonly linkUrl: string;
  readonly light: LightClient;
  readonly chainId: string;
  readonly proofs: ProofBuilder;
  readonly signal: AbortSignal;
  readonly spool: Spool;
  readonly readModel: ModelReader;
  readonly hasher: StreamHasher;
  readonly store: RunStore;
  readonly submitter: Submitter;
  private readonly selector: NodeSelector;
  private readonly formats = new Map<string, CurrencyFormat>();
  private readonly questions = new Confirmations<Summary, readonly Op[]>({
    show: (summary) => this.show(summary),
    complete: (summaries, ops) => this.summariesOf(summaries, ops),
  });
  private readonly storage = new StorageWatch(this);
  private account: Id<"acct"> | undefined;
  /** The height of the last step. Reads never return older state. */
  private minHeight = 0;
  /** The keys of the latest reads. The handlers of a step usually need the entries that its `build` read. */
  private recentKeys: readonly Uint8Array[] = [];
  /** Whether a step had already been signed by an earlier, interrupted call. */
  hasResumed = false;
  /** How many summaries the tasks have asked the user to confirm. */
  confirmations = 0;

  constructor(options: TaskClientOptions) {
    // N-157: every client made from these options renews the trust for the others.
    const trusted = withSharedStore(options.trusted);
    const { apis, store = memoryStore(), signal = new AbortController().signal } = options;
    const [first] = apis;
    if (first === undefined) throw new ClientError("ADDRESS_INVALID", "empty node list");
    const nodes = { apis, trusted, light: options.crypto, readsFromFirstNode: options.readsFromFirstNode };
    const api = currentNodeApi(nodes);

    this.options = { ...options, trusted };
    this.api = api;
    this.linkUrl = first.url;
    this.selector = NodeSelector.of(nodes);
    // A client without a registered key reads as an outsider.
    const viewer = () => this.me().catch(() => undefined);
    this.light = new LightClient(api, trusted, { ...options.crypto, viewer });
    this.chainId = trusted.chainId;
    this.proofs = new ProofBuilder(trusted.chainId);
    this.signal = signal;
    this.spool = options.spool ?? memorySpool();
    this.readModel = options.readModel ?? readModel;
    this.hasher = options.crypto?.hasher ?? portableHasher;
    this.store = options.dryRun === true ? dryRunStore(store) : store;
    this.submitter = new Submitter({ apis, trusted, light: options.crypto ?? {} });
  }

  /** All nodes with the current ones first, for a caller that tries them in turn. */
  rankedApis(): Promise<readonly Api[]> {
    return this.selector.rank(this.signal);
  }

  async signer(): Promise<AsyncSigner> {
    const key = this.requireKey();
    return "signer" in key ? await key.signer() : key;
  }

  /** The key for a message that a session must not sign. A browser asks the user to unlock it. */
  async participantSigner(): Promise<AsyncSigner> {
    const step = { ops: [], signer: undefined, refusal: undefined, isAuthorization: true };
    return (await this.options.review?.(step)) ?? (await this.signer());
  }

  async publicKey(): Promise<Uint8Array> {
    const key = this.requireKey();
    return "signer" in key ? await key.publicKey() : key.publicKey;
  }

  /** The acting participant. For a session or a machine key, this is the participant that it belongs to. */
  async me(): Promise<Id<"acct">> {
    this.account ??= this.options.for ?? (await this.holderOf(await this.publicKey()));
    if (this.account !== undefined) return this.account;
    throw new InputError(
      "your key is not registered on this network",
      "Request admission, and ask a registrar to approve the request.",
      "UNKNOWN_SENDER",
      { fix: { task: "participant.request" } },
    );
  }

  /** The participant that a key belongs to. */
  async holderOf(key: Uint8Array): Promise<Id<"acct"> | undefined> {
    const holder = await this.get(keys, key);
    if (holder?.kind === "machine") return (await this.require(machines, holder.id)).owner;
    if (holder?.kind === "session") return (await this.require(sessions, holder.id)).grantor;
    return holder?.kind === "participant" || holder?.kind === "device" ? holder.id : undefined;
  }

  /** Reads a state entry with a proof. Undefined if it is absent, which is unproven for a blinded key (T-19). */
  async get<K, V>(space: Keyspace<K, V>, key: K): Promise<V | undefined> {
    const value = await this.getEntry(checkedKey(space, key));
    return value && this.light.decode(space, value);
  }

  /** Like `get`, for an encoded key and value. */
  async getEntry(key: Uint8Array): Promise<Uint8Array | undefined> {
    const { value } = await this.readFresh((options) => this.light.readEntry(key, options));
    this.recentKeys = [key, ...this.recentKeys.slice(0, RECENT_KEYS_MAX - 1)];
    return value;
  }

  /** Like `get`, with one request for many keys. The caller must be allowed to read all of them. */
  async getMany<K, V>(space: Keyspace<K, V>, wanted: readonly K[]): Promise<readonly (V | undefined)[]> {
    const values: (V | undefined)[] = [];
    for (const batch of batchesOf(wanted, EXCERPT_ENTRIES_MAX)) {
      if (values.length > 0) {
        this.progress({ message: "Reading the ledger", done: values.length, total: wanted.length });
      }
      const storeKeys = batch.map((it) => checkedKey(space, it));
      const entries = await this.readFresh(() => readProvenEntries(this, storeKeys));
      values.push(...entries.map(({ value }) => value && this.light.decode(space, value)));
    }
    return values;
  }

  private async readFresh<T>(read: (options: ReadOptions) => Promise<T>): Promise<T> {
    for (let retries = 0; ; retries++) {
      try {
        return await read({ minHeight: this.minHeight });
      } catch (error) {
        const isLagging = error instanceof ClientError && error.code === "STALE" && this.minHeight > 0;
        // A task for many units needs more proofs than a node's rate limit allows at once.
        const busyMs = error instanceof ApiError && error.status === 429 ? error.retryAfterMs : undefined;
        if ((!isLagging && busyMs === undefined) || retries === STALE_RETRIES_MAX) throw error;
        await this.sleep(Math.min(Math.max(busyMs ?? 0, STALE_RETRY_MS), BUSY_WAIT_MS_MAX));
      }
    }
  }

  /** Like `get`, but the record must exist. */
  async require<K, V>(entity: Entity<K, V>, key: K): Promise<V> {
    const record = await this.get(entity, key);
    if (record !== undefined) return record;
    const message = `${nounOf(entity)} ${keyText(entity, key)} does not exist`;
    throw new InputError(message, "Check the id, and that you are using the right network.", "NOT_FOUND");
  }

  /** The current value of a governance parameter. */
  parameter<Name extends ParameterName>(name: Name): Promise<ParameterValue<Name>>;
  async parameter(name: ParameterName): Promise<number | Duration> {
    const { number, defaultValue } = PARAMETERS[name];
    return (await this.get(parameters, number))?.value ?? defaultValue;
  }

  /** L-18: the proven ledger version, custom modules and scheduled upgrade. */
  async ledgerVersions(): Promise<Versions> {
    return (await this.get(versions, SINGLETON_KEY)) ?? INITIAL_VERSIONS;
  }

  /** Looks up a currency code in any case. Without a code, returns the network's only currency. */
  async currency(code: string | undefined): Promise<CurrencyFormat> {
    const wanted = code?.toUpperCase();
    const cached = this.formats.get(wanted ?? "");
    if (cached !== undefined) return cached;

    const record =
      wanted !== undefined && isCurrencyCode(wanted) ? await this.get(currencies, wanted) : undefined;
    if (wanted !== undefined && record !== undefined) {
      const format = { code: wanted, decimals: record.decimals };
      this.formats.set(wanted, format);
      return format;
    }

    const codes = (await this.api.list(currencies, { signal: this.signal })).items.map((it) => it.id);
    if (wanted === undefined && codes.length === 1) return await this.currency(codes[0]);
    const advice = `Choose one of this network's currencies: ${codes.join(", ")}.`;
    if (code === undefined) throw new InputError("no currency given", advice);
    throw new InputError(`unknown currency ${JSON.stringify(code)}`, advice, "NOT_FOUND");
  }

  /** Formats minor units, such as "2.50 EUR". */
  async money(minorUnits: number, currency: string): Promise<string> {
    return formatMoney(minorUnits, await this.currency(currency));
  }

  now(): Nanos {
    return Nanos.of(BigInt(Date.now()) * MILLISECOND);
  }

  /** L-54: the current time as late interest and warranty claims count it. */
  async businessTime(): Promise<BusinessTime> {
    const latest = await this.get(pauses, "business");
    const now = this.now();
    return { now, paused: pausedUpTo(latest, now) };
  }

  /** The time of a deadline. A duration starts now. */
  after(deadline: Deadline): Nanos {
    return typeof deadline === "bigint" ? addNanos(this.now(), deadline) : deadline.at;
  }

  /** The time that is left until a deadline. For a fixed time, it is rounded down to seconds. */
  timeUntil(deadline: Deadline): Duration {
    if (typeof deadline === "bigint") return deadline;
    const left = deadline.at - this.now();
    return Duration.of(left > 0n ? left - (left % SECOND) : 0n);
  }

  async sleep(ms: number): Promise<void> {
    await systemTimer.sleep(ms, this.signal);
    this.checkAborted();
  }

  checkAborted(): void {
    if (this.signal.aborted) throw new ClientError("ABORTED", "the task");
  }

  /** Call it before an effect that is not a step, such as writing a file. */
  stopDryRunBefore(action: string): void {
    if (this.options.dryRun === true) {
      throw new DryRunStop([], { kind: "unknown", reason: `the next step is to ${action}` });
    }
  }

  /**
   * Cancels the step unless the user agrees. Call it in a step's `build`, so that every signature is covered. The
   * user then sees the summary after the preview.
   */
  async confirm(summary: Summary): Promise<void> {
    this.confirmations++;
    await this.questions.ask(summary);
  }

  /**
   * Like `confirm`, but does not wait for the preview. Use it outside a step, and before an upload. A host with a
   * `review` hook may ask only there, so a deadline that must follow the answer belongs in a `FinishStep`.
   */
  async confirmNow(summary: Summary): Promise<void> {
    this.confirmations++;
    await this.questions.flush();
    await this.show(summary);
  }

  /** What the user confirms for a step with these operations. */
  async summariesOf(summaries: readonly Summary[], ops: readonly Op[]): Promise<readonly Summary[]> {
    return (await this.options.completeSummaries?.(this, summaries, ops)) ?? summaries;
  }

  private async show(summary: Summary): Promise<void> {
    const { confirm, acceptTerms, dryRun } = this.options;
    if (confirm === undefined && dryRun !== true) requireAcceptedTerms(summary, acceptTerms, "acceptTerms");
    if ((await confirm?.(summary)) === false) throw new InputError("cancelled", "", "CANCELLED");
  }

  /** Call it in a step's `build` before an upload. It previews the step, and then shows the waiting summaries. */
  async checkBeforeUpload(
    ops: readonly Op[],
    isSigned: () => Promise<boolean>,
    notes?: ReadonlyMap<string, string>,
  ): Promise<void> {
    requireValidOps(ops);
    // The step asks for the approval after the upload, when it has returned its operations.
    await this.requireNotRefused(ops, isSigned).catch((error: unknown) => {
      if (!needsApproval(error)) throw error;
    });
    this.options.onPlanned?.(ops, notes);
    await this.questions.flush(ops);
  }

  async chips(): Promise<readonly SealChip[]> {
    return (await this.options.chips?.()) ?? [];
  }

  progress(progress: Progress): void {
    this.options.onProgress?.(progress);
  }

  warn(message: string): void {
    this.options.onWarning?.(message);
  }

  /** Tells the user once that an earlier, interrupted call has signed a step. */
  reportResumed(): void {
    if (!this.hasResumed) this.warn(RESUMED);
    this.hasResumed = true;
  }

  /** Stores a secret that outlives a run, such as a bid's salt, or returns the one that has this name. */
  keepSecret(name: string, make: () => Uint8Array | Promise<Uint8Array>): Promise<Uint8Array> {
    return getOrCreate(this.store.open(SECRETS_OUTBOX), storageName([this.chainId, name]), make);
  }

  async secret(name: string): Promise<Uint8Array | undefined> {
    return (await this.store.open(SECRETS_OUTBOX).get(storageName([this.chainId, name])))?.bytes;
  }

  /**
   * Runs a task. A call with the same name and input as an unfinished one resumes it. The input must
   * therefore identify the request, and must not depend on the time or on state that the task changes.
   */
  async run<T>(name: string, input: unknown, body: (run: Run) => Promise<T>): Promise<T> {
    const { idempotencyKey } = this.options;
    const id = await this.runId(name, input);
    const submit = (step: StepRequest) => this.submitStep(step);
    const run = new Run(id, this.store, (step) =>
      this.options.for === undefined ? submit(step) : submitForCompany(this, step, submit),
    );
    if (idempotencyKey !== undefined) {
      await this.checkKeyUse(idempotencyKey, run, await this.requestId(name, input));
    }
    try {
      const result = await body(run);
      if (idempotencyKey === undefined) await run.removeFinished();
      return result;
    } catch (error) {
      if (!run.isEnded) await run.removeIfWithoutEffects();
      else if (idempotencyKey === undefined) await run.removeFinished();
      throw error;
    }
  }

  /** The same for every attempt at a request. */
  async runId(name: string, input: unknown): Promise<string> {
    const { idempotencyKey } = this.options;
    return idempotencyKey === undefined
      ? await this.requestId(name, input)
      : storageName([this.chainId, name, idempotencyKey]);
  }

  /** Whether a run is stored that may have changed the ledger. */
  hasEffects(id: string): Promise<boolean> {
    return new Run(id, this.store, (step) => this.submitStep(step)).hasEffects();
  }

  /** Whether a run is stored that has signed this step. */
  isSigned(id: string, step: string): Promise<boolean> {
    return new Run(id, this.store, (it) => this.submitStep(it)).isSigned(step);
  }

  private async requestId(name: string, input: unknown): Promise<string> {
    return storageName([this.chainId, await this.publicKey(), this.options.for, name, input]);
  }

  /** Runs a task that has a single transaction. */
  submit(name: string, input: unknown, build: BuildStep, options?: StepOptions): Promise<StepReceipt> {
    return this.run(name, input, (run) => run.submit(name, build, options));
  }

  private async checkKeyUse(key: string, run: Run, request: string): Promise<void> {
    // The same request without the key may be pending. It is not adopted, because the key may stand for a second one.
    if (await this.hasEffects(request)) {
      throw new InputError(
        "the same request was started without an idempotency key, and has not finished",
        "Repeat it without the key to learn its outcome. Nothing new was signed.",
        "OUTCOME_PENDING",
      );
    }
    if (!(await run.bindTo(request))) throw new ClientError("IDEMPOTENCY_KEY_REUSED", key);
  }

  /**
   * Signs a step unless the run has stored its transaction, submits it, and returns the proven receipt. It starts
   * again after a refusal that waiting, a higher cost cap or another key can overcome. `refusal` is the code with
   * which the ledger refused the key that the review chose, so another key is tried only once.
   */
  private async submitStep(step: StepRequest, refusal?: string, retries = 0): Promise<StepReceipt> {
    const { chainId, signal, submitter } = this;
    const { for: actor, timeoutMs, review } = this.options;
    const { outbox, key, signer } = step;
    if (this.options.dryRun === true && (await outbox.get(key)) !== undefined) {
      throw new DryRunStop([], ALREADY_SIGNED);
    }

    let chosen: AsyncSigner | undefined;
    const sign = async () => {
      const { ops, finish } = await this.prepareStep(step);
      chosen = await review?.({ ops, signer, refusal, isLast: step.isLast });
      const sender =
        signer === undefined ? { signer: chosen ?? (await this.signer()), for: actor } : { signer };
      await this.storage.check({
        sender: sender.signer.publicKey,
        ops,
        account: actor === undefined ? this.account : undefined,
        isSigned: async () => (await outbox.get(key)) !== undefined,
      });

      // Unlocking the key can also wait for the user.
      const finished = await finish();
      if (signal.aborted) throw new ClientError("ABORTED", "signing");

      const cap = this.options.capsCost ? [op("pay.cap", { cost: step.cost })] : [];
      const validFor = Duration.of(DEFAULT_VALIDITY + BigInt(submitter.pauseMs) * MILLISECOND);
      const transaction = await buildTransaction({ chainId, validFor, ...sender }, [...finished, ...cap]);
      this.options.onSigned?.(finished);
      return transaction;
    };

    const limits = { signal, ...(timeoutMs === undefined ? {} : { timeoutMs }) };
    const submit: Submitter["submit"] = async (transaction, options) => {
      const result = await submitter.submit(transaction, options);
      step.onOutcome(key, transaction.bytes, result);
      await this.options.onOutcome?.(result);
      return result;
    };

    const outcome = await submitOnce(
      { outbox, submitter: { submit } },
      { key, ops: [], fingerprint: key, sign },
      limits,
    );
    if (outcome.isResent) this.reportResumed();

    const message = WAIT_MESSAGES.get(outcome.code);
    if (message !== undefined && retries < WAIT_RETRIES_MAX && isSafeToSignAgain(outcome)) {
      this.progress({ message });
      await this.sleep(WAIT_RETRY_MS * 2 ** retries);
      return await this.submitStep(step, refusal, retries + 1);
    }

    // L-9: earlier work, such as an import, can use up the quota. If a whole period does not help, retries will not.
    if (outcome.code === "QUOTA" && retries === 0 && isSafeToSignAgain(outcome)) {
      this.progress({ message: "Waiting for your rate quota to refill" });
      await this.sleep(Number(QUOTA_PERIOD / MILLISECOND));
      return await this.submitStep(step, refusal, retries + 1);
    }

    // Only the ledger can measure the cost, because a preview may not read the other party's records.
    if (outcome.code === "COST_ABOVE_CAP" && retries < CAP_RETRIES_MAX) {
      const cost = costIn(await failureDetails(this.api, outcome));
      return await this.submitStep({ ...step, cost }, refusal, retries + 1);
    }

    const mayTryOtherKey = chosen !== undefined && signer === undefined && refusal === undefined;
    if (mayTryOtherKey && SCOPE_REFUSALS.includes(outcome.code) && isSafeToSignAgain(outcome)) {
      return await this.submitStep(step, outcome.code);
    }

    if (outcome.kind !== "ok") {
      const details = await failureDetails(this.api, outcome);
      throw await explainRefusal(this, new TransactionError(outcome, details));
    }

    this.minHeight = Math.max(this.minHeight, outcome.height ?? 0);
    // Waits until the node that serves reads has the block.
    await this.get(parameters, PARAMETERS.window.number);
    return await StepReceipt.read(this.api, this.light, outcome.txid);
  }

  /** Builds the step, previews it, and then shows its summaries. */
  private async prepareStep(step: StepRequest): Promise<BuiltStep> {
    const { outbox, key, signer, skipsPreview, build, checkGoods } = step;
    // The `build` of another step may have started this one, after a summary that covers both.
    await this.questions.flush();
    if (this.options.dryRun === true) {
      const { ops } = await this.questions.during(() => buildStep(build), checkGoods);
      throw await DryRunStop.after(this, ops, await this.preview(ops, signer, step.isLast));
    }
    if (this.options.preview === false || skipsPreview) {
      return await this.questions.during(() => buildStep(build), checkGoods);
    }
    return await this.questions.after(async () => {
      const built = await buildStep(build);
      await this.requireNotRefused(built.ops, async () => (await outbox.get(key)) !== undefined, signer);
      return built;
    }, checkGoods);
  }

  private async preview(
    ops: readonly Op[],
    signer: AsyncSigner | undefined,
    isLast?: boolean,
  ): Promise<Preview> {
    const sender = signer?.publicKey ?? (await this.options.externalSender?.(ops, isLast));
    return await preview(this, ops, {
      sender: sender ?? (await this.publicKey()),
      for: sender === undefined ? this.options.for : undefined,
      account: this.account,
      likelyKeys: this.recentKeys,
    });
  }

  private async requireNotRefused(
    ops: readonly Op[],
    isSigned: () => Promise<boolean>,
    signer?: AsyncSigner,
  ): Promise<void> {
    const result = await this.preview(ops, signer);
    // T-19: a node can falsely deny that a grant exists, so only the ledger may refuse its revocation.
    const isMissing = result.kind === "refused" && result.refusal.code === "NOT_FOUND";
    if (isMissing && ops.some((it) => registry.operation(it.kind).isRevocation)) return;
    // If a concurrent call has signed this step, its own effect may be the cause of the refusal.
    if (result.kind === "refused" && !(await isSigned())) {
      throw await explainRefusal(this, previewError(ops, result.refusal));
    }
  }

  private requireKey(): AsyncSigner | LockedKey {
    if (this.options.key !== undefined) return this.options.key;
    throw new InputError("this needs a key", "Create the client with the `key` option.");
  }
}

/** A task can look up the user's text before an operation's schema has checked its length. */
function checkedKey<K, V>(space: Keyspace<K, V>, key: K): Uint8Array {
  const checked = validate(space.key, key);
  if (isRejection(checked) && checked.code === "CODEC_LENGTH") {
    throw new InputError("a code or name is empty or too long", "Use a short one.");
  }
  return storeKey(space, key);
}
