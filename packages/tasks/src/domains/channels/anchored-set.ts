/** H-5, H-6: checks certificates and set changes as the destination's ledger will, before they cost quota. */

import { certificateVerifier, type LightCrypto } from "@touchmark/client/light";
import type { FinalityCertificate, SetChange } from "@touchmark/consensus";
import { concatBytes, Epoch, equalBytes } from "@touchmark/core";
import { ANCHOR_CHANGES_MAX, type CertificateVerifier, type ChannelAnchor } from "@touchmark/state";
import type { ReadableChain } from "./relay-chain.ts";

export interface AnchorChange {
  readonly certificate: FinalityCertificate;
  readonly validators: SetChange["validators"];
}

export class AnchoredSet {
  private anchor: ChannelAnchor;
  private readonly verifier: CertificateVerifier;
  /** K-7: set if `follow` has stopped at a recovery, which only the channel's members can confirm. */
  recovery: AnchorChange | undefined;

  constructor(anchor: ChannelAnchor, crypto: LightCrypto) {
    this.anchor = anchor;
    this.verifier = certificateVerifier(crypto);
  }

  /** The set's first epoch. */
  get epoch(): Epoch {
    return this.anchor.epoch;
  }

  hasSigned(certificate: FinalityCertificate): boolean {
    const isUsable = certificate.epoch >= this.anchor.epoch && certificate.recovery === undefined;
    return isUsable && this.verifier.isSigned(this.anchor, certificate);
  }

  /**
   * Follows the changes that lead to the epoch `until`, and returns them in groups of one operation each. A change
   * that ends `until` itself must wait, because it would invalidate the chain's latest certificate.
   */
  async follow(
    { source, light }: ReadableChain,
    until: Epoch,
  ): Promise<readonly (readonly AnchorChange[])[]> {
    let next = this.anchor;
    const changes: AnchorChange[] = [];
    for (let from = next.epoch; from < until && this.recovery === undefined;) {
      const { items } = await source.setChanges(from);
      const needed = items.filter(({ finality }) => finality.epoch >= from && finality.epoch < until);
      for (const { finality: certificate, validators } of needed) {
        // The ledger refuses a change that keeps the set.
        const isSame = equalBytes(concatBytes(...validators), concatBytes(...next.validators));
        if (isSame || certificate.epoch < next.epoch) continue;
        const isNext = this.verifier.isNextSet({ chainId: next.chainId, validators }, certificate);
        if (!isNext || !this.verifier.isSigned(next, certificate)) {
          throw light.unproven(
            `the anchored validator set did not sign the change at height ${certificate.height}`,
          );
        }
        if (certificate.recovery !== undefined) {
          this.recovery = { certificate, validators };
          break;
        }
        next = { ...next, validators, epoch: Epoch.of(certificate.epoch + 1) };
        changes.push({ certificate, validators });
      }
      from = Epoch.of((needed.at(-1)?.finality.epoch ?? until - 1) + 1);
    }
    this.anchor = next;
    return Array.from({ length: Math.ceil(changes.length / ANCHOR_CHANGES_MAX) }, (_, at) =>
      changes.slice(at * ANCHOR_CHANGES_MAX, (at + 1) * ANCHOR_CHANGES_MAX),
    );
  }
}
