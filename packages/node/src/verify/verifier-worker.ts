/** Entry point of a verifier thread. Only `VerifierPool` starts it. */
import { type MessagePort, workerData } from "node:worker_threads";
import {
  Committee,
  MessageVerifier,
  message as messageSchema,
  type ValidatorKey,
} from "@touchmark/consensus";
import { Epoch, isRejection, must, unpackList } from "@touchmark/core";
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
import { packVerified, type VerifiedBatch } from "./verified-batch.ts";

export interface VerifierThreadData {
  readonly chainId: string;
  /** N-62: the port on which the executor shares signatures to verify. */
  readonly executorPort: MessagePort;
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

/** L-2: checks a transaction's encoding, chain id and signature. Returns a rejection code if it is invalid. */
function verifyTransaction(body: Uint8Array, activeVersion: number): Transaction | string {
  const transaction = decodeTransaction(envelope, nativeHasher, body);
  if (isRejection(transaction)) return transaction.code;
  if (transaction.chainId !== chainId) return "WRONG_CHAIN";
  if (!isActive(transaction, activeVersion)) return "VERSION_NOT_ACTIVE";
  return nativeVerifier.verify(signedItemOf(nativeHasher, transaction, body)) ? transaction : "BAD_SIGNATURE";
}

function verifyTransactions(packed: Uint8Array, activeVersion: number): VerifiedBatch {
  const bodies = must(unpackList(packed), "packed transactions");
  return packVerified(bodies, (body) => verifyTransaction(body, activeVersion));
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
