import { idToText } from "@touchmark/core";
import { type Job, jobs } from "@touchmark/state";
import { createJob, startJob } from "@touchmark/tasks/production";
import { Hammer } from "lucide-preact";
import { columnsOf } from "../lists/columns.tsx";
import { ANY } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { DesignTitle } from "../records/links.tsx";
import { WarningBadges } from "../records/warnings.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { TwoLines } from "../ui/tables/table.tsx";
import { JobBadge, JobMachine } from "../units/labels.tsx";
import { JobActions } from "./job-actions.tsx";
import { WORKSHOP_TABS } from "./workshop.ts";

const { link, status, detail, time } = columnsOf(jobs);

function Purpose({ job: { order, type } }: { readonly job: Job }) {
  if (order === undefined) return <>{type === "test" ? "Test" : "For stock"}</>;
  return <a href={`/orders/${idToText("ordr", order)}`}>For an order</a>;
}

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

export const JobsPage = listPage({
  entity: jobs,
  title: "Jobs",
  description: "What your machines make, for orders, for stock and as tests.",
  tabs: () => WORKSHOP_TABS,
  actions: ({ roles }) => roles.includes("maker") && <StartWithoutOrder />,
  searchHint: "Design or part",
  roles: { maker: "Yours" },
  statuses: { [ANY]: "Any status", "OPEN,RUNNING": "Open", COMPLETED: "Completed", ABORTED: "Aborted" },
  columns: [
    link(
      "Job",
      ({ version }) => (
        <>
          <DesignTitle version={version} />
          <WarningBadges of={idToText("vers", version)} />
        </>
      ),
      (it) => <Purpose job={it} />,
    ),
    detail("Machine", (it) => <JobMachine job={it} />),
    time("Due", (it) => it.dueBy),
    status((it) => (
      <TwoLines first={<JobBadge status={it.status} />} second={`${it.made} of ${it.qty} made`} />
    )),
    {
      header: "Actions",
      number: true,
      cell: (job) => ["OPEN", "RUNNING"].includes(job.record.status) && <JobActions small job={job} />,
    },
  ],
  isProven: true,
  empty: {
    icon: Hammer,
    title: "No jobs yet",
    text: "Start a job from the page of an order that you have accepted. You can also make stock or test units.",
  },
});
