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

/** The book of the node of this number, among members 1 to 3. */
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

test("N-63 an address is passed on by others, a later one takes its place, and an older one comes too late", () => {
  const [one, two, three] = [bookOf(1), bookOf(2), bookOf(3)];
  one.announce([HERE]);
  const old = one.toBytes();
  expect(two.learn(old)).toBe(true);
  expect(three.learn(two.toBytes())).toBe(true);
  expect(three.addressesOf(keyOf(1))).toEqual([HERE]);
  one.announce([THERE]);
  expect(three.learn(one.toBytes())).toBe(true);
  expect(three.learn(old)).toBe(false);
  expect(three.addressesOf(keyOf(1))).toEqual([THERE]);
});

test("N-63 what is known outlives a restart, and the same addresses again are no news", () => {
  const two = bookOf(2);
  const one = bookOf(1);
  one.announce([HERE]);
  two.learn(one.toBytes());
  const again = bookOf(1);
  again.announce([HERE]);
  expect(two.learn(again.toBytes())).toBe(false);
  expect(bookOf(2).addressesOf(keyOf(1))).toEqual([HERE]);
});

test("N-63 a disk that takes nothing costs what was learnt at the next start, and no more", () => {
  const [one, two] = [bookOf(1), bookOf(2, { file: "missing/2" })];
  one.announce([HERE]);
  expect(two.learn(one.toBytes())).toBe(true);
  expect(two.addressesOf(keyOf(1))).toEqual([HERE]);
  expect(bookOf(2, { file: "missing/2" }).addressesOf(keyOf(1))).toEqual([]);
});

test("N-63 whose home was lost hears its old record from the others, and outdoes it", () => {
  const [one, two] = [bookOf(1), bookOf(2)];
  for (const address of [THERE, HERE, THERE]) one.announce([address]);
  two.learn(one.toBytes());
  const anew = bookOf(1, { file: "anew" });
  anew.announce([HERE]);
  expect(two.learn(anew.toBytes())).toBe(false);
  expect(anew.learn(two.toBytes())).toBe(true);
  expect(anew.addressesOf(keyOf(1))).toEqual([HERE]);
  expect(two.learn(anew.toBytes())).toBe(true);
  expect(two.addressesOf(keyOf(1))).toEqual([HERE]);
});

test("N-63 nobody speaks for another, for another chain, or for himself without a place among the members", () => {
  const [one, two, stranger] = [bookOf(1), bookOf(2), bookOf(4)];
  one.announce([HERE]);
  const forged = one.toBytes();
  forged[forged.length - 1] = (forged[forged.length - 1] ?? 0) ^ 1;
  expect(isRejection(two.learn(forged))).toBe(true);
  const other = bookOf(1, { file: "other", chainId: "other" });
  other.announce([HERE]);
  expect(isRejection(two.learn(other.toBytes()))).toBe(true);
  stranger.announce([HERE]);
  expect(two.learn(stranger.toBytes())).toBe(false);
  expect(isRejection(two.learn(Uint8Array.of(1, 2, 3)))).toBe(true);
  const nonsense = bookOf(1, { file: "nonsense" });
  nonsense.announce(["/unix/tmp"]);
  expect(isRejection(two.learn(nonsense.toBytes()))).toBe(true);
  expect(two.addressesOf(keyOf(1))).toEqual([]);
});
