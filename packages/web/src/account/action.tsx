/** Runs a task. `ActionDialog` shows what will be signed, the progress and any error. */

import { signal } from "@preact/signals";
import { ClientError, InputError, ignoreDenial, TransactionError } from "@touchmark/client";
import { type AsyncSigner, signerOf } from "@touchmark/client/keys";
import { bytesToHex, idToText } from "@touchmark/core";
import { withTaskNames } from "@touchmark/importer/internal/catalog";
import type { Op } from "@touchmark/state";
import { APPROVAL_PENDING, type Progress, type Summary, TaskClient } from "@touchmark/tasks";
import { withRecordNames } from "@touchmark/tasks/internal/forms";
import { readModelInWorker } from "../models/examine-model.ts";
import { type Chain, mainChain, savedChannel } from "../network/chains.ts";
import { refreshPages } from "../network/updates.ts";
import { download } from "../ui/download.ts";
import { showToast } from "../ui/toasts.tsx";
import { useActingConnection } from "./account.ts";
import { type Connection, connect, nodeApi, ownNameOf, tokensOf } from "./connection.ts";
import { ownerOn } from "./database.ts";
import { databaseSpool } from "./spool.ts";
import { sessionSigner, storedKey, unlockMethodsOf, unlockStoredKey } from "./stored-keys.ts";
import { type Review, type StepChain, type TaskKeys, TaskSigner } from "./task-signer.ts";

export interface Action<T> {
  /** For example "Accept the order". */
  readonly title: string;
  /** For example "You accepted the order." */
  readonly success: string | ((result: T) => string);
  /** Parse the form here too, so that an `InputError` appears in the dialog. */
  readonly run: (client: TaskClient) => Promise<T>;
  readonly onDone?: ((result: T) => void) | undefined;
  /** Called instead of `onDone` if the task now waits for an approver. */
  readonly onRequested?: (() => void) | undefined;
  /** Returns true if the page shows the error itself. It is not called once a step has been signed. */
  readonly onError?: ((error: unknown) => boolean) | undefined;
  /**
   * The user has agreed on the page, and `run` cannot sign for more than the page has shown. The dialog then lists no
   * operations, and asks only if it must unlock a key.
   */
  readonly isApproved?: boolean | undefined;
}

export type ActionStep =
  | { readonly kind: "working"; readonly progress: Progress; readonly stop: () => void }
  | {
      readonly kind: "review";
      readonly review: Review;
      /** The operations in plain words, if the task has no summary. */
      readonly described: readonly Summary[];
      readonly chain: Chain;
      readonly answer: (isApproved: boolean) => void;
    }
  /** The task only finished an earlier one. */
  | { readonly kind: "resumed" }
  /** I-22: the step has become a request. */
  | { readonly kind: "requested"; readonly advice: string }
  | { readonly kind: "failed"; readonly error: unknown };

interface ShownAction {
  readonly title: string;
  /** The name of the participant that acts. */
  readonly actor: string;
  readonly step: ActionStep;
  /** The operations that the task has signed so far. */
  readonly signed: readonly Op[];
}

/** Holds the title of a task from its first signature until it ends. It survives a reload of this tab. */
const UNFINISHED = "touchmark.unfinished-task";
const HOW_TO_RESUME =
  "Start it again with the same details. Steps that were already signed are not repeated.";

export const shownAction = signal<ShownAction | undefined>(undefined);

export function closeAction(): void {
  shownAction.value = undefined;
}

/** Reports a task that a reload interrupted. Call it once, when the app starts. */
export function reportInterruptedAction(): void {
  const title = sessionStorage.getItem(UNFINISHED);
  sessionStorage.removeItem(UNFINISHED);
  if (title !== null) showToast(`“${title}” was interrupted. ${HOW_TO_RESUME}`, "warning");
}

const loadOperations = () => import("@touchmark/tasks/internal/operations");

function keysOf({ chain, key, client }: Connection, unlocked: AsyncSigner | undefined): TaskKeys {
  if (key.kind !== "stored") {
    return {
      unlocked: key.signer,
      methods: undefined,
      unlock: async () => key.signer,
      session: async () => undefined,
    };
  }
  const locked = storedKey(key.file.publicKey) ?? key;
  return {
    unlocked,
    methods: unlockMethodsOf(locked),
    unlock: async (passphrase) => signerOf(await unlockStoredKey(locked, passphrase)),
    async session() {
      const { sessionOfKey } = await import("@touchmark/tasks/internal/identity");
      const signer = sessionSigner(key.file.publicKey, chain);
      // In members mode, a session that has ended cannot even read its own record.
      const state = signer && (await sessionOfKey(client, signer.publicKey).catch(ignoreDenial));
      return state && { signer, state };
    },
  };
}

class Task {
  private readonly title: string;
  private readonly actor: string;
  private readonly isApproved: boolean;
  private readonly stopped = new AbortController();
  private signed: readonly Op[] = [];
  private isAsking = false;
  /** By chain id. */
  private readonly clients = new Map<string, TaskClient>();

  constructor({ title, isApproved = false }: Pick<Action<unknown>, "title" | "isApproved">, actor: string) {
    this.title = title;
    this.isApproved = isApproved;
    this.actor = actor;
  }

  get hasOnlyResumed(): boolean {
    return [...this.clients.values()].some((it) => it.hasResumed) && !this.hasSigned;
  }

  get hasSigned(): boolean {
    return this.signed.length > 0;
  }

  show(step: ActionStep): void {
    shownAction.value = {
      title: this.title,
      actor: this.actor,
      step,
      signed: this.isApproved ? [] : this.signed,
    };
  }

  private progress(progress: Progress): void {
    // A parallel upload must not replace an open review.
    if (!this.isAsking && !this.stopped.signal.aborted) {
      this.show({ kind: "working", progress, stop: () => this.stopped.abort() });
    }
  }

  private async ask(review: Review, { chain, client }: Connection): Promise<boolean> {
    if (this.stopped.signal.aborted) return false;
    if (this.isApproved && review.passphrase === undefined) return true;

    const shown = this.isApproved ? { ...review, ops: [], planned: [] } : review;
    const ops = shown.summaries.length === 0 ? [...shown.planned, ...shown.ops] : [];
    // The task's own client could ask for a key, and would then wait for this review.
    const { describeOperations } = await loadOperations();
    const described = await describeOperations(client, ops, { notes: review.notes });

    this.isAsking = true;
    const isApproved = await new Promise<boolean>((answer) =>
      this.show({ kind: "review", review: shown, described, chain, answer }),
    );
    this.isAsking = false;
    this.progress({ message: "Preparing" });

    return isApproved;
  }

  /** Undefined if the app has no node of the chain, or the key is not registered or not signed in there. */
  private async clientOn(
    chain: Chain | undefined,
    { key }: Connection,
    signer: TaskSigner,
  ): Promise<TaskClient | undefined> {
    const known = chain && this.clients.get(chain.trusted.chainId);
    if (chain === undefined || known !== undefined) return known;
    const connection = await connect(key, chain);
    return connection && this.newClient(connection, signer);
  }

  private newClient(connection: Connection, signer: TaskSigner): TaskClient {
    const { chain, client, tokens, id } = connection;
    // Each chain has its own session. The participant key is unlocked once for both.
    const stepChain: StepChain = {
      session: keysOf(connection, undefined).session,
      ask: (it) => this.ask(it, connection),
    };
    const ownTokens = tokensOf(chain, () => signer.participantKey);

    const created = new TaskClient({
      ...client.options,
      clientOn: (channel) =>
        this.clientOn(channel === undefined ? mainChain() : savedChannel(channel), connection, signer),
      apis: [nodeApi(chain, async (need) => (await tokens(need)) ?? (await ownTokens(need)))],
      key: { publicKey: () => client.publicKey(), signer: () => signer.signer(stepChain) },
      readModel: readModelInWorker,
      spool: databaseSpool(ownerOn(chain.trusted.chainId, idToText("acct", id))),
      chips: async () => (await import("./chips.ts")).chipsInReach(),
      localKey: async (key) => (await import("./machine-keys.ts")).machineKeys(key),
      signal: this.stopped.signal,
      confirm: (summary) => signer.confirm(summary),
      asksForAcknowledgement: true,
      completeSummaries: async (...step) => (await loadOperations()).completeSummaries(...step),
      onPlanned: (ops, notes) => signer.plan(ops, notes),
      review: async (step) => {
        const key = await signer.review(step, stepChain);
        sessionStorage.setItem(UNFINISHED, this.title);
        return key;
      },
      onSigned: (ops) => {
        this.signed = [...this.signed, ...ops];
        this.progress({ message: "Waiting for the network to confirm" });
      },
      onProgress: (progress) => this.progress(progress),
      saveText: download,
      onWarning: (message) => void withRecordNames(client, message).then((it) => showToast(it, "warning")),
    });

    this.clients.set(chain.trusted.chainId, created);
    return created;
  }

  async run<T>(connection: Connection, work: Action<T>["run"], unlocked?: AsyncSigner): Promise<T> {
    const signer = new TaskSigner(keysOf(connection, unlocked), (it) => this.ask(it, connection));

    const start = async (): Promise<T> => {
      this.progress({ message: "Preparing" });
      const client = this.newClient(connection, signer);
      const result = await work(client);
      // OP-2: pages read without the participant's key. If this fails, they offer to unlock the names.
      if (signer.participantKey !== undefined && connection.key.kind === "stored") {
        await import("@touchmark/tasks/internal/files")
          .then((it) => it.keepPartnerKeys(client))
          .catch(() => undefined);
      }
      return result;
    };

    this.progress({ message: "Preparing" });
    try {
      // A tab that finishes a run deletes it. Another tab in the same run would then sign its steps again.
      // The lock is named after the key, which is the same on every chain that the task may use.
      const lock = `touchmark.task ${bytesToHex(connection.record.key)}`;
      const { held = [] } = await navigator.locks.query();
      if (held.some((it) => it.name === lock)) {
        this.progress({ message: "Waiting for a task in another tab" });
      }
      return await navigator.locks.request(lock, { signal: this.stopped.signal }, start);
    } catch (error) {
      const explained = this.explain(error);
      // Ends the steps that were running in parallel with the failed one.
      this.stopped.abort();
      throw explained;
    } finally {
      sessionStorage.removeItem(UNFINISHED);
    }
  }

  /** The SDK's advice for an unknown outcome names a command. */
  private explain(error: unknown): unknown {
    const isStopped = this.stopped.signal.aborted;
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code === "OUTCOME_PENDING") {
      return new InputError("the network has not confirmed the last step yet", HOW_TO_RESUME, code);
    }
    if (error instanceof ClientError && error.code === "BUDGET_EXCEEDED") {
      const advice = `The last step may still take effect. ${HOW_TO_RESUME} A business can request higher limits under Account and security.`;
      return new InputError(error.message.replace(`: ${error.subject}`, ""), advice, error.code);
    }
    if (!isStopped && code !== "CANCELLED") return error;
    return this.signed.length === 0
      ? new InputError("cancelled", "", "CANCELLED")
      : new InputError("you stopped before the task was finished", HOW_TO_RESUME, "STOPPED");
  }
}

async function addNames({ client }: Connection, error: InputError | TransactionError): Promise<void> {
  error.message = await withRecordNames(client, error.message);
  // The error must appear even if the tasks cannot be downloaded.
  error.advice = await withTaskNames(error.advice, (it) => `"${it.title}"`).catch(() => error.advice);
}

/** Runs an action for a participant, who need not be the tab's current one. It never throws. */
export async function runAction<T>(
  connection: Connection | undefined,
  { success, run, onDone, onRequested, onError, ...action }: Action<T>,
  unlocked?: AsyncSigner,
): Promise<void> {
  const task = new Task(
    action,
    connection === undefined ? "you" : (connection.record.name ?? ownNameOf(connection)),
  );
  try {
    if (connection === undefined) {
      throw new InputError("you are not signed in", "Sign in, then try again.", "SIGN_IN_REQUIRED");
    }
    const result = await task.run(connection, run, unlocked);
    const message = await withRecordNames(
      connection.client,
      typeof success === "string" ? success : success(result),
    );
    // A user who meant to pay a second time must learn that this did not happen.
    if (task.hasOnlyResumed) task.show({ kind: "resumed" });
    else closeAction();
    showToast(message);
    onDone?.(result);
  } catch (error) {
    if (error instanceof InputError && error.code === "CANCELLED") closeAction();
    else if (error instanceof InputError && error.code === APPROVAL_PENDING) {
      task.show({ kind: "requested", advice: error.advice });
      onRequested?.();
    } else if (!task.hasSigned && onError?.(error)) closeAction();
    else {
      if (connection && (error instanceof InputError || error instanceof TransactionError)) {
        await addNames(connection, error);
      }
      task.show({ kind: "failed", error });
    }
  }
  refreshPages();
}

/** Returns the function that starts an action. It never throws. */
export function useAction(): <T>(action: Action<T>) => Promise<void> {
  const connection = useActingConnection();
  return (action) => runAction(connection, action);
}
