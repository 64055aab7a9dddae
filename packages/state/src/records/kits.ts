import { Amount, digestSchema, idSchema, Nanos, text, tuple, type ValueOf } from "@touchmark/core";
import {
  acct,
  canRead,
  choice,
  countSchema,
  currencyCode,
  entity,
  isAmong,
  keyspace,
  type Manifest,
} from "@touchmark/engine";
import { designVersions, isVersionParty, sharedIfListed, versionId } from "./designs.ts";

export const kitId = idSchema("kit");

const kit = tuple({
  author: acct,
  version: versionId,
  machineModel: text(1, 64),
  settingsDigest: digestSchema,
  reportDigest: digestSchema,
  currency: currencyCode,
  fee: Amount.schema,
  feeSeq: countSchema,
  /** Orders, bids and firm offers made up to this time owe no fee for the settings. */
  publishedAt: Nanos.schema,
  status: choice(["LIVE", "RETIRED"]),
});
export type Kit = ValueOf<typeof kit>;
const kitSpace = keyspace("kits", 86, kitId, kit, {
  who: "The author and the version's parties",
  includes: (member, { value }) => isAmong(member, [value?.author]) || isVersionParty(member, value?.version),
  shared: sharedIfListed(({ value }) => value?.version),
});
export const kits = entity(kitSpace, {
  noun: "kit",
  namedBy: "version",
  columns: ["machineModel", "fee", "currency", "status"],
  linkIndex: 3,
});

/** Maps a version's settings to the one kit that published them. */
export const kitSettings = keyspace(
  "kitSettings",
  87,
  tuple({ version: versionId, settingsDigest: digestSchema }),
  kitId,
  "label",
);

/** D-9: the maker that first used a settings digest in a job, for any version. Only it can publish a kit. */
export const settingsAuthors = keyspace("settingsAuthors", 89, digestSchema, acct, "operator", "blinded");

/** The first kit for each design version and machine model. */
export const firstKits = keyspace(
  "firstKits",
  325,
  tuple({ version: versionId, machineModel: text(1, 64) }),
  kitId,
  {
    who: "The verified businesses among the readers of the version",
    includes: (member, { key }) => member.isBusiness === true && canRead(member, designVersions, key.version),
  },
);

export const kitsManifest = {
  name: "kits",
  keyspaces: [kits, kitSettings, settingsAuthors, firstKits],
  commands: { kit: "Publish tested machine settings" },
  refusals: {
    TEST_NOT_PASSED: [420, "Job is not a passed test job", "Use a test job whose inspections all passed."],
    SETTINGS_COPIED: [
      421,
      "Another maker used these settings first",
      "Test and publish settings of your own.",
    ],
  },
  staffAreas: {
    company: { reads: ["firstKits"] },
    goods: { reads: ["kits"] },
    workshop: { events: ["kit"] },
  },
} as const satisfies Manifest;
