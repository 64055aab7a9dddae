/**
 * Governance records. A proposal carries one action, on which the validators vote. In this file a "member" is
 * a verified participant, not a validator. Members can veto some actions (G-3). To withdraw an operation
 * means to disable it.
 */

import {
  Amount,
  assert,
  binary,
  boolean,
  concatBytes,
  Duration,
  digestSchema,
  Epoch,
  encode,
  equalBytes,
  type Id,
  idSchema,
  integer,
  type Kinds,
  list,
  must,
  Nanos,
  optional,
  type Schema,
  Seq,
  SIGNATURE_BYTES,
  text,
  trailing,
  tuple,
  utf8ToBytes,
  type ValueOf,
  type VariantOf,
  variant,
} from "@touchmark/core";
import { keyspace, SINGLETON_SCHEMA } from "../store/keyspace.ts";
import { membersAnd } from "../store/visibility.ts";
import { channelAnchors, channelLink } from "./channel-link.ts";
import { customModuleEntry } from "./custom.ts";
import { domainNameSchema } from "./enabled-domains.ts";
import { VALIDATORS_MAX } from "./engine.ts";
import { choice, countryCode, countSchema, currencyCode } from "./fields.ts";
import { acct, participants, publicKey, roleSchema } from "./identity.ts";
import { type ActionFormat, type ActionRule, entity, type Manifest } from "./manifest.ts";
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

const ACTION_KINDS = {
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
  /** L-1005: `digest` identifies the rules of the version. */
  "version.activate": [12, { version: integer(2, 65_535), ...upgradeTiming, digest: trailing(digestSchema) }],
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

export type ChainAction = VariantOf<typeof ACTION_KINDS>;

/** The actions by their owner. A domain with `actions` in its manifest adds their type here, with `declare module`. */
export interface Actions {
  readonly chain: ChainAction;
}
// Written as a union, so that declaration files keep this name and do not replace it with `ChainAction`.
export type Action = ChainAction | Actions[Exclude<keyof Actions, "chain">];
export type ActionKind = Action["kind"];

const ACTION_BYTES_MAX = 512;

/** `addActions` extends it. */
export const actionSchema: Schema<Action> = { ...variant(ACTION_KINDS), maxBytes: ACTION_BYTES_MAX };

const domainActions = new Map<string, ActionFormat>();

/** Records, events and operations contain `actionSchema` and its shape, so both objects are updated in place. */
export function addActions(formats: readonly ActionFormat[]): void {
  for (const it of formats) {
    const isUnique = !Object.hasOwn(ACTION_KINDS, it.name) && (domainActions.get(it.name) ?? it) === it;
    assert(isUnique, `action ${it.name} is declared twice`);
    domainActions.set(it.name, it);
  }
  const added = [...domainActions.values()].map((it) => [it.name, [it.number, it.fields] as const] as const);
  const { read, write, shape, maxBytes } = variant({ ...ACTION_KINDS, ...Object.fromEntries(added) });
  assert(maxBytes <= ACTION_BYTES_MAX, `an action must fit in ${ACTION_BYTES_MAX} bytes`);
  Object.assign(actionSchema, { read, write });
  Object.assign(actionSchema.shape, shape);
}

export function isChainAction(action: Action): action is ChainAction {
  return !domainActions.has(action.kind);
}

function formatOf({ kind }: { readonly kind: string }): ActionFormat {
  return must(domainActions.get(kind), "the format of an action");
}

export const QUORUM_RULE: ActionRule = { threshold: "quorum", delay: undefined, veto: false };
const RIGHTS_RULE: ActionRule = { threshold: "majority", delay: "roleDelay", veto: false };
export const URGENT_RULE: ActionRule = { threshold: "majority", delay: undefined, veto: false };
const VETOABLE_RULE: ActionRule = { threshold: "majority", delay: "fundDelay", veto: true };

const ACTION_RULES: Readonly<Record<ChainAction["kind"], ActionRule>> = {
  "validator.add": QUORUM_RULE,
  "validator.remove": QUORUM_RULE,
  "operator.add": QUORUM_RULE,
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

export function actionRuleOf({ kind }: { readonly kind: string }): ActionRule {
  const rules: Readonly<Record<string, ActionRule>> = ACTION_RULES;
  return rules[kind] ?? formatOf({ kind }).rule;
}

const NO_TARGET = new Uint8Array(0);

/** See `ActionFormat.target`. */
function targetOf(action: ChainAction): Uint8Array {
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
    case "redemption.release":
      return action.hold;
    case "operator.add":
      return action.operator.legalDigest;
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
  if (isChainAction(action)) return { action: ACTION_KINDS[action.kind][0], target: targetOf(action) };
  const format = formatOf(action);
  return { action: format.number, target: format.target(action) };
}

/** The participant whose validator the action removes, if any. */
export function removedValidatorOf(action: Action): Uint8Array | undefined {
  const removes = action.kind === "validator.remove" || domainActions.get(action.kind)?.removesValidator;
  return removes ? openProposalKey(action).target : undefined;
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
  return actionRuleOf(action).veto && hasEnoughVotes && membersAgainst > membersFor;
}

export function isSameAction(a: Action, b: Action): boolean {
  return equalBytes(encode(actionSchema, a), encode(actionSchema, b));
}

export const ARBITERS_MAX = 256;

/** The participants that parties may name as arbiter, sorted by id. Absent if there are none. */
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
  keyspaces: [
    arbiterRoster,
    proposals,
    openProposals,
    memberVotes,
    deposits,
    followerRoster,
    channelLink,
    channelAnchors,
  ],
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
    PARAMETER_OUT_OF_BOUNDS: [
      1005,
      "Parameter value is out of bounds",
      "Choose a value within the bounds that the list of parameters shows.",
    ],
    PARAMETERS_CONFLICT: [1006, "Value conflicts with another parameter", "Change the other one first."],
    PARAMETER_NOT_SETTABLE: [
      1007,
      "This action cannot change the parameter",
      "Choose a parameter that a vote can change.",
    ],
    VERSION_ORDER: [1008, "Version is not the next one", "Use the active version plus one."],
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
    MAIN_CHAIN_ONLY: [2000, "Operation runs only on the main chain", "Send it to the main chain."],
    CHANNEL_ONLY: [2001, "Operation runs only in a channel", "Send it to a channel."],
    STILL_WAITING: [2010, "A waiting period has not ended", "Try again after the time in the error details."],
  },
} as const satisfies Manifest;
