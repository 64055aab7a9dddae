/**
 * Registration and maintenance of design versions (D-2, D-3, D-5). Orders, licences and jobs all name a version.
 *
 * A design has an owner and a sequence of versions. A version's content is its design file, of which the ledger has
 * only the digest. A representation is the same content in another format. The authors receive the version's
 * royalties, and need not include the owner. A remix is a version that derives from other versions, its parents, and
 * owes them royalties. A version is available while it can be ordered and made, which is until it is retired. Parts
 * are stored as versions too, but have no price and cannot be remixed, so several operations here refuse them.
 *
 * Registration has two steps. The designer first publishes a claim, which is a salted digest of the content's digest
 * and its own id. More than a second later, it can reveal the content's digest and register the version.
 *
 * These must stay true:
 *
 * - A digest enters `contentDigests` only by using up a claim, or someone who sees a pending registration could copy
 *   it. Only the winner of a contest can register the same content again.
 * - A version's parents exist before it and never change, so a lineage has no cycle.
 * - A new price or a retirement never affects existing orders or remixes. An order copies the payout table, and a
 *   remix copies the minimum that each parent demands.
 * - The owner cannot change a design while it is on offer, so that its buyer gets what it saw.
 */

import {
  Amount,
  addNanos,
  boolean,
  bytesToKey,
  compareBytes,
  concatBytes,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  list,
  Nanos,
  type TupleOf,
  text,
  trailing,
  tuple,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  acct,
  addAmounts,
  addDependent,
  BPS,
  type ChainHasher,
  type Context,
  chainDigest,
  check,
  closeObject,
  countSchema,
  currencies,
  currencyCode,
  event,
  fromNow,
  isAmong,
  isSameId,
  named,
  openObject,
  operation,
  participants,
  postponeUntil,
  type RefusalCode,
  requireActing,
  requireDistinct,
  requireRole,
  type StateView,
  timer,
} from "@touchmark/engine";
import { billLines, bills, versionsOfLine } from "../../records/bills.ts";
import {
  AUTHORS_MAX,
  author,
  bps,
  CLAIM_AGE_MIN,
  characteristic,
  claims,
  contentDigests,
  contests,
  type Design,
  designId,
  designOffers,
  designOwner,
  designs,
  designVersions,
  isListed,
  isListedId,
  isVersionParty,
  ownerOfVersion,
  perCharacteristic,
  policySchema,
  REPRESENTATIONS_MAX,
  remixApprovals,
  remixFields,
  termsFields,
  VERSION_PARENTS_MAX,
  type Version,
  versionId,
  versionParties,
  versionReaders,
} from "../../records/designs.ts";
import type { Terms } from "../../records/orders.ts";
import { computePayoutTable, depthOf } from "../../shared/licensing/royalty-split.ts";
import { BILL_CODES, storeBill } from "./bills.ts";

const priceFields = { currency: currencyCode, price: Amount.schema } as const;
const claimed = event(
  "design.claimed",
  400,
  { by: acct, claim: digestSchema, until: Nanos.schema },
  named("by"),
);
const claimLapsed = event("design.claimLapsed", 401, { by: acct, claim: digestSchema }, named("by"));
/** Emitted for the first version of a design and for each revision. */
const registered = event(
  "design.registered",
  402,
  {
    design: designId,
    version: versionId,
    seq: countSchema,
    owner: acct,
    contentDigest: digestSchema,
    policy: policySchema,
    authors: list(author, 1, AUTHORS_MAX),
    parents: list(versionId, 0, VERSION_PARENTS_MAX),
    ...priceFields,
  },
  versionParties("public"),
);
const repriced = event(
  "design.repriced",
  403,
  { version: versionId, ...priceFields, priceSeq: countSchema },
  versionParties("public"),
);
const representationAdded = event(
  "design.representationAdded",
  404,
  { version: versionId, digest: digestSchema },
  versionParties("public"),
);
const remixApprovalFields = { version: versionId, designer: acct, isWithdrawn: trailing(boolean) } as const;
const remixApproved = event("design.remixApproved", 405, remixApprovalFields, {
  who: "`designer`, the design's owner",
  includes: (member, it) => isAmong(member, [it.designer, ownerOfVersion(member.state, it.version)]),
});
const retired = event("design.retired", 407, { version: versionId }, versionParties("public"));
export const offerLapsed = event("design.offerLapsed", 423, { design: designId }, designOwner);

const ZERO = Amount.of(0);

/** The fields of a private version that has no price, lineage or specification. */
export const BLANK_VERSION = {
  seq: 1,
  previous: undefined,
  representations: [],
  metaDigest: ZERO_DIGEST,
  processDigest: undefined,
  requiredSteps: [],
  materials: [],
  characteristics: [],
  termsDigest: ZERO_DIGEST,
  confirmedAuthors: [],
  unconfirmedAuthors: [],
  parents: [],
  depth: 0,
  remixBps: 0,
  remixFloor: ZERO,
  minIn: ZERO,
  price: ZERO,
  priceSeq: 1,
  dismissals: 0,
  wrongful: false,
  policy: "private",
  remix: "none",
} as const satisfies Partial<Version>;

const versionFields = {
  contentDigest: digestSchema,
  salt: digestSchema,
  mediaType: text(1, 64),
  ...termsFields,
  parents: list(tuple({ version: versionId, bps }), 0, VERSION_PARENTS_MAX),
  ...remixFields,
  currency: currencyCode,
  price: Amount.schema,
  characteristics: perCharacteristic(characteristic),
  bill: trailing(billLines),
} as const;
type VersionFields = TupleOf<typeof versionFields>;

const VERSION_PRECONDITIONS =
  "Requires the designer role and a `design.claim` for the content that is more than one second old. Author shares must total 10,000 basis points, and `price` must cover what the version's ancestors charge. Without `remixFloor`, a remix pays at least `price` for each unit. `bill` lists the materials and parts of each unit.";
const VERSION_CODES: readonly RefusalCode[] = [
  "CLAIM_TOO_RECENT",
  "INVALID_SHARES",
  "REMIX_REFUSED",
  "CURRENCY_MISMATCH",
  "PARENT_TERMS_UNMET",
  "LINEAGE_TOO_LARGE",
  ...BILL_CODES,
];

export const register = operation({
  name: "design.register",
  number: 401,
  fields: versionFields,
  who: "The designer that claimed the content",
  // A staff member could name itself as an author, and take the royalties.
  rights: { staff: [], withApproval: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "Publishing a bill, as consumption without a quantity" },
  description: `Register a new design with its first version. ${VERSION_PRECONDITIONS}`,
  codes: VERSION_CODES,
  events: [registered],
  objects: ({ parents }) => parents.map((it) => it.version),
  run(ctx, fields) {
    const design = ctx.newId("dsgn");
    const version = ctx.newId("vers");
    const emptyDesign = { owner: ctx.acting, head: version, seq: 0, current: 0 };
    ctx.put(designs, design, emptyDesign);
    addVersion(ctx, design, version, fields);
  },
});

export const revise = operation({
  name: "design.revise",
  number: 402,
  fields: { design: designId, ...versionFields },
  who: "The design's owner",
  rights: { staff: [], withApproval: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "Publishing a bill, as consumption without a quantity" },
  description: `Add a version to a design that is not on offer. A listed design cannot get a private version. ${VERSION_PRECONDITIONS}`,
  codes: VERSION_CODES,
  events: [registered, offerLapsed],
  objects: ({ design, parents }) => [design, ...parents.map((it) => it.version)],
  run(ctx, { design, ...fields }) {
    const { head } = requireOwnDesign(ctx, design);
    requireNotPart(ctx.require(designVersions, head));
    // D-13: a listed version leads to its design's record, which names the newest version.
    check(isListed(fields) || !isListedId(ctx, head), "WRONG_STATUS", {
      reason: "the design is listed, so a private version must be a new design",
    });
    addVersion(ctx, design, ctx.newId("vers"), fields);
  },
});

function addVersion(ctx: Context, design: Id<"dsgn">, id: Id<"vers">, fields: VersionFields): void {
  const owner = ctx.acting;
  requireRole(ctx, owner, "designer");
  checkSpecification(fields);
  const { salt, contentDigest, price, currency } = fields;
  ctx.require(currencies, currency);

  const claimedAt = consumeClaim(ctx, id, { contentDigest, salt });
  const authors = registerAuthors(ctx, fields);
  const { parents, depth } = resolveParents(ctx, fields);
  const minIn = remixMinimum({ ...fields, parents });
  const table = computePayoutTable(ctx, id, { parents, depth, currency }, price);

  const record = ctx.require(designs, design);
  const seq = record.seq + 1;
  const previous = record.seq === 0 ? undefined : record.head;
  ctx.put(designs, design, { ...record, head: id, seq });
  adjustAvailableVersions(ctx, design, 1);

  ctx.put(designVersions, id, {
    ...submittedFields(fields),
    design,
    seq,
    previous,
    claimedAt,
    authors,
    parents,
    depth,
    table,
    minIn,
    confirmedAuthors: authors.map((it) => it.payee).filter((it) => equalBytes(it, owner)),
    unconfirmedAuthors: authors.map((it) => it.payee).filter((it) => !equalBytes(it, owner)),
    representations: [],
    priceSeq: 1,
    dismissals: 0,
    wrongful: false,
    materials: [],
    status: "LIVE",
  });
  if (fields.bill !== undefined) storeBill(ctx, id, fields.bill);

  const parentIds = parents.map((it) => it.version);
  const summary = { design, version: id, seq, owner, contentDigest, policy: fields.policy, authors };
  ctx.emit(registered, { ...summary, parents: parentIds, currency, price });
}

function submittedFields(fields: VersionFields) {
  const { contentDigest, mediaType, metaDigest, processDigest, requiredSteps } = fields;
  const { policy, termsCode, termsDigest, remix, remixBps, remixFloor } = fields;
  const { currency, price, characteristics } = fields;
  const content = { contentDigest, mediaType, metaDigest, processDigest, requiredSteps };
  const terms = { policy, termsCode, termsDigest, remix, remixBps, remixFloor, currency, price };
  return { ...content, ...terms, characteristics };
}

function checkSpecification({ requiredSteps, characteristics }: VersionFields): void {
  for (const names of [requiredSteps, characteristics.map((it) => it.code)]) requireDistinct(names);
  const isMeasurable = characteristics.every((it) => it.lower <= it.nominal && it.nominal <= it.upper);
  check(isMeasurable, "INVALID_BOUNDS");
}

/** Validates the shares, sorts the authors by id, and keeps their accounts open for royalties (I-12). */
function registerAuthors(ctx: Context, { authors }: VersionFields): Version["authors"] {
  const isComplete = authors.reduce((sum, it) => sum + it.bps, 0) === BPS;
  check(isComplete && authors.every((it) => it.bps > 0), "INVALID_SHARES");
  requireDistinct(authors.map((it) => bytesToKey(it.payee)));
  for (const { payee } of authors) addDependent(ctx, payee);
  return [...authors].sort((a, b) => compareBytes(a.payee, b.payee));
}

/** D-3: by default the minimum is the price, so that a trivial remix cannot undercut the version. */
function remixMinimum({
  remixFloor,
  price,
  parents,
}: Pick<Version, "remixFloor" | "price" | "parents">): Amount {
  const ofParents = parents.reduce((sum, it) => addAmounts(sum, it.minIn), ZERO);
  return Amount.of(Math.max(remixFloor ?? price, ofParents));
}

function resolveParents(
  ctx: Context,
  { parents, currency }: VersionFields,
): Pick<Version, "parents" | "depth"> {
  requireDistinct(parents.map((it) => bytesToKey(it.version)));
  const totalBps = parents.reduce((sum, it) => sum + it.bps, 0);
  check(totalBps <= BPS, "INVALID_SHARES", { totalBps });
  const found = parents.map((it) => ({ ...it, parent: requireRemixable(ctx, it.version) }));
  for (const { parent, bps: share } of found) {
    check(share >= parent.remixBps, "PARENT_TERMS_UNMET", { bps: share, min: parent.remixBps });
    // There is no currency conversion. A parent priced in another currency must have no share and no minimum.
    check(parent.currency === currency || (share === 0 && parent.minIn === 0), "CURRENCY_MISMATCH");
  }
  return {
    parents: found
      .map(({ version, bps: share, parent }) => ({ version, bps: share, minIn: parent.minIn }))
      .sort((a, b) => compareBytes(a.version, b.version)),
    depth: depthOf(found.map((it) => it.parent)),
  };
}

/** D-3: requires a LIVE parent whose remix policy allows the acting participant to derive from it. */
function requireRemixable(ctx: Context, id: Id<"vers">): Version {
  const parent = ctx.require(designVersions, id);
  check(parent.status === "LIVE", "WRONG_STATUS", { expected: "LIVE" });
  requireNotPart(parent);
  if (parent.remix === "open") return parent;
  const { owner } = ctx.require(designs, parent.design);
  const isOwn = equalBytes(owner, ctx.acting);
  const approval = { version: id, designer: ctx.acting };
  const isApproved = parent.remix === "approval" && isSameId(ctx.get(remixApprovals, approval)?.by, owner);
  check(isOwn || isApproved, "REMIX_REFUSED");
  return parent;
}

export const reprice = operation({
  name: "design.reprice",
  number: 403,
  fields: { version: versionId, price: Amount.schema },
  who: "The design's owner",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Change the price of a LIVE version and recompute how its royalties are divided. The price must cover what its ancestors charge. Existing orders keep their price, and existing remixes their minimum.",
  codes: ["PARENT_TERMS_UNMET"],
  events: [repriced, offerLapsed],
  objects: (fields) => [fields.version],
  run(ctx, { version: id, price }) {
    const version = requireOwnVersion(ctx, id);
    requireNotPart(version);
    const priceSeq = version.priceSeq + 1;
    const table = computePayoutTable(ctx, id, version, price);
    const minIn = remixMinimum({ ...version, price });
    ctx.put(designVersions, id, { ...version, price, priceSeq, table, minIn });
    ctx.emit(repriced, { version: id, currency: version.currency, price, priceSeq });
  },
});

export const addRepresentation = operation({
  name: "design.addRepresentation",
  number: 404,
  fields: { version: versionId, digest: digestSchema, salt: digestSchema },
  who: "The design's owner",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { approver: "It changes what licence holders can make the design from" },
  description:
    "Add another file format of a LIVE version's content, up to 8 in total. Requires a `design.claim` for `digest` that is more than one second old.",
  codes: ["CLAIM_TOO_RECENT", "LIST_FULL"],
  events: [representationAdded, offerLapsed],
  objects: (fields) => [fields.version],
  run(ctx, { version: id, digest, salt }) {
    const version = requireOwnVersion(ctx, id);
    requireNotPart(version);
    const { representations } = version;
    check(representations.length < REPRESENTATIONS_MAX, "LIST_FULL");
    // Requiring a claim stops an attacker from copying the digest out of someone's pending registration and
    // registering it first as a file format of the attacker's own version.
    consumeClaim(ctx, id, { contentDigest: digest, salt });
    ctx.put(designVersions, id, { ...version, representations: [...representations, digest] });
    ctx.emit(representationAdded, { version: id, digest });
  },
});

export const approveRemix = operation({
  name: "design.approveRemix",
  number: 405,
  fields: remixApprovalFields,
  who: "The design's owner",
  rights: { staff: [], session: "daily", essential: false },
  description:
    "Allow a designer to derive from a LIVE version whose `remix` setting is `approval`, for as long as you own the design. `isWithdrawn` ends the approval, and leaves existing remixes unchanged.",
  events: [remixApproved, offerLapsed],
  objects: (fields) => [fields.version],
  run(ctx, { version: id, designer, isWithdrawn }) {
    const version = requireOwnVersion(ctx, id);
    check(version.remix === "approval", "WRONG_STATUS", {
      reason: "remixes of the version need no approval",
    });
    ctx.require(participants, designer);
    const approval = { version: id, designer };
    const isApproved = isSameId(ctx.get(remixApprovals, approval)?.by, ctx.acting);
    if (isWithdrawn === true) {
      check(isApproved, "WRONG_STATUS", { reason: "the designer has no approval" });
      ctx.remove(remixApprovals, approval);
    } else {
      check(!isApproved, "DUPLICATE");
      ctx.put(remixApprovals, approval, { at: ctx.now, by: ctx.acting });
    }
    ctx.emit(remixApproved, { ...approval, isWithdrawn });
  },
});

export const retire = operation({
  name: "design.retire",
  number: 410,
  fields: { version: versionId },
  who: "The design's owner",
  rights: { staff: ["production", "integration"], session: "scoped", essential: false },
  staffCost: { approver: "The version can never be ordered or made again" },
  description:
    "Retire a part's revision or a design's version, so that it can no longer be ordered, made or derived from. Existing orders are still fulfilled.",
  events: [retired, offerLapsed],
  objects: (fields) => [fields.version],
  run(ctx, { version: id }) {
    const version = requireOwnVersion(ctx, id);
    ctx.put(designVersions, id, { ...version, status: "RETIRED" });
    if (version.part === undefined) adjustAvailableVersions(ctx, version.design, -1);
    ctx.emit(retired, { version: id });
  },
});

// D-1: claims prevent front-running. A designer publishes a salted digest of the content before registering
// it. An attacker who sees the registration in the mempool would first have to publish a claim too, and a
// claim cannot be used until it is one second old.

export interface ClaimedContent {
  readonly contentDigest: Digest;
  /** Secret until the content is registered. */
  readonly salt: Digest;
}

/** The digest that a designer submits with `design.claim`. */
export function claimDigest(chain: ChainHasher, designer: Id<"acct">, content: ClaimedContent): Digest {
  return chainDigest(chain, "claim", concatBytes(content.contentDigest, designer, content.salt));
}

export const claimLapses = timer({
  name: "design.claimLapses",
  number: 400,
  fields: { by: acct, claim: digestSchema },
  description: "Delete a claim that was not used in time (the `claimTerm` parameter).",
  events: [claimLapsed],
  run(ctx, { by, claim: digest }) {
    const key = { by, claim: digest };
    ctx.remove(claims, key);
    closeObject(ctx, by);
    ctx.emit(claimLapsed, key);
  },
  postpone: (ctx, { by, claim: digest }, delay) => postponeUntil(ctx, claims, { by, claim: digest }, delay),
});

export const claim = operation({
  name: "design.claim",
  number: 400,
  fields: { claim: digestSchema },
  who: "A designer",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { none: "It publishes only a salted digest, and has no fee" },
  description:
    "Publish a salted digest of content before registering it, so that nobody can copy the registration and submit it first. The claim cannot be submitted twice. The `claimTerm` parameter sets how long it is valid.",
  events: [claimed],
  run(ctx, { claim: digest }) {
    const by = ctx.acting;
    requireRole(ctx, by, "designer");
    const key = { by, claim: digest };
    check(ctx.get(claims, key) === undefined, "DUPLICATE");
    openObject(ctx, by);
    const until = fromNow(ctx, "claimTerm");
    ctx.put(claims, key, { at: ctx.now, until });
    ctx.setTimer(claimLapses, until, key);
    ctx.emit(claimed, { ...key, until });
  },
});

/** Uses up the acting participant's claim and assigns the content to the version. Returns the claim time. */
function consumeClaim(ctx: Context, version: Id<"vers">, content: ClaimedContent): Nanos {
  const by = ctx.acting;
  const key = { by, claim: claimDigest(ctx.chain, by, content) };
  const { at, until } = ctx.require(claims, key);
  check(ctx.now <= until, "DEADLINE_PASSED");
  check(ctx.now > addNanos(at, CLAIM_AGE_MIN), "CLAIM_TOO_RECENT");
  check(isContentAvailable(ctx, content.contentDigest), "DUPLICATE");
  ctx.put(contentDigests, content.contentDigest, version);
  ctx.remove(claims, key);
  ctx.cancelTimer(claimLapses, until, key);
  closeObject(ctx, by);
  return at;
}

/** Content can be registered again only by the winner of a contest over its version. */
function isContentAvailable(ctx: Context, contentDigest: Digest): boolean {
  const existing = ctx.get(contentDigests, contentDigest);
  if (existing === undefined) return true;
  const { wrongful, authors } = ctx.require(designVersions, existing);
  return wrongful && authors.every((it) => equalBytes(it.payee, ctx.acting));
}

// Lookups, permission checks and counters shared by the operations on designs and versions.

export const offerExpires = timer({
  name: "design.offerExpires",
  number: 401,
  fields: { design: designId },
  description: "Remove a design's transfer offer when it expires. The owner keeps the design.",
  events: [offerLapsed],
  run(ctx, { design: id }) {
    expireOffer(ctx, id);
  },
});

function expireOffer(ctx: Context, id: Id<"dsgn">): void {
  ctx.remove(designOffers, id);
  ctx.emit(offerLapsed, { design: id });
}

/**
 * Returns the design, first removing any expired offer whose timer is late (L-11). Can emit `offerLapsed`.
 */
export function requireDesign(ctx: Context, id: Id<"dsgn">): Design {
  const offer = ctx.get(designOffers, id);
  if (offer !== undefined && ctx.now > offer.until) {
    ctx.cancelTimer(offerExpires, offer.until, { design: id });
    expireOffer(ctx, id);
  }
  return ctx.require(designs, id);
}

/** Requires ownership and no pending offer: an offered design must stay as the receiver saw it. */
export function requireOwnDesign(ctx: Context, id: Id<"dsgn">): Design {
  const design = requireDesign(ctx, id);
  requireActing(ctx, design.owner);
  requireNotOffered(ctx, id);
  return design;
}

export function requireNotOffered(ctx: Context, id: Id<"dsgn">): void {
  const offer = ctx.get(designOffers, id);
  check(offer === undefined || ctx.now > offer.until, "WRONG_STATUS", { reason: "the design is on offer" });
}

/** PT-2: a part has no authorship or price, and its number belongs to its owner. */
export function requireNotPart({ part }: Version): void {
  check(part === undefined, "WRONG_STATUS", { reason: "this is a part, not a design" });
}

function requireOwnVersion(ctx: Context, id: Id<"vers">): Version {
  const version = ctx.require(designVersions, id);
  requireOwnDesign(ctx, version.design);
  check(version.status === "LIVE", "WRONG_STATUS", { expected: "LIVE" });
  return version;
}

/**
 * D-13: lets the others in an order or RFQ find a private version and read a bill. The id on a label is enough to
 * place an order, so only a party can share a private version.
 */
export function shareVersion(
  ctx: Context,
  { version, buyer, ...terms }: Pick<Terms, "version" | "buyer" | "inspector" | "arbiter">,
  makers: readonly Id<"acct">[] | "all",
): void {
  const record = ctx.require(designVersions, version);
  if (record.status === "UNLISTED") return;
  const isShared = isListed(record)
    ? ctx.get(bills, version)?.lines.some((it) => versionsOfLine(it).length > 0)
    : isVersionParty({ id: buyer, state: ctx, now: ctx.now }, version);
  if (isShared !== true) return;
  const others = [buyer, terms.inspector, terms.arbiter].filter((it) => it !== undefined);
  for (const reader of [...others, ...(makers === "all" ? [undefined] : makers)]) {
    ctx.put(versionReaders, { version, reader }, true);
  }
}

/** Counts available versions. A design that has any counts towards its owner's limit of open objects. */
export function adjustAvailableVersions(ctx: Context, id: Id<"dsgn">, change: 1 | -1): void {
  const design = ctx.require(designs, id);
  const current = design.current + change;
  ctx.put(designs, id, { ...design, current });
  if (current === 0) closeObject(ctx, design.owner);
  else if (design.current === 0) openObject(ctx, design.owner);
}

/** Whether the version can be ordered and made. A contest does not change the answer. */
export function isAvailable(state: StateView, id: Id<"vers">, { status }: Version): boolean {
  if (status === "CONTESTED") return state.get(contests, id)?.wasLive === true;
  return status === "LIVE";
}

export function requireAvailableVersion(ctx: Context, id: Id<"vers">): Version {
  const version = ctx.require(designVersions, id);
  check(version.status !== "UNLISTED", "WRONG_STATUS", { reason: "this is an unlisted part" });
  check(isAvailable(ctx, id, version), "WRONG_STATUS", { reason: "the part or design is retired" });
  return version;
}
