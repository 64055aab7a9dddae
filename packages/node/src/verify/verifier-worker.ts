/** Entry point of a verifier thread. Only `VerifierPool` starts it. */

import { type MessagePort, workerData } from "node:worker_threads";
import {
  Committee,
  MessageVerifier,
  message as messageSchema,
  type ValidatorKey,
} from "@touchmark/consensus";
import { Epoch, isRejection, must, unpackList } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { importLedger } from "../runtime/ledger.ts";
import { countingVerifier } from "../runtime/work-signatures.ts";
import { decodeTrusted, type NoMethods, WorkerRpc, workerPort } from "../runtime/worker-rpc.ts";
import { serveSharedChecks } from "./shared-checks.ts";
import { packVerified, type VerifiedBatch } from "./verified-batch.ts";
import { transactionVerifierOf } from "./verify-transaction.ts";

export interface VerifierThreadData {
  readonly chainId: string;
  readonly forks: readonly Uint8Array[];
  /** N-62: the port on which the executor shares signatures to verify. */
  readonly executorPort: MessagePort;
}

export interface VerifierApi {
  verifyTransactions: typeof verifyTransactions;
  verifyMessage: typeof verifyMessage;
}

const { chainId, forks, executorPort }: VerifierThreadData = workerData;
const verifyTransaction = transactionVerifierOf(await importLedger(workerData), chainId);

function verifyTransactions(packed: Uint8Array): VerifiedBatch {
  const bodies = must(unpackList(packed), "packed transactions");
  return packVerified(bodies, verifyTransaction);
}

/** M-2: returns the rejection code of a consensus message, or undefined if all its signatures are valid. */
function verifyMessage(
  bytes: Uint8Array,
  committees: readonly { readonly epoch: number; readonly keys: readonly ValidatorKey[] }[],
  leader: number | undefined,
): string | undefined {
  const election = () => must(leader, "the leader of the message's view");
  const byEpoch = new Map(
    committees.map(({ epoch, keys }) => [epoch, new Committee(Epoch.of(epoch), keys, election)]),
  );
  const chain = { chainId, forks, hasher: nativeHasher };
  const verifier = new MessageVerifier(chain, (epoch) => byEpoch.get(epoch), countingVerifier);
  const verified = verifier.verify(decodeTrusted(messageSchema, bytes));
  return isRejection(verified) ? verified.code : undefined;
}

serveSharedChecks(executorPort);
new WorkerRpc<NoMethods, VerifierApi>(workerPort(), {
  handlers: { verifyTransactions, verifyMessage },
  origin: { code: "VERIFIER_FAILED", at: "verifier" },
});
