/** Governance records: proposals, votes, the arbiter roster and deposited evidence. */
import {
  binary,
  boolean,
  digestSchema,
  Epoch,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Seq,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { keyspace, SINGLETON_SCHEMA } from "../store/keyspace.ts";
import { VALIDATORS_MAX } from "./engine.ts";
import { choice } from "./fields.ts";
import { actionSchema } from "./governance-actions.ts";
import { acct, publicKey } from "./identity.ts";
import { entity, type Manifest } from "./manifest.ts";

export const ARBITERS_MAX = 256;

/** The participants that orders may name as arbiter, sorted by id. Absent if there are none. */
export const arbiterRoster = keyspace("arbiters", 62, SINGLETON_SCHEMA, list(acct, 1, ARBITERS_MAX));

const PROPOSAL_STATUSES = ["OPEN", "PASSED", "EXECUTED", "REJECTED", "VETOED", "FAILED"] as const;

const vote = tuple({ participant: acct, approves: boolean });
export type Vote = ValueOf<typeof vote>;

const count = integer(0, Number.MAX_SAFE_INTEGER);

const proposal = tuple({
  action: actionSchema,
  proposer: acct,
  closesAt: Nanos.schema,
  /** Set when the proposal passes. */
  executesAt: optional(Nanos.schema),
  /** Validators' votes, by participant, so that rotating a key does not add a vote. */
  votes: list(vote, 0, VALIDATORS_MAX),
  /** Members' votes, one per legal entity, for actions that can be vetoed. */
  membersFor: count,
  membersAgainst: count,
  status: choice(PROPOSAL_STATUSES),
  /** G-3: only participants verified before this time can vote as members. */
  openedAt: Nanos.schema,
});
export type Proposal = ValueOf<typeof proposal>;
export const proposals = entity(keyspace("proposals", 60, idSchema("prop"), proposal), {
  noun: "proposal",
  columns: ["status", "closesAt", "proposer"],
});

/** The open or passed proposal for each kind and target. */
export const openProposals = keyspace(
  "openProposals",
  61,
  tuple({ action: integer(1, 65_535), target: binary(0, 64) }),
  idSchema("prop"),
);

/** Each legal entity's member vote on a proposal. */
export const memberVotes = keyspace(
  "memberVotes",
  64,
  tuple({ proposal: idSchema("prop"), legalDigest: digestSchema }),
  boolean,
);

/** A batch deposited as the first half of double-signing evidence. At most one per lane and submitter. */
export const deposits = keyspace(
  "evidence",
  63,
  tuple({ lane: publicKey, by: acct }),
  tuple({ epoch: Epoch.schema, seq: Seq.schema, digest: digestSchema, until: Nanos.schema }),
);

export const governanceManifest = {
  name: "governance",
  keyspaces: [arbiterRoster, proposals, openProposals, memberVotes, deposits],
  commands: {
    proposal: "Propose and vote on governance changes",
    validator: "Manage your validator",
    evidence: "Submit evidence of double signing",
  },
  refusals: {
    NOT_A_VALIDATOR: [1000, "Participant does not operate a validator", "Use a validator's operator."],
    NOT_ENOUGH_VOTES: [1001, "Proposal no longer has enough votes", "Open a new proposal."],
    NOT_VETOABLE: [1002, "Members cannot veto this kind of proposal", "Only validators vote on it."],
    ALREADY_VALIDATOR: [1003, "Legal entity already operates a validator", "Use another participant."],
    LAST_VALIDATOR: [1004, "Cannot remove the last validator", "Add another validator first."],
    PARAMETER_OUT_OF_BOUNDS: [1005, "Parameter value is out of bounds", "See docs/reference/operations.md."],
    PARAMETERS_CONFLICT: [1006, "Value conflicts with another parameter", "Change that parameter first."],
    PARAMETER_NOT_SETTABLE: [
      1007,
      "This action cannot change the parameter",
      "See docs/reference/operations.md.",
    ],
    VERSION_ORDER: [1008, "Versions must be activated in order", "Use a higher version and height."],
    HEIGHT_PASSED: [1009, "Activation height has passed or is too near", "Choose a later height."],
    NOT_WITHDRAWABLE: [1010, "Operation cannot be withdrawn", "Always-allowed operations stay available."],
    EVIDENCE_INVALID: [1011, "Evidence does not prove an offence", "Submit two conflicting messages."],
    EVIDENCE_UNSIGNED: [1012, "A signature in the evidence is invalid", "Submit the messages as signed."],
    MEMBER_TOO_NEW: [1013, "Participant joined after the proposal opened", "It can vote on later ones."],
  },
} as const satisfies Manifest;
