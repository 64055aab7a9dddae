/**
 * Design records. A remix is a version derived from others, its parents, and pays them royalties. A contest
 * is a challenge to a version's authorship, which an arbiter decides.
 */

import {
  Amount,
  boolean,
  Duration,
  digestSchema,
  equalBytes,
  type Id,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  type Schema,
  SECOND,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
  where,
} from "@touchmark/core";
import {
  type Audience,
  acct,
  BPS,
  choice,
  countSchema,
  currencyCode,
  type Entry,
  entity,
  hasRole,
  isAmong,
  type Keyspace,
  keyParties,
  keyspace,
  type Manifest,
  type Member,
  measureSchema,
  type Parties,
  participants,
  type StateView,
} from "@touchmark/engine";
import { className, unitName } from "./certification.ts";
import { PART_NAME_BYTES_MAX, priceSchema, recordedPartName } from "./materials.ts";

export const designId = idSchema("dsgn");
export const versionId = idSchema("vers");

export const AUTHORS_MAX = 8;
export const VERSION_PARENTS_MAX = 8;
export const REPRESENTATIONS_MAX = 8;
export const REQUIRED_STEPS_MAX = 16;
export const VERSION_MATERIALS_MAX = 8;
export const CHARACTERISTICS_MAX = 128;
/** Limits on a version's lineage: ancestors in total, and generations. */
export const ANCESTORS_MAX = 32;
export const DEPTH_MAX = 8;
const TABLE_MAX = ANCESTORS_MAX + 1;

/** Minimum age of a claim before it can be used. This delay prevents front-running a registration. */
export const CLAIM_AGE_MIN: Duration = Duration.of(SECOND);

export const IF_LISTED = "if the design is listed";

export const bps = integer(0, BPS);

/** Claims are keyed by claimant too, so copying a pending claim neither helps nor blocks anyone. */
const claim = tuple({ at: Nanos.schema, until: Nanos.schema });
export const claims = keyspace(
  "claims",
  80,
  tuple({ by: acct, claim: digestSchema }),
  claim,
  keyParties("The claimant", ({ by }) => [by]),
  "blinded",
);

/** D-13: shows a subject to everyone if its version is listed. Otherwise, others read it only by its id. */
export function sharedIfListed<Subject>(
  versionOf: (subject: Subject) => Id<"vers"> | undefined,
): NonNullable<Parties<Subject>["shared"]> {
  return {
    when: { public: IF_LISTED, label: "" },
    audience: (state, subject) => (isListedId(state, versionOf(subject)) ? "public" : "label"),
  };
}

const design = tuple({
  owner: acct,
  /** The newest version. `seq` counts all versions. */
  head: versionId,
  seq: countSchema,
  /** The number of versions that can still be made. While there are any, the design is an open object. */
  current: countSchema,
  /** D-12: set on the design of an unlisted part. PT-1: the design of a part only names its owner. */
  status: trailing(choice(["UNLISTED", "PART"])),
});
export type Design = ValueOf<typeof design>;
const designSpace: Keyspace<Id<"dsgn">, Design> = keyspace("designs", 81, designId, design, {
  who: "The parties to its newest version",
  includes: (member, { value }) => isVersionParty(member, value?.head),
  shared: sharedIfListed(({ value }) => value?.head),
});
export const designs = entity(designSpace, {
  noun: "design",
  namedBy: "head",
  columns: ["seq", "owner", "head"],
  linkIndex: 1,
});

/** The pending offer to transfer a design. It is separate from the public record because it has a price. */
export const designOffers = keyspace(
  "designOffers",
  79,
  designId,
  tuple({ to: acct, price: priceSchema, offeredAt: Nanos.schema, until: Nanos.schema }),
  {
    who: "The design's owner and the recipient",
    includes: (member, { key, value }) => isAmong(member, [member.state.get(designs, key)?.owner, value?.to]),
  },
  "blinded",
);

/** The current owner of the design that an event names. */
export const designOwner: Parties<{ readonly design: Id<"dsgn"> }> = {
  who: "the design's owner",
  includes: (member, event) => isAmong(member, [member.state.get(designs, event.design)?.owner]),
};

export const author = tuple({ payee: acct, bps });
const versionParent = tuple({ version: versionId, bps, minIn: Amount.schema });

/** The royalty per unit for one version's authors. The payouts in a table add up to the price. */
const payout = tuple({ version: versionId, amount: Amount.schema });
export type Payout = ValueOf<typeof payout>;
export const payoutTable = list(payout, 1, TABLE_MAX);

/** The allowed consumption of one material class per unit. */
const versionMaterial = tuple({
  class: className,
  unit: unitName,
  min: Quantity.schema,
  max: Quantity.schema,
});
export type Material = ValueOf<typeof versionMaterial>;

/** A measured property and its tolerance, for example 10000 (9950 to 10050) with `unit` "um". */
export const characteristic = tuple({
  code: text(1, 32),
  nominal: measureSchema,
  lower: measureSchema,
  upper: measureSchema,
  unit: text(0, 16),
});
export type Characteristic = ValueOf<typeof characteristic>;

/** A list with at most one item for each characteristic of a version. */
export function perCharacteristic<T>(item: Schema<T>) {
  return list(item, 0, CHARACTERISTICS_MAX);
}

export const policySchema = choice(["open", "licensed", "private"]);
const remixSchema = choice(["none", "open", "approval"]);

// Fields that the version record shares with `design.register` and `design.revise`.
export const termsFields = {
  metaDigest: digestSchema,
  processDigest: optional(digestSchema),
  requiredSteps: list(text(1, 32), 0, REQUIRED_STEPS_MAX),
  policy: policySchema,
  termsCode: text(1, 32),
  termsDigest: digestSchema,
  authors: list(author, 1, AUTHORS_MAX),
} as const;
export const remixFields = {
  remix: remixSchema,
  remixBps: bps,
  /** D-3: the least that a remix pays for each unit. If absent, it is the version's price. */
  remixFloor: optional(Amount.schema),
} as const;

export const PARTS_PER_OPERATION_MAX = 256;
export const PART_SOURCES_MAX = 32;
export const PART_NUMBER_BYTES_MAX = 100;
export const PART_REVISION_BYTES_MAX = 16;

/** Whether people can type the text: it has no control characters, and no space at either end. */
export function isPartText(value: string): boolean {
  return !/^ | $|\p{Cc}/u.test(value);
}

const partNumber = where(text(1, PART_NUMBER_BYTES_MAX), isPartText);
/** Empty if the owner does not use revisions. */
const partRevision = where(text(0, PART_REVISION_BYTES_MAX), isPartText);

export const partName = where(text(0, PART_NAME_BYTES_MAX), isPartText);

export const partSchema = tuple({
  number: partNumber,
  revision: partRevision,
  /** Empty if the part has no name, or a hidden one. */
  name: partName,
  /** Every quantity of the part is a whole number of this unit. */
  unit: unitName,
  /** F-15: the digest of the owner's confidential document that holds the name. */
  hiddenName: trailing(digestSchema),
});
export type Part = ValueOf<typeof partSchema>;

const version = tuple({
  design: designId,
  seq: countSchema,
  previous: optional(versionId),
  contentDigest: digestSchema,
  /** When the content was claimed. Arbiters use it to establish priority. */
  claimedAt: Nanos.schema,
  mediaType: text(1, 64),
  /** The same content in other formats. A machine may fabricate from any of them. */
  representations: list(digestSchema, 0, REPRESENTATIONS_MAX),
  ...termsFields,
  /** D-11: the participants that agreed to be shown as authors. `authors` only says who is paid. */
  confirmedAuthors: list(acct, 0, AUTHORS_MAX),
  /** The other authors that the registration named. Only they can still confirm. */
  unconfirmedAuthors: list(acct, 0, AUTHORS_MAX),
  parents: list(versionParent, 0, VERSION_PARENTS_MAX),
  ...remixFields,
  /** The least royalty that a new remix owes this version: its own minimum or its parents' total, if higher. */
  minIn: Amount.schema,
  currency: currencyCode,
  price: Amount.schema,
  /** Incremented on each price change. An order copies this number and the payout `table`. */
  priceSeq: countSchema,
  table: payoutTable,
  /** Number of ancestor generations. */
  depth: integer(0, DEPTH_MAX),
  /** BM-1: a public summary of the bill's first material classes. Empty unless the version is listed. */
  materials: list(versionMaterial, 0, VERSION_MATERIALS_MAX),
  characteristics: perCharacteristic(characteristic),
  /** Number of dismissed contests. Each doubles the bond required for the next contest. */
  dismissals: countSchema,
  /** Set when an upheld contest takes effect. The rightful author may then register the same content. */
  wrongful: boolean,
  /** D-12: UNLISTED marks a buyer's own part, and never changes. */
  status: choice(["LIVE", "CONTESTED", "RETIRED", "UNLISTED"]),
  /** BM-1: set if the bill has lines that installed units meet. */
  hasBill: trailing(boolean),
  /** PT-1: set if the version is a part. */
  part: trailing(partSchema),
  /** CO-18: the name at production of the goods that have no `partName`. */
  originalName: recordedPartName,
  /** CO-19: nothing relies on this part's unit yet. */
  isUnused: trailing(boolean),
  /** DV-6: the number of earlier revisions of the part, if any. One operation can register several. */
  earlierRevisions: trailing(countSchema),
});
export type Version = ValueOf<typeof version>;
const versionSpace: Keyspace<Id<"vers">, Version> = keyspace("designVersions", 82, versionId, version, {
  who: "The version's parties: its owner, authors and licensees, those that they order it from, and the recipient of an offer of the design. Also the companies with which a part is shared",
  includes: (member, { key }) => canFindVersion(member, key),
  shared: {
    when: { public: IF_LISTED, label: "" },
    audience: (_, { value }) => (isListed(value) ? "public" : "label"),
  },
});
export const designVersions = entity(versionSpace, {
  noun: "version",
  path: "versions",
  columns: [],
  linkIndex: 2,
});

/** D-13: whether the shop, lists and feeds show the version to everyone. A version's policy never changes. */
export function isListed(record: Pick<Version, "policy"> | undefined): boolean {
  return record !== undefined && record.policy !== "private";
}

export function isListedId(state: StateView, id: Id<"vers"> | undefined): boolean {
  return isListed(id && state.get(designVersions, id));
}

/** D-13: the parties that a version's records do not name. Without a `reader`, the entry stands for every maker. */
export const versionReaders = keyspace(
  "versionReaders",
  770,
  tuple({ version: versionId, reader: optional(acct) }),
  boolean,
  {
    who: "The reader and the design's owner",
    includes: (member, { key }) => isAmong(member, [key.reader, ownerOfVersion(member.state, key.version)]),
  },
  "blinded",
);

export function ownerOfVersion(state: Pick<StateView, "get">, id: Id<"vers">): Id<"acct"> | undefined {
  const record = state.get(designVersions, id);
  return record && state.get(designs, record.design)?.owner;
}

export function isMaker({ id, state, now }: Member): boolean {
  const self = state.get(participants, id);
  return self?.status === "VERIFIED" && hasRole(self, "maker", now);
}

/** D-13: whether the member is one of the version's parties. */
export function isVersionParty(member: Member, id: Id<"vers"> | undefined): boolean {
  const { state } = member;
  const record = id && state.get(designVersions, id);
  if (id === undefined || record === undefined) return false;
  const hasReader = (reader: Id<"acct"> | undefined) =>
    state.get(versionReaders, { version: id, reader }) === true;
  return (
    isAmong(member, [state.get(designs, record.design)?.owner, ...record.authors.map((it) => it.payee)]) ||
    (record.part !== undefined && mayMakePart(state, id, member.id)) ||
    hasReader(member.id) ||
    (hasReader(undefined) && isMaker(member)) ||
    isAmong(member, [state.get(designOffers, record.design)?.to])
  );
}

/** The parties to the version that an event names and, if it is listed, the audience. */
export function versionParties(audience: Audience): Parties<{ readonly version: Id<"vers"> }> {
  return {
    who: "the parties to the `version`",
    includes: (member, event) => isVersionParty(member, event.version),
    shared: {
      when: { [audience]: IF_LISTED },
      audience: (state, event) => (isListedId(state, event.version) ? audience : undefined),
    },
  };
}

export function isUnlisted(state: Pick<StateView, "get">, id: Id<"vers">): boolean {
  return state.get(designVersions, id)?.status === "UNLISTED";
}

/** Maps each content or representation digest to the version that registered it. */
export const contentDigests = keyspace(
  "contentDigests",
  83,
  digestSchema,
  versionId,
  {
    who: "The version's parties. A designer also learns that there is none, as it would by registering",
    includes(member, { value }) {
      if (value !== undefined) return isVersionParty(member, value);
      const self = member.state.get(participants, member.id);
      return self !== undefined && self.status !== "SUSPENDED" && hasRole(self, "designer", member.now);
    },
    shared: {
      when: { public: IF_LISTED },
      audience: (state, { value }) => (isListedId(state, value) ? "public" : undefined),
    },
  },
  "blinded",
);

/** An undecided contest. */
const contest = tuple({
  contester: acct,
  /** The digest of the contester's evidence. */
  reason: digestSchema,
  /** The owner and the major authors when the contest was filed. A later transfer must not steer the draw. */
  atFiling: tuple({ owner: acct, majorAuthors: list(acct, 0, AUTHORS_MAX) }),
  /** Absent while an arbiter is being drawn, and during the appeal period. */
  arbiter: optional(acct),
  /** Whether the contest, or its appeal if there is one, has had its second and last draw. */
  isReassigned: boolean,
  /** The first ruling. It takes effect at `until`, unless it is appealed. */
  ruling: optional(tuple({ by: acct, upheld: boolean, reason: digestSchema })),
  appeal: optional(tuple({ by: acct, reason: digestSchema })),
  bond: idSchema("hold"),
  /** Whether the version was LIVE before the contest. If so, it can still be made meanwhile. */
  wasLive: boolean,
  until: Nanos.schema,
});
export type Contest = ValueOf<typeof contest>;
export const contests = keyspace("contests", 84, versionId, contest, {
  who: "The version's parties, the contester and the arbiter",
  includes: (member, { key, value }) =>
    isAmong(member, [value?.contester, value?.arbiter]) || isVersionParty(member, key),
  shared: {
    when: { members: IF_LISTED, label: "only that there is none" },
    audience(state, { key, value }) {
      if (value === undefined) return "label";
      return isListedId(state, key) ? "members" : undefined;
    },
  },
});

/** D-8: the hold with a contested version's royalties. In the contest's record, it would show the first sale. */
export const withheldRoyalties = keyspace(
  "withheldRoyalties",
  91,
  versionId,
  idSchema("hold"),
  "operator",
  "blinded",
);

/** How many of a participant's contests of a version ended undecided. Each doubles its next bond. */
export const lapsedContests = keyspace(
  "lapsedContests",
  90,
  tuple({ version: versionId, contester: acct }),
  countSchema,
  keyParties("The contester", ({ contester }) => [contester]),
  "blinded",
);

/** Designers who may derive from a version whose `remix` is `approval`, while `by` owns the design. */
export const remixApprovals = keyspace(
  "remixApprovals",
  85,
  tuple({ version: versionId, designer: acct }),
  tuple({ at: Nanos.schema, by: acct }),
  {
    who: "The designer and the design's owner",
    includes: (member, { key }) => isAmong(member, [key.designer, ownerOfVersion(member.state, key.version)]),
  },
  "blinded",
);

/** PT-1: finds a part by its number. Without a `revision`, the entry names the revision that was registered last. */
export const partNumbers = keyspace(
  "partNumbers",
  810,
  tuple({ owner: acct, number: partNumber, revision: optional(partRevision) }),
  versionId,
  {
    who: "The owner, the part's other parties and the companies with which it is shared",
    includes: (member, { key, value }) =>
      isAmong(member, [key.owner]) || (value !== undefined && canFindVersion(member, value)),
  },
  "blinded",
);

/** PT-3: only `mayMake` makes the company a party, so a customer does not see the part's bill. */
export const partShares = keyspace(
  "partShares",
  811,
  tuple({ version: versionId, with: acct }),
  tuple({ mayMake: boolean, withdrawnAt: optional(Nanos.schema) }),
  {
    who: "The part's owner and the company",
    includes: (member, { key }) => isAmong(member, [key.with, ownerOfVersion(member.state, key.version)]),
  },
  "blinded",
);

/** OP-1: an outside supplier is a reference to one of the owner's partners. */
export const partSource = variant({
  version: [1, { version: versionId }],
  outside: [2, { supplier: digestSchema, number: partNumber }],
});
export type PartSource = ValueOf<typeof partSource>;

export const PART_OWNER: Parties<Entry<Id<"vers">, unknown>> = {
  who: "The part's owner",
  includes: (member, { key }) => isAmong(member, [ownerOfVersion(member.state, key)]),
};

/** PT-4: where the owner buys a part. */
export const partSources = keyspace(
  "partSources",
  812,
  versionId,
  list(partSource, 1, PART_SOURCES_MAX),
  PART_OWNER,
  "blinded",
);

export const PART_MAKERS_MAX = 32;
/** PT-3: how much other companies have made or imported of a part. The latest maker comes first. */
export const partOutputs = keyspace(
  "partOutputs",
  814,
  versionId,
  list(tuple({ maker: acct, quantity: Quantity.schema }), 1, PART_MAKERS_MAX),
  PART_OWNER,
  "blinded",
);

/** PT-4: the owner's part for a supplier's version. */
export const partMappings = keyspace(
  "partMappings",
  813,
  tuple({ owner: acct, version: versionId }),
  versionId,
  keyParties("The owner", ({ owner }) => [owner]),
  "blinded",
);

/** Whether the member is a party to the version, or the version is a part that was shared with it. */
export function canFindVersion(member: Member, id: Id<"vers">): boolean {
  return (
    isVersionParty(member, id) || member.state.get(partShares, { version: id, with: member.id }) !== undefined
  );
}

/** PT-3: whether the version is a part that the maker may make or import without a licence. */
export function mayMakePart(state: Pick<StateView, "get">, id: Id<"vers">, maker: Id<"acct">): boolean {
  const owner = state.get(designVersions, id)?.part && ownerOfVersion(state, id);
  if (owner === undefined) return false;
  return equalBytes(owner, maker) || state.get(partShares, { version: id, with: maker })?.mayMake === true;
}

export function mappedPart(
  state: Pick<StateView, "get">,
  owner: Id<"acct">,
  supplierVersion: Id<"vers">,
): Id<"vers"> | undefined {
  return state.get(partMappings, { owner, version: supplierVersion });
}

/** CO-18: the `partName` of new goods. Most parts keep their name, so their goods need no copy of it. */
export function nameToRecord({ part, originalName }: Version): string | undefined {
  return originalName === undefined ? undefined : part?.name;
}

export function unitOfVersion({ part }: Pick<Version, "part">): string {
  return part?.unit ?? "pcs";
}

export const designsManifest = {
  name: "designs",
  keyspaces: [
    claims,
    designs,
    designOffers,
    designVersions,
    versionReaders,
    contentDigests,
    contests,
    withheldRoyalties,
    lapsedContests,
    remixApprovals,
  ],
  commands: { design: "Register designs, versions and remixes" },
  refusals: {
    CLAIM_TOO_RECENT: [400, "Claim is too recent", "Wait a second and register again."],
    INVALID_SHARES: [401, "Shares are invalid", "Divide 10,000 basis points among distinct payees."],
    INVALID_BOUNDS: [402, "A minimum is above its maximum", "Correct the bounds."],
    REMIX_REFUSED: [
      403,
      "Parent version does not allow this remix",
      "If the parent allows remixes with approval, ask its owner. Otherwise choose another parent.",
    ],
    PARENT_TERMS_UNMET: [
      404,
      "An ancestor's remix terms are not met",
      "Give each parent at least its `remixBps`, and leave enough of the price for earlier ancestors' shares and minimums.",
    ],
    LINEAGE_TOO_LARGE: [405, "Version has too many ancestors", "Use parents that have fewer ancestors."],
    CURRENCY_MISMATCH: [
      406,
      "Currency differs from the product's",
      "Use the currency of the part or design.",
    ],
  },
  staffAreas: {
    goods: {
      reads: ["claims", "designs", "designVersions", "contentDigests"],
      events: ["design"],
    },
    company: { reads: ["designOffers", "versionReaders", "contests", "remixApprovals"] },
  },
} as const satisfies Manifest;

export const partsManifest = {
  name: "parts",
  keyspaces: [partNumbers, partShares, partSources, partOutputs, partMappings],
  commands: { part: "Register, correct, share and map parts" },
  refusals: {
    PART_EXISTS: [
      3100,
      "You already have a part with this number and revision",
      "Choose another number or revision.",
    ],
    PART_UNIT_MISMATCH: [3101, "The supplier's part has another unit", "Map a part that has the same unit."],
    ALREADY_MAPPED: [
      3102,
      "The supplier's part is mapped to another of your parts",
      "Remove that mapping first.",
    ],
  },
  staffAreas: {
    goods: {
      reads: ["partNumbers", "partShares", "partSources", "partOutputs", "partMappings"],
      events: ["part"],
    },
  },
} as const satisfies Manifest;
