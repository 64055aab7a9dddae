import { type Digest, equalBytes, View } from "@touchmark/core";
import type { FinalityCertificate } from "../protocol/messages.ts";
import { blockHash, type Chain } from "../protocol/signing.ts";

/** Votes that only certify the last block of an epoch cannot conflict, so they all use this round. */
export const EPOCH_END_ROUND = View.of(0);

/**
 * K-7: whether the certificate is a manifest that does not extend this block of the height before it. The height
 * alone proves nothing, because the manifest's parent may be a prepared block that lost to another (K-5).
 */
export function omitsParent(
  chain: Chain,
  certificate: FinalityCertificate,
  parentBlockHash: Digest,
): boolean {
  const { recovery, epoch, digest } = certificate;
  if (recovery === undefined || recovery.round === EPOCH_END_ROUND) return false;
  return !equalBytes(certificate.blockHash, blockHash(chain, epoch, digest, parentBlockHash, []));
}
