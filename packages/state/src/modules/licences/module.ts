/**
 * Licences (D-10): the right to make a number of units of a version, and the content key wrapped for the
 * grantee or its machine. Ending a licence stops new reservations only. Reserved units can still be made (see
 * quota.ts).
 *
 *   grant or take → ACTIVE → revoke → REVOKED, or timer → EXPIRED
 */

import { binary, boolean, equalBytes, type Id, idSchema, Nanos, optional } from "@touchmark/core";
import { type Context, event, fromNow, type Module, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { designs, designVersions, type Version, versionId } from "../../records/designs.ts";
import { countSchema } from "../../records/fields.ts";
import { acct, machines } from "../../records/identity.ts";
import { kits } from "../../records/kits.ts";
import {
  type Licence,
  licenceId,
  licenceSubject,
  licences,
  WRAPPED_KEY_BYTES_MAX,
} from "../../records/licences.ts";
import { orders } from "../../records/orders.ts";
import { requireAvailableVersion } from "../designs/versions.ts";
import { closeObject, openObject, requireActing, requireNotClosed, requireRole } from "../identity/guards.ts";

/** `taken` is true if the grantee issued the licence itself with `licence.take`. */
const granted = event("licence.granted", 450, {
  licence: licenceId,
  subject: licenceSubject,
  grantor: acct,
  grantee: acct,
  taken: boolean,
  quota: countSchema,
  until: Nanos.schema,
});
const keyDelivered = event("licence.keyDelivered", 451, { licence: licenceId, grantee: acct });
/** `by` is absent if the licence expired. */
const ended = event("licence.ended", 452, { licence: licenceId, by: optional(acct) });

const wrappedKey = binary(1, WRAPPED_KEY_BYTES_MAX);

const licenceExpires = timer({
  name: "licence.expires",
  number: 450,
  fields: { licence: licenceId },
  guard: "Expire an active licence. Units that are already reserved can still be made.",
  events: [ended],
  run(ctx, { licence: id }) {
    endLicence(ctx, id, ctx.require(licences, id), undefined);
  },
});

function endLicence(ctx: Context, id: Id<"licn">, licence: Licence, by: Id<"acct"> | undefined): void {
  ctx.put(licences, id, { ...licence, status: by === undefined ? "EXPIRED" : "REVOKED" });
  closeObject(ctx, creatorOf(licence));
  ctx.emit(ended, { licence: id, by });
}

/** A licence is an open object of its creator, so that nobody can exhaust another account's limit. */
function creatorOf({ taken, grantor, grantee }: Licence): Id<"acct"> {
  return taken ? grantee : grantor;
}

/** The current licensor. It differs from the grantor if the design has been sold. */
function licensorOf(ctx: Context, { subject }: Pick<Licence, "subject">): Id<"acct"> {
  if (subject.kind === "kit") return ctx.require(kits, subject.id).author;
  return ctx.require(designs, ctx.require(designVersions, subject.id).design).owner;
}

type NewLicence = Omit<Licence, "used" | "reserved" | "status">;

function addLicence(ctx: Context, licence: NewLicence): void {
  const { subject, grantor, grantee, taken, quota, until } = licence;
  check(until <= fromNow(ctx, "deadlineMax"), "DEADLINE_OUT_OF_BOUNDS");
  const record: Licence = { ...licence, used: 0, reserved: 0, status: "ACTIVE" };
  openObject(ctx, creatorOf(record));
  const id = ctx.newId("licn");
  ctx.setTimer(licenceExpires, until, { licence: id });
  ctx.put(licences, id, record);
  ctx.emit(granted, { licence: id, subject, grantor, grantee, taken, quota, until });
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
    wrappedKey: optional(wrappedKey),
    until: Nanos.schema,
  },
  who: "The design's owner, or the kit's author",
  guard:
    "Grant a licence to make a number of units of a version until a deadline, optionally for one machine or order. A kit licence carries only the key to the settings.",
  codes: ["QUANTITY_ZERO", "LICENCE_MISMATCH"],
  events: [granted],
  objects: (fields) => [fields.subject.id],
  since: 1,
  run(ctx, { subject, grantee, machine, order, quota, scrap, tests, wrappedKey: key, until }) {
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
    requireLicensable(ctx, version, order);
    const restrictions = { machine, order, wrappedKey: key, until };
    addLicence(ctx, { subject, version, grantor, grantee, taken: false, ...counts, ...restrictions });
  },
});

/** D-5: retiring an ordered version does not stop its licensing, or the owner could force a default. */
function requireLicensable(ctx: Context, id: Id<"vers">, order: Id<"ordr"> | undefined): Version {
  const isOrdered = order !== undefined && equalBytes(ctx.require(orders, order).terms.version, id);
  return isOrdered ? ctx.require(designVersions, id) : requireAvailableVersion(ctx, id);
}

function requireLiveKitVersion(ctx: Context, id: Id<"kit">): Id<"vers"> {
  const { status, version } = ctx.require(kits, id);
  check(status === "LIVE", "WRONG_STATUS");
  return version;
}

const take = operation({
  name: "licence.take",
  number: 451,
  fields: { version: versionId, order: optional(idSchema("ordr")), quota: countSchema, until: Nanos.schema },
  who: "A maker",
  guard:
    "Take a licence for a version whose policy is licensed, for stock or for an accepted order. The design's owner delivers the key separately.",
  codes: ["LICENCE_GRANT_REQUIRED", "LICENCE_MISMATCH", "QUANTITY_ZERO"],
  events: [granted],
  objects: ({ version, order }) => (order === undefined ? [version] : [version, order]),
  since: 1,
  run(ctx, { version: id, order, quota, until }) {
    const grantee = ctx.acting;
    requireRole(ctx, grantee, "maker");
    const version = requireLicensable(ctx, id, order);
    check(version.policy === "licensed", "LICENCE_GRANT_REQUIRED");
    if (order !== undefined) requireOwnOrder(ctx, order, id);
    check(quota > 0, "QUANTITY_ZERO");
    const { owner: grantor } = ctx.require(designs, version.design);
    const subject = { kind: "version", id } as const;
    const restrictions = { machine: undefined, order, wrappedKey: undefined, until };
    // Scrap and test units pay no royalties, so only the owner can grant them.
    const counts = { quota, scrapLeft: 0, testLeft: 0 };
    addLicence(ctx, { subject, version: id, grantor, grantee, taken: true, ...counts, ...restrictions });
  },
});

function requireOwnOrder(ctx: Context, id: Id<"ordr">, version: Id<"vers">): void {
  const { terms, status } = ctx.require(orders, id);
  requireActing(ctx, terms.maker);
  check(equalBytes(terms.version, version), "LICENCE_MISMATCH");
  check(status === "ACCEPTED" || status === "MAKING", "WRONG_STATUS");
}

function requireActiveLicence(ctx: Context, id: Id<"licn">): Licence {
  const licence = ctx.require(licences, id);
  check(licence.status === "ACTIVE", "WRONG_STATUS");
  return licence;
}

const deliver = operation({
  name: "licence.deliver",
  number: 452,
  fields: { licence: licenceId, wrappedKey },
  who: "The design's owner, or the kit's author",
  guard: "Deliver the content key for an active licence, wrapped for the grantee or its machine.",
  events: [keyDelivered],
  objects: (fields) => [fields.licence],
  since: 1,
  run(ctx, { licence: id, wrappedKey: key }) {
    const licence = requireActiveLicence(ctx, id);
    requireActing(ctx, licensorOf(ctx, licence));
    check(ctx.now <= licence.until, "DEADLINE_PASSED");
    ctx.put(licences, id, { ...licence, wrappedKey: key });
    ctx.emit(keyDelivered, { licence: id, grantee: licence.grantee });
  },
});

const revoke = operation({
  name: "licence.revoke",
  number: 453,
  fields: { licence: licenceId },
  who: "The design's owner, the kit's author or the grantee",
  guard: "End an active licence. Units that are already reserved can still be made.",
  events: [ended],
  objects: (fields) => [fields.licence],
  since: 1,
  run(ctx, { licence: id }) {
    const licence = requireActiveLicence(ctx, id);
    requireActing(ctx, licensorOf(ctx, licence), licence.grantee);
    ctx.cancelTimer(licenceExpires, licence.until, { licence: id });
    endLicence(ctx, id, licence, ctx.acting);
  },
});

export const licencesModule = {
  name: "licences",
  operations: {
    "licence.grant": grant,
    "licence.take": take,
    "licence.deliver": deliver,
    "licence.revoke": revoke,
  },
  timers: [licenceExpires],
} as const satisfies Module;
