/**
 * N-462: an invitation holds a channel's genesis, and for each invited node the ledger secret and the peers,
 * encrypted to that node. It needs no signature: the main chain records the genesis digest, and the genesis
 * records the secret's digest.
 */

import { type ChannelGenesis, channelGenesisOf, InputError, requireGenesisFormat } from "@touchmark/client";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { trustGenesis } from "@touchmark/client/light";
import { binary, fromJson, isRejection, type Json, propertiesOf, toJson, tuple } from "@touchmark/core";
import { genesisSchema, LEDGER_SECRET_BYTES, type LedgerSecret } from "@touchmark/state";
import {
  type Envelopes,
  envelopeList,
  openEnvelope,
  type PeerList,
  peerList,
  sealEnvelopes,
} from "../../records/node-access.ts";

const envelopeContent = tuple({ secret: binary(LEDGER_SECRET_BYTES), peers: peerList });
const invitationFile = tuple({ genesis: genesisSchema, envelopes: envelopeList });

/** What a node needs, besides the genesis and its own keys. */
export interface ChannelAccess {
  readonly secret: LedgerSecret;
  readonly peers: PeerList;
}

export interface ChannelInvitation {
  readonly genesis: ChannelGenesis;
  readonly envelopes: Envelopes;
}

const ASK_AGAIN =
  "Ask a member for the invitation file that it got when it created the channel or added you.";

/** Returns the contents of an invitation file for the nodes with these encryption keys. */
export async function sealInvitation(
  genesis: Json,
  access: ChannelAccess,
  recipients: readonly Uint8Array[],
): Promise<Json> {
  const envelopes = await sealEnvelopes(envelopeContent, access, recipients);
  return { genesis, envelopes: toJson(envelopeList, envelopes) };
}

export function parseInvitation(json: unknown): ChannelInvitation {
  requireGenesisFormat(propertiesOf(json)["genesis"]);
  const file = fromJson(invitationFile, json);
  if (isRejection(file)) throw new InputError(`this is not a channel invitation (${file})`, ASK_AGAIN);
  const genesis = channelGenesisOf(toJson(genesisSchema, file.genesis));
  if (genesis === undefined) throw new InputError("the invitation's genesis is not a channel's", ASK_AGAIN);
  trustGenesis(genesis.json);
  return { genesis, envelopes: file.envelopes };
}

/** Decrypts the ledger secret and the peers with one of a node's encryption keys. */
export async function openInvitation(
  { genesis, envelopes }: ChannelInvitation,
  keys: readonly EncryptionKeyPair[],
): Promise<ChannelAccess> {
  const access = await openEnvelope(
    envelopeContent,
    { genesis: genesis.body, envelopes, advice: ASK_AGAIN },
    keys,
  );
  if (access !== undefined) return access;
  throw new InputError(
    "the invitation is not addressed to your node's keys",
    `Use the home in which you made your request, or send a new request to join ${genesis.body.name}.`,
    "INVITATION_INVALID",
  );
}
