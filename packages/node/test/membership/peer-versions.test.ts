import { setImmediate } from "node:timers/promises";
import { decode, digestSchema, integer, must, text, toDigest, tuple, ZERO_DIGEST } from "@touchmark/core";
import { LEDGER_VERSION } from "@touchmark/engine";
import { expect, test, vi } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { encodeVersionResponse, OWN_VERSION, PeerVersions } from "../../src/membership/peer-versions.ts";
import { ledger } from "../test-ledger.ts";

const PEER = must(toValidatorKeys([new Uint8Array(32)])[0], "a key");
const LATER = {
  supported: 7,
  release: "7.0.0",
  hasOtherRules: false,
  runningDigest: ZERO_DIGEST,
  supportedDigest: ZERO_DIGEST,
};

test("N-373 a peer is asked once per connection", async () => {
  const request = vi
    .fn<() => Promise<Uint8Array>>()
    .mockResolvedValue(encodeVersionResponse(LATER, ZERO_DIGEST, LATER.supported));
  const versions = new PeerVersions(ledger, request);
  expect([versions.versionOf(PEER), versions.versionOf(PEER)]).toEqual([undefined, undefined]);
  await setImmediate();
  request.mockResolvedValue(versions.serve(Uint8Array.of(1)));
  expect(versions.versionOf(PEER)).toEqual(LATER);
  versions.forget(PEER);
  expect(versions.versionOf(PEER)).toBeUndefined();
  await setImmediate();
  expect(versions.versionOf(PEER)).toMatchObject({ supported: LEDGER_VERSION, hasOtherRules: false });
  expect(request).toHaveBeenCalledTimes(2);
});

test("L-1023 a peer with another digest for the same version has other rules, even if it can switch to the next", async () => {
  const versions = new PeerVersions(ledger, () =>
    Promise.resolve(encodeVersionResponse({ ...OWN_VERSION, supported: LEDGER_VERSION + 1 }, ZERO_DIGEST)),
  );
  await expect.poll(() => versions.versionOf(PEER)?.hasOtherRules).toBe(true);
});

test("N-373 after a timeout or a malformed response the version is unknown, and the peer is asked again", async () => {
  const request = vi
    .fn<() => Promise<Uint8Array>>()
    .mockRejectedValueOnce(new Error("timed out"))
    .mockResolvedValueOnce(Uint8Array.of(0))
    .mockResolvedValueOnce(encodeVersionResponse(LATER, ZERO_DIGEST, LATER.supported));
  const versions = new PeerVersions(ledger, request);
  for (const expected of [undefined, undefined, undefined, LATER]) {
    expect(versions.versionOf(PEER)).toEqual(expected);
    await setImmediate();
  }
});

test("L-1005 a peer with the same declarations but other code has other rules", async () => {
  const runningDigest = toDigest(new Uint8Array(32).fill(1));
  const peer = new PeerVersions(ledger, vi.fn(), { ...OWN_VERSION, runningDigest });
  const own = { ...OWN_VERSION, runningDigest: ZERO_DIGEST };
  const versions = new PeerVersions(ledger, (_peer, _name, body) => Promise.resolve(peer.serve(body)), own);
  await expect.poll(() => versions.versionOf(PEER)).toMatchObject({ runningDigest, hasOtherRules: true });
});

test("N-373 release 0.10.0 can decode the response to its empty request", () => {
  const version = integer(1, 65_535);
  const released = tuple({
    supported: version,
    release: text(1, 64),
    running: version,
    digest: digestSchema,
  });
  const response = new PeerVersions(ledger, vi.fn(), LATER).serve(new Uint8Array(0));
  expect(decode(released, response)).toMatchObject({ release: LATER.release });
});
