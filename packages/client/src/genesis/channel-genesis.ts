import { fromJson, type Id, isRejection, type Json, portableHasher } from "@touchmark/core";
import {
  type ChannelRegistration,
  chainIdOf,
  channelIdOf,
  type GenesisBody,
  type GenesisChannel,
  genesisDigest,
  genesisSchema,
  registrationOf,
} from "@touchmark/state";

/** A valid channel genesis, and the values derived from it. It has not been compared with the main chain. @beta */
export interface ChannelGenesis {
  /** The contents of genesis.json. */
  readonly json: Json;
  readonly body: GenesisBody;
  readonly terms: GenesisChannel;
  readonly mainChainId: string;
  readonly id: Id<"chan">;
  readonly registration: ChannelRegistration;
}

/** Parses the genesis of a channel, without checking its signatures. Undefined for any other file. @beta */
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
