/** H-1: a channel is a private chain that is linked to a main chain. Its genesis writes these records. */
import {
  boolean,
  Duration,
  digestSchema,
  Epoch,
  Height,
  idSchema,
  integer,
  list,
  Nanos,
  text,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { keyspace, SINGLETON_SCHEMA } from "../store/keyspace.ts";
import { VALIDATORS_MAX } from "./engine.ts";
import { chainName, currencyCode } from "./fields.ts";
import { acct, publicKey } from "./identity.ts";

export const channelId = idSchema("chan");

/** The most organisations that can ever have been members of one channel. */
export const CHANNEL_ACCOUNTS_MAX = 64;
export const CHANNEL_CURRENCIES_MAX = 8;

/** In ascending order. */
export const validatorKeys = list(publicKey, 1, VALIDATORS_MAX);

/** The terms that a channel's genesis and its registration on the main chain share. */
export const channelTermsFields = {
  /** A main-chain account. It divides the pool if the members of a closed channel cannot agree. */
  arbiter: acct,
  /** H-11: how long the channel may go without an anchor before a member can request its closure. */
  anchorTimeout: Duration.schema,
  /** The main-chain currencies that members can deposit. */
  currencies: list(tuple({ code: currencyCode, decimals: integer(0, 9) }), 0, CHANNEL_CURRENCIES_MAX),
} as const;

/** H-2: everything that the channel's id commits to. */
export const channelRegistration = tuple({
  name: chainName,
  genesis: digestSchema,
  validators: validatorKeys,
  ...channelTermsFields,
});
export type ChannelRegistration = ValueOf<typeof channelRegistration>;

const anchor = tuple({
  /** The other chain. */
  chainId: text(1, 64),
  /** The first epoch of the trusted validator set. */
  epoch: Epoch.schema,
  validators: validatorKeys,
  /** The highest height of any certificate that this chain has accepted, and the hash of its block. */
  provenHeight: Height.schema,
  provenHash: digestSchema,
  /** The latest anchored block. The height is 0 until the first anchor. */
  height: Height.schema,
  stateRoot: digestSchema,
  /** H-5: the anchored block's time. Until the first anchor, the time at which the channel opened. */
  time: Nanos.schema,
  /** K-7: the members that have confirmed a recovery of the main chain, and the manifest that each sent. */
  confirmations: trailing(
    list(tuple({ member: acct, height: Height.schema, manifest: digestSchema }), 1, VALIDATORS_MAX),
  ),
  /** H-17: on the main chain, the set that the latest change replaced, with its first epoch and its last height. */
  previousSet: trailing(tuple({ epoch: Epoch.schema, validators: validatorKeys, lastHeight: Height.schema })),
});
export type ChannelAnchor = ValueOf<typeof anchor>;
export const channelAnchors = keyspace("channelAnchors", 410, channelId, anchor, "public");

const link = tuple({
  id: channelId,
  /** The codes of the bridged currencies. */
  currencies: list(currencyCode, 0, CHANNEL_CURRENCIES_MAX),
  /** Each member's main-chain account and its participant in the channel. Removed members stay listed. */
  members: list(tuple({ account: acct, participant: acct, isRemoved: boolean }), 1, CHANNEL_ACCOUNTS_MAX),
  /** H-14: whether the main chain has closed the channel. */
  isClosed: boolean,
});
export type ChannelLink = ValueOf<typeof link>;
/** Exists only in a channel. */
export const channelLink = keyspace("channelLink", 420, SINGLETON_SCHEMA, link, "public");
