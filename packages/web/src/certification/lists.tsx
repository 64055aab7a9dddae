import { type Id, idToText } from "@touchmark/core";
import { certificates, programmes } from "@touchmark/state";
import {
  auditList,
  createAudit,
  createProgramme,
  reinstateProgramme,
  suspendProgramme,
} from "@touchmark/tasks/certification";
import { quantityText } from "@touchmark/tasks/forms";
import { BadgeCheck } from "lucide-preact";
import { columnsOf } from "../lists/columns.tsx";
import { declaredList } from "../lists/declared-list.ts";
import { ANY, EVERYONE } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { recordKindOf } from "../records/record-kind.ts";
import { useRecordName } from "../records/record-link.tsx";
import { RecordStatus } from "../records/record-status.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { capitalize } from "../ui/text.ts";
import { dateOf } from "../ui/time.tsx";

const [certificate, programme] = [columnsOf(certificates), columnsOf(programmes)];

function NameOf({ id }: { readonly id: string }) {
  return <>{useRecordName(id) ?? capitalize(recordKindOf(id))}</>;
}

const standardOf = (it: { readonly standard: Id<"stnd"> }) => <NameOf id={idToText("stnd", it.standard)} />;

export const CertificatesPage = listPage({
  entity: certificates,
  title: "Certificates",
  actions: ({ roles }) =>
    roles.includes("certifier") && (
      <ButtonLink variant="primary" href="/certify">
        Certify a batch
      </ButtonLink>
    ),
  roles: { [ANY]: "All", issuer: "Issued by you", producer: "For your goods" },
  statuses: { [ANY]: "Any status", PASS: "Passed", FAIL: "Failed", REVOKED: "Revoked" },
  columns: [
    certificate.link(
      "Certificate",
      (it, { name }) => name ?? standardOf(it),
      (it, { title }) => title ?? capitalize(it.subject.kind),
    ),
    certificate.status(({ revokedBy, until, verdict }) => {
      const isExpired = until !== undefined && dateOf(until) <= new Date();
      return <RecordStatus status={revokedBy ? "REVOKED" : isExpired ? "EXPIRED" : verdict} />;
    }),
    certificate.party("Issuer", (it) => it.issuer),
    certificate.time("Issued", (it) => it.issuedAt),
    certificate.time("Expires", (it) => it.until),
  ],
  empty: { icon: BadgeCheck, title: "No certificates yet" },
});

export const ProgrammesPage = listPage({
  entity: programmes,
  title: "Programmes",
  description: "A programme certifies a producer's material, up to an audited capacity.",
  actions: ({ roles }) =>
    roles.includes("supplier") && <TaskButton task={createProgramme} variant="primary" />,
  searchHint: "Material",
  roles: { [EVERYONE]: "All", certifier: "Certified by you", producer: "Your own" },
  columns: [
    programme.link("Programme", (it) => it.class, standardOf),
    { ...programme.party("Producer", (it) => it.producer), wideOnly: false },
    programme.status((it) => <RecordStatus status={it.status} />),
    programme.detail("Capacity", (it) => quantityText(it.capacity, it.unit)),
    programme.time("Ends", (it) => it.to),
  ],
  isProven: true,
  bulkTasks: [suspendProgramme, reinstateProgramme],
  empty: { icon: BadgeCheck, title: "No programmes yet" },
});

export const AuditsPage = listPage({
  ...declaredList(auditList),
  actions: ({ roles }) => roles.includes("auditor") && <TaskButton task={createAudit} variant="primary" />,
  searchHint: "Material",
  empty: { icon: BadgeCheck, title: "No audits yet" },
});
