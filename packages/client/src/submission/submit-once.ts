/** N-124: submits a request at most once per idempotency key, across crashes and concurrent processes. */
import { bytesToHex, concatBytes, encode, isRejection, portableHasher } from "@touchmark/core";
import { type Op, registry } from "@touchmark/state";
import { ClientError } from "../errors.ts";
import { isSafeToSignAgain, type Outcome, type SubmitOptions, type Submitter } from "./submit.ts";
import { readTransaction, type SignedTransaction } from "./transaction.ts";

export interface OutboxEntry {
  /** Identifies the request that the transaction was signed for. */
  readonly fingerprint: string;
  readonly bytes: Uint8Array;
}

/** Durable storage for signed transactions, by idempotency key. */
export interface Outbox {
  get(key: string): Promise<OutboxEntry | undefined>;
  /**
   * Compare-and-swap: stores `entry` only if the key still has the bytes of `previous`, or still has no entry.
   * Resolves to whether it did, once the entry is durable. It must be atomic across all users of the outbox.
   */
  replace(key: string, previous: OutboxEntry | undefined, entry: OutboxEntry): Promise<boolean>;
}

export interface IdempotentRequest {
  readonly key: string;
  readonly ops: readonly Op[];
  readonly sign: (ops: readonly Op[]) => SignedTransaction | Promise<SignedTransaction>;
  /** Set this if `ops` differ between attempts, for example in a deadline. The default is their digest. */
  readonly fingerprint?: string;
}

export interface OnceOutcome extends Outcome {
  /** True if the transaction was signed by an earlier or concurrent call. */
  readonly isResent: boolean;
}

interface SubmitOnceServices {
  readonly outbox: Outbox;
  readonly submitter: Pick<Submitter, "submit">;
}

export function fingerprintOf(ops: readonly Op[]): string {
  return bytesToHex(
    portableHasher.sha256(concatBytes(...ops.map((it) => encode(registry.operationSchema, it)))),
  );
}

/**
 * The signed bytes are stored before they are sent, and a repeated call resends them. A new transaction replaces
 * the stored one only if that one provably never executes. Bytes that could not be stored are never sent.
 */
export async function submitOnce(
  { outbox, submitter }: SubmitOnceServices,
  { key, ops, sign, fingerprint = fingerprintOf(ops) }: IdempotentRequest,
  options: SubmitOptions = {},
): Promise<OnceOutcome> {
  for (;;) {
    const stored = await outbox.get(key);
    if (stored !== undefined) {
      if (stored.fingerprint !== fingerprint) throw new ClientError("IDEMPOTENCY_KEY_REUSED", key);
      const previous = readTransaction(stored.bytes);
      if (isRejection(previous)) throw new ClientError("TRANSACTION_INVALID", key, `${previous}`);
      const outcome = await submitter.submit(previous, options);
      if (!isSafeToSignAgain(outcome)) return { ...outcome, isResent: true };
    }
    const transaction = await sign(ops);
    if (await outbox.replace(key, stored, { fingerprint, bytes: transaction.bytes })) {
      return { ...(await submitter.submit(transaction, options)), isResent: false };
    }
  }
}
