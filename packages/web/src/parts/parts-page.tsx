import { formatUnit, partLabel } from "@touchmark/client/text";
import { designVersions } from "@touchmark/state";
import { createPart } from "@touchmark/tasks/parts";
import { Cog, Plus } from "lucide-preact";
import { columnsOf } from "../lists/columns.tsx";
import { ANY } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { StaffTaskButton } from "../lists/staff-task-button.tsx";
import { RecordStatus } from "../records/record-status.tsx";

const { link, status, detail } = columnsOf(designVersions);

export const PartsPage = listPage({
  entity: designVersions,
  title: "Parts",
  description: "The parts that you make or buy, under your own numbers.",
  actions: () => <StaffTaskButton task={createPart} icon={Plus} variant="primary" />,
  searchHint: "Number, name or supplier's number",
  roles: { partOwner: "Yours" },
  statuses: { [ANY]: "Any status", "LIVE,UNLISTED": "Live", RETIRED: "Retired" },
  sort: "name",
  columns: [
    link("Number", ({ part }) => part && partLabel(part)),
    {
      header: "Name",
      cell: ({ record: { part } }) => <bdi>{part?.hiddenName ? "(hidden)" : part?.name}</bdi>,
    },
    detail("Unit", ({ part }) => part && formatUnit(part.unit)),
    status((it) => <RecordStatus status={it.status === "RETIRED" ? "RETIRED" : "LIVE"} />),
  ],
  empty: { icon: Cog, title: "No parts yet" },
});
