/** The state of a node and its peers. */

import { VALIDATORS_MAX } from "@touchmark/consensus";
import {
  binary,
  boolean,
  Duration,
  digestSchema,
  Epoch,
  Height,
  integer,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
  View,
} from "@touchmark/core";
import { VIEW_CHANGES_MAX } from "@touchmark/light";
import {
  CUSTOM_MODULES_MAX,
  choice,
  countSchema,
  customModuleEntry,
  scheduledUpgrade,
  VERSION_MAX,
  validators,
} from "@touchmark/state";
import { get, jsonResponse } from "../declaration/endpoint.ts";
import { choiceParameter } from "../declaration/parameters.ts";

const MEMBERS_MAX = 64;
const PEERS_MAX = 1_024;
const BANS_MAX = 4_096;
const ACTIVITY_INTERVALS_MAX = 100;

const publicKey = binary(32);

/** A validator's key, and the name of the participant that operates it. */
export const namedValidator = tuple({ key: publicKey, name: optional(text(1, 64)) });
export type NamedValidator = ValueOf<typeof namedValidator>;

export const statusResponse = tuple({
  chainId: text(1, 64),
  genesis: digestSchema,
  version: text(1, 64),
  key: publicKey,
  isValidator: boolean,
  epoch: Epoch.schema,
  /** The latest height that has a finality certificate. */
  finalHeight: Height.schema,
  /** The horizon of the block at `finalHeight`: the time up to which transactions are ordered. */
  horizon: optional(Nanos.schema),
  /** N-49: The node lacks the blocks up to this consensus time. Absent if it has every block. */
  prunedUntil: optional(Nanos.schema),
  /** N-115: Lowest height available to historical queries. Absent if the node keeps only the latest state. */
  earliestStateHeight: optional(Height.schema),
  executedHeight: Height.schema,
  validators: integer(0, VALIDATORS_MAX),
  peers: countSchema,
  /** L-39: Present and true on a test chain, whose waiting periods may be as short as one second. */
  fastPeriods: optional(boolean),
  /** The reason the node halted, if it has. */
  halted: optional(text(0, 1_024)),
  /** N-1000: present while this node has no recent block. */
  stalled: optional(text(0, 256)),
  /** S-7: why the node's clock cannot be used, and what to do. */
  clockFault: optional(text(0, 2_048)),
  /** N-47: the progress of state sync, while it runs. */
  stateSync: optional(text(0, 256)),
  /** E-11: the values that consensus uses in its current epoch. Absent while consensus is not running. */
  consensus: optional(
    tuple({
      version: integer(1, VERSION_MAX),
      viewTimeout: Duration.schema,
      inclusionDelay: Duration.schema,
      batchInterval: Duration.schema,
      minValidity: Duration.schema,
      idleInterval: Duration.schema,
      blockTransactionsMax: countSchema,
      blockBytesMax: countSchema,
    }),
  ),
});
export type StatusResponse = ValueOf<typeof statusResponse>;

export const getStatus = get("/v1/status", {
  visibility: "public",
  description: "Returns the chain id, the current heights and the state of this node.",
  response: jsonResponse("The node status.", statusResponse),
  problems: ["NODE_UNRESPONSIVE"],
});

const ledgerVersion = integer(1, VERSION_MAX);
const validatorVersion = tuple({
  key: publicKey,
  name: optional(text(1, 64)),
  /** Absent if the node has no answer from that validator. */
  supported: optional(ledgerVersion),
  /** L-1002: whether it counts towards the quorum that the scheduled upgrade needs. */
  isReady: boolean,
  /** L-1005: the digest of the rules of the version `supported`, as the validator reports it. */
  digest: trailing(digestSchema),
});
export type ValidatorVersion = ValueOf<typeof validatorVersion>;

/** N-373: the active, scheduled and supported ledger versions, and how ready the validators are to upgrade. */
export const versionsResponse = tuple({
  /** The ledger version of the latest executed block. */
  active: ledgerVersion,
  /** The custom modules of a channel. */
  modules: list(customModuleEntry, 0, CUSTOM_MODULES_MAX),
  scheduled: optional(scheduledUpgrade),
  /** The newest version that this node can execute. */
  supported: ledgerVersion,
  validators: list(validatorVersion, 0, VALIDATORS_MAX),
  /** L-1002: how many of them must be ready before an upgrade starts. */
  readyNeeded: integer(1, VALIDATORS_MAX),
  /** L-1005: the digest that the vote on the scheduled ledger version has named. */
  scheduledDigest: trailing(digestSchema),
});
export type LedgerVersions = ValueOf<typeof versionsResponse>;

/** N-373: separate from the status, which must not wait for other nodes. */
export const getLedgerVersions = get("/v1/ledger-versions", {
  visibility: "public",
  description:
    "Returns the active ledger version and custom modules, the scheduled upgrade, which validators are ready for it, and the newest version that this node and each validator support.",
  response: jsonResponse("The ledger versions.", versionsResponse),
  problems: ["NODE_UNRESPONSIVE"],
});

const ACTIVITY_PERIODS = ["5m", "1h", "24h"] as const;
export type ActivityPeriod = (typeof ACTIVITY_PERIODS)[number];

const activityInterval = tuple({
  start: Nanos.schema,
  blocks: countSchema,
  transactions: countSchema,
  /** From the consensus timestamp until the node saw the block final. Absent without transactions. */
  latency: optional(tuple({ mean: Duration.schema, max: Duration.schema })),
});
export type ActivityInterval = ValueOf<typeof activityInterval>;

const activityResponse = tuple({
  /** The length of each interval. */
  step: Duration.schema,
  /** Oldest first. The last interval is still in progress, and none is from before the node started. */
  items: list(activityInterval, 0, ACTIVITY_INTERVALS_MAX),
});
export type ActivityResponse = ValueOf<typeof activityResponse>;

export const getActivity = get("/v1/activity", {
  visibility: "public",
  description:
    "Returns the recent numbers of final blocks and transactions per interval, and the latency from consensus timestamp to finality on this node. The figures start when the node starts.",
  query: { period: choiceParameter("How far back to go.", ACTIVITY_PERIODS, "1h") },
  response: jsonResponse("The intervals, oldest first.", activityResponse),
});

/** G-4: the operator of a new validator needs one of these roles. */
export const OPERATOR_ROLES = ["registrar", "certifier"] as const;

export const validatorsResponse = tuple({
  epoch: Epoch.schema,
  /** The current set, plus validators that are joining or leaving it. */
  items: list(
    tuple({
      key: publicKey,
      name: optional(text(1, 64)),
      isInSet: boolean,
      record: validators.value,
      /** Whether the operator is a registrar, a certifier, both or neither. */
      roles: trailing(list(choice(OPERATOR_ROLES), 0, OPERATOR_ROLES.length)),
    }),
    0,
    MEMBERS_MAX,
  ),
});
export type ValidatorsResponse = ValueOf<typeof validatorsResponse>;

export const listValidators = get("/v1/validators", {
  visibility: "public",
  description:
    "Lists the validators of the current epoch, and those that are joining or leaving. `roles` says whether an operator is a registrar or a certifier. A status describes membership, not health.",
  response: jsonResponse("The validators.", validatorsResponse),
});

const peer = tuple({
  key: publicKey,
  address: text(0, 512),
  direction: choice(["inbound", "outbound"]),
  /** The highest version of the peer protocol that both nodes speak. */
  wireVersion: integer(1, 0xffff),
  since: Nanos.schema,
  bytesIn: countSchema,
  bytesOut: countSchema,
  framesIn: countSchema,
  framesOut: countSchema,
  queuedBytes: countSchema,
  framesDropped: countSchema,
  /** Penalty points for misbehaviour. */
  score: integer(0, 100),
});
export const peersResponse = tuple({
  items: list(peer, 0, PEERS_MAX),
  /** N-56: `target` is a peer key or an IP address. */
  bans: list(tuple({ target: text(1, 64), reason: text(1, 32), until: Nanos.schema }), 0, BANS_MAX),
});

export const listPeers = get("/v1/peers", {
  visibility: "operator",
  description: "Lists connected peers with their penalty score (0 to 100), and active bans.",
  response: jsonResponse("The peers and bans.", peersResponse),
  problems: ["NODE_UNRESPONSIVE"],
});

/** N-23: Offsets are in nanoseconds, and negative when a validator's clock is behind this node's. */
const clockOffset = integer(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
const validatorClock = tuple({
  key: publicKey,
  offset: clockOffset,
  measuredAt: Nanos.schema,
  /** The round trip of the ping that measured the offset. */
  roundTrip: Duration.schema,
  /** How far the validator's final height was below this node's when its latest ping arrived. */
  blocksBehind: optional(countSchema),
});
export const clocksResponse = tuple({
  uncertainty: optional(Duration.schema),
  /** This node's time. It gives the age of each measurement. */
  time: Nanos.schema,
  items: list(validatorClock, 0, VALIDATORS_MAX),
});
export type ClocksResponse = ValueOf<typeof clocksResponse>;

export const listClocks = get("/v1/clocks", {
  visibility: "operator",
  description:
    "Returns how many nanoseconds each validator's clock is ahead of this node's, measured from signed ping responses, with the round trip and the number of blocks that the validator is behind. Includes the uncertainty of the local clock if chrony reports it.",
  response: jsonResponse("The clock offsets.", clocksResponse),
  problems: ["NODE_UNRESPONSIVE"],
});

/** What this node observes of one validator. */
const validatorHealth = tuple({
  /** True for this node itself. */
  isConnected: boolean,
  /** The version of its binary, as it reports it. */
  release: optional(text(1, 64)),
  /** The newest ledger version that it says it supports. */
  supported: optional(ledgerVersion),
  /** Absent for this node, and for a validator that has not answered a recent ping. */
  ping: optional(tuple({ clockOffset, roundTrip: Duration.schema, blocksBehind: optional(countSchema) })),
  /** N-1002: why it does not vote. Only a validator can know this. */
  absence: optional(text(1, 32)),
  /** L-1005, L-1023: it runs this node's ledger version, but its build has other rules or declarations. */
  hasOtherRules: trailing(boolean),
  /** L-1005: the digest of the rules that it says it runs. */
  rulesDigest: trailing(digestSchema),
});
export type ValidatorHealth = ValueOf<typeof validatorHealth>;

const overviewValidator = tuple({
  key: publicKey,
  /** The name of the participant that operates it. */
  name: optional(text(1, 64)),
  /** The status in its record, such as ACTIVE. It describes membership, and says nothing about health. */
  status: text(1, 16),
  isInSet: boolean,
  hasRecoveryKey: boolean,
  /** L-59: the digest of the ledger secret that it has announced. */
  nextSecret: optional(digestSchema),
  /** Absent unless the caller may read /v1/clocks. */
  health: optional(validatorHealth),
  /** N-1012: absent outside the set, and unless the caller operates a current validator or may read /v1/clocks. */
  voting: trailing(choice(["VOTING", "NOT_VOTING", "UNKNOWN"])),
});
export type OverviewValidator = ValueOf<typeof overviewValidator>;

/** N-536: this node left a view. Other nodes can have left it for another reason. */
const viewChange = tuple({
  time: Nanos.schema,
  epoch: Epoch.schema,
  /** This node's final height at that time. */
  height: Height.schema,
  /** The view that this node moved to. */
  view: View.schema,
  /** The leader of the view before `view`. */
  previousLeader: namedValidator,
  /** The consensus rule that caused the change, such as "P-5 TIMER". */
  reason: text(1, 64),
});
export type ViewChange = ValueOf<typeof viewChange>;

/** N-535: a summary of the node and its network in one response. */
export const overviewResponse = tuple({
  status: statusResponse,
  /** This node's time. */
  time: Nanos.schema,
  /** A height that an honest validator reports as final. Absent until enough validators have reported. */
  networkHeight: optional(Height.schema),
  /** Absent until consensus runs on this node. */
  consensus: optional(tuple({ view: View.schema, leader: publicKey })),
  /** The number of transactions that this node holds until they are in a block. */
  mempool: countSchema,
  ledger: tuple({
    active: ledgerVersion,
    scheduled: optional(scheduledUpgrade),
    supported: ledgerVersion,
    /** L-59: the latest rotation of the ledger secret. */
    secret: optional(tuple({ digest: digestSchema, from: Height.schema })),
  }),
  /** The last five minutes. */
  activity: activityResponse,
  validators: list(overviewValidator, 0, MEMBERS_MAX),
  /** Newest first, since the node started. Absent unless the caller may read /v1/clocks. */
  viewChanges: optional(list(viewChange, 0, VIEW_CHANGES_MAX)),
});
export type Overview = ValueOf<typeof overviewResponse>;

export const getOverview = get("/v1/overview", {
  visibility: "filtered",
  description:
    "Returns the network as this node sees it: heights, recent activity, the view and its leader, the mempool size and the validators. The operator of a current validator also learns which validators are voting. This node's operator receives that too, with each validator's connection, lag, clock offset and version, and the latest view changes that this node observed.",
  response: jsonResponse("The overview.", overviewResponse),
  problems: ["NODE_UNRESPONSIVE"],
});
