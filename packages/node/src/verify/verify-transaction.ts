import { isRejection } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  registry,
  requiredVersion,
  signedItemOf,
  type Transaction,
} from "@touchmark/state";
import { countingVerifier } from "../runtime/work-signatures.ts";

const envelope = envelopeSchema(registry);

/** N-370. */
function isActive({ ops }: Transaction, activeVersion: number): boolean {
  return ops.every((op) => requiredVersion(registry, op) <= activeVersion);
}

/** L-2: checks a transaction's encoding, chain id and signature. Returns a rejection code if it is invalid. */
export function verifyTransaction(
  body: Uint8Array,
  chainId: string,
  activeVersion: number,
): Transaction | string {
  const transaction = decodeTransaction(envelope, nativeHasher, body);
  if (isRejection(transaction)) return transaction.code;
  if (transaction.chainId !== chainId) return "WRONG_CHAIN";
  if (!isActive(transaction, activeVersion)) return "VERSION_NOT_ACTIVE";
  return countingVerifier.verify(signedItemOf(nativeHasher, transaction, body))
    ? transaction
    : "BAD_SIGNATURE";
}
