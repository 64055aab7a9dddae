/** RC-1: who may recall what. */
import { equalBytes, type Id } from "@touchmark/core";
import { includesId, isSameId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { certificates } from "../../records/certificates.ts";
import { programmes } from "../../records/certification.ts";
import { designs, designVersions } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import { machines } from "../../records/identity.ts";
import { lotProducers, lots } from "../../records/materials.ts";
import type { Recall, RecallSubject } from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { requireAccredited } from "../identity/guards.ts";

interface Origin {
  readonly producers: readonly Id<"acct">[];
  /** A certificate of this version also covers the subject. */
  readonly version?: Id<"vers">;
}

export function designOwnerOf(ctx: Context, version: Id<"vers">): Id<"acct"> {
  return ctx.require(designs, ctx.require(designVersions, version).design).owner;
}

function originOf(ctx: Context, subject: RecallSubject): Origin {
  switch (subject.kind) {
    case "version":
    case "product":
      return { producers: [designOwnerOf(ctx, subject.id)] };
    case "lot": {
      const { version } = ctx.require(lots, subject.id);
      const producers = ctx.require(lotProducers, subject.id);
      if (version === undefined) return { producers };
      return { producers: [...producers, designOwnerOf(ctx, version)], version };
    }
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

/** The id of the record that a certificate covers. Revoked certificates count, because a recall often follows one. */
function requireOwnCertificate(ctx: Context, id: Id<"cert">): Uint8Array {
  const { issuer, standard, subject } = ctx.require(certificates, id);
  check(equalBytes(issuer, ctx.acting), "NOT_YOURS");
  requireAccredited(ctx, standard, "certifier");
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
