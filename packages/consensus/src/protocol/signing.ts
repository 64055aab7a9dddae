import {
  bytesToKey,
  concatBytes,
  DIGEST_BYTES,
  type Digest,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  type Height,
  type Nanos,
  SIGNATURE_BYTES,
  type Signer as SignerPort,
  u64ToBytes,
  type View,
  withEncoded,
} from "@touchmark/core";
import { isValidatorSet, type ValidatorKey } from "./committee.ts";
import {
  type Chosen,
  type Chunk,
  type CustomBody,
  type Cut,
  chunk as chunkSchema,
  customBody,
  cut as cutSchema,
  type FinalBody,
  type FinalityCertificate,
  finalBody,
  type LaneBatch,
  laneBatchBody,
  type Manifest,
  type MessageOf,
  manifest as manifestSchema,
  type ViewChange,
} from "./messages.ts";

/** M-1: every signed digest is tagged with its type, chain and epoch, so it cannot be reused. */
export interface Chain {
  readonly chainId: string;
  readonly hasher: Hasher;
  /** K-6: the fingerprints of the manifests that the user accepts although they lack a quorum. */
  readonly forks?: readonly Uint8Array[];
}

/** Signs digests with the validator's key, locally or remotely. */
export type DigestSigner = SignerPort;

function digestOf(chain: Chain, type: string, epoch: Epoch, fields: Uint8Array): Digest {
  return domainDigest(chain.hasher, { type, chainId: chain.chainId, epoch }, fields);
}

function u64(value: number): Uint8Array {
  return u64ToBytes(BigInt(value));
}

/** Values derived from a batch, cached because verification, lanes and serving all need them. */
export interface BatchInfo {
  readonly digest: Digest;
  /** The digest as a map key. */
  readonly key: string;
  /** The previous batch's digest as a map key. */
  readonly prevKey: string;
  /** C-3: the size of the encoded body plus the signature. */
  readonly bytes: number;
}

type UnsignedBatch = Omit<LaneBatch, "signature">;

/** Messages are immutable, so results can be cached per object. */
const batchInfos = new WeakMap<UnsignedBatch, { readonly chain: Chain; readonly info: BatchInfo }>();

/** The digest excludes the signature, so a batch has exactly one identity. */
export function batchInfo(chain: Chain, batch: UnsignedBatch): BatchInfo {
  const known = batchInfos.get(batch);
  if (known?.chain === chain) return known.info;
  const info = withEncoded(laneBatchBody, batch, (body): BatchInfo => {
    const digest = digestOf(chain, "batch", batch.epoch, body);
    const bytes = body.length + SIGNATURE_BYTES;
    return { digest, key: bytesToKey(digest), prevKey: bytesToKey(batch.prev), bytes };
  });
  batchInfos.set(batch, { chain, info });
  return info;
}

export function batchDigest(chain: Chain, batch: UnsignedBatch): Digest {
  return batchInfo(chain, batch).digest;
}

export function cutDigest(chain: Chain, epoch: Epoch, cut: Cut): Digest {
  return digestOf(chain, "cut", epoch, encode(cutSchema, cut));
}

export interface VotePoint {
  readonly epoch: Epoch;
  readonly view: View;
  readonly height: Height;
  readonly digest: Digest;
}

export type VotePhase = "preprepare" | "prepare" | "commit";

export function voteDigest(chain: Chain, phase: VotePhase, at: VotePoint): Digest {
  return digestOf(chain, phase, at.epoch, concatBytes(u64(at.view), u64(at.height), at.digest));
}

/** Identifies the result of a block. A FINAL vote without a view signs this digest. */
export function finalDigest(chain: Chain, body: FinalBody): Digest {
  return digestOf(chain, "final", body.epoch, encode(finalBody, body));
}

/** P-11: the digest that a FINAL vote signs, and therefore every signer of a finality certificate. */
export function finalVoteDigest(
  chain: Chain,
  vote: FinalBody & { readonly view?: View | undefined },
): Digest {
  if (vote.view === undefined) return finalDigest(chain, vote);
  return digestOf(chain, "viewfinal", vote.epoch, concatBytes(u64(vote.view), encode(finalBody, vote)));
}

/** Covers each certificate's height and digest, but not its signatures, which are verified separately. */
export function viewChangeDigest(
  chain: Chain,
  message: Pick<ViewChange, "epoch" | "view" | "finality" | "prepared">,
): Digest {
  const finality = finalityFields(message.finality);
  const prepared = message.prepared.map(({ certificate }) =>
    concatBytes(u64(certificate.height), certificate.digest, u64(certificate.view)),
  );
  const fields = concatBytes(u64(message.view), ...finality, ...prepared);
  return digestOf(chain, "viewchange", message.epoch, fields);
}

function finalityFields(finality: FinalityCertificate | undefined): readonly Uint8Array[] {
  if (finality === undefined) return [Uint8Array.of(0)];
  return [Uint8Array.of(1), u64(finality.height), finality.digest];
}

export function newViewDigest(
  chain: Chain,
  message: Pick<MessageOf<"newView">, "epoch" | "view" | "viewChanges" | "chosen">,
): Digest {
  const changes = message.viewChanges.map((it) => viewChangeDigest(chain, it));
  const chosen = message.chosen.map((it: Chosen) => concatBytes(u64(it.height), it.digest));
  const numbers = [message.view, changes.length, chosen.length].map(u64);
  return digestOf(chain, "newview", message.epoch, concatBytes(...numbers, ...changes, ...chosen));
}

/** The digest that the signature of this message covers. */
export function messageDigest(
  chain: Chain,
  message: MessageOf<VotePhase | "final" | "viewChange" | "newView">,
): Digest {
  switch (message.kind) {
    case "preprepare": {
      const { epoch, view, cut } = message;
      const at = { epoch, view, height: cut.height, digest: cutDigest(chain, epoch, cut) };
      return voteDigest(chain, "preprepare", at);
    }
    case "prepare":
    case "commit":
      return voteDigest(chain, message.kind, message);
    case "final":
      return finalVoteDigest(chain, message);
    case "viewChange":
      return viewChangeDigest(chain, message);
    case "newView":
      return newViewDigest(chain, message);
  }
}

export function complaintDigest(chain: Chain, epoch: Epoch, view: View): Digest {
  return digestOf(chain, "complaint", epoch, u64(view));
}

export function customDigest(chain: Chain, body: CustomBody): Digest {
  return digestOf(chain, "custom", body.epoch, encode(customBody, body));
}

export function pongDigest(chain: Chain, pong: { epoch: Epoch; nonce: Nanos; time: Nanos }): Digest {
  return digestOf(chain, "pong", pong.epoch, concatBytes(u64ToBytes(pong.nonce), u64ToBytes(pong.time)));
}

/** A txid and a time. */
const ENTRY_BYTES = DIGEST_BYTES + 8;

/** The block hash covers the cut, the parent block and the ordered transactions, but not the state. */
export function blockHash(
  chain: Chain,
  epoch: Epoch,
  digest: Digest,
  parent: Digest,
  transactions: readonly { readonly txid: Uint8Array; readonly time: Nanos }[],
): Digest {
  const entries = new Uint8Array(ENTRY_BYTES * transactions.length);
  const view = new DataView(entries.buffer);
  transactions.forEach(({ txid, time }, i) => {
    entries.set(txid, ENTRY_BYTES * i);
    view.setBigUint64(ENTRY_BYTES * i + DIGEST_BYTES, time);
  });
  const root = digestOf(chain, "order", epoch, concatBytes(u64(transactions.length), entries));
  return digestOf(chain, "block", epoch, concatBytes(digest, parent, root));
}

/** The hash with which an epoch's last FINAL commits to the next validator set. */
export function validatorsHash(chain: Chain, epoch: Epoch, keys: readonly Uint8Array[]): Digest {
  return digestOf(chain, "validators", epoch, concatBytes(u64(keys.length), ...keys));
}

/** E-1: whether the certificate ends its epoch, and names these keys as the next validator set. */
export function namesNextSet(
  chain: Chain,
  { epoch, nextValidatorsHash }: Pick<FinalBody, "epoch" | "nextValidatorsHash">,
  keys: readonly ValidatorKey[],
): boolean {
  if (nextValidatorsHash === undefined || !isValidatorSet(keys)) return false;
  return equalBytes(nextValidatorsHash, validatorsHash(chain, epoch, keys));
}

/** For digests that are used across epochs. */
const NO_EPOCH = Epoch.of(0);

/** K-1: the digest with which a validator key names its recovery key. */
export function endorsementDigest(chain: Chain, recoveryKey: Uint8Array): Digest {
  return digestOf(chain, "endorsement", NO_EPOCH, recoveryKey);
}

export type RecoveryPhase = "prevote" | "precommit";

/** K-4: the digest of an operator's vote for a manifest. */
export function recoveryVoteDigest(chain: Chain, phase: RecoveryPhase, round: View, body: FinalBody): Digest {
  return digestOf(chain, `recovery-${phase}`, body.epoch, concatBytes(u64(round), finalDigest(chain, body)));
}

/** Identifies a validator set and its first epoch to a person. */
export function setFingerprint(chain: Chain, epoch: Epoch, keys: readonly Uint8Array[]): Digest {
  return digestOf(chain, "fingerprint", epoch, concatBytes(...keys));
}

export function chunkDigest(chain: Chain, entries: Chunk): Digest {
  return encodedChunkDigest(chain, encode(chunkSchema, entries));
}

export function encodedChunkDigest(chain: Chain, bytes: Uint8Array): Digest {
  // Chunks are hashed under the tag "piece". Changing it would change the wire format.
  return digestOf(chain, "piece", NO_EPOCH, bytes);
}

/** Y-1: the digest that FINAL signs at snapshot heights. */
export function manifestDigest(chain: Chain, manifest: Manifest): Digest {
  return digestOf(chain, "manifest", manifest.epoch, encode(manifestSchema, manifest));
}
