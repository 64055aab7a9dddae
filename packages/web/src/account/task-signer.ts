/** Decides which key signs each step of one task, and when the user must agree first. */
import { InputError } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import type { Op } from "@touchmark/state";
import type { StepToSign, Summary } from "@touchmark/tasks";
import type { SessionState } from "@touchmark/tasks/internal/identity";
import type { UnlockMethods } from "./stored-keys.ts";

/** Why a step needs the passphrase or the passkey. */
export type PassphraseReason = "noSession" | "outOfScope" | "overLimit";

export interface Review {
  readonly summaries: readonly Summary[];
  readonly ops: readonly Op[];
  /** The operations that follow, if `ops` only store a document for them. */
  readonly planned: readonly Op[];
  /** The texts that the operations refer to, by hex digest. */
  readonly notes: ReadonlyMap<string, string> | undefined;
  readonly signedBy: "session" | "participant" | "machine";
  /** If it is present, `unlock` must succeed before the user can agree. */
  readonly passphrase?:
    | {
        readonly reason: PassphraseReason;
        readonly methods: UnlockMethods | undefined;
        readonly unlock: (passphrase: string | undefined) => Promise<void>;
      }
    | undefined;
}

export interface TaskKeys {
  /** The participant's key, if it needs no passphrase. */
  readonly unlocked: AsyncSigner | undefined;
  readonly methods: UnlockMethods | undefined;
  /** Without a passphrase, it asks for the passkey. */
  unlock(passphrase: string | undefined): Promise<AsyncSigner>;
  /** This browser's session, with its current state. */
  session(): Promise<{ readonly signer: AsyncSigner; readonly state: SessionState } | undefined>;
}

/** What depends on the chain that a step goes to. */
export interface StepChain extends Pick<TaskKeys, "session"> {
  ask(review: Review): Promise<boolean>;
}

type Choice = Pick<Review, "signedBy" | "passphrase"> & { readonly signer?: AsyncSigner };

/**
 * The user reviews the task's first transaction, any later one that has a new summary, and any step that needs
 * the passphrase. Reviews run one at a time. Once the user has cancelled, every later step fails.
 */
export class TaskSigner {
  private readonly keys: TaskKeys;
  private readonly own: StepChain;
  /** It is kept for this task only. */
  participantKey: AsyncSigner | undefined;
  private readonly summaries: Summary[] = [];
  private planned: readonly Op[] = [];
  private notes: Review["notes"];
  private isReviewed = false;
  private isCancelled = false;
  private queue: Promise<unknown> = Promise.resolve();

  constructor(keys: TaskKeys, ask: (review: Review) => Promise<boolean>) {
    this.keys = keys;
    this.own = { session: keys.session, ask };
    this.participantKey = keys.unlocked;
  }

  /** Keeps the summary, to show it with the operations. Nothing is signed before the user has seen it. */
  confirm(summary: Summary): Promise<boolean> {
    this.summaries.push(summary);
    return Promise.resolve(true);
  }

  plan(ops: readonly Op[], notes?: Review["notes"]): void {
    this.notes = notes;
    this.planned = ops;
  }

  /** Returns the key for a step. Steps that run in parallel are reviewed one after the other. */
  review(step: StepToSign, chain = this.own): Promise<AsyncSigner> {
    const result = this.queue.then(() => this.reviewNow(step, chain));
    this.queue = result.catch(() => undefined);
    return result;
  }

  /** The key for a message that is not a transaction, such as a chunk of an upload. */
  signer(chain = this.own): Promise<AsyncSigner> {
    return this.review({ ops: [], signer: undefined, refusal: undefined }, chain);
  }

  private async reviewNow(step: StepToSign, chain: StepChain): Promise<AsyncSigner> {
    const { ops } = step;
    const { signer, signedBy, passphrase } = await this.choose(step, chain);

    const isTransaction = ops.length > 0 || step.isAuthorization === true;
    const isNew = isTransaction && (!this.isReviewed || this.summaries.length > 0);
    // The plan ends with its own step, which comes first if the document is already stored.
    if (ops.some((it) => it.kind === this.planned[0]?.kind)) this.planned = [];

    if (!this.isCancelled && (isNew || passphrase !== undefined)) {
      const summaries = isTransaction ? this.summaries.splice(0) : [];
      const { planned, notes } = this;
      this.isCancelled = !(await chain.ask({ summaries, ops, planned, notes, signedBy, passphrase }));
      this.isReviewed ||= isTransaction;
    }

    const key = signer ?? this.participantKey;
    if (this.isCancelled || key === undefined) throw new InputError("cancelled", "", "CANCELLED");
    return key;
  }

  /** Prefers the step's own key, then the unlocked key, then a session. Otherwise it needs the passphrase. */
  private async choose(step: StepToSign, chain: StepChain): Promise<Choice> {
    const { ops, signer, refusal, isAuthorization } = step;
    if (signer !== undefined) return { signedBy: "machine", signer };
    if (this.participantKey !== undefined) return { signedBy: "participant" };
    if (isAuthorization === true) return this.needsPassphrase("outOfScope");
    if (refusal !== undefined) {
      return this.needsPassphrase(refusal === "SPENDING_LIMIT" ? "overLimit" : "outOfScope");
    }

    const [session, { sessionCovers }] = await Promise.all([
      chain.session(),
      import("@touchmark/tasks/internal/identity"),
    ]);
    // If the planned step needs the passphrase, asking now avoids a second dialog.
    const needed = ops.length > 0 ? [...ops, ...this.planned] : [];
    if (session !== undefined && sessionCovers(session.state, needed)) {
      return { signedBy: "session", signer: session.signer };
    }
    return this.needsPassphrase(session?.state.status === "active" ? "outOfScope" : "noSession");
  }

  private needsPassphrase(reason: PassphraseReason): Choice {
    const unlock = async (passphrase: string | undefined): Promise<void> => {
      this.participantKey = await this.keys.unlock(passphrase);
    };
    return { signedBy: "participant", passphrase: { reason, methods: this.keys.methods, unlock } };
  }
}
