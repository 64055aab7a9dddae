import { quantityText } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  auditList,
  certificateList,
  createAudit,
  createProgramme,
  programmeList,
  reinstateProgramme,
  suspendProgramme,
} from "@touchmark/tasks/internal/certification";
import { BadgeCheck } from "lucide-preact";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { RowLink } from "../../lists/row-link.tsx";
import { recordKindOf } from "../../records/record-kind.ts";
import { useRecordName } from "../../records/record-link.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { TwoLines } from "../../ui/tables/table.tsx";
import { capitalize } from "../../ui/text.ts";

function NameOf({ id }: { readonly id: string }) {
  return <>{useRecordName(id) ?? capitalize(recordKindOf(id))}</>;
}

const standardOf = (it: { readonly standard: Id<"stnd"> }) => <NameOf id={idToText("stnd", it.standard)} />;

export const CertificatesPage = listPage({
  ...declaredList(certificateList, {
    cells: {
      name: ({ id, record, name, title }) => (
        <RowLink id={idToText("cert", id)} note={title ?? capitalize(record.subject.kind)}>
          {name ?? standardOf(record)}
        </RowLink>
      ),
    },
  }),
  actions: ({ roles }) =>
    roles.includes("certifier") && (
      <ButtonLink variant="primary" href="/certify">
        Certify a batch
      </ButtonLink>
    ),
  empty: { icon: BadgeCheck, title: "No certificates yet" },
});

export const ProgrammesPage = listPage({
  ...declaredList(programmeList, {
    cells: {
      name: (it, link) => <TwoLines first={link} second={standardOf(it.record)} />,
      capacity: ({ record }) => quantityText(record.capacity, record.unit),
    },
  }),
  actions: ({ roles }) =>
    roles.includes("supplier") && <TaskButton task={createProgramme} variant="primary" />,
  searchHint: "Material",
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
