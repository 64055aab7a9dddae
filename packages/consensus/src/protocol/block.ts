import {
  assert,
  bytesToKey,
  type Digest,
  type Epoch,
  type Height,
  type Nanos,
  type Txid,
} from "@touchmark/core";
import { isValidatorSet, type ValidatorKey } from "./committee.ts";
import {
  type Cut,
  type FinalityCertificate,
  JOINERS_MAX,
  type KeyChanges,
  type LaneBatch,
} from "./messages.ts";
import { VALIDATORS_MAX } from "./params.ts";
import type { EpochSettings } from "./settings.ts";

/** O-4: a transaction with its consensus time. */
export interface OrderedTransaction {
  readonly txid: Txid;
  readonly time: Nanos;
  /** True if `time` is after the transaction's `validUntil`. The transaction is recorded as failed. */
  readonly expired: boolean;
}

/** The ordered transactions of one height, computed from the chain of cuts. */
export interface Block {
  readonly epoch: Epoch;
  readonly height: Height;
  readonly cut: Cut;
  readonly digest: Digest;
  readonly parentBlockHash: Digest;
  readonly blockHash: Digest;
  readonly horizon: Nanos;
  /** O-4: ledger timers due up to this time run in this block. */
  readonly timersUntil: Nanos;
  readonly transactions: readonly OrderedTransaction[];
  /** S-8: validators sign a snapshot at this height, so the host must be able to serve its ledger state. */
  readonly isCheckpoint: boolean;
  /** K-2: present in a recovery block. The ledger must apply them. */
  readonly keyChanges?: KeyChanges | undefined;
}

/** Y-1: a final height with the data needed to recompute its order from the previous height. */
export interface ArchivedBlock {
  readonly cut: Cut;
  /** The certificate of this height, or of the nearest later height that has a certificate. */
  readonly finality: FinalityCertificate;
  /** All batches between the parent's tips and this cut's tips, by lane and then by sequence number. */
  readonly batches: readonly LaneBatch[];
}

/** The only transaction fields that consensus uses. It never decodes a transaction body. */
export interface TransactionMetadata {
  readonly txid: Txid;
  readonly sender: Uint8Array;
  readonly validUntil: Nanos;
  readonly bytes: number;
}

/** S-2 (b): decides from the ledger state which senders may submit transactions. */
export interface Admission {
  /** Also false if the sender's storage budget cannot pay for this transaction. */
  accepts(sender: Uint8Array, txid: Txid): boolean;
}

/** The host's result of executing a delivered block. */
export interface ExecutionResult {
  readonly height: Height;
  readonly stateRoot: Digest;
  /** When the earliest timer in the state is due. */
  readonly nextTimerDue: Nanos | undefined;
  /** The next validator set, sorted by key, or undefined if it is unchanged. */
  readonly nextValidators: readonly ValidatorKey[] | undefined;
  /** E-10: the settings that the next epoch would have if it started now. */
  readonly nextSettings: EpochSettings;
  /** E-1: future validators whose lanes are already admitted. */
  readonly joiners: readonly ValidatorKey[];
  /** E-1: this block suspended a validator, so the epoch ends at most `window` heights later. */
  readonly suspends: boolean;
  /** S-5, E-1: validators proven faulty on chain. Their lanes stop counting in the next epoch. */
  readonly suspended: readonly ValidatorKey[];
  readonly admission: Admission;
}

/** Asserts the limits that wire formats and rules rely on. A violation is a bug in the application. */
export function checkExecutionResult({ nextValidators, joiners, suspended }: ExecutionResult): void {
  assert(
    joiners.length <= JOINERS_MAX,
    `E-1: at most ${JOINERS_MAX} joiners are allowed, got ${joiners.length}`,
  );
  assert(new Set(joiners.map(bytesToKey)).size === joiners.length, "E-1: joiners must be distinct");
  assert(
    suspended.length <= VALIDATORS_MAX,
    `E-1: at most ${VALIDATORS_MAX} validators can be suspended, got ${suspended.length}`,
  );
  if (nextValidators === undefined) return;
  const count = nextValidators.length;
  assert(
    count >= 1 && count <= VALIDATORS_MAX,
    `E-1: the next validator set must have 1 to ${VALIDATORS_MAX} keys, got ${count}`,
  );
  assert(
    isValidatorSet(nextValidators),
    "E-1: the keys of the next validator set must be distinct and in ascending order",
  );
}

/** P-11: the state root that a block would produce, although the block may never be committed. */
export interface SpeculativeResult {
  readonly height: Height;
  readonly blockHash: Digest;
  readonly stateRoot: Digest;
}
