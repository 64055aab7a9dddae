/** L-18: the record of the ledger version. It imports no rules, because the passport page loads it (N-378). */

import {
  boolean,
  Height,
  integer,
  list,
  Nanos,
  optional,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { CUSTOM_MODULES_MAX, customModuleEntry } from "../records/custom.ts";
import { ENGINE_KEYSPACES, MEMBERS_MAX } from "../records/engine.ts";
import { publicKey } from "../records/identity.ts";
import { keyspace, SINGLETON_SCHEMA } from "../store/keyspace.ts";

export const VERSION_MAX = 65_535;

export const upgradeSchema = variant({
  ledger: [1, { version: integer(2, VERSION_MAX) }],
  module: [2, { module: customModuleEntry }],
});
export type Upgrade = ValueOf<typeof upgradeSchema>;

export const scheduledUpgrade = tuple({
  upgrade: upgradeSchema,
  time: Nanos.schema,
  /** L-1002: the validator keys whose nodes have declared that they can run it. */
  ready: list(publicKey, 0, MEMBERS_MAX),
  /** L-1002: whether a second vote, after the time had passed, has accepted that only a quorum is ready. */
  isConfirmed: boolean,
});
export type ScheduledUpgrade = ValueOf<typeof scheduledUpgrade>;

const versionsRecord = tuple({
  active: integer(1, VERSION_MAX),
  modules: list(customModuleEntry, 0, CUSTOM_MODULES_MAX),
  /** The first block of the latest upgrade, or 0. */
  from: Height.schema,
  scheduled: optional(scheduledUpgrade),
  /** L-1001: set when a vote or a recovery removes a validator that did not agree. */
  noWaiverUntil: optional(Nanos.schema),
});
export type Versions = ValueOf<typeof versionsRecord>;

/** Applies while the state has no entry. */
export const INITIAL_VERSIONS: Versions = {
  active: 1,
  modules: [],
  from: Height.of(0),
  scheduled: undefined,
  noWaiverUntil: undefined,
};

export const versions = keyspace(
  "versions",
  ENGINE_KEYSPACES.versions,
  SINGLETON_SCHEMA,
  versionsRecord,
  "public",
);
