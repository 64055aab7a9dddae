/**
 * each standard belongs to the body that published it. New programmes need the current version. Existing
 * programmes continue after it is superseded or withdrawn.
 */
import { digestSchema, type Id, Nanos } from "@touchmark/core";
import { type Context, event, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import {
  type Standard,
  standardCode,
  standardCodes,
  standardId,
  standards,
  standardVersion,
} from "../../records/certification.ts";
import { acct } from "../../records/identity.ts";
import { requireRole } from "../identity/guards.ts";
import { requireStandardsBody } from "./standing.ts";

const versionFields = { version: standardVersion, digest: digestSchema, auditMaxAge: Nanos.schema } as const;

const standardPublished = event("standard.published", 200, {
  standard: standardId,
  body: acct,
  code: standardCode,
  ...versionFields,
});
const standardSuperseded = event("standard.superseded", 201, { standard: standardId, by: standardId });
const standardWithdrawn = event("standard.withdrawn", 202, { standard: standardId });

function addStandard(ctx: Context, fields: Omit<Standard, "body" | "status">): Id<"stnd"> {
  const standard = ctx.newId("stnd");
  const body = ctx.acting;
  ctx.put(standards, standard, { ...fields, body, status: "CURRENT" });
  ctx.put(standardCodes, fields.code, standard);
  ctx.emit(standardPublished, { standard, body, ...fields });
  return standard;
}

export const publishStandard = operation({
  name: "standard.publish",
  number: 200,
  fields: { code: standardCode, ...versionFields },
  who: "A standards body",
  guard: "Publish a standard under an unused code. The code belongs to you permanently.",
  events: [standardPublished],
  since: 1,
  run(ctx, { code, version, digest, auditMaxAge }) {
    requireRole(ctx, ctx.acting, "standards");
    check(ctx.get(standardCodes, code) === undefined, "DUPLICATE");
    addStandard(ctx, { code, version, digest, auditMaxAge });
  },
});

export const supersedeStandard = operation({
  name: "standard.supersede",
  number: 201,
  fields: { standard: standardId, ...versionFields },
  who: "The standard's body",
  guard:
    "Replace the current version of a standard with a higher version. Existing programmes continue under the old one.",
  codes: ["VERSION_NOT_HIGHER"],
  events: [standardPublished, standardSuperseded],
  objects: (fields) => [fields.standard],
  since: 1,
  run(ctx, { standard: id, version, digest, auditMaxAge }) {
    const standard = requireStandardsBody(ctx, id);
    check(standard.status === "CURRENT", "WRONG_STATUS");
    if (version <= standard.version) refuse("VERSION_NOT_HIGHER", { version: standard.version });
    ctx.put(standards, id, { ...standard, status: "SUPERSEDED" });
    const by = addStandard(ctx, { code: standard.code, version, digest, auditMaxAge });
    ctx.emit(standardSuperseded, { standard: id, by });
  },
});

export const withdrawStandard = operation({
  name: "standard.withdraw",
  number: 202,
  fields: { standard: standardId },
  who: "The standard's body",
  guard:
    "Withdraw a current or superseded version of a standard. No new accreditations, programmes or certificates can use it.",
  events: [standardWithdrawn],
  objects: (fields) => [fields.standard],
  since: 1,
  run(ctx, { standard: id }) {
    const standard = requireStandardsBody(ctx, id);
    check(standard.status !== "WITHDRAWN", "WRONG_STATUS");
    ctx.put(standards, id, { ...standard, status: "WITHDRAWN" });
    ctx.emit(standardWithdrawn, { standard: id });
  },
});
