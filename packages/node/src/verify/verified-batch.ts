/** N-411: the results of a batch of transactions, as a verifier thread returns them. */
import type { VerificationResult } from "@touchmark/consensus";
import { copyBytes, DIGEST_BYTES, Nanos, toTxid } from "@touchmark/core";
import type { Transaction } from "@touchmark/engine";

export interface VerifiedBatch {
  /** One record per transaction: its txid, sender and expiry time. The record of an invalid one is zero. */
  readonly records: Uint8Array<ArrayBuffer>;
  /** The rejection codes of the invalid transactions, by index. */
  readonly codes: ReadonlyMap<number, string>;
}

const SENDER_AT = DIGEST_BYTES;
const VALID_UNTIL_AT = 2 * DIGEST_BYTES;
const RECORD_BYTES = VALID_UNTIL_AT + BigUint64Array.BYTES_PER_ELEMENT;

/** `verify` returns the transaction if it is valid, and otherwise its rejection code. */
export function packVerified(
  bodies: readonly Uint8Array[],
  verify: (body: Uint8Array) => Transaction | string,
): VerifiedBatch {
  const records = new Uint8Array(RECORD_BYTES * bodies.length);
  const view = new DataView(records.buffer);
  const codes = new Map<number, string>();
  for (const [index, body] of bodies.entries()) {
    const result = verify(body);
    const at = RECORD_BYTES * index;
    if (typeof result === "string") codes.set(index, result);
    else {
      records.set(result.txid, at);
      records.set(result.sender, at + SENDER_AT);
      view.setBigUint64(at + VALID_UNTIL_AT, result.validUntil);
    }
  }
  return { records, codes };
}

export function unpackVerified(
  { records, codes }: VerifiedBatch,
  bodies: readonly Uint8Array[],
): readonly VerificationResult[] {
  const view = new DataView(records.buffer);
  return bodies.map((body, index): VerificationResult => {
    const code = codes.get(index);
    if (code !== undefined) return { metadata: undefined, code };
    const at = RECORD_BYTES * index;
    const txid = toTxid(copyBytes(records, at, at + SENDER_AT));
    const sender = copyBytes(records, at + SENDER_AT, at + VALID_UNTIL_AT);
    const validUntil = Nanos.of(view.getBigUint64(at + VALID_UNTIL_AT));
    return { metadata: { txid, sender, validUntil, bytes: body.length }, code: undefined };
  });
}
