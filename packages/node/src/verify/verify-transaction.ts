import { isRejection } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  type Ledger,
  signedItemOf,
  type Transaction,
} from "@touchmark/engine";
import { countingVerifier } from "../runtime/work-signatures.ts";

/** L-2: checks a transaction's encoding, chain id and signature. Returns a rejection code if it is invalid. */
export type VerifyTransaction = (body: Uint8Array) => Transaction | string;

export function transactionVerifierOf({ registry }: Ledger, chainId: string): VerifyTransaction {
  const envelope = envelopeSchema(registry);
  return (body) => {
    const transaction = decodeTransaction(envelope, nativeHasher, body);
    if (isRejection(transaction)) return transaction.code;
    if (transaction.chainId !== chainId) return "WRONG_CHAIN";
    return countingVerifier.verify(signedItemOf(nativeHasher, transaction, body))
      ? transaction
      : "BAD_SIGNATURE";
  };
}
