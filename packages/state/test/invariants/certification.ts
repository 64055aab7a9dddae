/** Certification invariants, for tests and random walks. They scan the whole store. */
import { bytesToHex, bytesToKey, type Id } from "@touchmark/core";
import { type Keyspace, machines, participants } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { certificates } from "../../src/records/certificates.ts";
import {
  accreditationHolders,
  accreditations,
  audits,
  type Certificate,
  failedAudits,
  type Programme,
  programmes,
  standardCodes,
  standards,
  usedCapacity,
} from "../../src/records/certification.ts";
import { lots } from "../../src/records/materials.ts";

/** Describes a broken invariant and the record that breaks it. */
type Violation = string;

/** Checks: capacity is never exceeded, every reference resolves, and every status is reachable. */
export function certificationViolations(reader: Reader): readonly Violation[] {
  return [
    ...standardViolations(reader),
    ...accreditationViolations(reader),
    ...programmeViolations(reader),
    ...auditViolations(reader),
    ...certificateViolations(reader),
  ];
}

function existsIfSet<K>(reader: Reader, space: Keyspace<K, unknown>, key: K | undefined): boolean {
  return key === undefined || viewOf(reader).get(space, key) !== undefined;
}

function* standardViolations(reader: Reader): Iterable<Violation> {
  const current = new Set<string>();
  for (const [id, { body, code, version, status }] of readAll(reader, standards)) {
    if (!existsIfSet(reader, participants, body)) yield `standard ${bytesToHex(id)}: body does not exist`;
    const newest = viewOf(reader).get(standardCodes, code);
    const latest = newest === undefined ? undefined : viewOf(reader).get(standards, newest);
    if (latest === undefined || latest.code !== code || latest.version < version)
      yield `standard ${bytesToHex(id)}: its code does not point to the latest version`;
    if (status !== "CURRENT") continue;
    if (current.has(code)) yield `${code}: more than one version is current`;
    current.add(code);
  }
}

function* accreditationViolations(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  for (const [id, record] of readAll(reader, accreditations)) {
    const { standard, holder, office, status, suspendedAt } = record;
    const name = `accreditation ${bytesToHex(id)}`;
    if (!existsIfSet(reader, standards, standard)) yield `${name}: standard does not exist`;
    if (!existsIfSet(reader, participants, holder)) yield `${name}: holder does not exist`;
    if (status === "ACTIVE" && suspendedAt !== undefined) yield `${name}: is ACTIVE but has suspendedAt`;
    if (status === "SUSPENDED" && suspendedAt === undefined)
      yield `${name}: is SUSPENDED but has no suspendedAt`;
    const isLive = status === "ACTIVE" || status === "SUSPENDED";
    const indexed = view.get(accreditationHolders, { standard, holder, office });
    if (indexed === undefined) yield `${name}: is missing from the holder index`;
    else if (isLive && bytesToKey(indexed) !== bytesToKey(id))
      yield `${name}: is in force but the holder index points to another`;
  }
}

function* programmeViolations(reader: Reader): Iterable<Violation> {
  for (const [id, programme] of readAll(reader, programmes)) {
    const name = `programme ${bytesToHex(id)}`;
    const { producer, standard, capacity, certifier } = programme;
    const used = viewOf(reader).get(usedCapacity, id) ?? 0;
    if (used > capacity) yield `${name}: used ${used} exceeds capacity ${capacity}`;
    if (!existsIfSet(reader, participants, producer)) yield `${name}: producer does not exist`;
    if (!existsIfSet(reader, participants, certifier)) yield `${name}: certifier does not exist`;
    if (!existsIfSet(reader, standards, standard)) yield `${name}: standard does not exist`;
    if (!hasSupportingAudit(reader, id, programme)) yield `${name}: its audit does not support the decision`;
    if (!statusMatchesDecision(programme, used)) yield `${name}: status does not match its decision fields`;
  }
}

/** the decision needs a recent, passed audit of this programme with no later failure. */
function hasSupportingAudit(reader: Reader, id: Id<"prog">, programme: Programme): boolean {
  const { audit: auditId, decidedAt } = programme;
  const failedAt = viewOf(reader).get(failedAudits, id);
  if (auditId === undefined || decidedAt === undefined) return auditId === decidedAt;
  const view = viewOf(reader);
  const audit = view.get(audits, auditId);
  const standard = view.get(standards, programme.standard);
  if (audit === undefined || standard === undefined || audit.verdict !== "PASS") return false;
  const isRecent = audit.at <= decidedAt && decidedAt - audit.at <= standard.auditMaxAge;
  // A failure at the same nanosecond as the decision ran after it. Otherwise the decision would have been
  // refused.
  const hasFailed = failedAt !== undefined && failedAt >= audit.at && failedAt < decidedAt;
  return bytesToKey(audit.programme) === bytesToKey(id) && isRecent && !hasFailed;
}

function statusMatchesDecision(programme: Programme, used: number): boolean {
  const { status, certifier, audit, decidedAt, suspendedBy } = programme;
  const decisions = [certifier, audit, decidedAt].filter((it) => it !== undefined).length;
  if (status === "APPLIED" || status === "LAPSED") return decisions === 0 && used === 0;
  if (status === "ACTIVE" && suspendedBy !== undefined) return false;
  if (status === "SUSPENDED" && suspendedBy === undefined) return false;
  return decisions === 3;
}

function* auditViolations(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  for (const [id, { programme, auditor, accreditation }] of readAll(reader, audits)) {
    const name = `audit ${bytesToHex(id)}`;
    if (!existsIfSet(reader, programmes, programme)) yield `${name}: programme does not exist`;
    const basis = view.get(accreditations, accreditation);
    if (basis === undefined || basis.office !== "auditor" || bytesToKey(basis.holder) !== bytesToKey(auditor))
      yield `${name}: auditor was not accredited`;
  }
}

function* certificateViolations(reader: Reader): Iterable<Violation> {
  const view = viewOf(reader);
  for (const [id, record] of readAll(reader, certificates)) {
    const name = `certificate ${bytesToHex(id)}`;
    const basis = view.get(accreditations, record.accreditation);
    const isIssuers = basis !== undefined && bytesToKey(basis.holder) === bytesToKey(record.issuer);
    if (!isIssuers || basis.office === "auditor") yield `${name}: issuer was not accredited`;
    if (!existsIfSet(reader, standards, record.standard)) yield `${name}: standard does not exist`;
    if (!subjectExists(reader, record)) yield `${name}: subject does not exist`;
  }
}

function subjectExists(reader: Reader, { subject }: Certificate): boolean {
  if (subject.kind === "lot") return existsIfSet(reader, lots, subject.id);
  return subject.kind !== "machine" || existsIfSet(reader, machines, subject.id);
}
