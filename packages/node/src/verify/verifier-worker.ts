/** Entry point of a verifier thread. Only `VerifierPool` starts it. */
import { type MessagePort, workerData } from "node:worker_threads";
import {
  Committee,
  MessageVerifier,
  message as messageSchema,
  type ValidatorKey,
} from "@touchmark/consensus";
import { DIGEST_BYTES, Epoch, isRejection } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  registry,
  requiredVersion,
  SUPPORTED_VERSION,
  signedItemOf,
  type Transaction,
} from "@touchmark/state";
import { decodeTrusted, type NoMethods, WorkerRpc, workerPort } from "../runtime/worker-rpc.ts";
import { serveSharedChecks } from "./shared-checks.ts";

export interface VerifierThreadData {
  readonly chainId: string;
  /** N-62: the port on which the executor shares signatures to verify. */
  readonly executorPort: MessagePort;
}

/** Parallel arrays with one element per transaction. The other elements are meaningless where `codes` has an error. */
export interface VerifiedBatch {
  readonly codes: readonly (string | undefined)[];
  /** 32 bytes per transaction, as is `senders`. */
  readonly txids: Uint8Array;
  readonly senders: Uint8Array;
  readonly validUntil: BigUint64Array;
}

export interface VerifierApi {
  verifyTransactions: typeof verifyTransactions;
  verifyMessage: typeof verifyMessage;
}

const { chainId, executorPort }: VerifierThreadData = workerData;
const envelope = envelopeSchema(registry);

/** N-370. Finding the required version encodes each operation, so the latest version skips it. */
function isActive({ ops }: Transaction, activeVersion: number): boolean {
  return (
    activeVersion >= SUPPORTED_VERSION || ops.every((op) => requiredVersion(registry, op) <= activeVersion)
  );
}

/** L-2: checks the encoding, chain id and signature of each transaction. `bytes` holds them back to back. */
function verifyTransactions(bytes: Uint8Array, lengths: Uint32Array, activeVersion: number): VerifiedBatch {
  const codes = new Array<string | undefined>(lengths.length);
  const txids = new Uint8Array(DIGEST_BYTES * lengths.length);
  const senders = new Uint8Array(DIGEST_BYTES * lengths.length);
  const validUntil = new BigUint64Array(lengths.length);
  const decoded: { index: number; transaction: Transaction; body: Uint8Array }[] = [];
  let offset = 0;
  for (const [index, length] of lengths.entries()) {
    const body = bytes.subarray(offset, offset + length);
    offset += length;
    const transaction = decodeTransaction(envelope, nativeHasher, body);
    if (isRejection(transaction)) codes[index] = transaction.code;
    else if (transaction.chainId !== chainId) codes[index] = "WRONG_CHAIN";
    else if (!isActive(transaction, activeVersion)) codes[index] = "VERSION_NOT_ACTIVE";
    else decoded.push({ index, transaction, body });
  }
  const results = nativeVerifier.verifyBatch(
    decoded.map((it) => signedItemOf(nativeHasher, it.transaction, it.body)),
  );
  for (const [i, { index, transaction }] of decoded.entries()) {
    if (results[i] !== 1) codes[index] = "BAD_SIGNATURE";
    txids.set(transaction.txid, DIGEST_BYTES * index);
    senders.set(transaction.sender, DIGEST_BYTES * index);
    validUntil[index] = transaction.validUntil;
  }
  return { codes, txids, senders, validUntil };
}

/** M-2: returns the rejection code of a consensus message, or undefined if all its signatures are valid. */
function verifyMessage(
  bytes: Uint8Array,
  committees: readonly { readonly epoch: number; readonly keys: readonly ValidatorKey[] }[],
): string | undefined {
  const byEpoch = new Map(committees.map(({ epoch, keys }) => [epoch, new Committee(Epoch.of(epoch), keys)]));
  const chain = { chainId, hasher: nativeHasher };
  const verifier = new MessageVerifier(chain, (epoch) => byEpoch.get(epoch), nativeVerifier);
  const verified = verifier.verify(decodeTrusted(messageSchema, bytes));
  return isRejection(verified) ? verified.code : undefined;
}

serveSharedChecks(executorPort);
new WorkerRpc<NoMethods, VerifierApi>(workerPort(), {
  handlers: { verifyTransactions, verifyMessage },
  origin: { code: "VERIFIER_FAILED", at: "verifier" },
});
