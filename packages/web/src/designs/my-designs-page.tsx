import { equalBytes, idToText } from "@touchmark/core";
import { designVersions, type Licence, licences, type Version } from "@touchmark/state";
import { type Found, findMine, findOwnVersions } from "@touchmark/tasks";
import {
  approveRemix,
  grantLicence,
  repriceDesign,
  retireDesign,
  reviseDesign,
  revokeLicence,
} from "@touchmark/tasks/designs";
import { PencilRuler, Upload } from "lucide-preact";
import { useRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { DesignLink, DesignTitle, ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { RecordTasks, TaskButton } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { DownloadCsv } from "../ui/tables/download-csv.tsx";
import { actionsColumn, type Column, Table } from "../ui/tables/table.tsx";
import { humanize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { DesignRow } from "./design-lineage.tsx";
import { PolicyBadge } from "./policies.tsx";

export function MyDesignsPage() {
  const actions = (
    <>
      <ButtonLink href="/earnings">See earnings</ButtonLink>
      <ButtonLink variant="primary" icon={Upload} href="/publish">
        Publish a design
      </ButtonLink>
    </>
  );
  return (
    <Page
      title="My designs"
      description="Set royalties, and choose who may make and remix your designs."
      actions={actions}
    >
      <SignedIn to="manage your designs">{() => <OwnDesigns />}</SignedIn>
    </Page>
  );
}

function OwnDesigns() {
  const versions = useRead(findOwnVersions);
  const granted = useRead((client) =>
    findMine(client, licences, (it, me) => equalBytes(it.grantor, me) && it.status === "ACTIVE"),
  );
  const reload = (): void => {
    versions.reload();
    granted.reload();
  };
  const empty = (
    <Empty icon={PencilRuler} title="You have not published a design">
      Publish a model to earn a royalty on every unit that is made.
    </Empty>
  );
  return (
    <>
      <Card>
        <Loaded load={versions}>
          {(all) =>
            all.length === 0 ? (
              empty
            ) : (
              <>
                <ul class="items" aria-label="Your designs">
                  {all.map((it) => (
                    <OwnDesign key={idToText("vers", it.id)} {...it} onDone={reload} />
                  ))}
                </ul>
                <DownloadCsv label="Your designs" columns={CSV_COLUMNS} rows={all} />
              </>
            )
          }
        </Loaded>
      </Card>
      <Card title="Active licences" description="The makers that may make your designs now.">
        <Loaded load={granted}>{(rows) => <Licences rows={rows} onDone={granted.reload} />}</Loaded>
      </Card>
    </>
  );
}

const CSV_COLUMNS: readonly Column<Found<"vers", Version>>[] = [
  { header: "Title", cell: (it) => <DesignTitle version={it.id} /> },
  { header: "Version", cell: (it) => it.record.seq },
  { header: "Access", cell: (it) => <PolicyBadge policy={it.record.policy} /> },
  { header: "Status", cell: (it) => humanize(it.record.status) },
  { header: "Royalty", cell: ({ record }) => <Money amount={record.price} currency={record.currency} /> },
  { header: "Id", cell: (it) => idToText("vers", it.id) },
];

/** The design's own page has the other tasks. */
const ROW_TASKS = [repriceDesign, grantLicence, approveRemix, reviseDesign, retireDesign];

function OwnDesign(props: Found<"vers", Version> & { readonly onDone: () => void }) {
  const { price, currency, seq, policy, status } = props.record;
  return (
    <li class="row-between">
      <DesignRow version={props.id}>
        <div class="row">
          <PolicyBadge policy={policy} />
          {status !== "LIVE" && <Badge tone="warning">{humanize(status)}</Badge>}
          <span>
            <Money amount={price} currency={currency} /> per unit{seq > 1 && ` · Version ${seq}`}
          </span>
        </div>
      </DesignRow>
      <div class="row">
        <RecordTasks small tasks={ROW_TASKS} entity={designVersions} {...props} />
      </div>
    </li>
  );
}

function Licences({
  rows,
  onDone,
}: {
  readonly rows: readonly Found<"licn", Licence>[];
  readonly onDone: () => void;
}) {
  return (
    <Table
      label="Licences"
      rows={rows}
      keyOf={(it) => idToText("licn", it.id)}
      empty="No maker has a licence at the moment."
      columns={[
        { header: "Design", cell: (it) => <DesignLink version={it.record.version} /> },
        { header: "Maker", cell: (it) => <ParticipantLink id={it.record.grantee} /> },
        { header: "Ends", wideOnly: true, cell: (it) => <Time value={it.record.until} relative /> },
        {
          header: "Units made",
          wideOnly: true,
          number: true,
          cell: ({ record }) => `${record.used} of ${record.quota}`,
        },
        actionsColumn<Found<"licn", Licence>>(({ id }) => (
          <TaskButton small task={revokeLicence} fixed={{ licence: idToText("licn", id) }} onDone={onDone}>
            Revoke
          </TaskButton>
        )),
      ]}
    />
  );
}
