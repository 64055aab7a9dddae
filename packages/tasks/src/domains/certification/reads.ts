import { ignoreDenial } from "@touchmark/client";
import { formatQuantity } from "@touchmark/client/text";
import { type Digest, type Id, idToText, toId } from "@touchmark/core";
import {
  audits,
  CERTIFIED_ID_KINDS,
  type Certificate,
  certificates,
  fileDigests,
  programmes,
} from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { CERTIFICATE_BADGES, readCertificateState, VERDICTS } from "./certificate-state.ts";
import { auditState, certificateState, programmeState } from "./states.ts";

function subjectText({ subject }: Certificate): string {
  const kind = CERTIFIED_ID_KINDS[subject.kind];
  return idToText(kind, toId(kind, subject.id));
}

/** The stored report of a certificate or an audit, if there is one that the caller may read. */
function findReport(client: TaskClient, registrant: Id<"acct">, digest: Digest) {
  return client.get(fileDigests, { registrant, digest }).catch(ignoreDenial);
}

export const showCertificate = read({
  name: "certification.certificate.show",
  summary: "Show a certificate, with its status now",
  examples: ["cert1k3v9x2mq --as mia"],
  input: { certificate: subjectField(certificates, "The certificate's id") },
  async load(client, { certificate: id }) {
    const record = await client.require(certificates, id);
    const [state, report] = await Promise.all([
      readCertificateState(client, record),
      findReport(client, record.issuer, record.digest),
    ]);
    return { id, record, state, status: state.status, subject: subjectText(record), report };
  },
  isProven: true,
  output: (out) => ({
    ...out.record(certificates, (it) => it),
    status: out.derivedState(CERTIFICATE_BADGES, (it) => it.state),
    result: out.text("Result", (it) => VERDICTS[it.record.verdict][0]),
    subject: out.anyReference("For", (it) => it.subject),
    standard: out.reference("Standard", "stnd", (it) => it.record.standard),
    measurements: out.texts("Measurements", ({ record }) =>
      record.values.map((it) => `${it.code}: ${formatQuantity(it.value, it.unit)}`),
    ),
    report: out.reference("Report", "file", (it) => it.report),
    issuer: out.participant("Issued by", (it) => it.record.issuer),
    issuedAt: out.time("Issued", (it) => it.record.issuedAt),
    until: out.time("Expires", (it) => it.record.until).otherwise("Never"),
    revokedBy: out.participant("Revoked by", (it) => it.record.revokedBy),
  }),
});

export const auditList = entityList(audits, {
  title: "Audits",
  columns: (out) => ({
    programme: out.reference("Programme", "prog", (it) => it.record.programme),
    status: out.state(auditState, (it) => it.record),
    auditor: out.participant("Auditor", (it) => it.record.auditor).wide(),
    at: out.time("Date", (it) => it.record.at).wide(),
  }),
});

export const showAudit = read({
  name: "certification.audit.show",
  summary: "Show an audit of a programme",
  examples: ["audt1k3v9x2mq --as auditor"],
  input: { audit: subjectField(audits, "The audit's id") },
  async load(client, { audit: id }) {
    const record = await client.require(audits, id);
    return { id, record, report: await findReport(client, record.auditor, record.digest) };
  },
  isProven: true,
  output: (out) => ({
    ...out.record(audits, (it) => it),
    ...auditList.columns,
    report: out.reference("Report", "file", (it) => it.report),
  }),
});

export const certificateList = entityList(certificates, {
  title: "Certificates",
  roles: { any: "All", issuer: "Issued by you", producer: "For your goods" },
  statuses: { any: "Any status", PASS: "Passed", FAIL: "Failed", REVOKED: "Revoked" },
  columns: (out) => ({
    name: out.reference("Certificate", "stnd", (it) => it.record.standard).only("web"),
    subject: out.anyReference("For", (it) => subjectText(it.record)).only("text"),
    result: out.text("Result", (it) => it.record.verdict).only("text"),
    status: out.state(certificateState, (it) => it.record),
    issuer: out.participant("Issuer", (it) => it.record.issuer).wide(),
    issued: out.time("Issued", (it) => it.record.issuedAt).wide(),
    expires: out.time("Expires", (it) => it.record.until).wide(),
  }),
});

export const programmeList = entityList(programmes, {
  title: "Programmes",
  description: "A programme certifies a producer's material, up to an audited capacity.",
  roles: { everyone: "All", certifier: "Certified by you", producer: "Your own" },
  columns: (out) => ({
    name: out.text("Programme", (it) => it.record.class),
    producer: out.participant("Producer", (it) => it.record.producer),
    status: out.state(programmeState, (it) => it.record),
    capacity: out.quantity("Capacity", ({ record }) => [record.capacity, record.unit]).wide(),
    end: out.time("Ends", (it) => it.record.to).wide(),
  }),
});
