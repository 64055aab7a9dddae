import { isValidatorKey } from "@touchmark/consensus";
import { Height, packList } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { HistoryPeers } from "../../src/repair/history-peers.ts";

const keys = [0, 1].map((it): Uint8Array => new Uint8Array(32).fill(it)).filter(isValidatorKey);
const VALID = packList([Uint8Array.of(1)]);

test.each([
  ["does not respond", undefined, 0],
  ["always has one more item", packList([Uint8Array.of(0)]), 0],
  ["responds just before the timeout", VALID, 29_000],
])("N-407 attack: a peer that %s gets only one request", async (_, response, delayMs) => {
  let [now, requests] = [0, 0];
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const request = (peer: Uint8Array) => {
    if (peer !== keys[0]) return Promise.resolve(VALID);
    expect(++requests).toBe(1);
    now += delayMs;
    return Promise.resolve(response);
  };
  const peers = new HistoryPeers(() => Promise.resolve({ keys, request, close: () => Promise.resolve() }));
  for (const height of [1, 2])
    expect(await peers.fetch("block", Height.of(height), ([it]) => it?.[0] || undefined)).toBeDefined();
});
