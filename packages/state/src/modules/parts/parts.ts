/**
 * Parts: versions that have a part number instead of a file. See docs/spec/manufacturing/modules/parts.md.
 */
import {
  Amount,
  boolean,
  digestSchema,
  encode,
  equalBytes,
  type Id,
  list,
  trailing,
  tuple,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  acct,
  BPS,
  type Context,
  changeUsage,
  check,
  currencies,
  currencyCode,
  event,
  hasRole,
  named,
  operation,
  PART_OWNER_ROLES,
  requireActing,
  requireNotClosed,
  requireVerified,
} from "@touchmark/engine";
import { billLines, bills, fixedBills } from "../../records/bills.ts";
import { unitName } from "../../records/certification.ts";
import {
  designs,
  designVersions,
  ownerOfVersion,
  PART_SOURCES_MAX,
  PARTS_PER_OPERATION_MAX,
  type Part,
  type PartSource,
  partMappings,
  partName,
  partNumbers,
  partSchema,
  partShares,
  partSource,
  partSources,
  unitOfVersion,
  versionId,
} from "../../records/designs.ts";
import { approveMapping } from "../../shared/bills/approved-bills.ts";
import { authorOf, correctionFields } from "../../shared/stock/corrections.ts";
import { BILL_CODES, storeBill } from "../designs/bills.ts";
import { fixUnit } from "../designs/part-units.ts";
import { BLANK_VERSION } from "../designs/versions.ts";

const ownedPart = { version: versionId, owner: acct } as const;
const registered = event("part.registered", 3100, ownedPart, named("owner"));
const shared = event(
  "part.shared",
  3101,
  { ...ownedPart, with: acct, mayMake: boolean },
  named("owner", "with"),
);
// The source is left out, so that the event appears in no history of the supplier's version.
const mapped = event("part.mapped", 3102, ownedPart, named("owner"));
const unmapped = event("part.unmapped", 3103, ownedPart, named("owner"));

export const registerParts = operation({
  name: "part.register",
  number: 3100,
  fields: { parts: list(partSchema, 1, PARTS_PER_OPERATION_MAX), currency: currencyCode },
  who: "A maker, supplier or designer",
  rights: { staff: ["buyer", "production", "integration"], session: "daily", essential: false },
  staffCost: { none: "A new part has no stock, and is not shared" },
  isImport: true,
  description:
    "Register up to 256 parts or revisions of parts. Each number and revision must be new for the sender. A part has no file and earns no royalty. `currency` applies to its warranty and remanufacturing fees.",
  codes: ["PART_EXISTS"],
  events: [registered],
  run(ctx, { parts, currency }) {
    const owner = requireVerified(ctx, ctx.acting);
    const mayOwnParts = PART_OWNER_ROLES.some((role) => hasRole(owner, role, ctx.now));
    check(mayOwnParts, "ROLE_MISSING", { role: "maker", participant: ctx.acting });
    ctx.require(currencies, currency);
    for (const part of parts) addPart(ctx, part, currency);
    // I-12: the owner is the author of each part.
    changeUsage(ctx, ctx.acting, "dependents", parts.length);
  },
});

/** PT-1: each revision has its own design record, so the label of one revision does not lead to another. */
function addPart(ctx: Context, part: Part, currency: string): void {
  const owner = ctx.acting;
  const { number, revision } = part;
  check(ctx.get(partNumbers, { owner, number, revision }) === undefined, "PART_EXISTS", { number, revision });

  const version = ctx.newId("vers");
  const design = ctx.newId("dsgn");
  const latest = ctx.get(partNumbers, { owner, number, revision: undefined });
  ctx.put(designs, design, { owner, head: version, seq: 1, current: 0, status: "PART" });
  ctx.put(designVersions, version, {
    ...BLANK_VERSION,
    design,
    part,
    earlierRevisions: latest && (ctx.require(designVersions, latest).earlierRevisions ?? 0) + 1,
    currency,
    contentDigest: ZERO_DIGEST,
    claimedAt: ctx.now,
    mediaType: "none",
    termsCode: "part",
    authors: [{ payee: owner, bps: BPS }],
    table: [{ version, amount: Amount.of(0) }],
    status: "LIVE",
    isUnused: true,
  });

  ctx.put(partNumbers, { owner, number, revision }, version);
  ctx.put(partNumbers, { owner, number, revision: undefined }, version);
  ctx.emit(registered, { version, owner });
}

function requireOwnedPart(ctx: Context, id: Id<"vers">): Part {
  const { part } = ctx.require(designVersions, id);
  requireActing(ctx, ownerOfVersion(ctx, id));
  check(part !== undefined, "WRONG_STATUS", { reason: "this is a design, not a part" });
  return part;
}

export const shareParts = operation({
  name: "part.share",
  number: 3101,
  fields: { versions: list(versionId, 1, PARTS_PER_OPERATION_MAX), with: acct, mayMake: boolean },
  who: "The owner of the parts",
  rights: {
    staff: ["integration"],
    withApproval: ["buyer", "production"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "A transfer without a quantity" },
  isDisposal: true,
  description:
    "Let another company find parts by their numbers. With `mayMake`, it can also read their bills, make them and import stock of them. Share again without `mayMake` to withdraw that consent.",
  codes: ["SAME_PARTY"],
  events: [shared],
  objects: (fields) => fields.versions,
  run(ctx, { versions, with: company, mayMake }) {
    for (const version of versions) requireOwnedPart(ctx, version);
    check(!equalBytes(company, ctx.acting), "SAME_PARTY");
    requireNotClosed(ctx, company);
    for (const version of versions) {
      const key = { version, with: company };
      const before = ctx.get(partShares, key);
      const withdrawnAt = before?.mayMake === true && !mayMake ? ctx.now : before?.withdrawnAt;
      fixUnit(ctx, version);
      ctx.put(partShares, key, { mayMake, withdrawnAt });
      ctx.emit(shared, { version, owner: ctx.acting, with: company, mayMake });
    }
  },
});

const mappingFields = { version: versionId, source: partSource } as const;

function isSameSource(a: PartSource, b: PartSource): boolean {
  return equalBytes(encode(partSource, a), encode(partSource, b));
}

export const mapParts = operation({
  name: "part.map",
  number: 3102,
  fields: { mappings: list(tuple(mappingFields), 1, PARTS_PER_OPERATION_MAX) },
  who: "The owner of the parts",
  rights: { staff: ["buyer", "production", "integration"], session: "daily", essential: false },
  staffCost: { none: "A mapping by limited staff extends no approved bill" },
  isImport: true,
  description:
    "Record where parts are bought: as another company's part with the same unit, or under an outside supplier's number. Lots of that version then count as the part in the sender's bills. Repeating a mapping changes nothing.",
  codes: ["SAME_PARTY", "LIST_FULL", "PART_UNIT_MISMATCH", "ALREADY_MAPPED"],
  events: [mapped],
  objects: (fields) => fields.mappings.map((it) => it.version),
  run(ctx, { mappings }) {
    for (const { version, source } of mappings) addSource(ctx, version, source);
  },
});

/** PT-4: a supplier's version stands for at most one of the owner's parts. */
function addSource(ctx: Context, version: Id<"vers">, source: PartSource): void {
  const owner = ctx.acting;
  const { unit } = requireOwnedPart(ctx, version);
  const sources = ctx.get(partSources, version) ?? [];
  if (sources.some((it) => isSameSource(it, source))) return;
  check(sources.length < PART_SOURCES_MAX, "LIST_FULL");

  if (source.kind === "version") {
    const supplied = ctx.require(designVersions, source.version);
    check(!equalBytes(ctx.require(designs, supplied.design).owner, owner), "SAME_PARTY");
    check(unitOfVersion(supplied) === unit, "PART_UNIT_MISMATCH", { expected: unit });
    const key = { owner, version: source.version };
    check(ctx.get(partMappings, key) === undefined, "ALREADY_MAPPED");
    ctx.put(partMappings, key, version);
    approveMapping(ctx, version, source.version);
    fixUnit(ctx, source.version);
  }

  fixUnit(ctx, version);
  ctx.put(partSources, version, [...sources, source]);
  ctx.emit(mapped, { version, owner });
}

export const unmapPart = operation({
  name: "part.unmap",
  number: 3103,
  fields: mappingFields,
  who: "The part's owner",
  rights: { staff: ["buyer", "production", "integration"], session: "daily", essential: false },
  staffCost: { none: "It only narrows what a bill accepts" },
  description: "Remove one of a part's sources.",
  events: [unmapped],
  objects: (fields) => [fields.version],
  run(ctx, { version, source }) {
    const owner = ctx.acting;
    requireOwnedPart(ctx, version);
    const sources = ctx.get(partSources, version) ?? [];
    const rest = sources.filter((it) => !isSameSource(it, source));
    check(rest.length < sources.length, "WRONG_STATUS", { reason: "the part is not mapped to this source" });
    if (rest.length === 0) ctx.remove(partSources, version);
    else ctx.put(partSources, version, rest);
    if (source.kind === "version") ctx.remove(partMappings, { owner, version: source.version });
    ctx.emit(unmapped, { version, owner });
  },
});

const billSet = event("part.billSet", 3120, ownedPart, named("owner"));

export const setBill = operation({
  name: "part.setBill",
  number: 3120,
  fields: { version: versionId, lines: billLines },
  who: "The part's owner",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "Setting a bill again needs an approver, and is consumption" },
  isImport: true,
  description:
    "Replace a part's bill of materials with up to 256 lines. This is possible until the part's first job, escrow order, offer or RFQ. Staff need an approval, except for a first bill. Setting that bill again approves it, at any time.",
  codes: [...BILL_CODES, "BILL_FIXED"],
  events: [billSet],
  objects: (fields) => [fields.version],
  run(ctx, { version, lines }) {
    requireOwnedPart(ctx, version);
    const before = ctx.get(bills, version);
    if (before?.isUnapproved && equalBytes(encode(billLines, before.lines), encode(billLines, lines))) {
      ctx.put(bills, version, { ...before, isUnapproved: undefined, setAt: ctx.now });
    } else {
      check(ctx.get(fixedBills, version) === undefined, "BILL_FIXED");
      storeBill(ctx, version, lines);
    }
    // I-33: only the bill limits the material that leaves in each piece.
    if (before !== undefined) {
      ctx.countTrade();
      ctx.reportGoods({ kind: "effect", effect: "consumption" });
    }
    ctx.emit(billSet, { version, owner: ctx.acting });
  },
});

const corrected = event(
  "part.corrected",
  3520,
  { ...ownedPart, ...correctionFields, name: partName, unit: unitName },
  named("owner"),
);

export const correctPart = operation({
  name: "part.correct",
  number: 3520,
  fields: {
    version: versionId,
    reason: correctionFields.reason,
    name: partName,
    unit: unitName,
    hiddenName: trailing(digestSchema),
  },
  who: "The part's owner",
  rights: { staff: ["buyer", "production", "integration"], session: "daily", essential: false },
  staffCost: { none: "It changes a name, or the unit of an unused part" },
  description:
    "Replace a part's name and unit. Passports also keep the name at production. The unit can change only until the part is used, shared or mapped.",
  events: [corrected],
  objects: (fields) => [fields.version],
  run(ctx, { version, reason, name, unit, hiddenName }) {
    const part = requireOwnedPart(ctx, version);
    const record = ctx.require(designVersions, version);
    const isUnused = record.isUnused === true;
    check(isUnused || unit === part.unit, "WRONG_STATUS", {
      reason: "the part was used, shared or mapped, so its unit is fixed",
    });
    // CO-18: no goods have the name of an unused part.
    const originalName = isUnused ? undefined : (record.originalName ?? part.name);
    ctx.put(designVersions, version, { ...record, part: { ...part, name, unit, hiddenName }, originalName });
    ctx.emit(corrected, { version, owner: ctx.acting, by: authorOf(ctx), reason, name, unit });
  },
});
