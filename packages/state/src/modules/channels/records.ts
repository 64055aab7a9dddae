/**
 * Private channels. A channel is a separate chain, linked to the main chain. Both chains run this module: each
 * keeps the other's validator set, and the transfers in both directions. A channel has the same id on both.
 */
import {
  Amount,
  binary,
  boolean,
  digestSchema,
  Epoch,
  Height,
  type Id,
  idSchema,
  list,
  Nanos,
  optional,
  SIGNATURE_BYTES,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  type ActionOf,
  acct,
  actionFormat,
  CHANNEL_ACCOUNTS_MAX,
  CHANNEL_CURRENCIES_MAX,
  chainName,
  channelId,
  channelLink,
  channelTermsFields,
  choice,
  countSchema,
  currencyCode,
  encryptionKeySchema,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  type Member,
  measureSchema,
  type Parties,
  publicKey,
  QUORUM_RULE,
  ROLES,
  roleSchema,
  SINGLETON_KEY,
  VALIDATORS_MAX,
} from "@touchmark/engine";
import { fileId } from "../../records/files.ts";

export const disclosureId = idSchema("dscl");

/** H-9: the most unfinished transfers of one member in one direction. */
export const PENDING_TRANSFERS_MAX = 8;
export const DISCLOSED_BYTES_MAX = 16 * 1024;

// The main chain's records.

export const closureReason = choice(["agreement", "timeout", "fork"]);

const channel = tuple({
  name: chainName,
  genesis: digestSchema,
  ...channelTermsFields,
  /** H-3: the validators in the anchored set that a main-chain account has claimed. */
  members: list(tuple({ account: acct, validator: publicKey }), 0, VALIDATORS_MAX),
  /** Every current and former member. */
  accounts: list(acct, 0, CHANNEL_ACCOUNTS_MAX),
  /** The members that have voted to close the channel. */
  closeVotes: list(acct, 0, VALIDATORS_MAX),
  /** While CLOSING, the end of the grace period. */
  closesAt: optional(Nanos.schema),
  /** H-13: the arbiter may divide the pool after `agreeBy`. At `ruleBy` it is divided by default. */
  closure: optional(tuple({ reason: closureReason, agreeBy: Nanos.schema, ruleBy: Nanos.schema })),
  status: choice(["PROPOSED", "OPEN", "CLOSING", "CLOSED", "SETTLED"]),
});
export type Channel = ValueOf<typeof channel>;
export const channels = entity(keyspace("channels", 400, channelId, channel, "public"), {
  noun: "channel",
  namedBy: "name",
  columns: ["name", "status", "arbiter"],
  linkIndex: 51,
});

/** H-3: the account that claimed a validator key of a channel. Entries are never removed. */
export const channelValidators = keyspace(
  "channelValidators",
  401,
  tuple({ channel: channelId, validator: publicKey }),
  acct,
  "public",
);

function isChannelParty(member: Member, id: Id<"chan">): boolean {
  const record = member.state.get(channels, id);
  if (record !== undefined) return isAmong(member, [...record.accounts, record.arbiter]);
  const members = member.state.get(channelLink, SINGLETON_KEY)?.members ?? [];
  return isAmong(
    member,
    members.map((it) => it.participant),
  );
}

const PARTIES = "The channel's current and former members, and its arbiter";

/** The readers of an event about a channel's money. */
export const channelParties: Parties<{ readonly channel: Id<"chan"> }> = {
  who: "the channel's current and former members, and its arbiter",
  includes: (member, event) => isChannelParty(member, event.channel),
};

const keyChannelParties: Parties<{ readonly key: { readonly channel: Id<"chan"> } }> = {
  who: PARTIES,
  includes: (member, { key }) => isChannelParty(member, key.channel),
};

export const netAmounts = list(tuple({ account: acct, net: measureSchema }), 0, CHANNEL_ACCOUNTS_MAX);

const pool = tuple({
  /** The money locked for the channel. It equals the sum of the net deposits. */
  amount: Amount.schema,
  /** Deposits minus withdrawals and refunds. Negative for a member that has earned money in the channel. */
  deposits: netAmounts,
  /** H-17: what each member is owed by the channel's state at `height`. `by` has claimed those amounts. */
  claim: trailing(
    tuple({ height: Height.schema, owed: netAmounts, by: list(acct, 1, CHANNEL_ACCOUNTS_MAX) }),
  ),
});
export type ChannelPool = ValueOf<typeof pool>;
const poolKey = tuple({ channel: channelId, currency: currencyCode });
export const channelPools = keyspace("channelPools", 402, poolKey, pool, keyChannelParties);

/**
 * H-19: the channel's height at which a withdrawal was first proven. `epoch` identifies the anchored validator set.
 * A delivery removes the entry. A refund or a set change leaves it, and it has no further effect.
 */
export const provenWithdrawals = keyspace(
  "provenWithdrawals",
  406,
  tuple({ channel: channelId, epoch: Epoch.schema, seq: countSchema }),
  Height.schema,
  keyChannelParties,
);

export const channelPayouts = list(
  tuple({ account: acct, currency: currencyCode, amount: Amount.schema }),
  1,
  CHANNEL_ACCOUNTS_MAX * CHANNEL_CURRENCIES_MAX,
);
export type ChannelPayouts = ValueOf<typeof channelPayouts>;
/** H-13: the division of the pool that each member of a closed channel agrees to. */
export const payoutProposals = keyspace(
  "payoutProposals",
  403,
  tuple({ channel: channelId, account: acct }),
  channelPayouts,
  keyChannelParties,
);

/** The id of a record in the channel. */
export const disclosureSubject = variant({
  unit: [1, { id: idSchema("unit") }],
  lot: [2, { id: idSchema("lot") }],
  certificate: [3, { id: idSchema("cert") }],
});
export type DisclosureSubject = ValueOf<typeof disclosureSubject>;

const disclosure = tuple({
  channel: channelId,
  subject: disclosureSubject,
  /** The subject's public state entry. It stays encoded, because the channel may run a later ledger version. */
  value: binary(1, DISCLOSED_BYTES_MAX),
  /** The channel's height at which the entry had this value. */
  height: Height.schema,
  /** The state root at that height. Further entries verify against it, whatever the validator set is by then. */
  stateRoot: digestSchema,
  /** The members whose validators signed that height. */
  signers: list(acct, 0, VALIDATORS_MAX),
  /** A public file on the main chain with further proofs, such as a unit's digital thread. */
  file: optional(tuple({ id: fileId, digest: digestSchema })),
  by: acct,
  at: Nanos.schema,
});
export type Disclosure = ValueOf<typeof disclosure>;
export const disclosures = entity(keyspace("disclosures", 404, disclosureId, disclosure, "public"), {
  noun: "disclosure",
  columns: ["channel", "subject", "by"],
  linkIndex: 52,
});

/** H-15: the files that disclosures have named. Their bytes need no sign-in. The value is always true. */
export const disclosedFiles = keyspace("disclosedFiles", 405, fileId, boolean, "public");

// The records that both chains keep.

/** Each chain numbers the transfers that it sends over a channel, from 1. */
export const transferKeyFields = { channel: channelId, seq: countSchema } as const;
const transferKey = tuple(transferKeyFields);
export type TransferKey = ValueOf<typeof transferKey>;

export const transferFields = {
  /** The member's main-chain account, in both directions. */
  account: acct,
  currency: currencyCode,
  amount: Amount.schema,
  /** The last moment, by the destination's consensus time, at which the destination applies the transfer. */
  deadline: Nanos.schema,
} as const;

/** UNRESOLVED: the channel closed first. The money stays in the pool and counts as a net deposit. */
const sentTransfer = tuple({
  ...transferFields,
  sentAt: Nanos.schema,
  status: choice(["PENDING", "DELIVERED", "REFUNDED", "UNRESOLVED"]),
});
export type SentTransfer = ValueOf<typeof sentTransfer>;
/** Deposits on the main chain, and withdrawals in a channel. */
export const sentTransfers = keyspace("sentTransfers", 411, transferKey, sentTransfer, keyChannelParties);

/** H-8: the permanent marker of each transfer that this chain has applied. The value is always true. */
export const receivedTransfers = keyspace("receivedTransfers", 412, transferKey, boolean, keyChannelParties);

/** H-21: on the main chain, the withdrawal that each marker paid. Ledger version 1 wrote only the marker. */
export const paidWithdrawals = keyspace(
  "paidWithdrawals",
  407,
  transferKey,
  tuple(transferFields),
  keyChannelParties,
);

const outbox = tuple({
  /** The number of the last transfer sent. */
  sent: countSchema,
  /** The PENDING transfers, oldest first. */
  pending: list(tuple({ seq: countSchema, account: acct }), 0, CHANNEL_ACCOUNTS_MAX * PENDING_TRANSFERS_MAX),
});
/** The relayer's work list. Absent until the first transfer. */
export const channelOutboxes = keyspace("channelOutboxes", 413, channelId, outbox, {
  who: PARTIES,
  includes: (member, { key }) => isChannelParty(member, key),
});

// A channel's own records.

/** H-17: the channel's own count of its pool. It differs from the main chain's by the unfinished transfers. */
export const channelInflows = keyspace("channelInflows", 421, poolKey, pool, keyChannelParties);

/** H-4: an organisation's request to become a member. Both `key` and `validatorKey` sign it. */
export const memberRequest = tuple({
  account: acct,
  key: publicKey,
  legalDigest: digestSchema,
  name: optional(text(1, 64)),
  country: text(2, 2),
  roles: list(roleSchema, 0, ROLES.length),
  validatorKey: publicKey,
  encryptionKey: optional(encryptionKeySchema),
});
export type MemberRequest = ValueOf<typeof memberRequest>;

/** H-4: in a channel. The request's participant key signs `proof`, and its validator key `validatorProof`. */
export const addMemberAction = actionFormat({
  name: "member.add",
  number: 20,
  fields: { request: memberRequest, proof: binary(SIGNATURE_BYTES), validatorProof: binary(SIGNATURE_BYTES) },
  rule: QUORUM_RULE,
  target: (it) => it.request.account,
});

export const removeMemberAction = actionFormat({
  name: "member.remove",
  number: 21,
  fields: { participant: acct },
  rule: QUORUM_RULE,
  target: (it) => it.participant,
  removesValidator: true,
});

declare module "@touchmark/engine" {
  interface Actions {
    readonly channels: ActionOf<typeof addMemberAction | typeof removeMemberAction>;
  }
}

export const channelsManifest = {
  name: "channels",
  keyspaces: [
    channels,
    channelValidators,
    channelPools,
    payoutProposals,
    disclosures,
    disclosedFiles,
    provenWithdrawals,
    paidWithdrawals,
    sentTransfers,
    receivedTransfers,
    channelOutboxes,
    channelInflows,
  ],
  actions: [addMemberAction, removeMemberAction],
  commands: {
    channel: "Run private channels and move money to and from them",
    disclosure: "View the records that channels have published",
  },
  refusals: {
    NOT_A_MEMBER: [
      2002,
      "Participant is not a member of the channel",
      "A new member must join the channel, and wait until the relayer has anchored its validator.",
    ],
    CHANNEL_TERMS_INVALID: [2003, "Channel's terms are invalid", "Correct the terms."],
    CERTIFICATE_INVALID: [
      2004,
      "Finality certificate is not signed by the anchored validator set",
      "Anchor the validator set changes first, and use a recent certificate.",
    ],
    STATE_PROOF_INVALID: [2005, "State proof does not match the certificate", "Fetch a new proof."],
    ANCHOR_NOT_NEW: [2006, "Block or validator set is already anchored", "Anchor a later one."],
    NOT_BRIDGED: [2007, "Currency is not bridged to the channel", "Use a currency in the channel's terms."],
    POOL_EXCEEDED: [2009, "Amount exceeds the channel's pool", "Check the channel's pool."],
    NO_FORK: [2011, "Certificates do not conflict", "Submit two different results for one height."],
    PAYOUTS_INVALID: [
      2012,
      "Payouts do not divide the pool",
      "Divide each whole pool among current and former members.",
    ],
    RECOVERY_CONFLICT: [
      2013,
      "The main chain's recovery omits a block that this channel has relied on",
      "The channel cannot follow this recovery. Close the channel, and divide its pool by agreement.",
    ],
    CHANNEL_BLOCKS_NEEDED: [
      2014,
      "The main chain needs a later block of the channel first",
      "Run the channel's relayer, which causes that block and proves it. Then try again.",
    ],
  },
} as const satisfies Manifest;
