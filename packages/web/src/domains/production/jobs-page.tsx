import { idToText } from "@touchmark/core";
import type { Job } from "@touchmark/state";
import { createJob, jobList, startJob } from "@touchmark/tasks/internal/production";
import { Hammer } from "lucide-preact";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { RowLink } from "../../lists/row-link.tsx";
import { DesignTitle } from "../../records/links.tsx";
import { WarningBadges } from "../../records/warnings.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { JobMachine } from "../units/labels.tsx";
import { JobActions } from "./job-actions.tsx";
import { WORKSHOP_TABS } from "./workshop.ts";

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
  ...declaredList(jobList, {
    cells: {
      design: ({ id, record }) => (
        <RowLink id={idToText("job", id)} note={<Purpose job={record} />}>
          <DesignTitle version={record.version} />
          <WarningBadges of={idToText("vers", record.version)} />
        </RowLink>
      ),
      machine: (it) => <JobMachine job={it.record} />,
    },
    appended: [
      {
        header: "Actions",
        number: true,
        cell: (job) => ["OPEN", "RUNNING"].includes(job.record.status) && <JobActions small job={job} />,
      },
    ],
  }),
  tabs: () => WORKSHOP_TABS,
  actions: ({ roles }) => roles.includes("maker") && <StartWithoutOrder />,
  searchHint: "Design or part",
  isProven: true,
  empty: {
    icon: Hammer,
    title: "No jobs yet",
    text: "Start a job from the page of an order that you have accepted. You can also make stock or test units.",
  },
});
