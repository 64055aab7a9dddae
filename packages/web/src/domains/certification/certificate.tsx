import { type Id, idToText } from "@touchmark/core";
import { certificates } from "@touchmark/state";
import {
  canCertify,
  createCertificate,
  revokeCertificate,
  showCertificate,
} from "@touchmark/tasks/internal/certification";
import { BadgeCheck } from "lucide-preact";
import { Read, useRead } from "../../account/reads.tsx";
import { valueOfLoad } from "../../network/use-load.ts";
import { outputView } from "../../reads/read-view.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { NamedLink } from "../../records/record-link.tsx";
import { RecordTasks, TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { ShowMore } from "../../ui/tables/paged.tsx";
import { Time } from "../../ui/time.tsx";

/** Each certificate reads several proofs after each block. */
const CERTIFICATES_SHOWN = 4;

/** Shown to an accredited certifier or laboratory. */
export function Certify(fixed: { readonly kind: "lot" | "unit" | "design"; readonly subject: string }) {
  if (!valueOfLoad(useRead(canCertify))) return null;
  return (
    <TaskButton
      task={createCertificate}
      fixed={{ ...fixed, maker: "" }}
      icon={BadgeCheck}
      variant="primary"
    />
  );
}

function CertificateRow(page: Awaited<ReturnType<typeof showCertificate>>) {
  const { id, record } = page;
  return (
    <div class="row-between">
      <div>
        <NamedLink id={idToText("cert", id)} /> {outputView(showCertificate, page, "status")}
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
          <Read
            key={idToText("cert", id)}
            live
            read={(client) => showCertificate(client, { certificate: id })}
          >
            {(page) => <CertificateRow {...page} />}
          </Read>
        )}
      </ShowMore>
    </Card>
  );
}
