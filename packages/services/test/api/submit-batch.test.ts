import type { SubmitResult } from "@touchmark/consensus";
import { toTxid } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  packResults,
  packTransactions,
  unpackResults,
  unpackTransactions,
} from "../../src/api/submit-batch.ts";

const txidOf = (number: number) => toTxid(new Uint8Array(32).fill(number));

test("N-411 a submission and its results keep their order, and no transaction retains the batch's buffer", () => {
  const transactions = [300, 0, 70_000, 1].map((size, i) => ({
    txid: txidOf(i),
    bytes: new Uint8Array(size).fill(i),
  }));
  const unpacked = unpackTransactions(packTransactions(transactions));
  expect(unpacked).toEqual(transactions);
  expect(unpacked.map((it) => it.bytes.buffer.byteLength)).toEqual([300, 0, 70_000, 1]);
  const results: SubmitResult[] = [
    { status: "rejected", code: "BAD_SIGNATURE" },
    { status: "busy" },
    { status: "rejected", code: "TRANSACTION_TOO_LONG" },
    { status: "received", txid: txidOf(3) },
  ];
  expect(unpackResults(packResults(results), transactions)).toEqual(results);
});
