/** Certificates, which record that a design version, kit, lot, unit or machine passed or failed a standard. */

import { type FieldsOf, op } from "@touchmark/client";
import { measurementIn, shortId, storageUnitOf } from "@touchmark/client/text";
import { type Id, idToText, toId } from "@touchmark/core";
import {
  type CertificateSubject,
  certificates,
  designs,
  designVersions,
  kits,
  machines,
  standards,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { machineField, measurementsField } from "../../fields/production.ts";
import { makerField, unitField } from "../../fields/units.ts";
import { versionField } from "../../fields/version.ts";
import { quotedTitle } from "../../records/design-lookup.ts";
import { participantName } from "../../records/names.ts";
import { namedLots, namedUnits, partChangesOf, resolveAnyLot } from "../../records/production-names.ts";
import { recordName } from "../../records/record-names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { unlessUnreadable } from "../../runtime/refusals.ts";
import type { Run } from "../../runtime/run.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { submitWithDocument, textDocument } from "../../shared/files/documents.ts";
import { fileOutput } from "../../shared/files/notes.ts";
import { accreditedStandard, accreditedStandardField } from "./accreditations.ts";

const kindField = field
  .choice("Kind", "The kind of subject", ["design", "kit", "lot", "unit", "machine"])
  .positional();
type Kind = Values<{ kind: typeof kindField }>["kind"];

const SUBJECT_FIELDS = {
  design: versionField(),
  kit: field.record(kits),
  lot: field.record(namedLots, { find: (text, { client }) => resolveAnyLot(client, text) }),
  unit: unitField({}, makerField),
  machine: machineField({ where: (it) => it.status !== "RETIRED" }),
};

function subjectOf(kind: Kind, id: Uint8Array): CertificateSubject {
  if (kind === "design") return { kind: "version", id: toId("vers", id) };
  if (kind === "kit") return { kind, id: toId("kit", id) };
  if (kind === "lot") return { kind, id: toId("lot", id) };
  return kind === "unit" ? { kind, id: toId("unit", id) } : { kind, id: toId("mach", id) };
}

export const verdictField = field.choice("Verdict", "Whether it meets the standard", ["pass", "fail"]);
export const VERDICTS = { pass: "PASS", fail: "FAIL" } as const;

export const CERTIFICATE_FIELDS = {
  standard: accreditedStandardField,
  report: field.file("Report", "A file, such as the test report. It is public").optional(),
  validFor: field.deadline("Valid for", "Leave it out for a certificate that does not expire").optional(),
};

/** `encryptionKey` is the key of a machine to which restricted files are released (F-6). */
export async function issueCertificate(
  client: TaskClient,
  input: Values<typeof CERTIFICATE_FIELDS>,
  run: Run,
  finding: Pick<FieldsOf<"certificate.issue">, "subject" | "verdict" | "values" | "encryptionKey">,
) {
  const { receipt, file } = await submitWithDocument(client, run, input.report, async (digest) => {
    const standard = await accreditedStandard(client, ["certifier", "lab"], input.standard);
    const until = input.validFor === undefined ? undefined : client.after(input.validFor);
    const { subject } = finding;
    const partChanges = subject.kind === "unit" ? await partChangesOf(client, subject.id) : undefined;
    return {
      readers: "public",
      ops: op("certificate.issue", { ...finding, standard, digest, until, partChanges }),
    };
  });
  return { certificate: receipt.event("certificate.issued").certificate, file };
}

export const createCertificate = task({
  name: "certification.certificate.create",
  operations: ["certificate.issue"],
  audience: ["standards", "certifier"],
  title: "Issue a certificate",
  summary: "Certify that something passed or failed a standard, as an accredited certifier or laboratory",
  details: "A separate task certifies a machine together with its encryption key.",
  examples: [
    "machine mia-printer --verdict pass --measure accuracy=0.1mm --as certifier",
    "unit WHEEL-HUB-1 --verdict pass --measure load=1.2kN --as certifier",
  ],
  input: {
    kind: kindField,
    subject: field
      .parsed<CertificateSubject["id"]>("Subject", "Its title, material, serial number or id", {
        parse: async (text, context) =>
          SUBJECT_FIELDS[await context.valueOf(kindField)].kind.parse([text], context),
        display: async (id, context) => {
          const { client } = context;
          const subject = subjectOf(await context.valueOf(kindField), id);
          if (subject.kind === "version") return await quotedTitle(client, subject.id);
          if (subject.kind === "unit") return (await client.require(namedUnits, subject.id)).serial;
          if (subject.kind === "machine") return (await client.require(machines, subject.id)).serial;
          if (subject.kind === "kit") return shortId("kit", subject.id);
          const lot = await client.require(namedLots, subject.id);
          return (await recordName(client, "lot", subject.id, lot)) ?? lot.class;
        },
      })
      .inForm((textOf) => new Map(Object.entries(SUBJECT_FIELDS)).get(textOf("kind"))?.kind.control)
      .positional(),
    maker: makerField.onlyIf("kind", "unit"),
    verdict: verdictField,
    measurements: measurementsField(
      "Measurements",
      "A property that you tested and its value, such as strength=48MPa",
    ),
    ...CERTIFICATE_FIELDS,
  },
  execute(client, input, run) {
    const values = (input.measurements ?? []).map(({ name, measurement }) => {
      const unit = storageUnitOf(measurement.unit);
      return { code: name, value: measurementIn(measurement, unit), unit };
    });
    const subject = subjectOf(input.kind, input.subject);
    const verdict = VERDICTS[input.verdict];
    return issueCertificate(client, input, run, { subject, verdict, values, encryptionKey: undefined });
  },
  report({ input, shown, result }) {
    const certificate = idToText("cert", result.certificate);
    return {
      message: `Issued a ${VERDICTS[input.verdict]} certificate for the ${input.kind} ${shown.subject}.`,
      next: [suggest("certification.certificate.show", certificate)],
    };
  },
  output: (out) => ({
    certificate: out.id("Certificate", "cert", (it) => it.result.certificate),
    ...fileOutput(out),
  }),
});

/** Who may accept a certificate. For a lot, only the ledger knows the producers. */
async function producersOf(
  client: TaskClient,
  { kind, id }: Exclude<CertificateSubject, { kind: "lot" }>,
): Promise<readonly Id<"acct">[]> {
  if (kind === "kit") return [];
  if (kind === "machine") return [(await client.require(machines, id)).owner];
  if (kind === "version") {
    const { design } = await client.require(designVersions, id);
    const { owner } = await client.require(designs, design);
    return [owner];
  }
  const { maker, version } = await client.require(namedUnits, id);
  return [maker, ...(await producersOf(client, { kind: "version", id: version }))];
}

export const acceptCertificate = task({
  name: "certification.certificate.accept",
  operations: ["certificate.accept"],
  audience: ["designer", "maker", "supplier"],
  title: "Accept the certificate",
  summary: "Accept a certificate of your product or machine, so that its certifier can recall it",
  examples: ["cert1k3v9x2mq --as mia"],
  input: {
    certificate: field
      .record(certificates, {
        where: async ({ issuer, subject }, { client, isMe }) =>
          subject.kind === "lot"
            ? !isMe(issuer)
            : subject.kind !== "kit" &&
              ((await unlessUnreadable(producersOf(client, subject))) ?? []).some((it) => isMe(it)),
      })
      .positional(),
  },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const { issuer, subject } = await client.require(certificates, input.certificate);
      const scope =
        subject.kind === "machine"
          ? "what you make on this machine until the certificate expires"
          : `this ${subject.kind}`;
      await client.confirm({
        title: `Accept the certificate of ${await participantName(client, issuer)}`,
        lines: [],
        notes: [`While it is an accredited certifier, it can then recall ${scope}. This cannot be undone.`],
      });
      return op("certificate.accept", input);
    }),
  report: "Accepted the certificate.",
});

export const revokeCertificate = task({
  name: "certification.certificate.revoke",
  operations: ["certificate.revoke"],
  audience: ["standards", "certifier"],
  title: "Revoke the certificate",
  summary: "Revoke a certificate permanently, as its issuer or the standards body",
  examples: ['cert1k3v9x2mq --reason "Wrong sample" --as certifier'],
  input: {
    certificate: field
      .record(certificates, {
        where: async (it, { client, isMe }) =>
          it.revokedBy === undefined &&
          (isMe(it.issuer) || isMe((await client.require(standards, it.standard)).body)),
      })
      .positional(),
    reason: field.text("Reason", "Anyone can read it"),
  },
  execute: (client, { certificate, reason: text }, run) =>
    submitWithDocument(client, run, textDocument(text), (reason) => ({
      readers: "public",
      ops: op("certificate.revoke", { certificate, reason }),
    })),
  report: "Revoked the certificate.",
  output: (out) => fileOutput(out),
});
