import { setImmediate } from "node:timers/promises";
import { must, ZERO_DIGEST } from "@touchmark/core";
import { LEDGER_VERSION } from "@touchmark/engine";
import { expect, test, vi } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { encodeVersionResponse, OWN_VERSION, PeerVersions } from "../../src/membership/peer-versions.ts";
import { ledger } from "../test-ledger.ts";

const PEER = must(toValidatorKeys([new Uint8Array(32)])[0], "a key");
const LATER = { supported: 7, release: "7.0.0", hasOtherRules: false };

test("N-373 a peer is asked once per connection", async () => {
  const request = vi
    .fn<() => Promise<Uint8Array>>()
    .mockResolvedValue(encodeVersionResponse(LATER, ZERO_DIGEST, LATER.supported));
  const versions = new PeerVersions(ledger, request);
  expect([versions.versionOf(PEER), versions.versionOf(PEER)]).toEqual([undefined, undefined]);
  await setImmediate();
  request.mockResolvedValue(versions.serve());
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
