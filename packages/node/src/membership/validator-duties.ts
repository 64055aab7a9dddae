import { endorsementDigest, type MessageOf, type PeerKey } from "@touchmark/consensus";
import {
  addNanos,
  bytesToKey,
  type Digest,
  Duration,
  encode,
  equalBytes,
  type Hasher,
  type Id,
  type Nanos,
  type Schema,
  SECOND,
  type Signer,
} from "@touchmark/core";
import {
  type ChainOp,
  type Envelope,
  envelopeSchema,
  isSameUpgrade,
  joiningPeriod,
  type Named,
  SINGLETON_KEY,
  type StateView,
  scheduledDigest,
  signedBatch,
  signTransaction,
  TRANSACTION_BYTES_MAX,
  type Upgrade,
  validatorSet,
  validators,
  versionsOf,
  wasSecretUsed,
} from "@touchmark/engine";
import type { Clock } from "../clock/clock.ts";
import { upgradeObstacle } from "../execution/supported-version.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import { trySign } from "../signer/key-holder.ts";

const POLL_INTERVAL_MS = 1_000;
/** A transaction that had no effect is submitted again after this time. */
export const RESUBMIT_AFTER = 30n * SECOND;
const VALID_FOR = Duration.of(25n * SECOND);
/** Validators take turns this far apart to submit evidence, so that normally only the first has to. */
const TURN_INTERVAL = 3n * SECOND;
/** The size of an evidence transaction apart from its two batches. */
const ENVELOPE_BYTES = 512;

type Evidence = MessageOf<"evidence">;

interface PendingEvidence {
  readonly evidence: Evidence;
  /** When it is this validator's turn to submit. */
  dueAt: bigint;
}

export interface ValidatorDutiesOptions {
  readonly ledger: NodeLedger;
  readonly chainId: string;
  readonly hasher: Hasher;
  /** Signs with the validator key, which the ledger accepts for these operations. */
  readonly signer: Signer;
  readonly view: StateView;
  /** K-1: the configured public recovery key. */
  readonly recoveryKey?: Uint8Array | undefined;
  /** T-18: the digest of the newest ledger secret in the node's home, once the node has built its tree. */
  preparedSecret?(): Digest | undefined;
  readonly clock: Clock;
  /** Whether this node has reached the height that its peers report. */
  isCaughtUp(): boolean;
  submit(transaction: Uint8Array): void;
  log(message: string): void;
}

/**
 * The transactions that a node submits on its own with its validator key: the declaration that it is ready to
 * validate (E-2), its recovery key (K-1), a new ledger secret (L-59), evidence of equivocation (S-5), and its
 * readiness for an upgrade (L-1002).
 */
export class ValidatorDuties {
  /** For a domain's own duties. Called every second while this validator is active and caught up. */
  whileActive: (operator: Id<"acct">) => void = () => undefined;
  readonly options: ValidatorDutiesOptions;
  private readonly schema: Schema<Envelope>;
  private readonly timer: NodeJS.Timeout;
  private readonly pendingEvidence = new Map<string, PendingEvidence>();
  private nextReadyAt = 0n;
  private nextRecoveryKeyAt = 0n;
  private nextSecretAt = 0n;
  private lastReadiness: { upgrade: Upgrade; isReady: boolean; repeatAt: bigint } | undefined;

  constructor(options: ValidatorDutiesOptions) {
    this.options = options;
    this.schema = envelopeSchema(options.ledger.registry);
    this.timer = setInterval(() => this.poll(), POLL_INTERVAL_MS);
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** S-5: queues evidence from the replica. One proof per validator is enough. */
  reportEvidence(against: PeerKey, evidence: Evidence): void {
    const { view, signer, clock } = this.options;
    const { current } = view.get(validatorSet, SINGLETON_KEY) ?? { current: [] };
    const index = current.findIndex((key) => equalBytes(key, signer.publicKey));
    const dueAt = clock.now() + BigInt(Math.max(0, index)) * TURN_INTERVAL;
    const name = bytesToKey(against);
    this.pendingEvidence.getOrInsert(name, { evidence, dueAt });
  }

  poll(): void {
    const { signer, view, clock, isCaughtUp } = this.options;
    const now = clock.now();
    const record = view.get(validators, signer.publicKey);
    if (record === undefined || !isCaughtUp()) return;

    const hasLaneRunLongEnough =
      record.status === "JOINING" &&
      record.runsSince !== undefined &&
      now > record.runsSince + joiningPeriod(view);
    if (hasLaneRunLongEnough && now >= this.nextReadyAt) {
      this.nextReadyAt = now + RESUBMIT_AFTER;
      this.submitOperation("submitted validator.ready", { kind: "validator.ready", key: signer.publicKey });
    }

    if (record.status === "ACTIVE") this.whileActive(record.participant);
    if (record.recovery === undefined) this.registerRecoveryKey(record.formerRecoveryKey, now);
    this.announceSecret(record.nextSecret, now);
    this.declareReadiness(now);
    for (const [name, pending] of this.pendingEvidence) this.submitEvidence(name, pending, now);
  }

  private registerRecoveryKey(former: Uint8Array | undefined, now: Nanos): void {
    const { recoveryKey = former, signer } = this.options;
    if (recoveryKey === undefined || now < this.nextRecoveryKeyAt) return;
    this.nextRecoveryKeyAt = now + RESUBMIT_AFTER;
    const endorsement = trySign(() => signer.sign(endorsementDigest(this.options, recoveryKey)));
    if (endorsement === undefined) return;
    const op = { kind: "validator.setRecoveryKey", recoveryKey, endorsement } as const;
    this.submitOperation("submitted this validator's recovery key", op);
  }

  private announceSecret(announced: Digest | undefined, now: Nanos): void {
    const { view } = this.options;
    const digest = this.options.preparedSecret?.();
    if (digest === undefined || now < this.nextSecretAt || wasSecretUsed(view, digest)) return;
    if (announced !== undefined && equalBytes(announced, digest)) return;
    this.nextSecretAt = now + RESUBMIT_AFTER;
    this.submitOperation("announced a new ledger secret", { kind: "validator.setNextSecret", digest });
  }

  /** Also withdraws a declaration, after a downgrade or the loss of a module's file. */
  private declareReadiness(now: Nanos): void {
    const { ledger, view, signer } = this.options;
    const { scheduled } = versionsOf(view);
    if (scheduled === undefined) {
      this.lastReadiness = undefined;
      return;
    }

    const { upgrade, ready } = scheduled;
    const isReady = upgradeObstacle(ledger, view, upgrade) === undefined;
    if (ready.some((it) => equalBytes(it, signer.publicKey)) === isReady) return;

    const last = this.lastReadiness;
    if (last?.isReady === isReady && isSameUpgrade(last.upgrade, upgrade) && now < last.repeatAt) return;

    this.lastReadiness = { upgrade, isReady, repeatAt: now + RESUBMIT_AFTER };
    const message = `declared this validator ${isReady ? "ready" : "not ready"} for the scheduled upgrade`;
    this.submitOperation(message, {
      kind: "validator.setUpgradeReady",
      upgrade,
      isReady,
      digest: scheduledDigest(view),
    });
  }

  private submitEvidence(name: string, pending: PendingEvidence, now: Nanos): void {
    const { evidence } = pending;
    const accused = this.options.view.get(validators, evidence.first.lane);
    if (accused === undefined || accused.suspendedAt !== undefined) {
      this.pendingEvidence.delete(name);
      return;
    }
    if (now < pending.dueAt) return;
    pending.dueAt = now + RESUBMIT_AFTER;
    for (const op of operationsOf(evidence)) {
      this.submitOperation("submitted evidence against a validator", op);
    }
  }

  private submitOperation(message: string, op: ChainOp): void {
    this.signAndSubmit(message, op);
  }

  /** Submits an operation of any domain, and logs the message. */
  signAndSubmit(message: string, op: Named): void {
    const { chainId, hasher, signer, clock } = this.options;
    const at = clock.now();
    const unsigned = { chainId, for: undefined, at, validUntil: addNanos(at, VALID_FOR), ops: [op] };
    const transaction = trySign(() => signTransaction(this.schema, hasher, signer, unsigned));
    if (transaction === undefined) return;
    this.options.submit(transaction);
    this.options.log(message);
  }
}

/**
 * G-6: the operations that submit evidence. If the two conflicting batches do not fit in one transaction,
 * each batch is sent in a separate transaction.
 */
function operationsOf({ first, second }: Evidence): readonly ChainOp[] {
  if (second === undefined) return [{ kind: "evidence.submit", proof: { kind: "batch", batch: first } }];
  const bytes = encode(signedBatch, first).length + encode(signedBatch, second).length;
  if (bytes + ENVELOPE_BYTES <= TRANSACTION_BYTES_MAX) {
    return [{ kind: "evidence.submit", proof: { kind: "batches", first, second } }];
  }
  return [
    { kind: "evidence.deposit", batch: first },
    { kind: "evidence.submit", proof: { kind: "batch", batch: second } },
  ];
}
