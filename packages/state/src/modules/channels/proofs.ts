/** H-6: proofs about the other chain. Nodes prove only their newest states, so each proof has its own certificate. */
import { encode, type Id, isRejection, type Nanos, tuple, type ValueOf } from "@touchmark/core";
import {
  type ChainCertificate,
  type ChannelAnchor,
  type Claim,
  type Context,
  channelAnchors,
  check,
  type Keyspace,
  ledgerHead,
  type RefusalCode,
  SINGLETON_KEY,
  type StateProof,
  stateProof,
  storeKey,
  toStateRoot,
  verifyEntryProof,
} from "@touchmark/engine";

export const PROOF_CODES: readonly RefusalCode[] = ["CERTIFICATE_INVALID", "STATE_PROOF_INVALID"];

export function requireSignedBy(ctx: Context, anchor: ChannelAnchor, certificate: ChainCertificate): void {
  // K-7: a manifest shows that the anchored keys are lost or retired, and such keys can sign for any height.
  const isRetired = certificate.recovery === undefined && anchor.confirmations !== undefined;
  const isValid =
    !isRetired && certificate.epoch >= anchor.epoch && ctx.chain.certificates.isSigned(anchor, certificate);
  check(isValid, "CERTIFICATE_INVALID", { epoch: certificate.epoch, anchoredEpoch: anchor.epoch });
}

/** The anchor after this chain has accepted the certificate. */
export function withProven(anchor: ChannelAnchor, { height, blockHash }: ChainCertificate): ChannelAnchor {
  return height > anchor.provenHeight ? { ...anchor, provenHeight: height, provenHash: blockHash } : anchor;
}

export const headProof = tuple({ value: ledgerHead.value, proof: stateProof });

/** A state of the other chain that its anchored validator set has certified. */
export class CertifiedState {
  readonly anchor: ChannelAnchor;
  private readonly ctx: Context;
  private readonly certificate: ChainCertificate;

  /** Refuses with CERTIFICATE_INVALID. `signers` replaces the anchored validator set. */
  constructor(
    ctx: Context,
    channel: Id<"chan">,
    certificate: ChainCertificate,
    signers?: Pick<ChannelAnchor, "epoch" | "validators">,
  ) {
    this.ctx = ctx;
    this.certificate = certificate;
    this.anchor = ctx.require(channelAnchors, channel);
    // K-7: a manifest proves nothing until the members have confirmed it.
    check(certificate.recovery === undefined, "CERTIFICATE_INVALID");
    requireSignedBy(ctx, { ...this.anchor, ...signers }, certificate);
    if (certificate.height > this.anchor.provenHeight) {
      ctx.put(channelAnchors, channel, withProven(this.anchor, certificate));
    }
  }

  requireClaim(claim: Claim, proof: StateProof): void {
    const result = verifyEntryProof(
      this.ctx.chain.hasher,
      toStateRoot(this.certificate.stateRoot),
      claim,
      proof,
    );
    check(!isRejection(result), "STATE_PROOF_INVALID");
  }

  /** Refuses unless the entry has this value or, if the value is undefined, does not exist. */
  requireEntry<K, V>(space: Keyspace<K, V>, key: K, value: V | undefined, proof: StateProof): void {
    const encoded = value === undefined ? undefined : encode(space.value, value);
    this.requireClaim({ key: storeKey(space, key), value: encoded }, proof);
  }

  /** L-34: every transaction that the other chain executes after this state has a later time. */
  requireTime({ value, proof }: ValueOf<typeof headProof>): Nanos {
    this.requireEntry(ledgerHead, SINGLETON_KEY, value, proof);
    return value.header.time;
  }
}
