import { idToText } from "@touchmark/core";
import { designs, designVersions, type Licence, licences, type Version } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import {
  approveRemix,
  grantLicence,
  repriceDesign,
  retireDesign,
  reviseDesign,
  revokeLicence,
} from "@touchmark/tasks/designs";
import { versionState } from "@touchmark/tasks/internal/parts";
import { PencilRuler, Upload } from "lucide-preact";
import { Read } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import { ANY, type List } from "../../lists/list.ts";
import { RecordList } from "../../lists/record-list.tsx";
import { DesignLink, DesignTitle, ParticipantLink } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { isMe } from "../../records/own-records.tsx";
import { RecordTasks, TaskButton } from "../../tasks/task-controls.tsx";
import { StateBadge } from "../../ui/badge.tsx";
import { ButtonLink } from "../../ui/button.tsx";
import { Page } from "../../ui/page.tsx";
import { actionsColumn } from "../../ui/tables/table.tsx";
import { Tabs, useViews } from "../../ui/tabs.tsx";
import { Time } from "../../ui/time.tsx";
import { DesignRow } from "./design-lineage.tsx";
import { PolicyBadge } from "./policies.tsx";

/** The design's own page has the other tasks. */
const ROW_TASKS = [repriceDesign, grantLicence, approveRemix, reviseDesign, retireDesign];

function OwnDesign(props: Found<"vers", Version>) {
  const { price, currency, seq, policy, status } = props.record;
  return (
    <div class="row-between">
      <DesignRow version={props.id}>
        <div class="row">
          <PolicyBadge policy={policy} />
          {status !== "LIVE" && <StateBadge state={versionState.of(props.record)} />}
          <span>
            <Money amount={price} currency={currency} /> per unit{seq > 1 && ` · Version ${seq}`}
          </span>
        </div>
      </DesignRow>
      <div class="row">
        <RecordTasks small tasks={ROW_TASKS} entity={designVersions} {...props} />
      </div>
    </div>
  );
}

const DESIGNS: List<"vers", Version> = {
  entity: designVersions,
  title: "Your designs",
  searchHint: "Design title",
  roles: { designer: "Yours" },
  statuses: { [ANY]: "Any status", LIVE: "Live", RETIRED: "Retired" },
  isProven: true,
  isCsvProven: true,
  columns: [
    { header: "Title", cell: (it) => <DesignTitle version={it.id} /> },
    { header: "Version", cell: (it) => it.record.seq },
    { header: "Access", cell: (it) => <PolicyBadge policy={it.record.policy} /> },
    { header: "Status", cell: (it) => versionState.of(it.record).badge[0] },
    { header: "Royalty", cell: ({ record }) => <Money amount={record.price} currency={record.currency} /> },
    { header: "Id", cell: (it) => idToText("vers", it.id) },
  ],
  hasWideCards: true,
  // A version does not name its owner, so the design's record proves it.
  card: (row, me) => (
    <li class="card">
      <Read inline read={(client) => client.require(designs, row.record.design)}>
        {({ owner }) => (isMe(me, owner) ? <OwnDesign {...row} /> : "This design has another owner.")}
      </Read>
    </li>
  ),
  empty: {
    icon: PencilRuler,
    title: "You have not published a design",
    text: "Publish a model to earn a royalty on every unit that is made.",
  },
};

const LICENCES: List<"licn", Licence> = {
  entity: licences,
  title: "Licences",
  searchHint: "Design title",
  roles: { grantor: "Granted by you" },
  statuses: { ACTIVE: "Active" },
  where: (it, me) => isMe(me, it.grantor) && it.status === "ACTIVE",
  isProven: true,
  isCsvProven: true,
  bulkTasks: [revokeLicence],
  columns: [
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
      <TaskButton small task={revokeLicence} fixed={{ licence: idToText("licn", id) }}>
        Revoke
      </TaskButton>
    )),
  ],
  empty: { icon: PencilRuler, title: "No maker has a licence at the moment" },
};

export function MyDesignsPage() {
  const [{ name }, tabs] = useViews([
    { name: "designs", label: "Designs" },
    { name: "licences", label: "Active licences" },
  ]);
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
      <Tabs label="Related lists" tabs={tabs} />
      <SignedIn to="manage your designs">
        {() =>
          name === "designs" ? (
            <RecordList key={name} list={DESIGNS} />
          ) : (
            <RecordList key={name} list={LICENCES} />
          )
        }
      </SignedIn>
    </Page>
  );
}
