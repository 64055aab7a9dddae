import { defaultParams } from "@touchmark/consensus";
import { Epoch, Height, Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { NetworkHeight } from "../../src/gossip/network-height.ts";

const HEAD = { height: Height.of(20), horizon: Nanos.of(0n) };

function create(): { readonly heights: NetworkHeight; estimateAt(seconds: bigint): number | undefined } {
  let now = Nanos.of(0n);
  const heights = new NetworkHeight(
    defaultParams(4),
    () => now,
    () => Epoch.min,
  );
  const estimateAt = (seconds: bigint) => {
    now = Nanos.of(seconds * SECOND);
    return heights.estimate(HEAD);
  };
  return { heights, estimateAt };
}

test("N-426 the network height is unknown until a peer confirms it, and again when the peers are silent", () => {
  const { heights, estimateAt } = create();
  expect(estimateAt(0n)).toBe(undefined);
  heights.recordCertificate({ epoch: Epoch.min, height: Height.of(22) });
  heights.recordCertificate({ epoch: Epoch.min, height: Height.of(3) });
  expect([estimateAt(10n), estimateAt(11n)]).toEqual([22, undefined]);
  heights.recordContact();
  expect(estimateAt(12n)).toBe(22);
});

test("N-426 peers that only repeat an old certificate do not confirm the network height", () => {
  const { heights, estimateAt } = create();
  estimateAt(85n);
  heights.recordCertificate({ epoch: Epoch.min, height: HEAD.height });
  expect([estimateAt(90n), estimateAt(91n)]).toEqual([20, undefined]);
  heights.recordCertificate({ epoch: Epoch.min, height: Height.of(500) });
  expect(estimateAt(200n)).toBe(500);
});

test("M-5, N-426 a certificate stops counting when its epoch ends", () => {
  let epoch = Epoch.of(0);
  const heights = new NetworkHeight(
    defaultParams(4),
    () => HEAD.horizon,
    () => epoch,
  );
  heights.recordCertificate({ epoch, height: Height.of(1_000_000) });
  heights.recordCertificate({ epoch: Epoch.of(1), height: Height.of(22) });
  epoch = Epoch.of(1);
  expect(heights.estimate(HEAD)).toBe(22);
});
