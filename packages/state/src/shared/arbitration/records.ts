/** Records of the draws that choose an arbiter for a case in which the parties have not agreed on one. */
import {
  binary,
  boolean,
  Duration,
  ID_BYTES,
  idSchema,
  Nanos,
  optional,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { acct, isAmong, keyspace, type Manifest, recordParties } from "@touchmark/engine";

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
