/**
 * Licences (D-10): the right to make a number of units of a version (the quota), and to request the key
 * to its files (F-6). A licence starts ACTIVE and ends REVOKED or EXPIRED. Units
 * already reserved can be made after it ends.
 */

import { boolean, equalBytes, type Id, idSchema, Nanos, optional } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  closeObject,
  countSchema,
  event,
  type Module,
  machines,
  openObject,
  operation,
  readersOf,
  requireActing,
  requireNotClosed,
  requireRole,
  requireWithin,
  timer,
} from "@touchmark/engine";
import {
  designs,
  designVersions,
  isUnlisted,
  type Version,
  versionId,
  versionReaders,
} from "../../../records/designs.ts";
import { kits } from "../../../records/kits.ts";
import { type Licence, licenceId, licenceSubject, licences } from "../../../records/licences.ts";
import { orders } from "../../../records/orders.ts";
import { licensorOf } from "../../../shared/licensing/quota.ts";
import { fixUnit } from "../part-units.ts";
import { requireAvailableVersion, requireNotOffered } from "../versions.ts";

/** `taken` is true if the grantee issued the licence itself with `licence.take`. */
export const granted = event(
  "licence.granted",
  450,
  {
    licence: licenceId,
    subject: licenceSubject,
    grantor: acct,
    grantee: acct,
    taken: boolean,
    quota: countSchema,
    until: Nanos.schema,
  },
  readersOf(licences, "licence"),
);
/** `by` is absent if the licence expired. */
export const licenceEnded = event(
  "licence.ended",
  452,
  { licence: licenceId, by: optional(acct) },
  readersOf(licences, "licence"),
);

const licenceExpires = timer({
  name: "licence.expires",
  number: 450,
  fields: { licence: licenceId },
  description: "Expire an active licence. Units that are already reserved can still be made.",
  events: [licenceEnded],
  run(ctx, { licence: id }) {
    endLicence(ctx, id, ctx.require(licences, id), undefined);
  },
});

function endLicence(ctx: Context, id: Id<"licn">, licence: Licence, by: Id<"acct"> | undefined): void {
  const revoked = by && { by, at: ctx.now };
  ctx.put(licences, id, { ...licence, revoked, status: revoked ? "REVOKED" : "EXPIRED" });
  closeObject(ctx, creatorOf(licence));
  ctx.emit(licenceEnded, { licence: id, by });
}

export function revokeLicence(ctx: Context, id: Id<"licn">, licence: Licence, by: Id<"acct">): void {
  ctx.cancelTimer(licenceExpires, licence.until, { licence: id });
  endLicence(ctx, id, licence, by);
}

/** A licence counts towards its creator's limit of open objects, so nobody can use up another's limit. */
function creatorOf({ taken, grantor, grantee }: Licence): Id<"acct"> {
  return taken ? grantee : grantor;
}

type NewLicence = Omit<Licence, "used" | "reserved" | "grantedAt" | "status">;

export function addLicence(ctx: Context, licence: NewLicence): Id<"licn"> {
  const { subject, grantor, grantee, taken, quota, until } = licence;
  requireWithin(ctx, until, "deadlineMax");

  const record: Licence = { ...licence, used: 0, reserved: 0, grantedAt: ctx.now, status: "ACTIVE" };
  openObject(ctx, creatorOf(record));
  const id = ctx.newId("licn");
  ctx.setTimer(licenceExpires, until, { licence: id });
  ctx.put(licences, id, record);
  fixUnit(ctx, licence.version);

  // D-13: a taken licence is for a listed version, which every maker can read.
  if (!taken && !isUnlisted(ctx, licence.version)) {
    ctx.put(versionReaders, { version: licence.version, reader: grantee }, true);
  }

  ctx.emit(granted, { licence: id, subject, grantor, grantee, taken, quota, until });
  return id;
}

const grant = operation({
  name: "licence.grant",
  number: 450,
  fields: {
    subject: licenceSubject,
    grantee: acct,
    machine: optional(idSchema("mach")),
    order: optional(idSchema("ordr")),
    quota: countSchema,
    /** Allowances for scrap and for test units. Neither counts against the quota. */
    scrap: countSchema,
    tests: countSchema,
    until: Nanos.schema,
  },
  who: "The design's owner, or the kit's author",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { approver: "It gives another company the right to make a design" },
  description:
    "Grant a licence to make `quota` units of a version, optionally for one machine or order. It expires at `until`. A licence for a kit only gives access to the kit's files.",
  codes: ["QUANTITY_ZERO", "LICENCE_MISMATCH"],
  events: [granted],
  objects: (fields) => [fields.subject.id],
  run(ctx, { subject, grantee, machine, order, quota, scrap, tests, until }) {
    const grantor = ctx.acting;
    check(equalBytes(licensorOf(ctx, { subject }), grantor), "NOT_YOURS");
    requireNotClosed(ctx, grantee);
    if (machine !== undefined) ctx.require(machines, machine);
    if (order !== undefined) ctx.require(orders, order);

    const counts = { quota, scrapLeft: scrap, testLeft: tests };
    const hasUnits = quota > 0 || tests > 0;
    const version = subject.kind === "kit" ? requireLiveKitVersion(ctx, subject.id) : subject.id;
    if (subject.kind === "kit") check(!hasUnits && scrap === 0, "LICENCE_MISMATCH");
    else check(hasUnits, "QUANTITY_ZERO");
    const { design } = requireLicensable(ctx, version, order);
    if (subject.kind === "version") requireNotOffered(ctx, design);

    const restrictions = { machine, order, until };
    addLicence(ctx, { subject, version, grantor, grantee, taken: false, ...counts, ...restrictions });
  },
});

/** D-5: a retired version can still be licensed for an existing order, so that the maker can deliver. */
function requireLicensable(ctx: Context, id: Id<"vers">, order: Id<"ordr"> | undefined): Version {
  const isOrdered = order !== undefined && equalBytes(ctx.require(orders, order).terms.version, id);
  return isOrdered ? ctx.require(designVersions, id) : requireAvailableVersion(ctx, id);
}

function requireLiveKitVersion(ctx: Context, id: Id<"kit">): Id<"vers"> {
  const { status, version } = ctx.require(kits, id);
  check(status === "LIVE", "WRONG_STATUS", { expected: "LIVE" });
  return version;
}

const take = operation({
  name: "licence.take",
  number: 451,
  fields: { version: versionId, order: optional(idSchema("ordr")), quota: countSchema, until: Nanos.schema },
  who: "A maker",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { none: "Royalties count when a job or an order uses the licence" },
  description:
    "Issue yourself a licence to make units for stock or for an order that you accepted. The version's `policy` must be `licensed`. The licence also lets you request the design file.",
  codes: ["LICENCE_GRANT_REQUIRED", "LICENCE_MISMATCH", "QUANTITY_ZERO"],
  events: [granted],
  objects: ({ version, order }) => (order === undefined ? [version] : [version, order]),
  run(ctx, { version: id, order, quota, until }) {
    const grantee = ctx.acting;
    requireRole(ctx, grantee, "maker");
    const version = requireLicensable(ctx, id, order);
    check(version.policy === "licensed", "LICENCE_GRANT_REQUIRED");
    if (order !== undefined) requireOwnOrder(ctx, order, id);
    check(quota > 0, "QUANTITY_ZERO");
    const { owner: grantor } = ctx.require(designs, version.design);
    const subject = { kind: "version", id } as const;
    const restrictions = { machine: undefined, order, until };
    // Scrap and test units pay no royalties, so only the owner can grant them.
    const counts = { quota, scrapLeft: 0, testLeft: 0 };
    addLicence(ctx, { subject, version: id, grantor, grantee, taken: true, ...counts, ...restrictions });
  },
});

function requireOwnOrder(ctx: Context, id: Id<"ordr">, version: Id<"vers">): void {
  const { terms, status } = ctx.require(orders, id);
  requireActing(ctx, terms.maker);
  check(equalBytes(terms.version, version), "LICENCE_MISMATCH");
  check(status === "ACCEPTED" || status === "MAKING", "WRONG_STATUS", { expected: "ACCEPTED or MAKING" });
}

const revoke = operation({
  name: "licence.revoke",
  number: 453,
  fields: { licence: licenceId },
  who: "The design's owner, the kit's author or the grantee",
  rights: { staff: ["integration"], session: "scoped", essential: true },
  staffCost: { approver: "It ends a right to make a design, and the royalties from it" },
  isRevocation: true,
  description:
    "End an active licence. Units that are already reserved can still be made. A design's new owner stops those too, and can do so after the licence has ended.",
  events: [licenceEnded],
  objects: (fields) => [fields.licence],
  run(ctx, { licence: id }) {
    const licence = ctx.require(licences, id);
    const licensor = licensorOf(ctx, licence);
    requireActing(ctx, licensor, licence.grantee);
    const isNewOwner = equalBytes(licensor, ctx.acting) && !equalBytes(licensor, licence.grantor);
    // even if nothing is reserved now, a bid can reserve units after the licence has ended.
    const stops = isNewOwner && licence.stoppedBy === undefined;
    check(licence.status === "ACTIVE" || stops, "WRONG_STATUS", { expected: "ACTIVE" });
    if (licence.status === "ACTIVE") revokeLicence(ctx, id, licence, ctx.acting);
    if (!stops) return;
    const revoked = { by: licensor, at: ctx.now };
    ctx.put(licences, id, { ...ctx.require(licences, id), stoppedBy: licensor, revoked });
  },
});

export const licencesModule = {
  name: "licences",
  operations: {
    "licence.grant": grant,
    "licence.take": take,
    "licence.revoke": revoke,
  },
  timers: [licenceExpires],
} as const satisfies Module;
