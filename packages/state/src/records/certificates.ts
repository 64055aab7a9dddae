/** Certificates. Their readers depend on designs, lots and units, whose records import certification.ts. */
import {
  canRead,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  type Member,
  type StateView,
} from "@touchmark/engine";
import { type CertificateSubject, certificateId, certificateSchema, standards } from "./certification.ts";
import { designVersions, isListedId } from "./designs.ts";
import { kits } from "./kits.ts";
import { lots } from "./materials.ts";
import { units } from "./units.ts";

function isPublic(state: StateView, subject: CertificateSubject): boolean {
  if (subject.kind === "kit") return isListedId(state, state.get(kits, subject.id)?.version);
  return subject.kind === "version" ? isListedId(state, subject.id) : subject.kind === "machine";
}

function canReadSubject(member: Member, subject: CertificateSubject): boolean {
  if (subject.kind === "version") return canRead(member, designVersions, subject.id);
  if (subject.kind === "kit") return canRead(member, kits, subject.id);
  if (subject.kind === "lot") return canRead(member, lots, subject.id);
  return (
    subject.kind === "unit" &&
    (isAmong(member, [member.state.get(units, subject.id)?.maker]) || canRead(member, units, subject.id))
  );
}

export const certificates = entity(
  keyspace("certificates", 34, certificateId, certificateSchema, {
    who: "The issuer, the standards body, the readers of the subject and a unit's maker",
    includes: (member, { value }) =>
      value !== undefined &&
      (isAmong(member, [value.issuer, member.state.get(standards, value.standard)?.body]) ||
        canReadSubject(member, value.subject)),
    shared: {
      when: { public: "for a listed design or a machine", label: "" },
      audience: (state, { value }) => (value && isPublic(state, value.subject) ? "public" : "label"),
    },
  }),
  { noun: "certificate", columns: ["verdict", "issuer", "subject"], linkIndex: 17 },
);

export const certificatesManifest = {
  name: "certificates",
  keyspaces: [certificates],
  commands: { certificate: "Issue certificates against a standard" },
  refusals: {},
  staffAreas: { goods: { reads: ["certificates"], events: ["certificate"] } },
} as const satisfies Manifest;
