/** Certificates, which record that a design version, kit, lot, unit or machine passed or failed a standard. */

import { InputError, op } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { measurementIn, type NamedMeasurement, storageUnitOf } from "@touchmark/client/text";
import type { Duration, Id } from "@touchmark/core";
import { type CertificateSubject, certificates, standards } from "@touchmark/state";
import { type DocumentResult, submitWithDocument } from "../files/documents.ts";
import { requireActingAs } from "../records/checks.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { accreditedStandard } from "./standards.ts";

export interface CertificateInput {
  readonly subject: CertificateSubject;
  /** The default is the only standard for which the caller is accredited. */
  readonly standard?: Id<"stnd"> | undefined;
  readonly verdict: "PASS" | "FAIL";
  readonly values?: readonly NamedMeasurement[] | undefined;
  /** The certificate's text. It is public, like the certificate. */
  readonly document?: FileInput | undefined;
  /** By default the certificate does not expire. */
  readonly validFor?: Duration | undefined;
  /** F-6: for a machine, the key to which restricted files are released. */
  readonly encryptionKey?: Uint8Array | undefined;
}

export async function issueCertificate(
  client: WorkflowClient,
  input: CertificateInput,
): Promise<DocumentResult & { readonly certificate: Id<"cert"> }> {
  const { subject, verdict, validFor, encryptionKey } = input;
  const values = (input.values ?? []).map(({ name, measurement }) => {
    const unit = storageUnitOf(measurement.unit);
    return { code: name, value: measurementIn(measurement, unit), unit };
  });
  const { receipt, file } = await submitWithDocument(client, "certificate.issue", input, async (digest) => {
    const standard = await accreditedStandard(client, ["certifier", "lab"], input.standard);
    const until = validFor === undefined ? undefined : client.after(validFor);
    const fields = { subject, standard, verdict, values, digest, until, encryptionKey };
    return { readers: "public", ops: op("certificate.issue", fields) };
  });
  return { certificate: receipt.id("cert", "certificate.issued", "certificate"), file };
}

/** `document` gives the reason, and is public. */
export async function revokeCertificate(
  client: WorkflowClient,
  input: { readonly certificate: Id<"cert">; readonly document: FileInput },
): Promise<DocumentResult> {
  const { certificate } = input;
  const { file } = await submitWithDocument(client, "certificate.revoke", input, async (reason) => {
    const { issuer, standard, revokedBy } = await client.require(certificates, certificate);
    const { body } = await client.require(standards, standard);
    await requireActingAs(client, [issuer, body], "revoke this certificate");
    if (revokedBy !== undefined)
      throw new InputError("the certificate is already revoked", "", "WRONG_STATUS");
    return { readers: "public", ops: op("certificate.revoke", { certificate, reason }) };
  });
  return { file };
}
