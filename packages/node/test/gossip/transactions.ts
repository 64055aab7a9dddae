import { defaultParams, type VerificationResult } from "@touchmark/consensus";
import { equalBytes, isRejection, Nanos, SECOND, toId } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, signedItemOf, signTransaction } from "@touchmark/engine";
import { TransactionCheck } from "../../src/gossip/transaction-check.ts";
import { signerOf } from "../p2p/nodes.ts";
import { ledger } from "../test-ledger.ts";

const CHAIN_ID = "gossip-0011223344556677";
const KNOWN_SENDER = 1;
const schema = envelopeSchema(ledger.registry);

export const START = Nanos.of(1_790_000_000_000_000_000n);

export function transfer(
  amount: number,
  { sender = KNOWN_SENDER, validFor = 60n, chainId = CHAIN_ID } = {},
): Uint8Array {
  const ops = [
    { kind: "pay.transfer", to: toId("acct", new Uint8Array(20).fill(2)), currency: "EUR", amount },
  ];
  const validUntil = Nanos.of(START + validFor * SECOND);
  const times = { at: Nanos.of(validUntil - SECOND), validUntil };
  return signTransaction(schema, nativeHasher, signerOf(sender), { chainId, for: undefined, ...times, ops });
}

export function forged(bytes: Uint8Array): Uint8Array {
  return bytes.map((byte, at) => (at === bytes.length - 40 ? byte ^ 1 : byte));
}

/** Does on this thread what a verifier thread does. */
function verify(body: Uint8Array): VerificationResult {
  const transaction = decodeTransaction(schema, nativeHasher, body);
  if (isRejection(transaction)) return { metadata: undefined, code: transaction.code };
  if (!nativeVerifier.verify(signedItemOf(nativeHasher, transaction, body)))
    return { metadata: undefined, code: "BAD_SIGNATURE" };
  const { txid, sender, validUntil } = transaction;
  return { metadata: { txid, sender, validUntil, bytes: body.length }, code: undefined };
}

export function createCheck(now: () => Nanos): TransactionCheck {
  const known = signerOf(KNOWN_SENDER).publicKey;
  return new TransactionCheck({
    chainId: CHAIN_ID,
    params: defaultParams(4),
    now,
    accepts: (sender) => equalBytes(sender, known),
    verify: (bodies) => Promise.resolve(bodies.map(verify)),
  });
}
