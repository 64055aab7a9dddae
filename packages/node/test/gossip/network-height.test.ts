import { defaultParams } from "@touchmark/consensus";
import { Height, Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { NetworkHeight } from "../../src/gossip/network-height.ts";

const HEAD = { height: Height.of(20), horizon: Nanos.of(0n) };

function create(): { readonly heights: NetworkHeight; estimateAt(seconds: bigint): number | undefined } {
  let now = Nanos.of(0n);
  const heights = new NetworkHeight(defaultParams(4), () => now);
  const estimateAt = (seconds: bigint) => {
    now = Nanos.of(seconds * SECOND);
    return heights.estimate(HEAD);
  };
  return { heights, estimateAt };
}

test("N-426 the network height is unknown until a peer confirms it, and again when the peers are silent", () => {
  const { heights, estimateAt } = create();
  expect(estimateAt(0n)).toBe(undefined);
  heights.recordCertificate(Height.of(22));
  heights.recordCertificate(Height.of(3));
  expect([estimateAt(10n), estimateAt(11n)]).toEqual([22, undefined]);
  heights.recordContact();
  expect(estimateAt(12n)).toBe(22);
});

test("N-426 peers that only repeat an old certificate do not confirm the network height", () => {
  const { heights, estimateAt } = create();
  estimateAt(85n);
  heights.recordCertificate(HEAD.height);
  expect([estimateAt(90n), estimateAt(91n)]).toEqual([20, undefined]);
  heights.recordCertificate(Height.of(500));
  expect(estimateAt(200n)).toBe(500);
});
