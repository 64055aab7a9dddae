import type { TransactionMetadata } from "@touchmark/consensus";
import { bytesToKey, type Nanos, type Prng, type Txid, toTxid } from "@touchmark/core";

/** A simulated transaction. Consensus sees its metadata, and the model application only its txid. */
export interface SimTransaction {
  readonly metadata: TransactionMetadata;
  /** The txid as a map key. */
  readonly key: string;
  /** The transaction fails signature or format verification. */
  readonly isInvalid: boolean;
}

const TXID_BYTES = 32;
const SENDER_BYTES = 4;

/** Senders are not real keys. Their first byte indexes this list, which decides their treatment (S-2 b). */
const SENDER_KINDS = ["known", "known later", "unknown", "joiner", "accuser"] as const;
export type SenderKind = (typeof SENDER_KINDS)[number];

/**
 * Creates a sender. For a "known later" sender, `detail` is the height from which it is accepted. For a
 * "joiner" or "accuser", it is the index of the key that joins or is accused.
 */
export function createSender(prng: Prng, kind: SenderKind, detail: number): Uint8Array {
  const sender = prng.bytes(SENDER_BYTES);
  sender[0] = SENDER_KINDS.indexOf(kind);
  sender[1] = detail;
  return sender;
}

/** E-2: if this sender's transaction declares a joiner ready to vote, the index of the joiner's key. */
export function readyJoiner(sender: Uint8Array): number | undefined {
  return SENDER_KINDS[sender[0] ?? 0] === "joiner" ? sender[1] : undefined;
}

/** S-5: if this sender's transaction is evidence against a validator, the index of that validator's key. */
export function accusedKey(sender: Uint8Array): number | undefined {
  return SENDER_KINDS[sender[0] ?? 0] === "accuser" ? sender[1] : undefined;
}

/** Whether the model state at this height accepts the sender. */
export function acceptsSender(sender: Uint8Array, height: number): boolean {
  const kind = SENDER_KINDS[sender[0] ?? 0];
  if (kind === "known later") return height >= (sender[1] ?? 0);
  return kind !== "unknown";
}

/** All transactions of a run. They are immutable, so hosts share one object per transaction. */
export class TransactionRegistry {
  private readonly byKey = new Map<string, SimTransaction>();

  create(
    prng: Prng,
    sender: Uint8Array,
    validUntil: Nanos,
    bytes: number,
    isInvalid: boolean,
  ): SimTransaction {
    const txid = toTxid(prng.bytes(TXID_BYTES));
    const transaction = {
      metadata: { txid, sender, validUntil, bytes },
      key: bytesToKey(txid),
      isInvalid,
    };
    this.byKey.set(transaction.key, transaction);
    return transaction;
  }

  find(txid: Txid): SimTransaction | undefined {
    return this.byKey.get(bytesToKey(txid));
  }

  get all(): readonly SimTransaction[] {
    return [...this.byKey.values()];
  }
}
