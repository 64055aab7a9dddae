/** K-7: a member's confirmation that its channel may follow a recovery of the main chain. */

import { InputError, op } from "@touchmark/client";
import { PORTABLE_CRYPTO } from "@touchmark/client/light";
import { finalDigest } from "@touchmark/consensus";
import { bytesToHex, type Id } from "@touchmark/core";
import { channelAnchors } from "@touchmark/state";
import { AnchoredSet } from "./anchored-set.ts";
import { NodeChain } from "./node-chain.ts";
import { proveHead } from "./relay-chain.ts";
import type { ChannelClients } from "./relayer.ts";

export interface RecoveryConfirmation {
  /** The height of the main chain's recovery block. */
  readonly height: number;
  /** False while too few members have confirmed. */
  readonly isFollowed: boolean;
}

/** `fingerprint` identifies the manifest. The member must have it from the main chain's operators. */
export async function confirmRecovery(
  { main, channel }: ChannelClients,
  id: Id<"chan">,
  fingerprint: string,
): Promise<RecoveryConfirmation> {
  const readAnchor = async () => {
    const anchor = await channel.get(channelAnchors, id);
    if (anchor === undefined) throw channel.light.unproven("the channel has no anchor");
    return anchor;
  };
  const chain = new NodeChain(main);
  const { certificate: head } = await proveHead(chain);
  const set = new AnchoredSet(await readAnchor(), main.options.crypto ?? PORTABLE_CRYPTO);
  const earlier = await set.follow(chain, head.epoch);
  const { recovery } = set;
  if (recovery === undefined)
    throw new InputError("the channel is not waiting for a recovery", "There is nothing to confirm.");
  const { certificate } = recovery;
  if (bytesToHex(finalDigest(main.light.chain, certificate)) !== fingerprint.toLowerCase())
    throw new InputError(
      `the main chain's manifest at height ${certificate.height} has another fingerprint`,
      "Check the fingerprint with the main chain's operators. Do not confirm a recovery that they do not know.",
    );
  for (const changes of [...earlier, [recovery]]) {
    const input = { channel: id, update: { kind: "changes" as const, changes } };
    await channel.submit("channel confirm-recovery", input, () => [op("channel.anchor", input)]);
  }
  const { epoch } = await readAnchor();
  return { height: certificate.height, isFollowed: epoch > certificate.epoch };
}
