import { Duration, Epoch, Height, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { digestOf, txidOf } from "../../../node/test/execution/test-chain.ts";
import { ExpiryCheck } from "../../src/api/expiry-check.ts";

const TTL = 10;
const FINAL = Height.of(100);
const timeOf = (height: number) => Nanos.of(BigInt(height));

/** Each block's horizon is its height. It contains a transaction named after that, and `filler` others. */
function checkOf(filler: number) {
  const counts = { now: 0, reads: 0 };
  const digest = digestOf("any");
  const hashes = { digest, parentBlockHash: digest, blockHash: digest };
  const others = new Array(filler).fill({ txid: txidOf("filler"), time: timeOf(0), expired: false });
  const block = (height: Height) => {
    counts.reads++;
    const time = timeOf(height);
    const transactions = [...others, { txid: txidOf(`${height}`), time, expired: false }];
    return { height, epoch: Epoch.of(0), ...hashes, horizon: time, timersUntil: time, transactions };
  };
  const chain = { block, first: Height.of(1), path: "chain" };
  return { counts, check: new ExpiryCheck(chain, Duration.of(BigInt(TTL)), () => counts.now) };
}

test("N-405 a transaction in any block of its validity period is never confirmed as expired", () => {
  const { check } = checkOf(0);
  for (const validUntil of [50, 52, 57, 44, 11, 100]) {
    expect(check.confirm(txidOf("absent"), timeOf(validUntil), FINAL)).toBe(true);
    for (let height = validUntil - TTL; height <= validUntil; height++)
      expect(() => check.confirm(txidOf(`${height}`), timeOf(validUntil), FINAL)).toThrow(/the index lacks/);
  }
});

test("N-405 similar dates share one scan, and further scans wait once the read budget is used", () => {
  const { check, counts } = checkOf(5_000);
  expect(check.confirm(txidOf("a"), timeOf(50), FINAL)).toBe(true);
  const { reads } = counts;
  expect(check.confirm(txidOf("b"), timeOf(53), FINAL)).toBe(true);
  expect(check.confirm(txidOf("c"), timeOf(90), FINAL)).toBe(false);
  expect(counts.reads).toBe(reads);
  counts.now = 1_000;
  expect(check.confirm(txidOf("c"), timeOf(90), FINAL)).toBe(true);
});
