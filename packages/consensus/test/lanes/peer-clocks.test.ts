import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { PeerClocks } from "../../src/lanes/peer-clocks.ts";
import { Committee } from "../../src/protocol/committee.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import { at, keyOf, signerOf } from "./lane-world.ts";

const S = core.SECOND;
const PARAMS = defaultParams(7);
const PEERS = [11, 12, 13, 14, 15, 16].map((seed) => keyOf(signerOf(seed)));
const peer = (index: number) => core.must(PEERS[index], "peer");

/** Pings at `sentAt`. Each peer responds halfway through the round trip, with its clock offset. */
function measured(
  offsets: readonly bigint[],
  sentAt: bigint,
  roundTrip = 0n,
  clocks = new PeerClocks(PARAMS),
): PeerClocks {
  const nonce = core.must(clocks.pingDue(at(sentAt)), "ping");
  offsets.forEach((offset, i) => {
    clocks.onPong(peer(i), nonce, at(sentAt + roundTrip / 2n + offset), at(sentAt + roundTrip));
  });
  return clocks;
}

describe("the reference clock", () => {
  test("S-7 is the (f + 1)-th highest peer clock, so f Byzantine peers cannot raise it", () => {
    const offsets = [900n * S, 800n * S, 3n * S, 2n * S, -5n * S, -700n * S];
    const clocks = measured(offsets, 0n);
    expect(clocks.reference(2, at(0))).toBe(at(3n * S));
    expect(clocks.reference(0, at(0))).toBe(at(900n * S));
    expect(clocks.reference(5, at(0))).toBe(at(-700n * S));
  });

  test("S-7, E-1 ignores validators that have left the committee", () => {
    const clocks = measured([900n * S, 800n * S, 0n, 0n], 0n);
    expect(clocks.reference(1, at(0))).toBe(at(800n * S));
    clocks.keepOnly([peer(1), peer(2), peer(3)]);
    expect(clocks.reference(1, at(0))).toBe(at(0));
    clocks.keepOnly([peer(1)]);
    expect(clocks.reference(1, at(0))).toBe(undefined);
  });

  test("S-7 is clamped to the valid time range", () => {
    const end = 2n ** 64n - 1n;
    const clocks = new PeerClocks(PARAMS);
    const nonce = core.must(clocks.pingDue(at(0)), "ping");
    clocks.onPong(peer(0), nonce, core.Nanos.of(end), at(0));
    clocks.onPong(peer(1), nonce, core.Nanos.of(0n), at(0));
    expect(clocks.reference(0, at(S))).toBe(end);
    expect(clocks.reference(1, at(0))).toBe(0n);
  });

  test("S-7 needs f + 1 samples", () => {
    const clocks = measured([0n, 0n], 0n);
    expect(clocks.reference(2, at(0))).toBe(undefined);
    expect(clocks.reference(1, at(0))).toBe(at(0));
  });

  test("S-7 advances with the local clock while the samples are fresh", () => {
    const clocks = measured([5n * S, 5n * S, 5n * S], 0n);
    expect(clocks.reference(2, at(7n * S))).toBe(at(12n * S));
    expect(clocks.reference(2, at(PARAMS.clockSampleTtl))).not.toBe(undefined);
    expect(clocks.reference(2, at(PARAMS.clockSampleTtl + 1n))).toBe(undefined);
  });

  test("S-7 compensates for half the round trip", () => {
    const clocks = measured([0n, 0n, 0n], 0n, 1n * S);
    expect(clocks.reference(2, at(1n * S))).toBe(at(1n * S));
  });

  test("S-7 is never negative when a peer reports time zero", () => {
    const clocks = new PeerClocks(PARAMS);
    const nonce = core.must(clocks.pingDue(at(0)), "ping");
    clocks.onPong(peer(0), nonce, core.Nanos.of(0n), at(0));
    expect(clocks.reference(0, at(0))).toBe(0n);
  });
});

describe("pongs", () => {
  test("S-7 ignores a pong that took over two seconds or matches no recent ping", () => {
    const clocks = measured([9n * S], 0n, 2n * S + 1n);
    expect(clocks.reference(0, at(3n * S))).toBe(undefined);
    clocks.onPong(peer(0), at(12_345), at(0), at(3n * S));
    const old = at(0);
    core.must(clocks.pingDue(at(3n * S)), "second ping");
    clocks.onPong(peer(0), old, at(3n * S), at(3n * S));
    expect(clocks.reference(0, at(3n * S))).toBe(undefined);
    expect(new PeerClocks(PARAMS).reference(0, at(0))).toBe(undefined);
  });

  test("S-7 only the first pong counts, so a replay cannot shift a peer's clock", () => {
    const clocks = measured([0n, 0n, 0n], 0n);
    const replayedAt = at(1_900_000_000n);
    for (const i of [0, 1, 2]) clocks.onPong(peer(i), at(0), at(0), replayedAt);
    expect(clocks.reference(2, replayedAt)).toBe(replayedAt);
  });

  test("S-7 each new sample replaces the peer's previous one", () => {
    const clocks = measured([5n * S], 0n);
    measured([-2n * S], PARAMS.pingInterval, 0n, clocks);
    expect(clocks.reference(0, at(PARAMS.pingInterval))).toBe(at(PARAMS.pingInterval - 2n * S));
  });
});

describe("the local clock", () => {
  const committee = new Committee(core.Epoch.of(0), [keyOf(signerOf(10)), ...PEERS].sort(core.compareBytes));
  const isConfirmed = (clocks: PeerClocks, now = 0n, isMember = true) => {
    clocks.review(committee, isMember, at(now));
    return clocks.isConfirmed;
  };
  const MINUTE = 60n * S;

  test("S-7 is confirmed once q − 1 peers are within one second of it, in either direction", () => {
    expect(isConfirmed(measured([], 0n))).toBe(false);
    expect(isConfirmed(measured([-S, S, 0n, 0n, MINUTE, -MINUTE], 0n))).toBe(true);
    expect(isConfirmed(measured([-S - 1n, S, 0n, 0n], 0n))).toBe(false);
    expect(isConfirmed(measured([-S, S + 1n, 0n, 0n], 0n))).toBe(false);
  });

  test("S-7 a joiner needs q validators, and a sole validator needs none", () => {
    expect(isConfirmed(measured([0n, 0n, 0n, 0n], 0n), 0n, false)).toBe(false);
    expect(isConfirmed(measured([0n, 0n, 0n, 0n, 0n], 0n), 0n, false)).toBe(true);
    const sole = new PeerClocks(PARAMS);
    sole.review(new Committee(core.Epoch.of(0), [peer(0)]), true, at(0));
    expect(sole.isConfirmed).toBe(true);
  });

  test("S-7 stays confirmed while peers are silent or f lie, but not once f + 1 are behind it", () => {
    const clocks = measured([0n, 0n, 0n, 0n], 0n);
    expect(isConfirmed(clocks)).toBe(true);
    expect(isConfirmed(clocks, 20n * S)).toBe(true);
    expect(isConfirmed(measured([-MINUTE, -MINUTE], 20n * S, 0n, clocks), 20n * S)).toBe(true);
    expect(isConfirmed(measured([-MINUTE, -MINUTE, -2n * S], 30n * S, 0n, clocks), 30n * S)).toBe(false);
    expect(isConfirmed(clocks, 60n * S)).toBe(false);
  });

  test("S-7 a response to a ping from before a clock jump confirms nothing", () => {
    const clocks = measured([0n, 0n, 0n, 0n], 0n);
    expect(isConfirmed(clocks)).toBe(true);
    clocks.reset();
    for (const i of [0, 1, 2, 3]) clocks.onPong(peer(i), at(0), at(S), at(S));
    expect(isConfirmed(clocks, S)).toBe(false);
  });

  test("S-7 pings are sent at the ping interval", () => {
    const clocks = new PeerClocks(PARAMS);
    expect(clocks.nextPing()).toBe(0n);
    expect(clocks.pingDue(at(5))).toBe(at(5));
    expect(clocks.pingDue(at(5n + PARAMS.pingInterval - 1n))).toBe(undefined);
    expect(clocks.nextPing()).toBe(at(5n + PARAMS.pingInterval));
    expect(clocks.pingDue(at(5n + PARAMS.pingInterval))).toBe(at(5n + PARAMS.pingInterval));
  });
});
