import { compareBytes } from "@touchmark/core";
import { afterEach, expect, test, vi } from "vitest";
import { Dialler, Peer } from "../../src/p2p/peer.ts";
import { SILENCE_CHECK_MS } from "../../src/p2p/silence.ts";
import { DEFAULT_LIMITS } from "../../src/p2p/transport.ts";
import { keyOf } from "./nodes.ts";

afterEach(() => {
  vi.useRealTimers();
});

test.each([
  ["cannot be reached", false, [250, 500, 1_000, 2_000, 2_000, 2_000, 2_000, 2_000]],
  ["rejects the handshake", true, [250, 500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]],
])("N-620 the backoff for a peer that %s stops at its limit", async (_, wasReached, expected) => {
  vi.useFakeTimers();
  const [a, b] = [keyOf(1), keyOf(2)];
  const [smaller, larger] = compareBytes(a, b) < 0 ? [a, b] : [b, a];
  const delays: number[] = [];
  let last = Date.now();
  const dialler = new Dialler(smaller, DEFAULT_LIMITS, () => {
    delays.push(Date.now() - last);
    last = Date.now();
    return Promise.resolve(wasReached);
  });
  dialler.add(new Peer(larger, [], DEFAULT_LIMITS.queueBytesMax));
  await vi.advanceTimersByTimeAsync(60_000);
  dialler.close();
  expect(delays.slice(1, expected.length + 1)).toEqual(expected);
});

/** The times at which the node with the larger key dials in its first 4 s, if it needs the peer throughout. */
async function dialTimes(connect: () => Promise<boolean>): Promise<number[]> {
  vi.useFakeTimers({ now: 0 });
  const [a, b] = [keyOf(1), keyOf(2)];
  const [smaller, larger] = compareBytes(a, b) < 0 ? [a, b] : [b, a];
  const peer = new Peer(smaller, [], DEFAULT_LIMITS.queueBytesMax);
  const times: number[] = [];
  const dialler = new Dialler(larger, DEFAULT_LIMITS, () => {
    times.push(Date.now());
    return connect();
  });

  dialler.add(peer);
  while (Date.now() < 4_000) {
    await vi.advanceTimersByTimeAsync(SILENCE_CHECK_MS);
    dialler.dialEarly(peer);
  }
  dialler.close();

  return times;
}

test("N-620 a needed peer that cannot be reached is dialled at once, and then at every check", async () => {
  const times = await dialTimes(() => Promise.resolve(false));

  expect(times).toEqual([0, 500, 1_000, 1_500, 2_000, 2_500, 3_000, 3_500, 4_000]);
});

test("N-620 a needed peer is not dialled again while a dial is in progress", async () => {
  expect(await dialTimes(() => new Promise(() => undefined))).toEqual([0]);
});

test("N-620 attack: a needed peer that fails every handshake does not shorten the backoff", async () => {
  expect(await dialTimes(() => Promise.resolve(true))).toEqual([0, 1_250, 2_750]);
});
