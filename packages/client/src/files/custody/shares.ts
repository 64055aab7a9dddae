/**
 * N-192 to N-194: the cryptography that carries the key of an encrypted file from its owner to a reader. Clients use
 * it, and so do custodians, which are the validators' operators. It does no IO, and does not decide who may read a
 * file.
 *
 * The file key travels in three forms:
 *
 *   shares         Shamir shares on the ledger, each encrypted to one custodian. A threshold of them gives the key.
 *   owner copy     The whole key on the ledger, encrypted to an owner.
 *   released key   The whole key, encrypted to one reader of a file that has no custodians.
 *
 * For a request, each custodian decrypts its share, and encrypts it to the request's recipient key. Untrusted nodes
 * relay these responses. A threshold of custodians can also decrypt the file without any request.
 *
 * Every form is tied to the file's binding, which is the chain, the registrant and the digest of the ciphertext.
 * Decryption must check it. Otherwise an attacker could copy a victim's shares into a record of its own, request that
 * file, and have the custodians release the victim's key.
 *
 * A response has two separate checks. Its tag shows that the custodian sent it, so a relay can withhold a response but
 * cannot make a custodian look faulty. The share's digest in the record shows that it is the share that the owner made.
 * Neither shows that the owner split the right key. Only decrypting the file does.
 */
import { hkdf } from "@noble/hashes/hkdf.js";
import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import type { ShareResponse } from "@touchmark/api";
import {
  concatBytes,
  DIGEST_BYTES,
  type Digest,
  domainDigest,
  Epoch,
  equalBytes,
  type Id,
  must,
  portableHasher,
  utf8ToBytes,
} from "@touchmark/core";
import {
  ENCRYPTION_KEY_BYTES,
  type EncryptionKeyPair,
  encryptionKeyPairOf,
  recipientOfSigningKey,
  sharedSecret,
} from "@touchmark/light";
import type { OwnerCopy } from "@touchmark/state";
import { combine, split } from "shamir-secret-sharing";
import { decryptBytes, encryptBytes } from "./age.ts";

/** The file record that a share belongs to. These fields change only together with the shares (F-11). */
export interface ShareBinding {
  readonly chainId: string;
  readonly registrant: Id<"acct">;
  /** The digest of the ciphertext. */
  readonly digest: Digest;
}

/** One custodian's share, as the file record stores it. */
export interface EncryptedShare {
  /** The custodian's public encryption key. */
  readonly key: Uint8Array;
  /** The binding and the share, encrypted to `key`. */
  readonly encrypted: Uint8Array;
  /** The digest of the share itself. */
  readonly digest: Digest;
}

function digestOf(type: string, chainId: string, ...fields: readonly Uint8Array[]): Digest {
  return domainDigest(portableHasher, { type, chainId, epoch: Epoch.of(0) }, concatBytes(...fields));
}

function bindingDigest({ chainId, registrant, digest }: ShareBinding): Digest {
  return digestOf("share-binding", chainId, registrant, digest);
}

function shareDigest({ chainId }: ShareBinding, share: Uint8Array): Digest {
  return digestOf("key-share", chainId, share);
}

/** N-192: k = max(2, f + 1), so that neither one custodian nor f faulty ones can decrypt. */
export function defaultThreshold(custodians: number): number {
  return Math.min(custodians, Math.max(2, Math.floor((custodians - 1) / 3) + 1));
}

/** N-192: returns one share for each custodian key, in the same order. */
export async function splitKey(
  fileKey: EncryptionKeyPair,
  binding: ShareBinding,
  { keys, threshold }: { readonly keys: readonly Uint8Array[]; readonly threshold: number },
): Promise<readonly EncryptedShare[]> {
  // The library accepts only a plain Uint8Array. A single custodian holds the key itself.
  const secret = Uint8Array.from(fileKey.secret);
  const shares = keys.length === 1 ? [secret] : await split(secret, keys.length, threshold);
  return await Promise.all(
    keys.map(async (key, at) => {
      const share = must(shares[at], "a share for each custodian");
      const encrypted = await encryptBytes(concatBytes(bindingDigest(binding), share), key);
      return { key, encrypted, digest: shareDigest(binding, share) };
    }),
  );
}

/** N-193: undefined unless the share was encrypted for exactly this record and matches its digest. */
export async function decryptShare(
  custodian: EncryptionKeyPair,
  binding: ShareBinding,
  { encrypted, digest }: EncryptedShare,
): Promise<Uint8Array | undefined> {
  const plaintext = await decryptBytes(encrypted, custodian);
  if (plaintext === undefined || !equalBytes(plaintext.subarray(0, DIGEST_BYTES), bindingDigest(binding))) {
    return undefined;
  }
  const share = plaintext.slice(DIGEST_BYTES);
  return equalBytes(shareDigest(binding, share), digest) ? share : undefined;
}

/** N-199: encrypts the whole file key to a participant's signing key. */
export async function encryptOwnerCopy(
  fileKey: EncryptionKeyPair,
  binding: ShareBinding,
  key: Uint8Array,
): Promise<OwnerCopy> {
  const plaintext = concatBytes(bindingDigest(binding), fileKey.secret);
  return { key, encrypted: await encryptBytes(plaintext, recipientOfSigningKey(key)) };
}

/**
 * Undefined unless the copy was made for exactly this record. An attacker could otherwise put a victim's copy into
 * a record of its own, give that design to the victim, and read the key once the victim has shared it again.
 */
export async function decryptOwnerCopy(
  owner: EncryptionKeyPair,
  binding: ShareBinding,
  { encrypted }: OwnerCopy,
): Promise<EncryptionKeyPair | undefined> {
  const plaintext = await decryptBytes(encrypted, owner);
  if (plaintext?.length !== DIGEST_BYTES + ENCRYPTION_KEY_BYTES) return undefined;
  const isBound = equalBytes(plaintext.subarray(0, DIGEST_BYTES), bindingDigest(binding));
  return isBound ? encryptionKeyPairOf(plaintext.slice(DIGEST_BYTES)) : undefined;
}

/** XORs a key with a pad that only the holders of the Diffie-Hellman secret can derive. */
function maskKey(key: Uint8Array, secret: Uint8Array, ...publicKeys: readonly Uint8Array[]): Uint8Array {
  const label = utf8ToBytes("touchmark/v1/released-key");
  const pad = hkdf(sha256, secret, concatBytes(...publicKeys), label, ENCRYPTION_KEY_BYTES);
  return pad.map((byte, at) => byte ^ (key[at] ?? 0));
}

/**
 * N-860: encrypts a file key to one reader. The result is deterministic, unlike an `age` file, so an arbiter that has
 * the file key can check what the owner gave to someone else.
 */
export function encryptReleasedKey(
  fileKey: EncryptionKeyPair,
  binding: ShareBinding,
  recipient: Uint8Array,
): Uint8Array {
  const seed = digestOf("released-key", binding.chainId, fileKey.secret, bindingDigest(binding), recipient);
  const ephemeral = encryptionKeyPairOf(seed);
  const secret = must(sharedSecret(ephemeral, recipient), "a recipient key that the ledger accepted");
  return concatBytes(ephemeral.publicKey, maskKey(fileKey.secret, secret, ephemeral.publicKey, recipient));
}

/**
 * Recovers a released key. Encrypting it again must give the same bytes, so the result is undefined unless
 * they were made for exactly this reader and record.
 */
export function decryptReleasedKey(
  reader: EncryptionKeyPair,
  binding: ShareBinding,
  encrypted: Uint8Array,
): EncryptionKeyPair | undefined {
  const ephemeral = encrypted.slice(0, ENCRYPTION_KEY_BYTES);
  const masked = encrypted.slice(ENCRYPTION_KEY_BYTES);
  const secret = sharedSecret(reader, ephemeral);
  const key = secret && encryptionKeyPairOf(maskKey(masked, secret, ephemeral, reader.publicKey));
  return key && equalBytes(encryptReleasedKey(key, binding, reader.publicKey), encrypted) ? key : undefined;
}

/** What a custodian and a recipient both know about one release. */
export interface Release {
  readonly binding: ShareBinding;
  readonly share: EncryptedShare;
  /** The recipient's public encryption key, from the request. */
  readonly recipient: Uint8Array;
}

/**
 * N-194: a MAC under the Diffie-Hellman secret of the custodian and the recipient. It covers the encrypted share,
 * so that a response from before a rekey is ignored instead of being taken for a wrong share.
 *
 * A requester chooses the recipient key, and could choose the ephemeral key of any encrypted share. The secret is
 * then the one that opens that share, so it must only be used through this key derivation.
 */
function tagOf(secret: Uint8Array, release: Release, encrypted: Uint8Array | undefined): Uint8Array {
  const { binding, share, recipient } = release;
  const label = utf8ToBytes("touchmark/v1/share-response");
  const key = hkdf(sha256, secret, concatBytes(share.key, recipient), label, DIGEST_BYTES);
  const context = [bindingDigest(binding), share.digest, sha256(share.encrypted)];
  return hmac(sha256, key, concatBytes(...context, encrypted ?? new Uint8Array()));
}

/** N-194: the response that carries `share` to the recipient. Undefined if the recipient key is unsafe. */
export async function respondWith(
  custodian: EncryptionKeyPair,
  release: Release,
  share: Uint8Array | undefined,
): Promise<ShareResponse | undefined> {
  const secret = sharedSecret(custodian, release.recipient);
  if (secret === undefined) return undefined;
  const encrypted = share && (await encryptBytes(share, release.recipient));
  return { share: encrypted, tag: tagOf(secret, release, encrypted) };
}

export type ShareOutcome =
  | { readonly kind: "valid"; readonly share: Uint8Array }
  /** The custodian sent a share that does not match the record's digest. */
  | { readonly kind: "wrong" }
  /** The custodian reports that the record holds no valid share for it. */
  | { readonly kind: "declined" }
  /** No response is authentic. The custodian may be offline or behind, or the relay may be at fault. */
  | { readonly kind: "missing" };

/** N-194: finds a custodian's response among those that a relay delivered, and checks its share. */
export async function receiveShare(
  recipient: EncryptionKeyPair,
  release: Release,
  responses: readonly ShareResponse[],
): Promise<ShareOutcome> {
  const secret = sharedSecret(recipient, release.share.key);
  const response = secret && responses.find((it) => equalBytes(it.tag, tagOf(secret, release, it.share)));
  if (response === undefined) return { kind: "missing" };
  if (response.share === undefined) return { kind: "declined" };
  const share = await decryptBytes(response.share, recipient);
  const isValid =
    share !== undefined && equalBytes(shareDigest(release.binding, share), release.share.digest);
  return isValid ? { kind: "valid", share } : { kind: "wrong" };
}

/** Combines a threshold of shares. Undefined if the record's author did not split a key correctly. */
export async function combineShares(shares: readonly Uint8Array[]): Promise<EncryptionKeyPair | undefined> {
  const plain = shares.map((it) => Uint8Array.from(it));
  const secret = plain.length === 1 ? plain[0] : await combine(plain).catch(() => undefined);
  return secret?.length === ENCRYPTION_KEY_BYTES ? encryptionKeyPairOf(secret) : undefined;
}
