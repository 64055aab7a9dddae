/** Records of the draws that choose an arbiter for a case in which the parties have not agreed on one. */
import { boolean, idSchema, Nanos, optional, tuple, type ValueOf, variant } from "@touchmark/core";
import { keyspace } from "../store/keyspace.ts";
import { isAmong, recordParties } from "../store/visibility.ts";
import { acct } from "./identity.ts";
import type { Manifest } from "./manifest.ts";

/** A contest, a challenge of a file, a dispute about a core, or a disputed warranty claim. */
export const arbitrationCase = variant({
  contest: [1, { id: idSchema("vers") }],
  challenge: [2, { id: idSchema("freq") }],
  core: [3, { id: idSchema("core") }],
  warranty: [4, { id: idSchema("wclm") }],
});
export type ArbitrationCase = ValueOf<typeof arbitrationCase>;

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
);

export const arbitrationManifest = {
  name: "arbitration",
  keyspaces: [arbiterDraws],
  commands: { arbiter: "See or reject the arbiter that was drawn for a case" },
  refusals: {},
} as const satisfies Manifest;
