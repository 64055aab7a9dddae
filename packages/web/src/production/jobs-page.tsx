import { shortId } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { type Job, jobs } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { createJob, startJob } from "@touchmark/tasks/production";
import { Hammer } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { DesignLink } from "../records/links.tsx";
import { isMe, ListingNote, useLinked } from "../records/own-records.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { ButtonLink } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { TwoLines } from "../ui/tables/table.tsx";
import { JobBadge, JobMachine } from "../units/labels.tsx";
import { JobActions } from "./job-actions.tsx";
import { Workshop } from "./workshop.tsx";

type Row = Found<"job", Job>;

export function JobsPage() {
  return <Workshop>{(me) => <Jobs me={me} />}</Workshop>;
}

function Purpose({ job: { order, type } }: { readonly job: Job }) {
  if (order === undefined) return <>{type === "test" ? "Test" : "For stock"}</>;
  return <a href={`/orders/${idToText("ordr", order)}`}>Order {shortId("ordr", order)}</a>;
}

const COLUMNS: readonly Column<Row>[] = [
  {
    header: "Design",
    cell: ({ record }) => (
      <TwoLines first={<DesignLink version={record.version} />} second={<Purpose job={record} />} />
    ),
  },
  { header: "Machine", wideOnly: true, cell: ({ record }) => <JobMachine job={record} /> },
  {
    header: "Status",
    cell: ({ record }) => (
      <TwoLines first={<JobBadge status={record.status} />} second={`${record.made} of ${record.qty} made`} />
    ),
  },
];

const OPEN_COLUMNS: readonly Column<Row>[] = [
  ...COLUMNS,
  { header: "Actions", number: true, cell: (job) => <JobActions small job={job} /> },
];

const keyOf = ({ id }: Row) => idToText("job", id);
const isOpen = ({ record }: Row) => record.status === "OPEN" || record.status === "RUNNING";

/** The second task is for a machine whose key is not in this browser. */
function StartWithoutOrder() {
  return (
    <>
      <TaskButton task={[startJob, createJob]} fixed={{ type: "stock" }}>
        Start a stock job
      </TaskButton>
      <TaskButton task={[startJob, createJob]} fixed={{ type: "test" }}>
        Start a test job
      </TaskButton>
    </>
  );
}

function Jobs({ me }: { readonly me: Me }) {
  const empty = (
    <Empty
      icon={Hammer}
      title="No open jobs"
      actions={<ButtonLink href="/orders">See your orders</ButtonLink>}
    >
      Start a job from the page of an order that you have accepted. You can also make stock or test units.
    </Empty>
  );
  return (
    <Loaded load={useLinked(jobs, me)}>
      {({ rows, isComplete }) => {
        const own = rows
          .filter((it) => isMe(me, it.record.maker))
          .sort((a, b) => Number(a.record.dueBy - b.record.dueBy));
        const ended = own.filter((it) => !isOpen(it)).reverse();
        return (
          <>
            <Card title="Open jobs" actions={me.roles.includes("maker") && <StartWithoutOrder />}>
              <PagedTable
                label="Your open jobs"
                columns={OPEN_COLUMNS}
                rows={own.filter(isOpen)}
                keyOf={keyOf}
                empty={empty}
              />
            </Card>
            {ended.length > 0 && (
              <Card title="Ended jobs">
                <PagedTable label="Your ended jobs" columns={COLUMNS} rows={ended} keyOf={keyOf} />
              </Card>
            )}
            <ListingNote isComplete={isComplete} />
          </>
        );
      }}
    </Loaded>
  );
}
