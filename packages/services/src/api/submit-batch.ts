/** N-411: a submission crosses between the API thread and the consensus thread as one buffer each way. */
import type { SubmitResult } from "@touchmark/consensus";
import { copyBytes, DIGEST_BYTES, must, toTxid } from "@touchmark/core";
import type { HashedTransaction } from "@touchmark/node/mempool/ports";

/** Each transaction is preceded by its length and its txid. */
const LENGTH_BYTES = 4;
const HEADER_BYTES = LENGTH_BYTES + DIGEST_BYTES;

export function packTransactions(transactions: readonly HashedTransaction[]): Uint8Array<ArrayBuffer> {
  const packed = new Uint8Array(transactions.reduce((sum, it) => sum + HEADER_BYTES + it.bytes.length, 0));
  const lengths = new DataView(packed.buffer);
  let at = 0;
  for (const { txid, bytes } of transactions) {
    lengths.setUint32(at, bytes.length);
    packed.set(txid, at + LENGTH_BYTES);
    packed.set(bytes, at + HEADER_BYTES);
    at += HEADER_BYTES + bytes.length;
  }
  return packed;
}

/** Copies each transaction, so that retaining one does not keep the whole buffer in memory. */
export function unpackTransactions(packed: Uint8Array): readonly HashedTransaction[] {
  const lengths = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  const transactions: HashedTransaction[] = [];
  for (let at = 0; at < packed.length;) {
    const start = at + HEADER_BYTES;
    const txid = toTxid(copyBytes(packed, at + LENGTH_BYTES, start));
    at = start + lengths.getUint32(at);
    transactions.push({ txid, bytes: packed.slice(start, at) });
  }
  return transactions;
}

const STATUSES = { received: 0, busy: 1, rejected: 2 } as const;

export interface PackedResults {
  /** One of `STATUSES` per transaction. */
  readonly statuses: Uint8Array;
  /** One code per rejected transaction. */
  readonly codes: readonly string[];
}

export function packResults(results: readonly SubmitResult[]): PackedResults {
  const statuses = new Uint8Array(results.length);
  const codes: string[] = [];
  results.forEach((result, index) => {
    statuses[index] = STATUSES[result.status];
    if (result.status === "rejected") codes.push(result.code);
  });
  return { statuses, codes };
}

export function unpackResults(
  { statuses, codes }: PackedResults,
  transactions: readonly HashedTransaction[],
): readonly SubmitResult[] {
  let rejected = 0;
  return transactions.map(({ txid }, index): SubmitResult => {
    if (statuses[index] === STATUSES.received) return { status: "received", txid };
    if (statuses[index] === STATUSES.busy) return { status: "busy" };

    const code = must(codes[rejected], "the code of a rejected transaction");
    rejected++;
    return { status: "rejected", code };
  });
}
