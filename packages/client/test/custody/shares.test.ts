import { ID_BYTES, must, toDigest, toId } from "@touchmark/core";
import {
  encryptionKeyPairOf,
  identityFromText,
  identityToText,
  newEncryptionKeyPair,
  newKey,
  recipientFromText,
  recipientToText,
  signerOf,
} from "@touchmark/light";
import { expect, test } from "vitest";
import { decryptBytes, encryptBytes } from "../../src/files/custody/age.ts";
import {
  combineShares,
  decryptOwnerCopy,
  decryptReleasedKey,
  decryptShare,
  defaultThreshold,
  encryptOwnerCopy,
  encryptReleasedKey,
  receiveShare,
  respondWith,
  type ShareBinding,
  splitKey,
} from "../../src/files/custody/shares.ts";

const account = (fill: number) => toId("acct", new Uint8Array(ID_BYTES).fill(fill));
const digest = (fill: number) => toDigest(new Uint8Array(32).fill(fill));
const BINDING: ShareBinding = { chainId: "mint-1", registrant: account(1), digest: digest(2) };

async function custodyOf(custodianCount: number) {
  const fileKey = newEncryptionKeyPair();
  const custodians = Array.from({ length: custodianCount }, newEncryptionKeyPair);
  const keys = custodians.map((it) => it.publicKey);
  const records = await splitKey(fileKey, BINDING, { keys, threshold: defaultThreshold(custodianCount) });
  const shares = await Promise.all(
    records.map(async (it, at) =>
      must(await decryptShare(must(custodians[at], "key"), BINDING, it), "share"),
    ),
  );
  const recipient = newEncryptionKeyPair();
  const release = { binding: BINDING, share: must(records[0], "share"), recipient: recipient.publicKey };
  return { fileKey, keys, shares, recipient, release, custodian: must(custodians[0], "key") };
}

test("N-190 keys round-trip through their age text forms, and one form is not accepted as the other", () => {
  const key = newEncryptionKeyPair();
  expect(identityFromText(identityToText(key))).toEqual(key);
  expect(recipientFromText(recipientToText(key.publicKey))).toEqual(key.publicKey);
  expect(identityFromText(recipientToText(key.publicKey))).toBeUndefined();
  expect(recipientFromText(identityToText(key))).toBeUndefined();
});

test("N-192 the threshold is max(2, f + 1), and 1 for a single custodian", () => {
  expect([1, 2, 3, 4, 6, 7, 10].map(defaultThreshold)).toEqual([1, 2, 2, 2, 2, 3, 4]);
});

test("N-192 any k shares give the file key, and k - 1 shares do not", async () => {
  const { fileKey, shares } = await custodyOf(7);
  for (const from of [0, 2, 4]) {
    expect(await combineShares(shares.slice(from, from + 3))).toEqual(fileKey);
    expect(await combineShares(shares.slice(from, from + 2))).not.toEqual(fileKey);
    expect(await combineShares(shares.slice(from, from + 1))).toBeUndefined();
  }
});

test("N-192 a single custodian's share gives the file key", async () => {
  const { fileKey, shares } = await custodyOf(1);
  expect(await combineShares(shares)).toEqual(fileKey);
});

test.each([
  ["registrant", { registrant: account(9) }],
  ["ciphertext", { digest: digest(9) }],
  ["chain", { chainId: "mint-2" }],
])("N-193 a share that is copied to a record with another %s is not released", async (_, change) => {
  const { custodian, release } = await custodyOf(2);
  expect(await decryptShare(custodian, { ...BINDING, ...change }, release.share)).toBeUndefined();
});

test("N-193 an owner who records a false share digest cannot make a custodian send a wrong share", async () => {
  const { custodian, release } = await custodyOf(2);
  expect(await decryptShare(custodian, BINDING, { ...release.share, digest: digest(9) })).toBeUndefined();
});

test("N-194 the recipient tells a valid share from a wrong one and from a declined request", async () => {
  const { custodian, release, recipient, shares } = await custodyOf(2);
  const outcomeOf = async (share: Uint8Array | undefined) =>
    await receiveShare(recipient, release, [must(await respondWith(custodian, release, share), "response")]);
  expect(await outcomeOf(shares[0])).toEqual({ kind: "valid", share: shares[0] });
  expect(await outcomeOf(shares[1])).toEqual({ kind: "wrong" });
  expect(await outcomeOf(undefined)).toEqual({ kind: "declined" });
});

test("N-194 a relay cannot read a share, and its forgeries neither frame a custodian nor hide its response", async () => {
  const { custodian, release, recipient, shares } = await custodyOf(2);
  const relay = newEncryptionKeyPair();
  const honest = must(await respondWith(custodian, release, shares[0]), "response");
  expect(await decryptBytes(must(honest.share, "share"), relay)).toBeUndefined();
  const forgeries = [
    { ...honest, share: await encryptBytes(new Uint8Array(33), recipient.publicKey) },
    { ...honest, share: undefined },
    must(await respondWith(relay, release, new Uint8Array(33)), "response"),
  ];
  expect(await receiveShare(recipient, release, forgeries)).toEqual({ kind: "missing" });
  expect(await receiveShare(recipient, release, [...forgeries, honest])).toMatchObject({ kind: "valid" });
});

test("N-194 a response from before a rekey is not taken for a wrong share", async () => {
  const { fileKey, keys, custodian, release, recipient, shares } = await custodyOf(2);
  const old = must(await respondWith(custodian, release, shares[0]), "response");
  const [share] = await splitKey(fileKey, BINDING, { keys, threshold: 2 });
  const rekeyed = { ...release, share: must(share, "share") };
  expect(await receiveShare(recipient, rekeyed, [old])).toEqual({ kind: "missing" });
});

test("N-194 a custodian does not encrypt to a low-order recipient key", async () => {
  const { custodian, release, shares } = await custodyOf(2);
  const unsafe = { ...release, recipient: new Uint8Array(32) };
  expect(await respondWith(custodian, unsafe, shares[0])).toBeUndefined();
});

test("N-199 the owner's copy opens with the owner's signing key, and only for its own record", async () => {
  const [fileKey, owner, other] = [newEncryptionKeyPair(), signerOf(newKey()), signerOf(newKey())];
  const copy = await encryptOwnerCopy(fileKey, BINDING, owner.publicKey);
  const open = (signer: typeof owner, binding: ShareBinding) =>
    decryptOwnerCopy(encryptionKeyPairOf(must(signer.decryptionKey?.(), "a key")), binding, copy);
  expect(await open(owner, BINDING)).toEqual(fileKey);
  expect(await open(other, BINDING)).toBeUndefined();
  expect(await open(owner, { ...BINDING, registrant: account(9) })).toBeUndefined();
});

test("N-860 a released key can be recomputed, and opens only unchanged, for its reader and its record", () => {
  const [fileKey, reader] = [newEncryptionKeyPair(), newEncryptionKeyPair()];
  const released = encryptReleasedKey(fileKey, BINDING, reader.publicKey);
  expect(encryptReleasedKey(fileKey, BINDING, reader.publicKey)).toEqual(released);
  expect(decryptReleasedKey(reader, BINDING, released)).toEqual(fileKey);
  expect(decryptReleasedKey(newEncryptionKeyPair(), BINDING, released)).toBeUndefined();
  expect(decryptReleasedKey(reader, { ...BINDING, digest: digest(9) }, released)).toBeUndefined();
  for (const changed of [released.map((it, at) => (at === 40 ? it ^ 1 : it)), new Uint8Array(64)])
    expect(decryptReleasedKey(reader, BINDING, changed)).toBeUndefined();
});
