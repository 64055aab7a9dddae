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
import { VALIDATORS_MAX } from "../../engine/validators.ts";
import { choice } from "../../records/choice.ts";
import { keyspace, SINGLETON_SCHEMA } from "../../store/keyspace.ts";
import { acct, publicKey } from "../identity/records.ts";
import { actionSchema } from "./actions.ts";

export const ARBITERS_MAX = 256;

/** The participants that orders may name as arbiter, sorted by id. Absent if there are none. */
export const arbiterRoster = keyspace("arbiters", SINGLETON_SCHEMA, list(acct, 1, ARBITERS_MAX));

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
export const proposals = keyspace("proposals", idSchema("prop"), proposal);

/** The open or passed proposal for each kind and target. */
export const openProposals = keyspace(
  "openProposals",
  tuple({ action: integer(1, 65_535), target: binary(0, 64) }),
  idSchema("prop"),
);

/** Each legal entity's member vote on a proposal. */
export const memberVotes = keyspace(
  "memberVotes",
  tuple({ proposal: idSchema("prop"), legalDigest: digestSchema }),
  boolean,
);

/** A batch deposited as the first half of double-signing evidence. At most one per lane and submitter. */
export const deposits = keyspace(
  "evidence",
  tuple({ lane: publicKey, by: acct }),
  tuple({ epoch: Epoch.schema, seq: Seq.schema, digest: digestSchema, until: Nanos.schema }),
);
