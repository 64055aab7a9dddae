import { Height, Nanos, Prng, u32ToBytes } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { FinalTxids } from "../../src/api/final-txids.ts";
import { pass, payment, post, startNode, txidOf } from "./node.ts";

const TTL = 10;
const nanos = (count: number) => Nanos.of(BigInt(count));

/** With one transaction, which is named after its height. */
function blockOf(height: number, horizon: number) {
  const transactions = [{ txid: txidOf(u32ToBytes(height)), time: nanos(horizon), expired: false }];
  return { height: Height.of(height), horizon: nanos(horizon), transactions };
}

function asked(name: number, validUntil: number) {
  return { txid: txidOf(u32ToBytes(name)), validUntil: nanos(validUntil) };
}

test("N-131 what a block has is never said to be lacking, whatever was left out or forgotten", () => {
  const prng = new Prng(1);
  for (let run = 0; run < 50; run++) {
    const txids = new FinalTxids(nanos(TTL));
    const horizons: number[] = [];
    for (let step = 0; step < 20; step++) {
      const horizon = (horizons.at(-1) ?? 0) + 1 + prng.below(TTL + 2);
      const height = horizons.push(horizon);
      if (prng.below(8) > 0) txids.add(blockOf(height, horizon));
      // O-2: the longest that a transaction of each block may be valid.
      expect(horizons.filter((it, i) => txids.lacks(asked(i + 1, it + TTL), height))).toEqual([]);
    }
  }
});

test("N-131 what is new is known as that at any time, and behind a gap once its validity can't reach into it", () => {
  const txids = new FinalTxids(nanos(TTL));
  for (let height = 1; height <= 50; height++) {
    txids.add(blockOf(height, 100 + height));
    expect(txids.lacks(asked(999, 101 + height), height)).toBe(true);
  }
  txids.add(blockOf(60, 160));
  expect([170, 171].map((validUntil) => txids.lacks(asked(999, validUntil), 60))).toEqual([false, true]);
});

test("N-131, N-71 the database isn't asked about a new transaction, and a final one has its answer for ever", async () => {
  const { loop, url, chain } = await startNode();
  for (const seconds of [1, 400]) await pass(loop, seconds);
  const lookups = vi.spyOn(chain, "receipt");
  const bytes = payment(loop);
  const submit = () => post(url, "/v1/transactions", bytes);
  expect(await submit()).toMatchObject({ body: { status: "received" } });
  expect(lookups).not.toHaveBeenCalled();
  const height = await loop.seal();
  for (let i = 0; i < 4; i++) {
    expect(await submit()).toMatchObject({ body: { status: "ok", height } });
    await pass(loop, 400);
  }
  expect(loop.submissions).toBe(1);
});
