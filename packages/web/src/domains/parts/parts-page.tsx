import { formatUnit, partLabel } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { designVersions } from "@touchmark/state";
import { versionState } from "@touchmark/tasks/internal/parts";
import { createPart } from "@touchmark/tasks/parts";
import { Cog, Plus } from "lucide-preact";
import { ANY } from "../../lists/list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { RowLink } from "../../lists/row-link.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { StateBadge } from "../../ui/badge.tsx";

export const PartsPage = listPage({
  entity: designVersions,
  title: "Parts",
  description: "The parts that you make or buy, under your own numbers.",
  actions: () => <TaskButton task={createPart} icon={Plus} variant="primary" />,
  searchHint: "Number, name or supplier's number",
  roles: { partOwner: "Yours" },
  statuses: { [ANY]: "Any status", "LIVE,UNLISTED": "Live", RETIRED: "Retired" },
  sort: "name",
  columns: [
    {
      header: "Number",
      cell: ({ id, record: { part } }) => (
        <RowLink id={idToText("vers", id)}>{part && partLabel(part)}</RowLink>
      ),
    },
    {
      header: "Name",
      cell: ({ record: { part } }) => <bdi>{part?.hiddenName ? "(hidden)" : part?.name}</bdi>,
    },
    { header: "Unit", wideOnly: true, cell: ({ record: { part } }) => part && formatUnit(part.unit) },
    {
      header: "Status",
      cell: (it) => <StateBadge state={versionState.of(it.record)} />,
    },
  ],
  empty: {
    icon: Cog,
    title: "No parts yet",
    text: <a href="/import">Import a parts list or a bill of materials</a>,
  },
});
