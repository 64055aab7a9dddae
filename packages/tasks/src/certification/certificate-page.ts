import { ignoreDenial } from "@touchmark/client";
import { type Digest, type Id, idToText, toId } from "@touchmark/core";
import {
  accreditations,
  certificateStatusOf,
  certificates,
  fileDigests,
  participants,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

const SUBJECT_KINDS = { version: "vers", kit: "kit", lot: "lot", unit: "unit", machine: "mach" } as const;

/** The stored report of a certificate or an audit, if there is one that the caller may read. */
export function findReport(client: TaskClient, registrant: Id<"acct">, digest: Digest) {
  return client.get(fileDigests, { registrant, digest }).catch(ignoreDenial);
}

/** A proven certificate, with its status now. */
export async function readCertificate(client: TaskClient, id: Id<"cert">) {
  const record = await client.require(certificates, id);
  const [accreditation, issuer, report] = await Promise.all([
    client.require(accreditations, record.accreditation),
    client.require(participants, record.issuer),
    findReport(client, record.issuer, record.digest),
  ]);
  const status = certificateStatusOf(record, accreditation, issuer, client.now());
  const kind = SUBJECT_KINDS[record.subject.kind];
  const subject = idToText(kind, toId(kind, record.subject.id));
  return { id, record, status, subject, report };
}
export type CertificatePage = Awaited<ReturnType<typeof readCertificate>>;
