import {
  type Digest,
  Epoch,
  equalBytes,
  isRejection,
  must,
  type Rejection,
  type Result,
  reject,
  type SignatureVerifier,
  type SignedItem,
} from "@touchmark/core";
import { Committee, isSameSet, type ValidatorIndex } from "./committee.ts";
import type {
  FinalityCertificate,
  LaneBatch,
  Message,
  MessageOf,
  PrepareCertificate,
  Prepared,
  Signer,
  Verified,
  ViewChange,
} from "./messages.ts";
import {
  batchDigest,
  type Chain,
  complaintDigest,
  customDigest,
  cutDigest,
  endorsementDigest,
  finalVoteDigest,
  manifestDigest,
  namesNextSet,
  newViewDigest,
  pongDigest,
  recoveryVoteDigest,
  viewChangeDigest,
  voteDigest,
} from "./signing.ts";

export type VerifyCode =
  | "UNKNOWN_EPOCH"
  | "UNKNOWN_VALIDATOR"
  | "BAD_SIGNATURE"
  | "SHORT_QUORUM"
  | "SIGNERS_NOT_ASCENDING"
  | "SET_CHANGE_MISSING"
  | "CERTIFICATE_MISMATCH";

/** N-623: a forged message can have thousands of signatures, so verification ends with the first group that fails. */
const SIGNATURES_PER_GROUP = 128;

/** Returns the committee of an epoch, if known. An earlier one also verifies finality, until the set changes. */
export type CommitteeOf = (epoch: Epoch) => Committee | undefined;

/**
 * M-5: the one epoch whose committee may sign any part of the message. Undefined if the message is unsigned, or
 * names its signer's key.
 */
export function signingEpoch(message: Message): Epoch | undefined {
  switch (message.kind) {
    case "block":
    case "finality":
      return message.finality.epoch;
    case "snapshot":
    case "setChanges":
      return message.knownEpoch;
    default:
      return "signature" in message || "signers" in message ? message.epoch : undefined;
  }
}

/**
 * M-2: checks all signatures and certificates in a message, using only the committees. The host runs this off
 * its event loop, before the replica receives the message.
 */
export class MessageVerifier {
  private readonly chain: Chain;
  private readonly committeeOf: CommitteeOf;
  private readonly verifier: SignatureVerifier;

  constructor(chain: Chain, committeeOf: CommitteeOf, verifier: SignatureVerifier) {
    this.chain = chain;
    this.committeeOf = committeeOf;
    this.verifier = verifier;
  }

  verify(message: Message): Result<Verified, VerifyCode> {
    const collector = new SignatureCollector(this.chain, (epoch) =>
      this.committeeFor(signingEpoch(message), epoch),
    );
    const failure = collector.collect(message);
    if (failure !== undefined) return failure;
    if (!this.areSigned(collector.items)) return reject("BAD_SIGNATURE", { kind: message.kind });
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: the checks above establish the Verified brand
    return message as Verified;
  }

  /** K-5: verifies a certificate that is not part of a message. */
  isPrepareCertificate(certificate: PrepareCertificate): boolean {
    const collector = new SignatureCollector(this.chain, (epoch) =>
      this.committeeFor(certificate.epoch, epoch),
    );
    return collector.prepareCertificate(certificate) === undefined && this.areSigned(collector.items);
  }

  /** M-5: every check gets its committee here, so no message can carry a certificate of retired keys. */
  protected committeeFor(messageEpoch: Epoch | undefined, epoch: Epoch): Result<Committee, VerifyCode> {
    if (epoch !== messageEpoch) return reject("CERTIFICATE_MISMATCH", { epoch });
    return this.committeeOf(epoch) ?? reject("UNKNOWN_EPOCH", { epoch });
  }

  private areSigned(items: readonly SignedItem[]): boolean {
    const [first] = items;
    if (items.length === 1 && first !== undefined) return this.verifier.verify(first);

    for (let at = 0; at < items.length; at += SIGNATURES_PER_GROUP) {
      const results = this.verifier.verifyBatch(items.slice(at, at + SIGNATURES_PER_GROUP));
      if (!results.every((it) => it === 1)) return false;
    }
    return true;
  }
}

type Failure = Rejection<VerifyCode> | undefined;

/** Checks a message's structure and collects the signatures to verify. */
class SignatureCollector {
  private readonly chain: Chain;
  private readonly committeeOf: (epoch: Epoch) => Result<Committee, VerifyCode>;
  readonly items: SignedItem[] = [];

  constructor(chain: Chain, committeeOf: SignatureCollector["committeeOf"]) {
    this.chain = chain;
    this.committeeOf = committeeOf;
  }

  collect(message: Message): Failure {
    switch (message.kind) {
      case "batch":
        return this.batch(message.batch);
      case "preprepare":
        return this.preprepare(message);
      case "prepare":
      case "commit":
        return this.byValidator(message, voteDigest(this.chain, message.kind, message));
      case "final":
        return this.byValidator(message, finalVoteDigest(this.chain, message));
      case "viewChange":
        return this.viewChange(message);
      case "newView":
        return this.newView(message);
      case "complaint":
        return this.byValidator(message, complaintDigest(this.chain, message.epoch, message.view));
      case "evidence":
        return this.batch(message.first) ?? (message.second && this.batch(message.second));
      case "block":
        return this.block(message);
      case "finality":
        return this.finality(message.finality);
      case "committed":
        return this.signers(message.epoch, message.signers, voteDigest(this.chain, "commit", message));
      case "snapshot":
        return this.snapshot(message);
      case "setChanges":
        return this.setChanges(message.knownEpoch, message.changes);
      case "pong":
        return this.byValidator(message, pongDigest(this.chain, message));
      case "custom":
        return this.custom(message);
      case "offer":
      case "getBatches":
      case "getCut":
      case "cut":
      case "getBlock":
      case "getSnapshot":
      case "getChunks":
      case "chunk":
      case "ping":
        // Unsigned messages are either requests, or data that the replica checks by digest.
        return undefined;
    }
  }

  private signed(publicKey: Uint8Array, digest: Digest, signature: Uint8Array): void {
    this.items.push({ algorithm: "ed25519", publicKey, message: digest, signature });
  }

  private byIndex(epoch: Epoch, index: number, digest: Digest, signature: Uint8Array): Failure {
    const committee = this.committeeOf(epoch);
    if (isRejection(committee)) return committee;
    if (!committee.isIndex(index)) return reject("UNKNOWN_VALIDATOR", { index });
    this.signed(committee.keyOf(index), digest, signature);
    return undefined;
  }

  private byValidator(
    message: { readonly epoch: Epoch; readonly validator: ValidatorIndex; readonly signature: Uint8Array },
    digest: Digest,
  ): Failure {
    return this.byIndex(message.epoch, message.validator, digest, message.signature);
  }

  /** `LaneSet` checks whether the key owns a lane. */
  private batch(batch: LaneBatch): Failure {
    this.signed(batch.lane, batchDigest(this.chain, batch), batch.signature);
    return undefined;
  }

  private preprepare(message: MessageOf<"preprepare">): Failure {
    const { epoch, view, cut, parentCertificate } = message;
    const committee = this.committeeOf(epoch);
    if (isRejection(committee)) return committee;
    if (parentCertificate !== undefined) {
      const failure = this.prepareCertificate(parentCertificate);
      if (failure !== undefined) return failure;
      // P-1: the certificate must be for the cut's parent, in the same view.
      const fits =
        parentCertificate.view === view &&
        parentCertificate.height === cut.height - 1 &&
        equalBytes(parentCertificate.digest, cut.parent);
      if (!fits) return reject("CERTIFICATE_MISMATCH", { height: cut.height });
    }
    const at = { epoch, view, height: cut.height, digest: cutDigest(this.chain, epoch, cut) };
    const digest = voteDigest(this.chain, "preprepare", at);
    return this.byIndex(epoch, committee.leaderOf(view), digest, message.signature);
  }

  /**
   * M-2: a certificate needs a quorum of distinct signers from its own epoch's committee, in ascending order.
   * That order prevents a Byzantine validator from being counted twice.
   */
  private signers(epoch: Epoch, signers: readonly Signer[], digest: Digest): Failure {
    const committee = this.committeeOf(epoch);
    if (isRejection(committee)) return committee;
    return this.signersOf(committee, signers, digest);
  }

  private signersOf(committee: Committee, signers: readonly Signer[], digest: Digest): Failure {
    if (signers.length < committee.quorum) return reject("SHORT_QUORUM", { got: signers.length });
    return this.distinctSigners(committee, signers, digest);
  }

  /** M-3: the fork decides how many signers a message needs. */
  private custom(message: MessageOf<"custom">): Failure {
    const committee = this.committeeOf(message.epoch);
    if (isRejection(committee)) return committee;
    return this.distinctSigners(committee, message.signers, customDigest(this.chain, message));
  }

  private distinctSigners(committee: Committee, signers: readonly Signer[], digest: Digest): Failure {
    let last = -1;
    for (const { validator, signature } of signers) {
      if (validator <= last) return reject("SIGNERS_NOT_ASCENDING", { validator });
      last = validator;
      if (!committee.isIndex(validator)) return reject("UNKNOWN_VALIDATOR", { index: validator });
      this.signed(committee.keyOf(validator), digest, signature);
    }
    return undefined;
  }

  prepareCertificate(certificate: PrepareCertificate): Failure {
    const digest = voteDigest(this.chain, "prepare", certificate);
    return this.signers(certificate.epoch, certificate.signers, digest);
  }

  private finality(certificate: FinalityCertificate): Failure {
    const committee = this.committeeOf(certificate.epoch);
    if (isRejection(committee)) return committee;
    return this.finalityOf(committee, certificate);
  }

  /**
   * K-3: in a manifest, each signer's validator key endorses a recovery key, which signs the manifest. Every
   * signature can therefore be traced to the known committee, even after its validator keys are lost.
   */
  private finalityOf(committee: Committee, certificate: FinalityCertificate): Failure {
    const { signers, recovery, height, validatorsSince } = certificate;
    // M-2: signatures alone cannot reveal a withheld change, because the unchanged keys can be a quorum of both sets.
    if (validatorsSince > committee.epoch) return reject("SET_CHANGE_MISSING", { validatorsSince });

    const digest = finalVoteDigest(this.chain, certificate);
    if (recovery === undefined) return this.signersOf(committee, signers, digest);

    const endsEpoch = certificate.nextValidatorsHash !== undefined;
    if (!endsEpoch || certificate.view !== undefined || recovery.keys.length !== signers.length) {
      return reject("CERTIFICATE_MISMATCH", { height });
    }

    const isPinned = this.chain.forks?.some((it) => equalBytes(it, digest)) === true;
    if (signers.length < committee.quorum && !isPinned) {
      return reject("SHORT_QUORUM", { got: signers.length });
    }

    const vote = recoveryVoteDigest(this.chain, "precommit", recovery.round, certificate);
    for (const [i, { validator, signature }] of signers.entries()) {
      const previous = signers[i - 1]?.validator ?? -1;
      if (validator <= previous) return reject("SIGNERS_NOT_ASCENDING", { validator });
      if (!committee.isIndex(validator)) return reject("UNKNOWN_VALIDATOR", { index: validator });

      const { key, endorsement } = must(recovery.keys[i], "a key for each signer");
      this.signed(committee.keyOf(validator), endorsementDigest(this.chain, key), endorsement);
      this.signed(key, vote, signature);
    }
    return undefined;
  }

  private prepared(prepared: Prepared): Failure {
    const { cut, certificate } = prepared;
    const matches =
      certificate.height === cut.height &&
      equalBytes(certificate.digest, cutDigest(this.chain, certificate.epoch, cut));
    return matches
      ? this.prepareCertificate(certificate)
      : reject("CERTIFICATE_MISMATCH", { height: cut.height });
  }

  private viewChange(message: ViewChange): Failure {
    const invalidFinality = message.finality && this.finality(message.finality);
    if (invalidFinality !== undefined) return invalidFinality;
    for (const prepared of message.prepared) {
      const { certificate } = prepared;
      // P-4: only certificates of lower views are allowed.
      if (certificate.view >= message.view) {
        return reject("CERTIFICATE_MISMATCH", { height: certificate.height });
      }
      const failure = this.prepared(prepared);
      if (failure !== undefined) return failure;
    }
    return this.byValidator(message, viewChangeDigest(this.chain, message));
  }

  private newView(message: MessageOf<"newView">): Failure {
    const committee = this.committeeOf(message.epoch);
    if (isRejection(committee)) return committee;
    if (message.viewChanges.length < committee.quorum) {
      return reject("SHORT_QUORUM", { got: message.viewChanges.length });
    }
    let last = -1;
    for (const change of message.viewChanges) {
      if (change.validator <= last) return reject("SIGNERS_NOT_ASCENDING", { validator: change.validator });
      last = change.validator;
      if (change.view !== message.view) {
        return reject("CERTIFICATE_MISMATCH", { validator: change.validator });
      }
      const failure = this.viewChange(change);
      if (failure !== undefined) return failure;
    }
    const leader = committee.leaderOf(message.view);
    return this.byIndex(message.epoch, leader, newViewDigest(this.chain, message), message.signature);
  }

  private block(message: MessageOf<"block">): Failure {
    const { cut, finality } = message;
    const matches =
      finality.height === cut.height &&
      equalBytes(finality.digest, cutDigest(this.chain, finality.epoch, cut));
    if (!matches) return reject("CERTIFICATE_MISMATCH", { height: cut.height });
    for (const batch of message.batches) this.batch(batch);
    return this.finality(finality);
  }

  /**
   * Y-1: the certificate must sign the manifest, and its signers must be traceable to a known committee. In
   * each change, a quorum of the previous validator set signs the next one. A set that has not changed may
   * sign for any later epoch.
   */
  private snapshot({ knownEpoch, changes, finality, manifest }: MessageOf<"snapshot">): Failure {
    const matches =
      finality.liveHash !== undefined &&
      finality.height === manifest.height &&
      finality.epoch === manifest.epoch &&
      equalBytes(finality.digest, manifest.digest) &&
      equalBytes(finality.blockHash, manifest.blockHash) &&
      equalBytes(finality.liveHash, manifestDigest(this.chain, manifest));
    if (!matches) return reject("CERTIFICATE_MISMATCH", { height: manifest.height });
    return this.setChanges(knownEpoch, changes, finality);
  }

  /** The last validator set must have signed `finality`, if it is given. */
  private setChanges(
    knownEpoch: Epoch,
    changes: MessageOf<"setChanges">["changes"],
    finality?: FinalityCertificate,
  ): Failure {
    const known = this.committeeOf(knownEpoch);
    if (isRejection(known)) return known;
    let committee = known;
    for (const change of changes) {
      const failure = this.laterFinality(committee, change.finality);
      if (failure !== undefined) return failure;
      const { epoch } = change.finality;
      if (epoch === Epoch.max || !namesNextSet(this.chain, change.finality, change.validators)) {
        return reject("CERTIFICATE_MISMATCH", { epoch });
      }
      if (isSameSet(committee.keys, change.validators)) return reject("CERTIFICATE_MISMATCH", { epoch });
      committee = new Committee(Epoch.of(epoch + 1), change.validators);
    }
    return finality && this.laterFinality(committee, finality);
  }

  private laterFinality(known: Committee, finality: FinalityCertificate): Failure {
    const { epoch, height } = finality;
    if (epoch < known.epoch) return reject("CERTIFICATE_MISMATCH", { height });
    return this.finalityOf(known, finality);
  }
}

/** Marks a message created by this replica as verified. */
export function ownMessage(message: Message): Verified {
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: its signatures are local or were verified on arrival
  return message as Verified;
}
