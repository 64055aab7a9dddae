/** H-1: the part of a channel's genesis that links it to the main chain. */
import {
  compareBytes,
  type Digest,
  deriveId,
  digestSchema,
  Epoch,
  encode,
  Height,
  type Id,
  list,
  type Nanos,
  tuple,
  type ValueOf,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  type ChannelAnchor,
  type ChannelRegistration,
  channelRegistration,
  channelTermsFields,
  validatorKeys,
} from "../records/channel-link.ts";
import { CUSTOM_MODULES_MAX, customModuleEntry } from "../records/custom.ts";
import { VALIDATORS_MAX } from "../records/engine.ts";
import { chainName } from "../records/fields.ts";
import { acct, publicKey } from "../records/identity.ts";
import { type ChainHasher, chainDigest } from "./module.ts";

export const genesisChannel = tuple({
  /** The main chain, and the validator set from which the channel follows it. */
  main: tuple({ name: chainName, genesis: digestSchema, epoch: Epoch.schema, validators: validatorKeys }),
  ...channelTermsFields,
  /** The founding members: each one's key in this genesis, and its main-chain account. */
  members: list(tuple({ key: publicKey, account: acct }), 1, VALIDATORS_MAX),
  modules: list(customModuleEntry, 0, CUSTOM_MODULES_MAX),
});
export type GenesisChannel = ValueOf<typeof genesisChannel>;

/** H-2: a registration with any other validator set or terms gets another id. `main` is the main chain. */
export function channelIdOf(main: ChainHasher, registration: ChannelRegistration): Id<"chan"> {
  const digest = chainDigest(main, "channel", encode(channelRegistration, registration));
  return deriveId(main.hasher, "chan", digest, 0, 0);
}

interface ChannelBody {
  readonly name: string;
  readonly validators: readonly { readonly key: Uint8Array }[];
}

/** What the main chain must record for the channel with this genesis body and digest. */
export function registrationOf(
  { name, validators }: ChannelBody,
  { arbiter, anchorTimeout, currencies }: GenesisChannel,
  genesis: Digest,
): ChannelRegistration {
  const keys = validators.map((it) => it.key).sort(compareBytes);
  return { name, genesis, validators: keys, arbiter, anchorTimeout, currencies };
}

export function firstAnchor(
  { chainId, epoch, validators }: Pick<ChannelAnchor, "chainId" | "epoch" | "validators">,
  time: Nanos,
): ChannelAnchor {
  const height = Height.of(0);
  const proven = { provenHeight: height, provenHash: ZERO_DIGEST };
  return { chainId, epoch, validators, ...proven, height, stateRoot: ZERO_DIGEST, time };
}

export function isAscending(keys: readonly Uint8Array[]): boolean {
  return keys.every((key, i) => i === 0 || compareBytes(keys[i - 1] ?? key, key) < 0);
}
