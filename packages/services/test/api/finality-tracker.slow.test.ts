import { Duration, Height, Nanos, Prng, u32ToBytes } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { FinalTxidFilter } from "../../src/api/finality-tracker.ts";
import { advanceTime, payment, post, startNode, txidOf } from "./node.ts";

const TTL = 10;
const nanos = (count: number) => Nanos.of(BigInt(count));

/** A block with one transaction, whose txid is derived from the height. */
function blockOf(height: number, horizon: number) {
  const transactions = [{ txid: txidOf(u32ToBytes(height)), time: nanos(horizon), expired: false }];
  return { height: Height.of(height), horizon: nanos(horizon), transactions };
}

function transactionOf(id: number, validUntil: number) {
  return { txid: txidOf(u32ToBytes(id)), validUntil: nanos(validUntil) };
}

test("N-131 the filter never excludes a transaction of a final block, even after gaps and rotation", () => {
  const prng = new Prng(1);
  for (let run = 0; run < 10; run++) {
    const txids = new FinalTxidFilter(Duration.of(BigInt(TTL)));
    const horizons: number[] = [];
    for (let step = 0; step < 20; step++) {
      const horizon = (horizons.at(-1) ?? 0) + 1 + prng.below(TTL + 2);
      const height = horizons.push(horizon);
      if (prng.below(8) > 0) txids.add(blockOf(height, horizon));
      // O-2: Use the longest validity that a transaction in each block can have.
      expect(horizons.filter((it, i) => txids.excludes(transactionOf(i + 1, it + TTL), height))).toEqual([]);
    }
  }
});

test("N-131 a new transaction is excluded unless its validity period overlaps a gap", () => {
  const txids = new FinalTxidFilter(Duration.of(BigInt(TTL)));
  for (let height = 1; height <= 50; height++) {
    txids.add(blockOf(height, 100 + height));
    expect(txids.excludes(transactionOf(999, 101 + height), height)).toBe(true);
  }
  txids.add(blockOf(60, 160));
  expect([170, 171].filter((validUntil) => txids.excludes(transactionOf(999, validUntil), 60))).toEqual([
    171,
  ]);
});

test("N-131, N-71 a new transaction causes no database lookup, and a final one always returns its outcome", async () => {
  const { loop, url, chain } = await startNode();
  for (const seconds of [1, 400]) await advanceTime(loop, seconds);
  const lookups = vi.spyOn(chain, "receipt");
  const bytes = payment(loop);
  const submit = () => post(url, "/v1/transactions", bytes);
  expect(await submit()).toMatchObject({ body: { status: "received" } });
  expect(lookups).not.toHaveBeenCalled();
  const height = await loop.commit();
  for (let i = 0; i < 4; i++) {
    expect(await submit()).toMatchObject({ body: { status: "ok", height } });
    await advanceTime(loop, 400);
  }
  expect(loop.submissions).toBe(1);
});
