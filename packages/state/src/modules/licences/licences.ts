/**
 * Licences (D-10): how many units of a version somebody may make, and the key to its content, wrapped so that only the
 * grantee or its machine can read it.
 *
 *   grant, take → ACTIVE → revoke → REVOKED* · ⏱until → EXPIRED*
 *
 * An end stops new reservations only: what was reserved is still made (quota.ts).
 */
import { addNanos, binary, equalBytes, type Id, idSchema, integer, Nanos, optional } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { designs, designVersions, type Version, versionId } from "../designs/records.ts";
import { needWorkable } from "../designs/versions.ts";
import { closeObject, needRole, openObject } from "../identity/guards.ts";
import { acct, machines, participants } from "../identity/records.ts";
import { kits } from "../kits/records.ts";
import { orders } from "../orders/records.ts";
import { ended, granted, keyDelivered } from "./events.ts";
import { type Licence, licenceId, licenceSubject, licences, WRAPPED_KEY_BYTES_MAX } from "./records.ts";

const count = integer(0, Number.MAX_SAFE_INTEGER);
const wrappedKey = binary(1, WRAPPED_KEY_BYTES_MAX);

export const licenceExpires = timer({
  name: "licence.expires",
  number: 450,
  fields: { licence: licenceId },
  guard: "ACTIVE → EXPIRED",
  codes: [],
  events: [ended],
  run(ctx, { licence: id }) {
    end(ctx, id, ctx.need(licences, id), undefined);
  },
});

function end(ctx: Context, id: Id<"licn">, licence: Licence, by: Id<"acct"> | undefined): void {
  ctx.put(licences, id, { ...licence, status: by === undefined ? "EXPIRED" : "REVOKED" });
  closeObject(ctx, openerOf(licence));
  ctx.emit(ended, { licence: id, by });
}

/** Whoever made it has it open: nobody fills up another's account. */
function openerOf({ taken, grantor, grantee }: Licence): Id<"acct"> {
  return taken ? grantee : grantor;
}

/** Whose it is to license, now: the design may have been sold since. */
function licensorOf(ctx: Context, { subject }: Pick<Licence, "subject">): Id<"acct"> {
  if (subject.kind === "kit") return ctx.need(kits, subject.id).author;
  return ctx.need(designs, ctx.need(designVersions, subject.id).design).owner;
}

type NewLicence = Omit<Licence, "used" | "reserved" | "status">;

function addLicence(ctx: Context, licence: NewLicence): void {
  const { subject, grantor, grantee, taken, quota, until } = licence;
  check(until <= addNanos(ctx.now, ctx.parameter("deadlineMax")), "DEADLINE_OUT_OF_BOUNDS");
  const record: Licence = { ...licence, used: 0, reserved: 0, status: "ACTIVE" };
  openObject(ctx, openerOf(record));
  const id = ctx.newId("licn");
  ctx.setTimer(licenceExpires, until, { licence: id });
  ctx.put(licences, id, record);
  ctx.emit(granted, { licence: id, subject, grantor, grantee, taken, quota, until });
}

export const grant = operation({
  name: "licence.grant",
  number: 450,
  fields: {
    subject: licenceSubject,
    grantee: acct,
    machine: optional(idSchema("mach")),
    order: optional(idSchema("ordr")),
    quota: count,
    /** Scrap that costs no quota, and units of test jobs. */
    scrap: count,
    tests: count,
    wrappedKey: optional(wrappedKey),
    until: Nanos.schema,
  },
  who: "the design's owner, or the kit's author",
  guard:
    "the version LIVE or CONTESTED, or what the order is of, or the kit LIVE; the grantee not CLOSED; machine and order are there; of a version at least one unit, of a kit none: it gives the key to its settings; now < until ≤ now + deadlineMax → ACTIVE; ⏱until",
  codes: ["QUANTITY_ZERO", "LICENCE_DIFFERS"],
  events: [granted],
  objects: (fields) => [fields.subject.id],
  since: 1,
  run(ctx, { subject, grantee, machine, order, quota, scrap, tests, wrappedKey: key, until }) {
    const grantor = ctx.acting;
    check(equalBytes(licensorOf(ctx, { subject }), grantor), "NOT_YOURS");
    check(ctx.need(participants, grantee).status !== "CLOSED", "CLOSED");
    if (machine !== undefined) ctx.need(machines, machine);
    if (order !== undefined) ctx.need(orders, order);
    const counts = { quota, scrapLeft: scrap, testLeft: tests };
    const units = quota > 0 || tests > 0;
    const version = subject.kind === "kit" ? needKitsVersion(ctx, subject.id) : subject.id;
    if (subject.kind === "kit") check(!units && scrap === 0, "LICENCE_DIFFERS");
    else check(units, "QUANTITY_ZERO");
    needMakeable(ctx, version, order);
    const bound = { machine, order, wrappedKey: key, until };
    addLicence(ctx, { subject, version, grantor, grantee, taken: false, ...counts, ...bound });
  },
});

/** D-5: what was ordered is still made, whatever has become of the version: else its owner could take makers' bonds. */
function needMakeable(ctx: Context, id: Id<"vers">, order: Id<"ordr"> | undefined): Version {
  const isOrdered = order !== undefined && equalBytes(ctx.need(orders, order).terms.version, id);
  return isOrdered ? ctx.need(designVersions, id) : needWorkable(ctx, id);
}

function needKitsVersion(ctx: Context, id: Id<"kit">): Id<"vers"> {
  const { status, version } = ctx.need(kits, id);
  check(status === "LIVE", "WRONG_STATUS");
  return version;
}

export const take = operation({
  name: "licence.take",
  number: 451,
  fields: { version: versionId, order: optional(idSchema("ordr")), quota: count, until: Nanos.schema },
  who: "maker",
  guard:
    "role maker; policy licensed; for an own order that is ACCEPTED or MAKING, or for stock, and then LIVE or CONTESTED; quota > 0; now < until ≤ now + deadlineMax → ACTIVE, without a key yet; ⏱until",
  codes: ["GRANTED_ONLY", "LICENCE_DIFFERS", "QUANTITY_ZERO"],
  events: [granted],
  objects: ({ version, order }) => (order === undefined ? [version] : [version, order]),
  since: 1,
  run(ctx, { version: id, order, quota, until }) {
    const grantee = ctx.acting;
    needRole(ctx, grantee, "maker");
    const version = needMakeable(ctx, id, order);
    check(version.policy === "licensed", "GRANTED_ONLY");
    if (order !== undefined) needOwnOrder(ctx, order, id);
    check(quota > 0, "QUANTITY_ZERO");
    const { owner: grantor } = ctx.need(designs, version.design);
    const subject = { kind: "version", id } as const;
    const bound = { machine: undefined, order, wrappedKey: undefined, until };
    // Scrap and tests pay nothing to the authors: these only the owner gives away.
    const counts = { quota, scrapLeft: 0, testLeft: 0 };
    addLicence(ctx, { subject, version: id, grantor, grantee, taken: true, ...counts, ...bound });
  },
});

function needOwnOrder(ctx: Context, id: Id<"ordr">, version: Id<"vers">): void {
  const { terms, status } = ctx.need(orders, id);
  check(equalBytes(terms.maker, ctx.acting), "NOT_YOURS");
  check(equalBytes(terms.version, version), "LICENCE_DIFFERS");
  check(status === "ACCEPTED" || status === "MAKING", "WRONG_STATUS");
}

function needActive(ctx: Context, id: Id<"licn">): Licence {
  const licence = ctx.need(licences, id);
  check(licence.status === "ACTIVE", "WRONG_STATUS");
  return licence;
}

export const deliver = operation({
  name: "licence.deliver",
  number: 452,
  fields: { licence: licenceId, wrappedKey },
  who: "the design's owner, or the kit's author",
  guard: "ACTIVE, now ≤ until → the key to the content is there, wrapped to the grantee or its machine",
  codes: [],
  events: [keyDelivered],
  objects: (fields) => [fields.licence],
  since: 1,
  run(ctx, { licence: id, wrappedKey: key }) {
    const licence = needActive(ctx, id);
    check(equalBytes(licensorOf(ctx, licence), ctx.acting), "NOT_YOURS");
    check(ctx.now <= licence.until, "DEADLINE_PASSED");
    ctx.put(licences, id, { ...licence, wrappedKey: key });
    ctx.emit(keyDelivered, { licence: id, grantee: licence.grantee });
  },
});

export const revoke = operation({
  name: "licence.revoke",
  number: 453,
  fields: { licence: licenceId },
  who: "the design's owner, or the kit's author; the grantee gives it back",
  guard: "ACTIVE → REVOKED: nothing more is reserved; what is reserved is still made",
  codes: [],
  events: [ended],
  objects: (fields) => [fields.licence],
  since: 1,
  run(ctx, { licence: id }) {
    const licence = needActive(ctx, id);
    const by = ctx.acting;
    const isTheirs = equalBytes(licensorOf(ctx, licence), by) || equalBytes(licence.grantee, by);
    check(isTheirs, "NOT_YOURS");
    ctx.cancelTimer(licenceExpires, licence.until, { licence: id });
    end(ctx, id, licence, by);
  },
});
