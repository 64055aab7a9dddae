import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encode, equalBytes, isRejection } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { afterEach, beforeEach, expect, test } from "vitest";
import { directoryRecords, PeerDirectory } from "../../src/membership/peer-directory.ts";
import { decodeTrusted } from "../../src/runtime/worker-rpc.ts";
import { keyOf, signerOf } from "../p2p/nodes.ts";

const NODES = [1, 2, 3, 4, 5, 6, 7].map((n) => ({ n, key: keyOf(n) }));
const addressOf = (n: number) => `/ip4/192.0.2.${n}/tcp/7701`;
let directory = "";
let permitted: readonly number[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  permitted = [3, 4, 5];
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function start(n: number, { now = 1, address = addressOf(n), chainId = "chain" } = {}): PeerDirectory {
  const started = new PeerDirectory({
    chainId,
    hasher: nativeHasher,
    verifier: nativeVerifier,
    signer: signerOf(n),
    path: join(directory, `${n}`),
    isPermitted: (key) => permitted.some((it) => equalBytes(keyOf(it), key)),
    now: () => now,
  });
  started.announce([address]);
  started.load();
  return started;
}

function responseOf(server: PeerDirectory, client: PeerDirectory): Uint8Array {
  const response = server.serve(client.createRequest());
  if (isRejection(response)) throw new Error(response.code);
  return response;
}

function fetchFrom(server: PeerDirectory, client: PeerDirectory): void {
  expect(client.merge(responseOf(server, client))).toBe(true);
}

const knownAt = (it: PeerDirectory) =>
  NODES.filter(({ key }) => it.followers.some((peer) => equalBytes(peer.key, key))).map(({ n }) => n);

test("N-421 a follower learns the addresses of permitted followers through another follower", () => {
  const [bridge, first, second] = [start(3), start(4), start(5)];
  for (const it of [start(7), first, second]) fetchFrom(bridge, it);
  expect([knownAt(bridge), knownAt(second)]).toEqual([
    [4, 5],
    [3, 4],
  ]);
  expect(second.followers).toContainEqual({ key: keyOf(4), addresses: [addressOf(4)] });
  expect(responseOf(bridge, second)).toHaveLength(1);
  second.save();
  expect(knownAt(start(5))).toEqual([3, 4]);
});

test("N-421 the record of a removed follower is deleted, and is not stored again", () => {
  const [follower, removed] = [start(3), start(4)];
  fetchFrom(removed, follower);
  permitted = [3];
  follower.prune();
  fetchFrom(removed, follower);
  expect(knownAt(follower)).toEqual([]);
});

test("N-421 a follower whose clock was ahead supersedes its old record after receiving it from a peer", () => {
  const follower = start(3);
  fetchFrom(start(4, { now: 900 }), follower);
  const restarted = start(4, { now: 5, address: addressOf(9) });
  fetchFrom(follower, restarted);
  fetchFrom(restarted, follower);
  expect(follower.followers).toEqual([{ key: keyOf(4), addresses: [addressOf(9)] }]);
});

test("N-421 forged and malformed records are reported and not stored", () => {
  const follower = start(3);
  const response = responseOf(start(4), follower);
  expect(follower.merge(response.with(-40, (response.at(-40) ?? 0) ^ 1))).toBe(false);
  expect(follower.merge(Uint8Array.of(1, 2))).toBe(false);
  expect(isRejection(follower.serve(start(4, { chainId: "other" }).createRequest()))).toBe(true);
  expect(knownAt(follower)).toEqual([]);
});

test("N-421 attack: a response with several versions of one record is rejected", () => {
  const victim = start(3);
  const versions = [1, 2].flatMap((now) =>
    decodeTrusted(directoryRecords, responseOf(start(4, { now }), victim)),
  );
  expect(victim.merge(encode(directoryRecords, versions))).toBe(false);
  expect(knownAt(victim)).toEqual([]);
});
