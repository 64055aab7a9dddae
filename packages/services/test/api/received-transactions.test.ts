import { DIGEST_BYTES, equalBytes, must, toTxid } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";
import { expect, test } from "vitest";
import { ReceivedTransactions } from "../../src/api/received-transactions.ts";

function transactionOf(number: number) {
  return {
    txid: toTxid(new Uint8Array(DIGEST_BYTES).fill(number)),
    bytes: new Uint8Array(TRANSACTION_BYTES_MAX - number).fill(number),
  };
}

test("N-661 new transactions replace the oldest ones, and do not change the result of an earlier lookup", () => {
  const received = new ReceivedTransactions();
  const first = transactionOf(0);
  received.add(first);
  const found = must(received.get(first.txid), "the first transaction");
  const later = Array.from({ length: 140 }, (_, at) => transactionOf(at + 1));
  for (const it of later) received.add(it);

  expect(received.get(first.txid)).toBeUndefined();
  expect(equalBytes(found, first.bytes)).toBe(true);
  for (const { txid, bytes } of later.slice(-60))
    expect(equalBytes(must(received.get(txid), "a recent transaction"), bytes)).toBe(true);
});
