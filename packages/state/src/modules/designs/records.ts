/** Designs, their versions, what each version's price is made of, and who says it isn't theirs. */
import {
  Amount,
  boolean,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  Quantity,
  SECOND,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { className, unitName } from "../certification/records.ts";
import { acct } from "../identity/records.ts";
import { priceSchema } from "../materials/records.ts";
import { currencyCode } from "../payments/currency-code.ts";

export const designId = idSchema("dsgn");
export const versionId = idSchema("vers");

export const BPS = 10_000;
export const AUTHORS_MAX = 8;
export const VERSION_PARENTS_MAX = 8;
export const REPRESENTATIONS_MAX = 8;
export const REQUIRED_STEPS_MAX = 16;
export const VERSION_MATERIALS_MAX = 8;
export const CHARACTERISTICS_MAX = 32;
/** What a version may be derived from, over all generations, and how many generations those are. */
export const ANCESTORS_MAX = 32;
export const DEPTH_MAX = 8;
/** The version itself and its ancestors. */
export const TABLE_MAX = ANCESTORS_MAX + 1;

/** A claim serves only after so long: whoever sees content on its way can't claim and register it before that. */
export const CLAIM_AGE: Nanos = Nanos.of(SECOND);

export const bps = integer(0, BPS);
const count = integer(0, Number.MAX_SAFE_INTEGER);
const measure = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);

/**
 * H(contentDigest, who, salt) and who said it: so that a digest that is seen on its way can't be registered by another,
 * and a claim that is seen on its way can't be taken by another either.
 */
const claim = tuple({ at: Nanos.schema, until: Nanos.schema });
export const claims = keyspace("claims", tuple({ by: acct, claim: digestSchema }), claim);

const design = tuple({
  owner: acct,
  /** The newest version, and how many there were. */
  head: versionId,
  seq: count,
  /** Versions that can be ordered and made: while there are any, the design is one of its owner's open objects. */
  current: count,
  offer: optional(tuple({ to: acct, price: priceSchema, until: Nanos.schema })),
});
export type Design = ValueOf<typeof design>;
export const designs = keyspace("designs", designId, design);

export const author = tuple({ payee: acct, bps });
export const versionParent = tuple({ version: versionId, bps, minIn: Amount.schema });

/** What one unit pays to the authors of a version; the sum of a table is the price. */
export const payout = tuple({ version: versionId, amount: Amount.schema });
export type Payout = ValueOf<typeof payout>;
export const payoutTable = list(payout, 1, TABLE_MAX);

/** How much of a class of material a unit may take. */
export const versionMaterial = tuple({
  class: className,
  unit: unitName,
  min: Quantity.schema,
  max: Quantity.schema,
});
/** What is measured on a unit, in whole units of `unit`: `D1 nominal 10000 lower 9950 upper 10050 um`. */
export const characteristic = tuple({
  code: text(1, 32),
  nominal: measure,
  lower: measure,
  upper: measure,
  unit: text(0, 16),
});
export type Characteristic = ValueOf<typeof characteristic>;

export const policySchema = choice(["open", "licensed", "private"]);
export const remixSchema = choice(["none", "open", "approval"]);

const version = tuple({
  design: designId,
  seq: count,
  previous: optional(versionId),
  contentDigest: digestSchema,
  /** When whoever registered it claimed the content: what an arbiter compares. */
  claimedAt: Nanos.schema,
  mediaType: text(1, 64),
  /** The same content in other formats: what a machine prints from may be any of them. */
  representations: list(digestSchema, 0, REPRESENTATIONS_MAX),
  metaDigest: digestSchema,
  processDigest: optional(digestSchema),
  requiredSteps: list(text(1, 32), 0, REQUIRED_STEPS_MAX),
  policy: policySchema,
  termsCode: text(1, 32),
  termsDigest: digestSchema,
  authors: list(author, 1, AUTHORS_MAX),
  parents: list(versionParent, 0, VERSION_PARENTS_MAX),
  remix: remixSchema,
  remixBps: bps,
  remixFloor: Amount.schema,
  /** The least that a remix must let through: the larger of the floor and what the parents ask. */
  minIn: Amount.schema,
  currency: currencyCode,
  price: Amount.schema,
  /** Rises with each price; orders pin it together with the table. */
  priceSeq: count,
  table: payoutTable,
  /** Generations above it. */
  depth: integer(0, DEPTH_MAX),
  materials: list(versionMaterial, 0, VERSION_MATERIALS_MAX),
  characteristics: list(characteristic, 0, CHARACTERISTICS_MAX),
  /** Contests that came to nothing: each makes the next one dearer. */
  dismissals: count,
  /** Whether a contest was upheld: then its author may register the content anew. */
  wrongful: boolean,
  status: choice(["LIVE", "CONTESTED", "RETIRED"]),
});
export type Version = ValueOf<typeof version>;
export const designVersions = keyspace("designVersions", versionId, version);

/** Every digest of content or of a representation, and the version that brought it. */
export const contentDigests = keyspace("contentDigests", digestSchema, versionId);

/** Who says that a version is theirs. What it earns meanwhile waits in `royalties`. */
const contest = tuple({
  contester: acct,
  arbiter: acct,
  bond: idSchema("hold"),
  royalties: optional(idSchema("hold")),
  /** Whether the version was LIVE before, and so can still be ordered and made. */
  wasLive: boolean,
  until: Nanos.schema,
});
export type Contest = ValueOf<typeof contest>;
export const contests = keyspace("contests", versionId, contest);

/** That somebody may remix a version whose remix is `approval`. */
export const remixApprovals = keyspace(
  "remixApprovals",
  tuple({ version: versionId, designer: acct }),
  tuple({ at: Nanos.schema }),
);
