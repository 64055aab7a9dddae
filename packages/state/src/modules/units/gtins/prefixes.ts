/** The right to use a GTIN: company prefixes (GT-2, GT-3) and authorised manufacturers (GT-4). */
import { bytesToKey, equalBytes } from "@touchmark/core";
import {
  acct,
  addToCounter,
  type Context,
  check,
  event,
  hasRole,
  named,
  operation,
  participants,
  refuse,
  requireActing,
  requireDistinct,
  requireIndependent,
  requireNotClosed,
  requireRole,
  requireVerified,
} from "@touchmark/engine";
import {
  type CompanyPrefix,
  companyPrefixes,
  type GtinOrigin,
  gtinAuthorizations,
  gtinSchema,
  leadingPrefixes,
  longerPrefixes,
  predecessorsSchema,
  prefixesOfGtin,
  prefixSchema,
} from "../../../records/gtins.ts";

const confirmationFields = { prefix: prefixSchema, holder: acct, predecessors: predecessorsSchema } as const;
const prefixConfirmed = event(
  "gtin.prefixConfirmed",
  2100,
  { ...confirmationFields, registrar: acct },
  "public",
);
const prefixRevoked = event(
  "gtin.prefixRevoked",
  2101,
  { prefix: prefixSchema, holder: acct, registrar: acct },
  "public",
);

function shorterPrefixes(prefix: string): readonly string[] {
  return leadingPrefixes(prefix).slice(0, -1);
}

/** GT-3: one registrar cannot take a prefix from another's brand, until governance removes that registrar. */
function requireResponsibleRegistrar(ctx: Context, { registrar }: CompanyPrefix): void {
  const confirmer = ctx.require(participants, registrar);
  if (confirmer.status !== "CLOSED" && hasRole(confirmer, "registrar", ctx.now)) {
    requireActing(ctx, registrar);
  }
}

function reservePrefix(ctx: Context, prefix: string): void {
  check(ctx.get(longerPrefixes, prefix) === undefined, "PREFIX_OVERLAP", { prefix });
  for (const shorter of shorterPrefixes(prefix)) {
    check(ctx.get(companyPrefixes, shorter) === undefined, "PREFIX_OVERLAP", { prefix: shorter });
    addToCounter(ctx, longerPrefixes, shorter, 1);
  }
}

export const confirmPrefix = operation({
  name: "gtin.confirmPrefix",
  number: 2100,
  fields: confirmationFields,
  who: "A registrar that is independent of the holder",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Confirm that GS1 has licensed a company prefix to a verified participant. It must not overlap another prefix. Confirming it again replaces the holder, and only assignments of the new holder and of `predecessors` stay valid. Only the registrar that confirmed it can do that, while it has the role.",
  codes: ["PREFIX_OVERLAP"],
  events: [prefixConfirmed],
  by: ["key"],
  run(ctx, { prefix, holder, predecessors }) {
    const registrar = ctx.acting;
    requireRole(ctx, registrar, "registrar");
    requireVerified(ctx, holder);
    requireIndependent(ctx, registrar, holder);
    requireDistinct([holder, ...predecessors].map(bytesToKey));
    for (const id of predecessors) ctx.require(participants, id);
    const current = ctx.get(companyPrefixes, prefix);
    if (current === undefined) reservePrefix(ctx, prefix);
    else requireResponsibleRegistrar(ctx, current);
    ctx.put(companyPrefixes, prefix, { holder, predecessors, registrar });
    ctx.emit(prefixConfirmed, { prefix, holder, predecessors, registrar });
  },
});

export const revokePrefix = operation({
  name: "gtin.revokePrefix",
  number: 2101,
  fields: { prefix: prefixSchema },
  who: "The registrar that confirmed the prefix, or any registrar once that one has lost the role",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Revoke a company prefix that was confirmed in error. Every assignment under it becomes invalid, and the rightful holder can use the same serial and batch numbers.",
  events: [prefixRevoked],
  by: ["key"],
  run(ctx, { prefix }) {
    requireRole(ctx, ctx.acting, "registrar");
    const current = ctx.get(companyPrefixes, prefix);
    check(current !== undefined, "NOT_FOUND", { record: "confirmed company prefix", prefix });
    requireResponsibleRegistrar(ctx, current);
    ctx.remove(companyPrefixes, prefix);
    for (const shorter of shorterPrefixes(prefix)) addToCounter(ctx, longerPrefixes, shorter, -1);
    ctx.emit(prefixRevoked, { prefix, holder: current.holder, registrar: ctx.acting });
  },
});

/** The confirmed prefix that the GTIN belongs to, and its holder. */
export function requireOrigin(ctx: Context, gtin: string): GtinOrigin {
  for (const prefix of prefixesOfGtin(gtin)) {
    const brand = ctx.get(companyPrefixes, prefix)?.holder;
    if (brand !== undefined) return { prefix, brand };
  }
  return refuse("PREFIX_UNCONFIRMED", { gtin });
}

/** GT-4: requires the acting participant to be the GTIN's brand, or a manufacturer that the brand authorised. */
export function requireRightToAssign(ctx: Context, gtin: string): GtinOrigin {
  const origin = requireOrigin(ctx, gtin);
  const { brand } = origin;
  const manufacturer = ctx.acting;
  const isAuthorized =
    equalBytes(brand, manufacturer) ||
    ctx.get(gtinAuthorizations, { brand, gtin, manufacturer }) !== undefined;
  check(isAuthorized, "GTIN_NOT_AUTHORIZED", { gtin });
  requireVerified(ctx, brand);
  return origin;
}

const authorizationFields = { gtin: gtinSchema, manufacturer: acct } as const;
const eventFields = { brand: acct, ...authorizationFields } as const;
const authorized = event("gtin.authorized", 2102, eventFields, named("brand", "manufacturer"));
const deauthorized = event("gtin.deauthorized", 2103, eventFields, named("brand", "manufacturer"));

export const authorize = operation({
  name: "gtin.authorize",
  number: 2102,
  fields: authorizationFields,
  who: "The holder of the GTIN's company prefix",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Let a contract manufacturer assign one of your GTINs to units and lots. Repeating it changes nothing.",
  codes: ["PREFIX_UNCONFIRMED", "SAME_PARTY"],
  events: [authorized],
  // An authorisation would outlive the session or delegation that made it.
  by: ["key"],
  run(ctx, { gtin, manufacturer }) {
    const { prefix, brand } = requireOrigin(ctx, gtin);
    requireActing(ctx, brand);
    check(!equalBytes(brand, manufacturer), "SAME_PARTY");
    requireNotClosed(ctx, manufacturer);
    ctx.put(gtinAuthorizations, { brand, gtin, manufacturer }, { prefix });
    ctx.emit(authorized, { brand, gtin, manufacturer });
  },
});

export const deauthorize = operation({
  name: "gtin.deauthorize",
  number: 2103,
  fields: authorizationFields,
  who: "The brand that authorised the manufacturer",
  rights: { staff: [], session: "scoped", essential: true },
  isRevocation: true,
  description: "End a manufacturer's right to assign a GTIN. Its earlier assignments stay valid.",
  events: [deauthorized],
  run(ctx, { gtin, manufacturer }) {
    const key = { brand: ctx.acting, gtin, manufacturer };
    check(ctx.get(gtinAuthorizations, key) !== undefined, "NOT_FOUND", { record: "authorisation", ...key });
    ctx.remove(gtinAuthorizations, key);
    ctx.emit(deauthorized, key);
  },
});
