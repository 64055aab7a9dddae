import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isRejection } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { afterEach, beforeEach, expect, test } from "vitest";
import { AddressBook } from "../../src/membership/address-book.ts";
import { keyOf, signerOf } from "../p2p/nodes.ts";

const [HERE, THERE] = ["/ip4/192.0.2.1/tcp/7701", "/dns4/node.example.com/tcp/7701"];
let directory = "";

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "touchmark-"));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** The address book of node `n`. Nodes 1 to 3 are members. */
function bookOf(n: number, { file = `${n}`, chainId = "chain" } = {}): AddressBook {
  const members = [1, 2, 3].map((it) => keyOf(it).join());
  return new AddressBook({
    chainId,
    hasher: nativeHasher,
    verifier: nativeVerifier,
    signer: signerOf(n),
    path: join(directory, file),
    isMember: (key) => members.includes(key.join()),
  });
}

test("N-63 records are relayed, a newer record replaces an older one, and an older one is ignored", () => {
  const [one, two, three] = [bookOf(1), bookOf(2), bookOf(3)];
  one.announce([HERE]);
  const old = one.toBytes();
  expect(two.merge(old)).toBe(true);
  expect(three.merge(two.toBytes())).toBe(true);
  expect(three.addressesOf(keyOf(1))).toEqual([HERE]);
  one.announce([THERE]);
  expect(three.merge(one.toBytes())).toBe(true);
  expect(three.merge(old)).toBe(false);
  expect(three.addressesOf(keyOf(1))).toEqual([THERE]);
});

test("N-63 records survive a restart, and announcing the same addresses changes nothing", () => {
  const two = bookOf(2);
  const one = bookOf(1);
  one.announce([HERE]);
  two.merge(one.toBytes());
  const again = bookOf(1);
  again.announce([HERE]);
  expect(two.merge(again.toBytes())).toBe(false);
  expect(bookOf(2).addressesOf(keyOf(1))).toEqual([HERE]);
});

test("N-63 a failed write loses the records only at the next restart", () => {
  const [one, two] = [bookOf(1), bookOf(2, { file: "missing/2" })];
  one.announce([HERE]);
  expect(two.merge(one.toBytes())).toBe(true);
  expect(two.addressesOf(keyOf(1))).toEqual([HERE]);
  expect(bookOf(2, { file: "missing/2" }).addressesOf(keyOf(1))).toEqual([]);
});

test("N-63 a node that lost its home supersedes its old record after receiving it from a peer", () => {
  const [one, two] = [bookOf(1), bookOf(2)];
  for (const address of [THERE, HERE, THERE]) one.announce([address]);
  two.merge(one.toBytes());
  const reinstalled = bookOf(1, { file: "anew" });
  reinstalled.announce([HERE]);
  expect(two.merge(reinstalled.toBytes())).toBe(false);
  expect(reinstalled.merge(two.toBytes())).toBe(true);
  expect(reinstalled.addressesOf(keyOf(1))).toEqual([HERE]);
  expect(two.merge(reinstalled.toBytes())).toBe(true);
  expect(two.addressesOf(keyOf(1))).toEqual([HERE]);
});

test("N-63 records that are forged, malformed, for another chain or from a non-member are not stored", () => {
  const [one, two, nonMember] = [bookOf(1), bookOf(2), bookOf(4)];
  one.announce([HERE]);
  const forged = one.toBytes();
  forged[forged.length - 1] = (forged[forged.length - 1] ?? 0) ^ 1;
  expect(isRejection(two.merge(forged))).toBe(true);
  const other = bookOf(1, { file: "other", chainId: "other" });
  other.announce([HERE]);
  expect(isRejection(two.merge(other.toBytes()))).toBe(true);
  nonMember.announce([HERE]);
  expect(two.merge(nonMember.toBytes())).toBe(false);
  expect(isRejection(two.merge(Uint8Array.of(1, 2, 3)))).toBe(true);
  const invalid = bookOf(1, { file: "nonsense" });
  invalid.announce(["/unix/tmp"]);
  expect(isRejection(two.merge(invalid.toBytes()))).toBe(true);
  expect(two.addressesOf(keyOf(1))).toEqual([]);
});
