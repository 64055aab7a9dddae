/** RC-1, CN-2: who may recall what. */

import { equalBytes, type Id } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  includesId,
  isSameId,
  machines,
  named,
  operation,
  requireActing,
} from "@touchmark/engine";
import { certificates } from "../../records/certificates.ts";
import { type CertificateSubject, certificateId, programmes } from "../../records/certification.ts";
import { designs, designVersions } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";
import { type Recall, type RecallSubject, recallConsents } from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { recentOwnersOf, recentOwnersOfVersion } from "../../shared/ownership/former-owners.ts";
import { makersOfLot } from "../../shared/warnings/lot-makers.ts";
import { requireAccredited } from "../certification/offices.ts";

interface Origin {
  readonly producers: readonly Id<"acct">[];
  /** A certificate of this version also covers the subject. */
  readonly version?: Id<"vers">;
}

function designOwnerOf(ctx: Context, version: Id<"vers">): Id<"acct"> {
  return ctx.require(designs, ctx.require(designVersions, version).design).owner;
}

function originOfLot(ctx: Context, id: Id<"lot">): Origin {
  const { version } = ctx.require(lots, id);
  const producers = makersOfLot(ctx, id);
  if (version === undefined) return { producers };
  return { producers: [...producers, designOwnerOf(ctx, version)], version };
}

function originOf(ctx: Context, subject: RecallSubject): Origin {
  switch (subject.kind) {
    case "version":
    case "product":
      return { producers: [designOwnerOf(ctx, subject.id)] };
    case "lot":
      return originOfLot(ctx, subject.id);
    case "machine":
      return { producers: [ctx.require(machines, subject.id).owner] };
    case "job":
    case "unit": {
      const { maker, version } =
        subject.kind === "job" ? ctx.require(jobs, subject.id) : ctx.require(units, subject.id);
      return { producers: [maker, designOwnerOf(ctx, version)], version };
    }
  }
}

const certificateAccepted = event(
  "certificate.accepted",
  232,
  { certificate: certificateId, producer: acct, certifier: acct },
  named("producer", "certifier"),
);

/** RC-17: a later owner can also ask for a certificate, so the certificate alone gives it no authority. */
export const acceptCertificate = operation({
  name: "certificate.accept",
  number: 232,
  fields: { certificate: certificateId },
  who: "The designer, maker or supplier of the certificate's subject, or a machine's owner",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { approver: "The certifier can then recall the company's goods" },
  description: "Accept a certificate permanently. Its certifier can then recall the subject, as you can.",
  events: [certificateAccepted],
  objects: (fields) => [fields.certificate],
  run(ctx, { certificate }) {
    const { subject, issuer: certifier, until } = ctx.require(certificates, certificate);
    check(subject.kind !== "kit", "WRONG_STATUS", { reason: "a kit cannot be recalled" });
    requireActing(ctx, ...originOf(ctx, subject).producers);
    const key = { subject, producer: ctx.acting, certifier };
    const before = ctx.get(recallConsents, key);
    // Accepting an older certificate must not shorten the consent.
    const isLonger = before === undefined || until === undefined || until > (before.until ?? until);
    if (isLonger) ctx.put(recallConsents, key, { until });
    ctx.emit(certificateAccepted, { certificate, producer: ctx.acting, certifier });
  },
});

/** RC-17: an acceptance outlasts a transfer, or a transfer to a friend would prevent the recall. */
function hasAcceptance(ctx: Context, subject: Exclude<CertificateSubject, { kind: "kit" }>): boolean {
  const hasAccepted = (producer: Id<"acct">) =>
    ctx.get(recallConsents, { subject, producer, certifier: ctx.acting }) !== undefined;
  const origin = originOf(ctx, subject);
  if (origin.producers.some(hasAccepted)) return true;
  if (subject.kind === "machine") return recentOwnersOf(ctx, subject.id).some((it) => hasAccepted(it.owner));
  const version = subject.kind === "version" ? subject.id : origin.version;
  return version !== undefined && recentOwnersOfVersion(ctx, version).some((it) => hasAccepted(it.owner));
}

/** The id of the record that a certificate covers. Revoked certificates count, because a recall often follows one. */
function requireOwnCertificate(ctx: Context, id: Id<"cert">): Uint8Array {
  const { issuer: certifier, standard, subject } = ctx.require(certificates, id);
  requireActing(ctx, certifier);
  requireAccredited(ctx, standard, "certifier");
  const isAccepted = subject.kind !== "kit" && hasAcceptance(ctx, subject);
  check(isAccepted, "NOT_YOURS", { reason: "the producer has not accepted your certificate" });
  return subject.id;
}

function requireProgrammeCertifier(ctx: Context, subject: RecallSubject): void {
  const id = subject.kind === "lot" ? ctx.require(lots, subject.id).programme : undefined;
  const programme = id && ctx.require(programmes, id);
  check(programme !== undefined && isSameId(programme.certifier, ctx.acting), "NOT_YOURS");
  requireAccredited(ctx, programme.standard, "certifier");
}

/** Refuses unless the acting participant made or certified each subject. */
export function requireRecallAuthority(
  ctx: Context,
  subjects: readonly RecallSubject[],
  ownCertificates: readonly Id<"cert">[],
): Recall["as"] {
  const certified = ownCertificates.map((id) => requireOwnCertificate(ctx, id));
  let as: Recall["as"] = "producer";
  for (const subject of subjects) {
    const { producers, version } = originOf(ctx, subject);
    if (includesId(producers, ctx.acting)) continue;
    as = "certifier";
    const isCertified = certified.some((it) => equalBytes(it, subject.id) || isSameId(it, version));
    if (!isCertified) requireProgrammeCertifier(ctx, subject);
  }
  return as;
}

/** The version to which all subjects belong, if there is one. */
export function productOf(ctx: Context, subjects: readonly RecallSubject[]): Id<"vers"> | undefined {
  const versions = subjects.map((it) => (it.kind === "version" ? it.id : originOf(ctx, it).version));
  return versions.every((it) => isSameId(it, versions[0])) ? versions[0] : undefined;
}

/** RC-16: anyone can make one unit of an open design, and that must not let it write on the product's page. */
export function speaksForProduct(ctx: Context, id: Id<"vers">): boolean {
  return equalBytes(designOwnerOf(ctx, id), ctx.acting) || hasAcceptance(ctx, { kind: "version", id });
}
