/**
 * N-462: an invitation holds a channel's genesis, and for each invited node the ledger secret and the peers,
 * encrypted to that node. It needs no signature: the main chain records the genesis digest, and the genesis
 * records the secret's digest.
 */

import { InputError, requireGenesisFormat } from "@touchmark/client";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { trustGenesis } from "@touchmark/client/light";
import {
  binary,
  fromJson,
  type Id,
  isRejection,
  type Json,
  portableHasher,
  toJson,
  tuple,
} from "@touchmark/core";
import {
  type ChannelRegistration,
  chainIdOf,
  channelIdOf,
  type GenesisBody,
  type GenesisChannel,
  genesisDigest,
  genesisSchema,
  LEDGER_SECRET_BYTES,
  type LedgerSecret,
  registrationOf,
} from "@touchmark/state";
import {
  type Envelopes,
  envelopeList,
  openEnvelope,
  type PeerList,
  peerList,
  sealEnvelopes,
} from "../records/node-access.ts";

const envelopeContent = tuple({ secret: binary(LEDGER_SECRET_BYTES), peers: peerList });
const invitationFile = tuple({ genesis: genesisSchema, envelopes: envelopeList });

/** What a node needs, besides the genesis and its own keys. */
export interface ChannelAccess {
  readonly secret: LedgerSecret;
  readonly peers: PeerList;
}

/** A valid channel genesis, and the values derived from it. It has not been compared with the main chain. */
export interface ChannelGenesis {
  /** The contents of genesis.json. */
  readonly json: Json;
  readonly body: GenesisBody;
  readonly terms: GenesisChannel;
  readonly mainChainId: string;
  readonly id: Id<"chan">;
  readonly registration: ChannelRegistration;
}

export interface ChannelInvitation {
  readonly genesis: ChannelGenesis;
  readonly envelopes: Envelopes;
}

const ASK_AGAIN =
  "Ask a member for the invitation file that it got when it created the channel or added you.";

/** Undefined unless the file is the genesis of a channel. Its signatures are not checked. */
export function channelGenesisOf(json: Json): ChannelGenesis | undefined {
  const genesis = fromJson(genesisSchema, json);
  if (isRejection(genesis) || genesis.body.channel === undefined) return undefined;
  const { body } = genesis;
  const terms = genesis.body.channel;
  const mainChainId = chainIdOf(terms.main.name, terms.main.genesis);
  const registration = registrationOf(body, terms, genesisDigest({ hasher: portableHasher }, body));
  const id = channelIdOf({ hasher: portableHasher, chainId: mainChainId }, registration);
  return { json, body, terms, mainChainId, id, registration };
}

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
  requireGenesisFormat(Object(json).genesis);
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
