import { type Id, idToText } from "@touchmark/core";
import { certificates } from "@touchmark/state";
import {
  type CertificatePage,
  canCertify,
  createCertificate,
  readCertificate,
  revokeCertificate,
} from "@touchmark/tasks/certification";
import { isTaskForStaff, quantityText } from "@touchmark/tasks/forms";
import { BadgeCheck } from "lucide-preact";
import { useWorkplace } from "../account/account.ts";
import { Read, useRead } from "../account/reads.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { valueOfLoad } from "../network/use-load.ts";
import { ParticipantLink, ParticipantName } from "../records/links.tsx";
import { NamedLink } from "../records/record-link.tsx";
import { RecordStatus } from "../records/record-status.tsx";
import { RecordTasks, TaskButton } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { lines } from "../ui/details.tsx";
import { ShowMore } from "../ui/tables/paged.tsx";
import { Time } from "../ui/time.tsx";

/** Each certificate reads several proofs after each block. */
const CERTIFICATES_SHOWN = 4;

function Status({ status, record }: CertificatePage) {
  if (status === "FLAGGED") return <Badge tone="warning">Issuer lost its accreditation</Badge>;
  return <RecordStatus status={status === "VALID" && record.verdict === "FAIL" ? "FAILED" : status} />;
}

/** Shown to an accredited certifier or laboratory. */
export function Certify(fixed: { readonly kind: "lot" | "unit" | "design"; readonly subject: string }) {
  const isAllowed = isTaskForStaff(createCertificate, useWorkplace()?.roles);
  if (!valueOfLoad(useRead(canCertify)) || !isAllowed) return null;
  return (
    <TaskButton
      task={createCertificate}
      fixed={{ ...fixed, maker: "" }}
      icon={BadgeCheck}
      variant="primary"
    />
  );
}

function CertificateRow(page: CertificatePage) {
  const { id, record } = page;
  return (
    <div class="row-between">
      <div>
        <NamedLink id={idToText("cert", id)} /> <Status {...page} />
        <p class="muted small">
          Issued by <ParticipantName id={record.issuer} /> on <Time value={record.issuedAt} />
        </p>
      </div>
      <RecordTasks small tasks={[revokeCertificate]} entity={certificates} id={id} record={record} />
    </div>
  );
}

export function Certificates({ ids }: { readonly ids: readonly Id<"cert">[] }) {
  return (
    <Card title="Certificates" description={ids.length === 0 && "None has been issued."}>
      <ShowMore items={ids.toReversed()} step={CERTIFICATES_SHOWN}>
        {(id) => (
          <Read key={idToText("cert", id)} live read={(client) => readCertificate(client, id)}>
            {(page) => <CertificateRow {...page} />}
          </Read>
        )}
      </ShowMore>
    </Card>
  );
}

export const describe: Describe<"cert"> = async (client, id) => {
  const page = await readCertificate(client, id);
  const { standard, issuer, verdict, values, issuedAt, until, revokedBy } = page.record;
  return {
    status: <Status {...page} />,
    facts: [
      ["For", <NamedLink id={page.subject} />],
      ["Standard", <NamedLink id={idToText("stnd", standard)} />],
      ["Result", verdict === "PASS" ? "Passed" : "Failed"],
      ["Measurements", lines(values.map((it) => `${it.code}: ${quantityText(it.value, it.unit)}`))],
      ["Report", page.report && <a href={`/files/${idToText("file", page.report)}`}>Open the report</a>],
      ["Issued by", <ParticipantLink id={issuer} />],
      ["Issued", <Time value={issuedAt} />],
      ["Expires", until === undefined ? "Never" : <Time value={until} />],
      ["Revoked by", revokedBy && <ParticipantLink id={revokedBy} />],
    ],
  };
};
