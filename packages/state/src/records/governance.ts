/**
 * Governance records. A proposal carries one action, on which the validators vote. In this file a "member" is
 * a verified participant, not a validator. Members can veto some actions (G-3). To withdraw an operation
 * means to disable it.
 */
import {
  Amount,
  binary,
  boolean,
  concatBytes,
  Duration,
  digestSchema,
  Epoch,
  encode,
  equalBytes,
  ID_BYTES,
  type Id,
  idSchema,
  integer,
  type Kinds,
  list,
  Nanos,
  optional,
  Seq,
  SIGNATURE_BYTES,
  text,
  tuple,
  utf8ToBytes,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { keyspace, SINGLETON_SCHEMA } from "../store/keyspace.ts";
import { isAmong, membersAnd, recordParties } from "../store/visibility.ts";
import type { ParameterName } from "./catalog.ts";
import { memberRequest } from "./channels.ts";
import { customModuleEntry } from "./custom.ts";
import { domainNameSchema } from "./enabled-domains.ts";
import { VALIDATORS_MAX } from "./engine.ts";
import { choice, countryCode, countSchema, currencyCode } from "./fields.ts";
import { acct, participants, publicKey, roleSchema } from "./identity.ts";
import { entity, type Manifest } from "./manifest.ts";
import { parameterValueSchema, RAISED_LIMIT_FIELDS } from "./parameter-definitions.ts";

// G-2, G-5: the actions that can be proposed, with the threshold, delay and veto rule of each. Action numbers
// are part of the wire format: never change or reuse one.

const participant = { participant: acct } as const;
const currency = { currency: currencyCode } as const;
const operation = { operation: integer(1, 65_535) } as const;
/** L-1001: a proposal that waives the delay needs the vote of every validator. */
const upgradeTiming = { time: Nanos.schema, waivesDelay: boolean } as const;
const parkedNumber = integer(1, Number.MAX_SAFE_INTEGER);

/** G-7: an organisation, which may have no account yet, and the key of its validator. */
export const newOperator = tuple({
  key: publicKey,
  legalDigest: digestSchema,
  name: text(1, 64),
  country: countryCode,
  validatorKey: publicKey,
});
export type NewOperator = ValueOf<typeof newOperator>;

export const ACTION_KINDS = {
  /** `proof` is the key holder's proof of possession for this participant. */
  "validator.add": [1, { ...participant, key: publicKey, proof: binary(SIGNATURE_BYTES) }],
  /** Names the participant rather than the key, so that rotating the key does not avoid removal. */
  "validator.remove": [2, participant],
  "params.set": [3, { parameter: integer(1, 65_535), value: parameterValueSchema }],
  "role.grant": [4, { ...participant, role: roleSchema, until: optional(Nanos.schema) }],
  "role.withdraw": [5, { ...participant, role: roleSchema }],
  "currency.license": [6, { ...currency, issuer: acct, attestor: acct, decimals: integer(0, 9) }],
  "currency.pause": [7, currency],
  "currency.resume": [8, currency],
  "participant.suspend": [9, participant],
  "participant.reinstate": [10, participant],
  "recovery.stop": [11, participant],
  "version.activate": [12, { version: integer(2, 65_535), ...upgradeTiming }],
  /** L-1004: in a channel. Adds a custom module, or replaces the one of the same name. */
  "module.activate": [4150, { module: customModuleEntry, ...upgradeTiming }],
  "upgrade.cancel": [4151, {}],
  "kind.withdraw": [13, operation],
  "kind.restore": [14, operation],
  /** `digest` identifies an off-chain document that justifies the payment. */
  "fund.spend": [15, { ...currency, to: acct, amount: Amount.schema, digest: digestSchema }],
  fundBps: [16, { bps: integer(0, 10_000) }],
  "arbiter.add": [17, participant],
  "arbiter.remove": [18, participant],
  "recall.withdraw": [19, { recall: idSchema("rcll") }],
  "recall.withdrawAll": [34, participant],
  /** H-4: in a channel. The request's participant key signs `proof`, and its validator key `validatorProof`. */
  "member.add": [
    20,
    { request: memberRequest, proof: binary(SIGNATURE_BYTES), validatorProof: binary(SIGNATURE_BYTES) },
  ],
  "member.remove": [21, participant],
  /** G-7: the operator's account key signs `proof`, and its validator key `validatorProof`. */
  "operator.add": [
    22,
    { operator: newOperator, proof: binary(SIGNATURE_BYTES), validatorProof: binary(SIGNATURE_BYTES) },
  ],
  /** G-8: `participant` operates the node that has this key. */
  "follower.add": [23, { ...participant, key: publicKey }],
  "follower.remove": [24, { key: publicKey }],
  "limits.set": [32, { ...participant, ...RAISED_LIMIT_FIELDS }],
  /** L-52: runs every parked timer again. */
  "timer.retry": [30, {}],
  /** L-53: `parked` is the number of a parked timer. */
  "timer.refund": [31, { parked: parkedNumber }],
  /** L-58: pauses the periods for a response, for this long from the execution. */
  "timer.pause": [33, { duration: Duration.schema }],
  /** L-60: no action disables a domain, because its records may hold money. */
  "domain.enable": [35, { domain: domainNameSchema }],
  /** BK-6: refunds a locked redemption that its issuer has abandoned. */
  "redemption.release": [2700, { hold: idSchema("hold") }],
} as const satisfies Kinds;

export const actionSchema = variant(ACTION_KINDS);
export type Action = ValueOf<typeof actionSchema>;
export type ActionKind = Action["kind"];

export interface ActionRule {
  /** The approvals needed from the current validator set. */
  readonly threshold: "quorum" | "majority";
  /** The parameter holding the delay from passing to execution. If absent, execution is immediate. */
  readonly delay: (ParameterName & `${string}Delay`) | undefined;
  /** G-3: whether verified participants can veto the action with `proposal.memberVote`. */
  readonly veto: boolean;
}

const QUORUM_RULE: ActionRule = { threshold: "quorum", delay: undefined, veto: false };
const RIGHTS_RULE: ActionRule = { threshold: "majority", delay: "roleDelay", veto: false };
const URGENT_RULE: ActionRule = { threshold: "majority", delay: undefined, veto: false };
const VETOABLE_RULE: ActionRule = { threshold: "majority", delay: "fundDelay", veto: true };

export const ACTION_RULES: Readonly<Record<ActionKind, ActionRule>> = {
  "validator.add": QUORUM_RULE,
  "validator.remove": QUORUM_RULE,
  "operator.add": QUORUM_RULE,
  "member.add": QUORUM_RULE,
  "member.remove": QUORUM_RULE,
  "follower.add": QUORUM_RULE,
  "follower.remove": URGENT_RULE,
  "params.set": { threshold: "quorum", delay: "parametersDelay", veto: false },
  "domain.enable": { threshold: "quorum", delay: "parametersDelay", veto: false },
  "limits.set": { threshold: "quorum", delay: "roleDelay", veto: false },
  "role.grant": RIGHTS_RULE,
  "role.withdraw": RIGHTS_RULE,
  "currency.license": RIGHTS_RULE,
  "currency.pause": RIGHTS_RULE,
  "currency.resume": RIGHTS_RULE,
  "redemption.release": RIGHTS_RULE,
  "participant.suspend": URGENT_RULE,
  "participant.reinstate": URGENT_RULE,
  "recovery.stop": URGENT_RULE,
  "recall.withdraw": URGENT_RULE,
  "recall.withdrawAll": URGENT_RULE,
  // L-1000: the delay comes after the execution, so that a vote can still cancel the upgrade.
  "version.activate": QUORUM_RULE,
  "module.activate": QUORUM_RULE,
  "upgrade.cancel": QUORUM_RULE,
  "kind.withdraw": QUORUM_RULE,
  "kind.restore": QUORUM_RULE,
  "fund.spend": VETOABLE_RULE,
  fundBps: VETOABLE_RULE,
  "arbiter.add": VETOABLE_RULE,
  "arbiter.remove": VETOABLE_RULE,
  "timer.retry": URGENT_RULE,
  "timer.refund": QUORUM_RULE,
  "timer.pause": QUORUM_RULE,
};

const NO_TARGET = new Uint8Array(0);

/** Identifies what the action applies to. A proposer can have one pending proposal per kind and target. */
function targetOf(action: Action): Uint8Array {
  switch (action.kind) {
    case "params.set":
      return encode(integer(1, 65_535), action.parameter);
    case "role.grant":
    case "role.withdraw":
      return concatBytes(action.participant, encode(roleSchema, action.role));
    case "currency.license":
    case "currency.pause":
    case "currency.resume":
      return utf8ToBytes(action.currency);
    case "domain.enable":
      return utf8ToBytes(action.domain);
    case "fund.spend":
      return concatBytes(action.to, utf8ToBytes(action.currency));
    case "kind.withdraw":
    case "kind.restore":
      return encode(operation.operation, action.operation);
    case "recall.withdraw":
      return action.recall;
    case "redemption.release":
      return action.hold;
    case "operator.add":
      return action.operator.legalDigest;
    case "member.add":
      return action.request.account;
    case "follower.add":
    case "follower.remove":
      return action.key;
    case "timer.refund":
      return encode(parkedNumber, action.parked);
    case "timer.pause":
    case "timer.retry":
    case "version.activate":
    case "module.activate":
    case "upgrade.cancel":
    case "fundBps":
      return NO_TARGET;
    default:
      return action.participant;
  }
}

/** The action's key in `openProposals`. */
export function openProposalKey(action: Action): { readonly action: number; readonly target: Uint8Array } {
  return { action: ACTION_KINDS[action.kind][0], target: targetOf(action) };
}

export type UpgradeAction = Extract<Action, { kind: "version.activate" | "module.activate" }>;

/** The keys in `openProposals` of the actions that change the scheduled upgrade. */
export const UPGRADE_PROPOSAL_KEYS = (["version.activate", "module.activate", "upgrade.cancel"] as const).map(
  (kind) => ({ action: ACTION_KINDS[kind][0], target: NO_TARGET }),
);

export function isUpgradeAction(action: Action): action is UpgradeAction {
  return action.kind === "version.activate" || action.kind === "module.activate";
}

/** G-1: the only proposal that a participant without a validator can open. */
export function isLimitRequest(action: Action, proposer: Id<"acct">): boolean {
  return action.kind === "limits.set" && equalBytes(action.participant, proposer);
}

/** G-1, L-1003: the keys in `openProposals` of the proposals that compete with this action. */
export function rivalKeysOf(action: Action): readonly ReturnType<typeof openProposalKey>[] {
  const changesSchedule = isUpgradeAction(action) || action.kind === "upgrade.cancel";
  return changesSchedule ? UPGRADE_PROPOSAL_KEYS : [openProposalKey(action)];
}

export function isApprovedBy({ votes }: Proposal, voter: Id<"acct">): boolean {
  return votes.some((it) => it.approves && equalBytes(it.participant, voter));
}

/** G-3: whether the members' votes stop the proposal. */
export function isVetoed({ action, votes, membersFor, membersAgainst }: Proposal): boolean {
  // Operators are members too. Without this minimum, f of them could veto what 2f + 1 have approved.
  const hasEnoughVotes = 2 * membersAgainst > votes.filter((it) => it.approves).length;
  return ACTION_RULES[action.kind].veto && hasEnoughVotes && membersAgainst > membersFor;
}

export function isSameAction(a: Action, b: Action): boolean {
  return equalBytes(encode(actionSchema, a), encode(actionSchema, b));
}

export const ARBITERS_MAX = 256;

/** The participants that orders may name as arbiter, sorted by id. Absent if there are none. */
export const arbiterRoster = keyspace(
  "arbiters",
  62,
  SINGLETON_SCHEMA,
  list(acct, 1, ARBITERS_MAX),
  "public",
);

export const FOLLOWERS_MAX = 256;

/** G-8: the nodes besides the validators that may receive the ledger, oldest first. Absent if there are none. */
export const followerRoster = keyspace(
  "followers",
  65,
  SINGLETON_SCHEMA,
  list(tuple({ ...participant, key: publicKey }), 1, FOLLOWERS_MAX),
  "public",
);

const PROPOSAL_STATUSES = ["OPEN", "PASSED", "EXECUTED", "REJECTED", "VETOED", "FAILED"] as const;

const vote = tuple({ participant: acct, approves: boolean });
export type Vote = ValueOf<typeof vote>;

const proposal = tuple({
  action: actionSchema,
  proposer: acct,
  closesAt: Nanos.schema,
  /** Set when the proposal passes. */
  executesAt: optional(Nanos.schema),
  /** Validators' votes, by participant, so that rotating a key does not add a vote. */
  votes: list(vote, 0, VALIDATORS_MAX),
  /** The numbers of members' votes for and against. Each legal entity has one vote (G-3). */
  membersFor: countSchema,
  membersAgainst: countSchema,
  status: choice(PROPOSAL_STATUSES),
  /** G-3: only participants verified before this time can send `proposal.memberVote`. */
  openedAt: Nanos.schema,
});
export type Proposal = ValueOf<typeof proposal>;
const PROPOSAL_READERS = membersAnd({
  who: "Suspended businesses, which can still vote",
  includes: ({ state, id }) => state.get(participants, id)?.suspendedFrom === "VERIFIED",
});
const proposalSpace = keyspace("proposals", 60, idSchema("prop"), proposal, PROPOSAL_READERS);
export const proposals = entity(proposalSpace, {
  noun: "proposal",
  columns: ["status", "closesAt", "proposer"],
});

/** Enough for every validator, and for former ones whose proposals are still pending. */
export const RIVAL_PROPOSALS_MAX = 64;

/** For each kind of action and target, the proposals that are being voted on or await execution, oldest first. */
export const openProposals = keyspace(
  "openProposals",
  61,
  tuple({ action: integer(1, 65_535), target: binary(0, 64) }),
  list(idSchema("prop"), 1, RIVAL_PROPOSALS_MAX),
  PROPOSAL_READERS,
);

/** How each legal entity voted on a proposal with `proposal.memberVote`. */
export const memberVotes = keyspace(
  "memberVotes",
  64,
  tuple({ proposal: idSchema("prop"), legalDigest: digestSchema }),
  boolean,
  "members",
);

/**
 * Evidence of double signing is two conflicting lane batches, which may not fit in one transaction. The first
 * batch can be sent ahead, and its digest is kept here. A submitter can store one batch per lane.
 */
export const deposits = keyspace(
  "evidence",
  63,
  tuple({ lane: publicKey, by: acct }),
  tuple({ epoch: Epoch.schema, seq: Seq.schema, digest: digestSchema, until: Nanos.schema }),
  "members",
);

export const governanceManifest = {
  name: "governance",
  keyspaces: [arbiterRoster, proposals, openProposals, memberVotes, deposits, followerRoster],
  commands: {
    proposal: "Propose and vote on governance changes",
    validator: "Manage your validator",
    evidence: "Submit evidence of double signing",
  },
  refusals: {
    NOT_A_VALIDATOR: [1000, "Participant does not operate a validator", "Sign as a validator's operator."],
    NOT_ENOUGH_VOTES: [1001, "Proposal no longer has enough votes", "Open a new proposal."],
    NOT_VETOABLE: [1002, "Participants cannot veto this action", "Ask the validators to vote against it."],
    ALREADY_VALIDATOR: [
      1003,
      "Legal entity already has a validator key",
      "To add a validator, name another legal entity. To rotate a key, wait for the pending rotation to end.",
    ],
    LAST_VALIDATOR: [
      1004,
      "Too few validators would be left to vote",
      "First add a validator, or remove a suspended one.",
    ],
    PARAMETER_OUT_OF_BOUNDS: [1005, "Parameter value is out of bounds", "See docs/reference/operations.md."],
    PARAMETERS_CONFLICT: [1006, "Value conflicts with another parameter", "Change the other one first."],
    PARAMETER_NOT_SETTABLE: [
      1007,
      "This action cannot change the parameter",
      "See docs/reference/operations.md.",
    ],
    VERSION_ORDER: [1008, "Version is not later than the active one", "Use a higher version."],
    NOTICE_TOO_SHORT: [
      1009,
      "Upgrade would start too soon",
      "Choose a later time, and leave time for the vote. For a security fix, all validators together can waive the delay.",
    ],
    WAIVER_BLOCKED: [
      4150,
      "Delay cannot be waived, because a validator was recently removed without its consent",
      "Schedule the upgrade with the full delay.",
    ],
    NOT_WITHDRAWABLE: [1010, "Operation is always allowed and cannot be disabled", "Name another operation."],
    EVIDENCE_INVALID: [1011, "Evidence does not prove an offence", "Submit two conflicting messages."],
    EVIDENCE_UNSIGNED: [1012, "A signature in the evidence is invalid", "Submit the messages unaltered."],
    MEMBER_TOO_NEW: [1013, "Verified after the proposal opened", "Vote on later proposals instead."],
  },
} as const satisfies Manifest;

// Records of the draws that choose an arbiter for a case in which the parties have not agreed on one.

const DRAWN_CASES = {
  contest: [1, { id: idSchema("vers") }],
  challenge: [2, { id: idSchema("freq") }],
  core: [3, { id: idSchema("core") }],
  warranty: [4, { id: idSchema("wclm") }],
} as const;

/** A contest, a challenge of a file, a dispute about a core, or a disputed warranty claim. */
export const arbitrationCase = variant(DRAWN_CASES);
export type ArbitrationCase = ValueOf<typeof arbitrationCase>;

/** AR-5: any disputed record. */
export const disputeCase = variant({
  ...DRAWN_CASES,
  order: [5, { id: idSchema("ordr") }],
  contract: [6, { id: idSchema("ctrt") }],
  seal: [7, { id: idSchema("seal") }],
  channel: [8, { id: idSchema("chan") }],
});

const arbiterDraw = tuple({
  filer: acct,
  /** The other side, which may reject one candidate. */
  respondent: acct,
  /** An arbiter that had the case before, and did not rule in time. */
  replaced: optional(acct),
  /** Absent during the answer period. */
  candidate: optional(acct),
  isRejected: boolean,
  /** When the answer period or the rejection period ends. */
  until: Nanos.schema,
});
export type ArbiterDraw = ValueOf<typeof arbiterDraw>;

/** An entry exists while its case waits for an arbiter. */
export const arbiterDraws = keyspace(
  "arbiterDraws",
  182,
  arbitrationCase,
  arbiterDraw,
  recordParties("The two sides", (member, it) => isAmong(member, [it.filer, it.respondent])),
  "blinded",
);

/** AR-5: the total time that has been added to a dispute, by the id of the disputed record. */
export const disputeExtensions = keyspace(
  "disputeExtensions",
  184,
  binary(ID_BYTES),
  Duration.schema,
  "operator",
  "blinded",
);

export const arbitrationManifest = {
  name: "arbitration",
  keyspaces: [arbiterDraws, disputeExtensions],
  commands: { arbiter: "See or reject the arbiter that was drawn for a case" },
  refusals: {
    ARBITER_FEE_TOO_LOW: [
      1180,
      "Arbiter's fee is below the chain's minimum",
      "Raise the fee to `min` in the error details.",
    ],
  },
  staffAreas: { orders: { reads: ["arbiterDraws"], events: ["arbiter"] } },
} as const satisfies Manifest;
