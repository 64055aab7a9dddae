import { must } from "@touchmark/core";
import { SUPPORTED_VERSION } from "@touchmark/state";
import { expect, test, vi } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { encodeVersionResponse, PeerVersions } from "../../src/membership/peer-versions.ts";

const PEER = must(toValidatorKeys([new Uint8Array(32)])[0], "a key");

test("N-373 a peer is asked once per connection", async () => {
  const request = vi.fn<() => Promise<Uint8Array>>().mockResolvedValue(Uint8Array.of(7));
  const versions = new PeerVersions(request);
  expect(await Promise.all([versions.versionOf(PEER), versions.versionOf(PEER)])).toEqual([7, 7]);
  request.mockResolvedValue(encodeVersionResponse());
  expect(await versions.versionOf(PEER)).toBe(7);
  versions.forget(PEER);
  expect(await versions.versionOf(PEER)).toBe(SUPPORTED_VERSION);
  expect(request).toHaveBeenCalledTimes(2);
});

test("N-373 after a timeout or a malformed response the version is unknown, and the peer is asked again", async () => {
  const request = vi
    .fn<() => Promise<Uint8Array>>()
    .mockRejectedValueOnce(new Error("timed out"))
    .mockResolvedValueOnce(Uint8Array.of(0))
    .mockResolvedValueOnce(Uint8Array.of(7));
  const versions = new PeerVersions(request);
  for (const expected of [undefined, undefined, 7]) expect(await versions.versionOf(PEER)).toBe(expected);
});
